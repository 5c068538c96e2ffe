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
    'not-ready': 'not ready: searches fail',
    failed: 'the last build failed: searches fail',
    unreported: 'not reported yet',
    leaderless: 'none without a leader',
    absent: 'none: only the leader needs one',
  },
  invalidVectors:
    'Vector {ids} has a missing or wrong "dimension" field, which breaks each build of the index. Delete it or write it again, then rebuild the index. | Vectors {ids} have a missing or wrong "dimension" field, which breaks each build of the index. Delete them or write them again, then rebuild the index.',
} as const
