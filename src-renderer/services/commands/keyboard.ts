import { useEventListener } from '@vueuse/core'
import type { PageCommand } from './command'
import { allCommands } from './command-registry'
import { belongsToInputMethod, isSingleKey, matchesBinding, type PressedKey } from './key-binding'
import { inBrowser, onMac } from './platform'
import { runCommand } from './run-command'

/** The shortcuts that text fields keep for themselves: undo and, on macOS, moving by word. */
const EDITING_KEYS = onMac ? ['Mod+Z', 'Alt+Left', 'Alt+Right'] : ['Mod+Z']

const TEXT_FIELDS = 'input:not([type=radio],[type=checkbox]),textarea:not([data-shortcuts]),select,[data-typing]'

/** Returns the shortcuts of a command, which can differ in a browser. */
export function keyBindingsOf(command: PageCommand): NonNullable<PageCommand['keys']> {
  return (inBrowser() ? command.browserKeys : undefined) ?? command.keys ?? []
}

/** Returns the command bound to a key press, or undefined if there is none or the key is text input. */
export function commandOfKey(
  event: PressedKey & { readonly target: EventTarget | null },
  commands: readonly PageCommand[],
): PageCommand | undefined {
  // Ignore keys during IME composition and inside dialogs.
  if (belongsToInputMethod(event)) return undefined
  const target = event.target instanceof Element ? event.target : undefined
  if (target?.closest('[role=dialog],[role=alertdialog],[role=menu]')) return undefined
  const isTyping = target?.closest(TEXT_FIELDS) !== null
  for (const command of commands) {
    for (const binding of keyBindingsOf(command)) {
      if (target !== undefined && isTyping && (isSingleKey(binding) || EDITING_KEYS.includes(binding))) continue
      if (matchesBinding(event, binding, onMac)) return command
    }
  }
  return undefined
}

/** Runs commands by shortcut while the calling component exists. Handled keys do not reach the window's menu. */
export function useKeyboard(): void {
  useEventListener(window, 'keydown', (event) => {
    if (event.defaultPrevented) return
    const command = commandOfKey(event, allCommands())
    if (command === undefined) return
    event.preventDefault()
    void runCommand(command.id)
  })
}
