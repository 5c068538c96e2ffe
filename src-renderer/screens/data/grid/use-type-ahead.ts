import { promiseTimeout, useEventListener } from '@vueuse/core'
import type { Ref } from 'vue'
import type { CellEdit } from './use-cell-edit'

const EDIT_COMMANDS: Readonly<Record<string, string>> = {
  Backspace: 'delete',
  Delete: 'forwardDelete',
  Enter: 'insertLineBreak',
}
const CARET_MOVES: Readonly<Record<string, readonly [direction: string, unit: string]>> = {
  ArrowLeft: ['left', 'character'],
  ArrowRight: ['right', 'character'],
  ArrowUp: ['backward', 'line'],
  ArrowDown: ['forward', 'line'],
  Home: ['backward', 'lineboundary'],
  End: ['forward', 'lineboundary'],
}

/** Applies a key to the focused field, which a browser does only for real events. */
function typeKey(key: string, hasShift: boolean): void {
  const command = EDIT_COMMANDS[key]
  const move = CARET_MOVES[key]
  if (command !== undefined) document.execCommand(command)
  else if (move !== undefined) getSelection()?.modify(hasShift ? 'extend' : 'move', ...move)
  else if (/^.$/u.test(key)) document.execCommand('insertText', false, key)
}

/**
 * Queues the keys that are pressed while a cell is loaded or saved, and replays them afterwards. Otherwise, a user who
 * types on after Tab would lose the first characters of the next value.
 * @returns a function that runs an action after the keys that were pressed before it
 */
export function useTypeAhead(frame: Readonly<Ref<HTMLElement | null>>, { cell, isBusy, settled }: CellEdit) {
  const queue: Array<KeyboardEvent | (() => unknown)> = []
  const isHolding = () => isBusy.value || queue.length > 0

  async function replay(): Promise<void> {
    for (const input of queue) {
      do {
        await settled()
        // Let the selection and the focus follow the previous key.
        await promiseTimeout(0)
      } while (isBusy.value)
      const target = document.activeElement
      // These keys were meant for another cell, not as an answer to a failure.
      if (cell.value?.error || cell.value?.conflict || !frame.value?.contains(target)) break
      if (typeof input === 'function') {
        input()
        continue
      }
      const { key, code, shiftKey } = input
      const isUnhandled = target?.dispatchEvent(new KeyboardEvent('keydown', { key, code, shiftKey, cancelable: true }))
      if (isUnhandled && target instanceof HTMLTextAreaElement) typeKey(key, shiftKey)
    }
    queue.length = 0
  }

  function hold(event: KeyboardEvent): void {
    // A save can wait for a paused request, which the function keys resume.
    const isShortcut = (event.ctrlKey && !event.altKey) || event.metaKey || /^F(?!2)\d/.test(event.key)
    if (!event.isTrusted || isShortcut || !isHolding()) return
    event.preventDefault()
    event.stopPropagation()
    if (queue.push(event) === 1) void replay()
  }

  useEventListener(frame, 'keydown', hold, { capture: true })

  return (action: () => unknown): void => {
    if (!isHolding()) action()
    else if (queue.push(action) === 1) void replay()
  }
}
