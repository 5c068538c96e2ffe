import type { KeyView } from '../../../src-main/tools/inspection/keys/key-view'
import type { Entity } from '../../services/entity'

export interface InspectorField {
  readonly term: string
  readonly text?: string
  /** Monospaced, for ids, paths and figures. */
  readonly exact?: boolean
  readonly entities?: readonly Entity[]
  readonly key?: { readonly view: KeyView; readonly end: 'start' | 'end' }
  readonly tone?: 'alarm' | 'person'
}
