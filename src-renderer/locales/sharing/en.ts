/** Links and embed codes. */
export const en = {
  copyEmbed: 'Copy embed code',
  nothingToEmbed: 'Open a run in the Lab, a lesson, a vector search or a step of “Build your own Raft” first.',
  onlyColours:
    'Only searches in the example table “colours” can be shared, because a link does not contain the rows of a table.',
  frameTitle: 'DingoDB Store Sandbox: {subject}',
  run: 'A run of Raft, step by step',
  search: 'A vector search, step by step',
  linkedSearch: 'This link shows a search for similar colours',
  needsColours: 'It needs the example table with 139 colours, which your cluster does not have yet.',
  createColours: 'Create the table and watch',
}
