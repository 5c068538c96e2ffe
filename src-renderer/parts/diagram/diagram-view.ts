import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type StoreCard from './StoreCard.vue'

type CardProps = InstanceType<typeof StoreCard>['$props']

/** A store in the diagram, with the props of its card. */
export interface DiagramStore {
  readonly storeId: number
  readonly card: Omit<CardProps, 'columns' | 'ownIndex' | 'group' | 'isSmall'>
}

/** The link between two stores, in both directions. */
export interface DiagramLink {
  readonly from: number
  readonly to: number
  readonly state: 'idle' | 'busy' | 'slow' | 'cut'
  readonly label: string
  readonly actions: readonly MenuItem[]
}

/** A call from the client to a store, and its response. */
export interface DiagramCall {
  readonly storeId: number
  readonly answer?:
    | {
        /** The progress of the response, from 0 at the store to 1 at the client. */
        readonly share: number
        /** The label of the response. Without one, only the arrow is drawn. */
        readonly text?: string | undefined
        readonly isRefusal: boolean
      }
    | undefined
}

/** The client and its request, as the diagram draws them. */
export interface DiagramRequest {
  /** The client's name. Default: "You". */
  readonly name?: string
  readonly text: string
  readonly state: string
  /** Whether the response violates an invariant. */
  readonly isWrong?: boolean
  /** Whether the shown step is the client's. */
  readonly isMarked?: boolean
  /** The request's calls, one for each store. */
  readonly calls: readonly DiagramCall[]
  /** Whether the client asks the coordinator. It is set only while the client looks up the leader. */
  readonly coordinator?: 'asked' | 'notAsked' | undefined
  /** The region's epoch as the client knows it, given only where it matters. */
  readonly epoch?: string | undefined
}

/** The heartbeats from a leader to a follower. */
export interface DiagramHeartbeat {
  readonly from: number
  readonly to: number
  /** The number of heartbeats that have arrived so far. */
  readonly count: number
  readonly isQuiescent: boolean
}

/** A message between two stores. `share` is its progress along the link, from 0 to 1. */
export interface DiagramMessageView {
  readonly id: string
  readonly from: number
  readonly to: number
  readonly share: number
  readonly text: string
  readonly mark: 'request' | 'yes' | 'no'
  readonly isKept: boolean
  /** Whether the shown step has sent the message. */
  readonly isMarked?: boolean
  readonly actions: readonly MenuItem[]
}
