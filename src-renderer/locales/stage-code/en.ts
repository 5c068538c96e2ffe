/** The tab Code on Live. */
export const en = {
  sentence: '{headline}.',
  driver: 'The raw engine then writes the batch in {name}.',
  openInEditor: 'Open in editor',
  wholeFunction: 'Show the whole function',
  moreLines: 'Show more lines',
  copyPath: 'Copy path',
  causedBy: 'Caused by',
  inDingoDb: 'In DingoDB',
  notLoaded: 'The code could not be loaded. Check your connection, and reload the page.',
} as const
