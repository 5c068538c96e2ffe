/** The pictures of the lessons about vectors. */
export const en = {
  search: 'Search {colour}',
  found: 'nearest: {name}',
  waits: 'no result yet',
  notReady: 'index not ready',
  byIndex: 'With the index: {number} compared',
  byAll: 'Without it: all {number} compared',
  preparing: 'Writing 139 colours …',
} as const
