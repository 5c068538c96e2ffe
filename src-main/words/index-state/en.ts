/** The state of a region's vector index. The texts of `state` follow a heading such as "Index". */
export const en = {
  vectors: '{number} vector | {number} vectors',
  state: {
    ready: 'ready',
    readyWith: 'ready, {vectors}',
    rebuilding: 'ready; a new one is being built',
    'rebuild-failed': 'ready, but the last build failed',
    incomplete: 'empty: searches find none of the stored vectors',
    incompleteWith: 'lacks vectors: searches find {indexed} of {stored}',
    building: 'being built',
    buildingWith: 'being built: {done} of {total}',
    'not-ready': 'not ready: searches fail',
    failed: 'the last build failed: searches fail',
    unreported: 'not reported yet',
    leaderless: 'none without a leader',
    closed: 'built at the next request',
    absent: 'none: only the leader needs one',
  },
  /** On the card of a store. */
  card: {
    ready: 'Index ready, {vectors}',
    building: 'Building its index',
    buildingWith: 'Building its index: {done} of {total}',
    other: 'Index: {state}',
    absent: 'Has no index',
    notYet: 'Has no index yet',
    gone: 'Its index is gone',
  },
  event: {
    building: '{store} builds the index from the {vectors} on its disk',
    built: '{store} has built the index of {vectors} in {time}',
    failed: '{store} could not build the index, and will try again',
    group: 'Build the index',
    stillBuilding: '{store} leads, and is still building its index',
  },
  why: {
    title: 'Why only the leader has an index',
    text: 'Every store has the vectors on its disk, because they came through the log. The index only makes searches fast, and only the leader answers them. So the leader builds the index in memory, and searches wait until that is done.',
  },
  title: 'Index',
  invalidVectors:
    'Vector {ids} has a missing or wrong "dimension" field, which breaks each build of the index. Delete it or write it again, then rebuild the index. | Vectors {ids} have a missing or wrong "dimension" field, which breaks each build of the index. Delete them or write them again, then rebuild the index.',
  invalidMark: 'bad "dimension"',
  uncounted:
    'The vectors of {count} region were not counted, so its index may be missing some. Busy and very large regions are skipped. | The vectors of {count} regions were not counted, so their indexes may be missing some. Busy and very large regions are skipped.',
  search: 'Search in this table',
  noLoad: 'The write load writes rows, but this region has vectors.',
  ids: { all: 'all ids', before: 'ids below {to}', between: 'ids {from} to {last}', from: 'ids from {from}' },
} as const
