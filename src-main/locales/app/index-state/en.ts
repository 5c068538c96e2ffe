/** The texts that screens and commands show about a region's vector index. Its states are in `indexSummary`. */
export const en = {
  title: 'Index',
  invalidMark: 'bad "dimension"',
  uncounted:
    'The vectors of {count} region were not counted, so its index may be missing some. Busy and very large regions are skipped. | The vectors of {count} regions were not counted, so their indexes may be missing some. Busy and very large regions are skipped.',
  search: 'Search in this table',
  noLoad: 'The write load writes rows, but this region has vectors.',
  ids: { all: 'all ids', before: 'ids below {to}', between: 'ids {from} to {last}', from: 'ids from {from}' },
} as const
