/** Errors about raw engines that do not load, do not open, or fail a call. */
export const en = {
  quoted: '“{text}”',

  // An engine that does not load or open.
  notLoaded: 'Cannot load the engine {path}: {reason}',
  noFile: 'there is no such file.',
  packageOrAlias:
    'If it is a package, install it. An alias works only in a TypeScript file, and must be in "paths" of the nearest tsconfig.json.',
  noExport:
    'its default export must be an object with "name" and "open". "`dingo-sandbox engine new`" writes an example.',
  noEngine: '"open" of {name} did not return a raw engine: it has no method {methods}.',
  notOpened: 'Cannot open {name} in {path}: {reason}',
  isOpenElsewhere: 'The {name} directory {path} is already open, in this or another process: close it there first.',
  damagedRecord: '{file} is damaged. Choose an empty directory.',
  otherData: 'it contains the data of {name}. Choose an empty directory.',
  correct: 'Correct the engine.',
  freeSpace: 'Free some disk space and restart the node.',
  openFileLimit: 'This process has reached the limit of open files: raise it (ulimit -n) and restart the node.',
  readOnly: 'Make sure that the folder can be written to and restart the node.',
  seeLog: 'See its LOG file for details.',

  notForCluster: 'A cluster cannot run on {name}.',
  lacks: {
    scans: 'It needs scans: add the method "scan" or "keys".',
    atomicBatches: 'It needs atomic batches: add the method "batch".',
    durable:
      'It needs data that survives a crash: keep it in files, and add the method "flush" or declare "syncWrites".',
  },

  // Executables.
  notStarted: 'Cannot start {path}: {reason}. Check the path, and that the file is executable.',
  endedWith: 'The engine {name} ended with {end}',
  exitStatus: 'exit status {status}',
  lastMessages: '{what}\nIts last messages:\n{output}',
  printed:
    'The engine {name} printed this to standard output: {printed}\nStandard output belongs to the protocol: print messages to standard error.',
  missingFields: 'Fields are missing in an answer of the engine. Correct it.',

  // Errors of its methods.
  failed: '{name} in {path} failed to {doing}: {reason}',
  readKey: 'read a key',
  readKeys: 'read keys',
  readRange: 'read a range',
  takeSnapshot: 'take a snapshot',
  releaseSnapshot: 'release a snapshot',
  writeBatch: 'write a batch',
  flush: 'flush',
  compact: 'compact',
  estimateSize: 'estimate a size',
  readProperties: 'read its properties',
  wrongType: '{method} of {name} returned {given} instead of {expected}: correct the engine.',
  bytesOrUndefined: 'bytes or undefined',
  storedBytes: 'the bytes that it was given',
  storedText: 'the text that it was given',
  listedWithoutValue: 'keys of {name} listed {key}, but get has no value for it: correct the engine.',
  arrayOfValues: 'an array of {count} value | an array of {count} values',
  arrayOf: 'an array of {what}',
  entriesOf: 'entries of bytes, {what}',
  outsideRange:
    'scan of {name} returned the key {key}, which is outside of the range: it had to {bound}. Correct the engine.',
  startAt: 'start at {key}',
  endBefore: 'end before {key}',
  snapshotTooLarge:
    'More than 64 MiB were overwritten while a snapshot was open, and the engine has no snapshots of its own: close snapshots sooner, or add the method "snapshot" to the engine.',
  closedIn: 'The {name} engine in {path} is closed.',
  closed: 'The {name} engine is closed.',
  notSupported: 'The {name} engine does not support {what}: {instead}.',
  syncWrites: 'synchronous writes',
  inspection: 'inspection',
  flushInstead: 'flush after the write instead',
  propertiesInstead: 'use its properties instead',
  readInstead: 'read the key instead',
  foreignSnapshot: 'The snapshot belongs to another engine: use one of the engine to export.',
  closedSnapshot: 'The snapshot is closed: take a new one.',
  closedIterator: 'The iterator is closed: create a new one.',
  busyIterator: 'Another call of this iterator is running: await it first, or use one iterator per caller.',
  unknownFamily: 'Unknown column family "{family}": the engine has {known}.',
  wrongFamily:
    'Invalid column family "{family}": use 1 to 63 letters, digits, "_", "." and "-", starting with a letter.',
  manyFamilies: 'A raw engine supports {limit} column families, not {count}.',
  emptyKey: 'The {what} is empty: give it at least one byte.',
  longKey: 'The {what} has {count} bytes, but the limit is {limit}: shorten it.',
  lowBatchLimit: 'The capability {name} must be a number of at least {min}.',
  batchSplit:
    'A batch is above the limit of the engine {name}, so the node writes it in parts. A crash between them can damage its replicas: raise the limit if you can.',
  longValue: 'The value has {count} bytes, but the limit is {limit}: split it.',
  key: 'key',
  value: 'value',
  rangeStart: 'start of the range',
  rangeEnd: 'end of the range',
  wrongRange: 'The range ends ({end}) before it starts ({start}): swap its bounds.',
  wrongLimit: 'Invalid limit {limit}: use a whole number from 0, or omit it.',
  notBytes: 'The {what} must be bytes (a Uint8Array), not {given}.',
  noThreads:
    '{name} declares "parallelCalls", but cannot start its threads: {reason}. Use the current protocol file from "engine new".',
  noChoices: 'The engine declares no choices for "{name}" in "vary". Give it a list, such as [64, 4096].',
  foreignData: 'it contains data of another program. Choose an empty directory.',
  close: 'close',
  notAvailable: {
    missingLibrary: 'The system library {library} is missing. The package {package} needs it.',
    notInstalled: 'The package {package} is not installed, or has no build for {platform}.',
    other: 'The package {package} does not load: {words}',
    oldSystem: "This system's libraries are too old for the package {package}: they lack {version}.",
    newerSystem: 'Use a newer system, or a container with one.',
    newerSystemForRocks:
      'It needs glibc 2.34 and GLIBCXX 3.4.30, as in Debian 12 and Ubuntu 22.04. Use such a system or container, or start a new cluster with "--engine level".',
    installDebianPackage: 'On Debian and Ubuntu: `sudo apt-get install {debianPackage}`. Then start the program again.',
    installLibrary: 'Install the system package that contains this library, then start the program again.',
    installPackages: 'Run "`npm ci`" in the project folder, then start the program again.',
  },
} as const
