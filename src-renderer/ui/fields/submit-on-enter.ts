/** Lets Enter in a text area submit its form, as it does in other fields. Shift+Enter starts a new line. */
export function submitOnEnter(event: KeyboardEvent): void {
  const { target } = event
  if (!(target instanceof HTMLTextAreaElement) || event.isComposing) return
  event.preventDefault()
  target.form?.requestSubmit()
}
