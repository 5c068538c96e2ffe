import { shallowRef } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'

/** A notification that says why a command is disabled, how it failed, or how to undo it. */
export type Notice =
  | { readonly kind: 'reason'; readonly title: string; readonly text: string }
  | {
      readonly kind: 'error'
      readonly title: string
      readonly error: SerializedSandboxError
      /** Repeats a refused change with force. */
      readonly force?: () => void
    }
  | {
      readonly kind: 'undo'
      readonly title: string
      readonly text?: string | undefined
      readonly undo: () => void
      /** The error that stopped the action partway. */
      readonly error?: SerializedSandboxError | undefined
    }

/** The latest notice, until it is closed or times out. `NoticeCard` keeps showing those with errors. */
export const notice = shallowRef<Notice>()
