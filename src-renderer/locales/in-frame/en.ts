/** The page inside of an iframe. */
export const en = {
  open: 'Open in the sandbox',
  openHint: 'Opens DingoDB Store Sandbox in a new tab',
  noTab:
    'The new tab was blocked. Right-click the link to open it. If this is your page, add allow-popups to the sandbox of the iframe.',
  toStart: 'Go to the start',
  step: 'Step {step} of {count}',
  loading: 'Loading …',
  unknown:
    'This address cannot be embedded. Use “Copy embed code” on a run, a lesson, a vector search or a step of “Build your own Raft”.',
}
