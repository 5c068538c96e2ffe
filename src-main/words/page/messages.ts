import type { Texts } from '../text'
import type { en } from './en'

export type Messages = Texts<typeof en>
