/** The state of a region's vector index. The texts of `state` follow a heading such as "Index". */
export const en = {
  vectors: '{number} vector | {number} vectors',
  state: {
    ready: 'ready',
    readyWith: 'ready, {vectors}',
    rebuilding: 'ready; a new one is being built',
    'rebuild-failed': 'ready, but the last build failed',
    building: 'being built',
    buildingWith: 'being built: {done} of {total}',
    'not-ready': 'not ready: searches fail',
    failed: 'the last build failed: searches fail',
    unreported: 'not reported yet',
    leaderless: 'none without a leader',
    closed: 'built at the next request',
    absent: 'none: only the leader needs one',
  },
  ids: { all: 'all ids', before: 'ids below {to}', between: 'ids {from} to {last}', from: 'ids from {from}' },
} as const
