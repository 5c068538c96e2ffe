import { shallowRef } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { TextValue } from '#locales/text'

/** A notification that says why a command is disabled, how it failed, or how to undo it. */
export type Notice =
  | {
      readonly kind: 'reason'
      readonly title: string
      readonly text: TextValue
      /** Whether an action has failed or its result is incomplete. The notice then stays, as an error does. */
      readonly isProblem?: boolean
      /** Returns whether the screen shows the problem by now, which hides the notice. */
      readonly isOutdated?: () => boolean
    }
  | {
      readonly kind: 'error'
      readonly title: string
      readonly error: SerializedSandboxError
      /** Repeats a refused change with force. */
      readonly force?: () => void
      /** Returns whether a later success has made the error pointless, which hides it. */
      readonly isOutdated?: () => boolean
    }
  | {
      readonly kind: 'undo'
      readonly title: string
      readonly text?: string | undefined
      readonly undo: () => void
      /** The error that stopped the action partway. */
      readonly error?: SerializedSandboxError | undefined
    }

/** The latest notice, until it is closed or times out. `NoticeCard` keeps showing errors and problems. */
export const notice = shallowRef<Notice>()
