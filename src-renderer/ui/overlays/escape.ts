/**
 * Escape closes only what was opened last: the innermost element with something to close uses the key.
 *
 * @returns a listener for `keydown.esc`
 */
export function onEscape(isOpen: () => boolean, close: () => void): (event: KeyboardEvent) => void {
  return (event) => {
    if (event.defaultPrevented || !isOpen()) return
    event.preventDefault()
    close()
  }
}
