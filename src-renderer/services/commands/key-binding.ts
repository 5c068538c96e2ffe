import type { KeyBinding } from './command'

interface Chord {
  readonly key: string
  readonly mod: boolean
  readonly control: boolean
  readonly alt: boolean
  readonly shift: boolean
}

export type PressedKey = Pick<
  KeyboardEvent,
  'key' | 'code' | 'ctrlKey' | 'metaKey' | 'altKey' | 'shiftKey' | 'isComposing'
> & { readonly keyCode?: number }

/** The `KeyboardEvent.key` values, in lower case, of keys that bindings name differently. */
const EVENT_KEY_NAMES: Readonly<Record<string, string>> = {
  left: 'arrowleft',
  right: 'arrowright',
  up: 'arrowup',
  down: 'arrowdown',
  space: ' ',
  esc: 'escape',
}

const MAC_MODIFIER_SYMBOLS: Readonly<Record<string, string>> = { Mod: '⌘', Ctrl: '⌃', Alt: '⌥', Shift: '⇧' }
const ARROW_SYMBOLS: Readonly<Record<string, string>> = { Left: '←', Right: '→', Up: '↑', Down: '↓' }

function parseBinding(binding: KeyBinding): Chord {
  const parts = binding.split('+')
  // `Mod++` is the plus key.
  const key = parts.at(-1) === '' ? '+' : (parts.at(-1) ?? '').toLowerCase()
  return {
    key: EVENT_KEY_NAMES[key] ?? key,
    mod: parts.includes('Mod'),
    control: parts.includes('Ctrl'),
    alt: parts.includes('Alt'),
    shift: parts.includes('Shift'),
  }
}

/** The code of a key that belongs to an input method. Safari ends the composition before it reports the last one. */
const IME_KEY_CODE = 229

/** Whether an input method handles a key press, including the first key of a composition. */
export const belongsToInputMethod = (event: PressedKey): boolean =>
  event.isComposing || event.key === 'Process' || event.keyCode === IME_KEY_CODE

/** Whether a key press matches a shortcut, including its modifiers. */
export function matchesBinding(event: PressedKey, binding: KeyBinding, onMac: boolean): boolean {
  const chord = parseBinding(binding)
  const pressedKey = event.key.toLowerCase()
  // Alt can change the character, so compare the physical key too.
  const physicalKey = /^(?:Key|Digit)(.)$/.exec(event.code)?.[1]?.toLowerCase()
  if (pressedKey !== chord.key && !((event.altKey || event.ctrlKey || event.metaKey) && physicalKey === chord.key))
    return false
  const needsCtrl = chord.control || (chord.mod && !onMac)
  const needsMeta = chord.mod && onMac
  // A character such as `?` already implies Shift.
  const isSymbol = chord.key.length === 1 && !/[a-z0-9 ]/.test(chord.key)
  return (
    event.ctrlKey === needsCtrl &&
    event.metaKey === needsMeta &&
    event.altKey === chord.alt &&
    (isSymbol || event.shiftKey === chord.shift)
  )
}

/** Whether a shortcut would be text in an input field: a key without Ctrl, Cmd or Alt, other than a function key. */
export function isSingleKey(binding: KeyBinding): boolean {
  const { key, mod, control, alt } = parseBinding(binding)
  return !mod && !control && !alt && !/^f\d{1,2}$/.test(key)
}

/** Formats a shortcut, such as `Ctrl+Shift+P` or `⇧⌘P`. */
export function formatBinding(binding: KeyBinding, onMac: boolean): string {
  const parts = binding.split('+').map((part) => ARROW_SYMBOLS[part] ?? part)
  if (!onMac) return parts.map((part) => (part === 'Mod' ? 'Ctrl' : part)).join('+')
  const key = parts.at(-1) ?? ''
  const modifiers = ['Ctrl', 'Alt', 'Shift', 'Mod'].filter((modifier) => parts.slice(0, -1).includes(modifier))
  return modifiers.map((modifier) => MAC_MODIFIER_SYMBOLS[modifier]).join('') + key
}
