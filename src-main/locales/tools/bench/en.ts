/** The metrics and notes of an engine's benchmark. */
export const en = {
  doing: '{workload} with {rows} rows',
  during: 'The workload was {doing}.',
  onlyRaw: 'The benchmark measures raw engines, and this module is an Engine of the upper layer.',

  metric: {
    writeAmplification: 'Write amplification',
    readAmplification: 'Read amplification',
    spaceAmplification: 'Space amplification',
    syncsPerWrite: 'Syncs',
    rowsPerSecond: 'Rate',
    medianMs: 'Median',
    p99Ms: 'p99',
    openMs: 'Time to open',
    protocolShare: 'Share of the protocol',
  },
  unit: {
    writeAmplification: 'bytes written to files for each byte of data',
    readAmplification: 'bytes read from files for each byte of a requested row',
    spaceAmplification: 'bytes in files for each byte of live data',
    syncsPerWrite: 'syncs for each synced write',
    rowsPerSecond: 'rows per second, one call at a time',
    medianMs: 'ms within which half of the calls ended',
    p99Ms: 'ms within which 99 % of the calls ended',
    openMs: 'ms after a normal close',
    protocolShare: '% of the time that the pipe to the engine takes, at least',
  },
  unknown: 'unknown',

  // The costs that grow.
  call: {
    fillseq: 'A write in key order',
    fillrandom: 'A write in random order',
    overwrite: 'An overwrite',
    fillsync: 'A synced write of one row',
    reopen: 'An opening',
    readrandom: 'A get',
    readmissing: 'A get of a missing key',
    seekrandom: 'A scan of one row',
    deleteseq: 'A deletion',
    seekdeleted: 'A scan of one row after deletions',
  },
  readsMore: '{call} reads {factor} times as much from a database that is {size} times as large.',
  writesMore: '{call} writes {factor} times as much to a database that is {size} times as large.',
  takesMore:
    '{call} takes {factor} times as long in a database that is {size} times as large, by the median of its calls.',
  readsOnlyLarge: '{call} reads nothing from the small database, but {bytes} from one that is {size} times as large.',
  writesOnlyLarge: '{call} writes to files only in the database that is {size} times as large.',
  besideRocksdb: '{growth} For RocksDB, the factor is {factor}.',

  // The limits of a result.
  partial: 'A star (*) marks a workload that ran out of time. Its figures are those of the part that was done.',
  partialChanges:
    '† Overwrites or deletions ran out of time. Their write amplification is unknown, and the later figures with † are for a database that has had fewer writes.',
  fewerRows:
    '† {name}: {workload} wrote only {rows} of {planned} rows in time, so the figures with † are for a smaller database.',
  previousRun: 'Previous result',
  outOfTime: 'The time ran out before all workloads had run. A dash marks the missing figures.',
  bytesNeedLinux: 'Bytes are unknown for engines that do not use "disk", because this system has no /proc/PID/io.',
  mappedFiles: 'Some bytes are unknown, because the engine accesses its files through mmap or io_uring.',
  syncsNeedStrace: 'Syncs are unknown for engines that do not use "disk". Counting them needs Linux and strace.',
  syncsFailed: 'Syncs are unknown, because the engine failed under strace: {reason}',
  noRocksdb: 'RocksDB was not measured: {reason}',
  previousUnreadable: 'The previous result is not shown, because {path} could not be read.',
  notKept: 'This result could not be kept for the next comparison: {reason}',
} as const
