import { promiseTimeout, useEventListener } from '@vueuse/core'
import type { Ref } from 'vue'
import type { CellEdit } from './use-cell-edit'

/**
 * Queues the keys that are pressed while a cell is loaded or saved, and replays them afterwards. Otherwise, a user who
 * types on after Tab would lose the first characters of the next value.
 */
export function useTypeAhead(frame: Readonly<Ref<HTMLElement | null>>, { cell, isBusy, settled }: CellEdit): void {
  const queue: KeyboardEvent[] = []

  async function replay(): Promise<void> {
    for (const { key, code, shiftKey } of queue) {
      do {
        await settled()
        // Let the selection and the focus follow the previous key.
        await promiseTimeout(0)
      } while (isBusy.value)
      const target = document.activeElement
      // These keys were meant for another cell, not as an answer to a failure.
      if (cell.value?.error || cell.value?.conflict || !frame.value?.contains(target)) break
      const isUnhandled = target?.dispatchEvent(new KeyboardEvent('keydown', { key, code, shiftKey, cancelable: true }))
      if (!isUnhandled || !(target instanceof HTMLTextAreaElement)) continue
      if (key === 'Backspace') document.execCommand('delete')
      else if (/^.$/u.test(key)) document.execCommand('insertText', false, key)
    }
    queue.length = 0
  }

  function hold(event: KeyboardEvent): void {
    const isShortcut = (event.ctrlKey && !event.altKey) || event.metaKey
    if (!event.isTrusted || isShortcut || (!isBusy.value && queue.length === 0)) return
    event.preventDefault()
    event.stopPropagation()
    if (queue.push(event) === 1) void replay()
  }

  useEventListener(frame, 'keydown', hold, { capture: true })
}
