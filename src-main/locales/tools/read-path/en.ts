export const en = {
  title: 'Inside {engine}',
  took: {
    'point-read': 'This get was a point read, because the store had the newest timestamp of the key in its cache.',
    seek: 'This get was a seek, because the cache of the store had no timestamp for it.',
  },
  notRecorded:
    'The store has no record of this read. It keeps one for its last 200 traced gets of a single key, but not for transactions or MemEngine.',
  notKnown: 'Nothing is known of what {engine} did inside.',
  changed: 'The files or the row have changed since the get. This is the path of a later read.',
  moreBlocks: 'The seek read more blocks than are named here. At the end of a block, it also loads the next one.',
  noFiles: 'There are no files yet, so neither way reads a block. The ways differ after a few flushes.',
  way: { 'point-read': 'Point read', seek: 'Seek' },
  about: {
    'point-read':
      'Asks for one exact key: the row’s key with its timestamp. A file’s Bloom filter, a small summary of its keys, can rule that key out.',
    seek: 'Asks for the first key from the row’s key on, whatever its timestamp. No Bloom filter can answer that, so it reads a block of each file that could have it.',
  },
  impossible: 'Not possible: without a version of the key, there is no timestamp to ask for.',
  memtable: 'Memtable',
  file: 'File {file}',
  level: 'level {level}',
  outcome: {
    found: 'Has the newest version',
    absent: 'Searched: not here',
    filtered: 'Skipped by its Bloom filter',
    'false-positive': 'Reads a block in vain: the Bloom filter was wrong',
    'filtered-or-read': 'Not here. One of these Bloom filters was wrong, but the statistics do not say which',
    'out-of-range': 'Skipped by its key range',
    'not-reached': 'Not needed any more',
    read: 'Reads a block in vain',
    unknown: 'Unknown',
  },
  foundInBlock: 'Newest version: block {number} of {all}',
  readBlock: 'Reads block {number} of {all} in vain',
  total: 'Blocks read',
  uncounted: 'Unknown: other reads disturbed the count',
  source: { measured: 'measured', files: 'from the files' },
  sources:
    'Each write adds a version of the key, with a timestamp; a deletion is a version, too. “Measured” is what the statistics of {engine} counted when the store repeated the read both ways. “From the files” follows from their key ranges, indexes and blocks. RocksDB reads a file in blocks of about 8 KiB, from the disk or from its cache.',
} as const
