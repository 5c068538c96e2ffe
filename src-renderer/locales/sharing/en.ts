/** Links. */
export const en = {
  onlyColours:
    'Only searches in the example table “colours” can be shared, because a link does not contain the rows of a table.',
  linkedSearch: 'This link shows a search for similar colours',
  needsColours: 'It needs the example table with 139 colours, which your cluster does not have yet.',
  createColours: 'Create the table and watch',
}
