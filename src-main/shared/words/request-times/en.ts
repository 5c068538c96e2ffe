/** Where the time of a request went. */
export const en = {
  part: {
    lookup: 'Finding the region',
    timestamp: 'Getting timestamps',
    retry: 'Retries and pauses',
    queue: 'Store queue',
    confirm: 'Confirming the leader',
    read: 'Reading',
    prepare: 'Preparing',
    commit: 'Commit',
    applyQueue: 'Waiting to apply',
    apply: 'Applying',
    store: 'Other work in the store',
    unexplained: 'Calls without details',
    outside: 'Network and client',
  },
  longest: {
    lookup: 'Finding the region took {time} of {total} ms: the client had to ask for the key’s region or its leader.',
    timestamp: 'Getting timestamps took {time} of {total} ms: a transaction asks the leading coordinator for them.',
    retry: 'Retries took {time} of {total} ms: calls that failed or met another transaction, and pauses after them.',
    queue: 'The request waited {time} of {total} ms in the store’s queue before work on it began.',
    confirm:
      'Confirming the leader took {time} of {total} ms: before it reads, a store makes sure that it is up to date.',
    read: 'Reading took {time} of {total} ms, inside the store.',
    prepare:
      'Preparing took {time} of {total} ms: the leader checks a write, and waits for its turn and for a timestamp.',
    commit: 'Commit took {time} of {total} ms: a majority of the stores had to save it.',
    applyQueue: 'The write was committed, and then waited {time} of {total} ms for its turn to be applied.',
    apply: 'Applying took {time} of {total} ms: the leader wrote the change to its storage engine.',
    store: 'The store worked for {time} of {total} ms, but reported no breakdown.',
    unexplained: 'Calls took {time} of {total} ms, including the network: the store reported no usable times.',
    outside: 'Network and client took {time} of {total} ms: this time is outside what the stores measure.',
  },
  commitFor: {
    follower: 'Commit took {time} of {total} ms: a majority had to save it, and {store} completed that majority.',
    leader: 'Commit took {time} of {total} ms: the leader, {store}, waited for its own disk.',
  },
  partlyFor: {
    follower: '{time} ms of that went to commits in which {store} completed the majority.',
    leader: 'For {time} ms of that, the leader, {store}, waited for its own disk.',
  },
  storeWithId: 'store {id}',
  usualCauses: 'The usual causes are slow disks or a slow network between the stores.',
  usualCausesAt: 'The usual cause is a slow disk on {store} or a slow network link to it.',
  paused: 'The cluster was paused during this request, so its times say nothing about speed.',
  noTime: 'The request took no measurable time.',
  calls: '{calls} calls, one after the other.',
  parallelCalls: '{calls} calls. Of those that ran at the same time, only the last to finish counts.',
  engineStep:
    '{name}: {time} ms. RocksDB: {io} ms to read and seek; block cache misses: {missedBlocks}; skipped versions: {skippedVersions}, keys: {skippedKeys}, tombstones: {tombstones}.',
} as const
