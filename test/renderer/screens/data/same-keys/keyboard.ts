// Does what a browser does with a key that the page leaves to it. The test's DOM only dispatches events.

const TAB_STOPS = ':is(input, textarea, select, button, summary, a[href], [tabindex]):not([disabled], [tabindex="-1"])'

type TextField = HTMLInputElement | HTMLTextAreaElement

const isTextField = (element: Element): element is TextField => element.matches('textarea, input[type=text]')

function insert(field: TextField, typed: string): void {
  if (field.readOnly) return
  const start = field.selectionStart ?? field.value.length
  field.value = field.value.slice(0, start) + typed + field.value.slice(field.selectionEnd ?? start)
  field.setSelectionRange(start + typed.length, start + typed.length)
  field.dispatchEvent(new Event('input', { bubbles: true }))
}

function tab(step: number): void {
  const isHidden = (stop: Element) => stop.closest('details:not([open])') !== null && !stop.matches('summary')
  const stops = [...document.querySelectorAll<HTMLElement>(TAB_STOPS)].filter((stop) => !isHidden(stop))
  const next = stops[stops.indexOf(document.activeElement as HTMLElement) + step]
  next?.focus()
  if (next instanceof HTMLInputElement) next.select()
}

/** Presses a key, such as `a`, `Enter` or `Ctrl+i`, in the element that has the focus. */
export function pressKey(name: string): void {
  const key = name.replace(/^(?:Ctrl\+)?(?:Shift\+)?/, '')
  const ctrlKey = name.startsWith('Ctrl+')
  const code = /^[a-z]$/.test(key) ? `Key${key.toUpperCase()}` : key
  const init = { key, code, ctrlKey, shiftKey: name.includes('Shift+'), bubbles: true, cancelable: true }
  const target = document.activeElement ?? document.body
  if (!target.dispatchEvent(new KeyboardEvent('keydown', init)) || ctrlKey) return
  if (key === 'Tab') tab(init.shiftKey ? -1 : 1)
  else if (target instanceof HTMLButtonElement && (key === 'Enter' || key === ' ')) target.click()
  else if (target instanceof HTMLInputElement && key === 'Enter') target.form?.requestSubmit()
  else if (key.length === 1 && isTextField(target)) insert(target, key)
}

/** Pastes a text into the element that has the focus. */
export function pasteText(copied: string): void {
  const clipboardData = { getData: (type: string) => (type === 'text/plain' ? copied : '') }
  const event = Object.assign(new Event('paste', { bubbles: true, cancelable: true }), { clipboardData })
  document.activeElement?.dispatchEvent(event)
}
