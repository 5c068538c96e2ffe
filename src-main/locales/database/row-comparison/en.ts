/** The consistency check, which compares the rows of a region's replicas. */
export const en = {
  outOfOrder:
    'The raw engine has returned the keys of the column family {family} out of order. Test it with “engine test”.',
  noAddress: 'The address of {store store} is not known yet.',
  keyMoved: 'Region {region} no longer has this key.',
  noSnapshot: 'This replica of region {region} has no snapshot at log entry {index}.',
  noResult:
    'The store has answered a consistency check without a result for the key. Run the same version of this program on all nodes.',
  warning:
    'The replicas of region {region} have different rows. To see the first key that differs, run “`dingo-sandbox doctor`”.',
  repair: 'To repair the region, remove the replica with "{remove}", and then add a new one with "{add}".',
  afterRestore:
    'If any node was restored from a backup, copy the folders of the stores first: the replica that differs may have the only copy of later writes.',
  chooseHistory:
    'No command can determine which rows are right. Follow the advice for the store that may have the only copy of committed writes, and then run "region compare --rows" to clear this error.',
  tie: 'Move no folder yet: only two replicas were compared. If there is a third, start its store first. Then stop the two, copy their folders, and start them without their diverged.json.',
  mixedHistory:
    'The replica that differs may have applied some writes of the others before the check. If you keep it, compare its rows with your export.',
  noMajority: 'No command can determine which replica is right. Find that out, and replace the others.',
  unconfirmed: 'A second check did not confirm this difference. Compare the rows again before you replace a replica.',
  lasts: 'This error stays until then, or until you compare the rows again and they are equal.',
  firstKey: 'The first key that differs is {key}, at timestamp {timestamp} in the column family {family}.',
  replica: '{store} ({engine}) {version}.',
  calls: 'To see and save the calls that touched the key: {command}',
  keyNotSaved: 'The key that differs was not saved.',
  foundAt: 'The replicas were compared at log entry {index}, on {time}.',
  version: {
    missing: 'lacks this version',
    older: 'lacks this version; at the earlier timestamp {timestamp}, it has {value}',
    present: 'has {value}',
    withChecksum: 'has {value} (checksum {checksum})',
  },
  value: {
    quoted: '“{value}”',
    expiring: '{value} with a time to live',
    deletion: 'a deletion',
    lock: 'a lock of transaction {transaction}',
    record: 'a {kind} record of transaction {transaction}',
    bytes: 'a value of {count} byte | a value of {count} bytes',
    damaged: 'a damaged value of {count} byte | a damaged value of {count} bytes',
  },
  equal:
    '{stores} had the same rows at log entry {index} ({count} stored version). | {stores} had the same rows at log entry {index} ({count} stored versions).',
  single: 'The region has only one replica, so there is nothing to compare.',
  noLeader: 'The rows were not compared, because the region has no leader.',
  failed: 'The rows were not compared: {reason}',
  count: {
    onlyNumbers:
      'Only the numbers of stored versions and bytes were compared, because DingoDB cannot compare the rows themselves.',
    equal:
      '{stores} each had {count} stored version at log entry {index}. | {stores} each had {count} stored versions at log entry {index}.',
    differ: 'The replicas of region {region} have different rows.',
    lacks: '{Store store} lacks rows: the count found {size} there, and {otherSize} on {store other}.',
    lacksRow: '{Store store} lacks rows: it does not have the row {key}, which {store other} has.',
    sameEnds: '{stores} had the same first and last rows.',
    onlyEnds:
      'Where the numbers of old versions differ, only the first and the last rows were compared. Each replica of this DingoDB drops old versions by itself.',
    noEvidence:
      'The numbers of versions differ, but no replica was found to lack a row. Replicas of a transactional table may drop old versions by themselves.',
    noneWhole: 'Each replica lacks rows that another one has, so remove none. Copy the folders of their stores first.',
    noDump: '{Store store} has answered the request for its rows with an empty message.',
    behind: '{Store store} is still catching up.',
    changed: 'The region has changed its range or its leader on {store store} meanwhile.',
    size: '{count} stored version ({bytes} bytes) | {count} stored versions ({bytes} bytes)',
    notChecked: 'Not checked. {reason}',
    unsettled: 'The numbers did not settle, because writes keep arriving or a replica is catching up.',
    noLeader: 'None of the counted replicas leads the region.',
    down: '{Store store} was not counted, because it is down.',
    failed: '{Store store} was not counted: {reason}',
    noNumbers: 'Its answer has no numbers.',
  },
  read: {
    option: 'Compare the replicas',
    optionHint:
      'DingoDB can leave out the rows of a damaged file without an error. To notice that, every replica counts its rows.',
    differs: 'DingoDB may have left out rows. {findings}',
    hiddenRow:
      'The scan of region {region} has ended before the row {key}, which exists. A file of its leader is probably damaged.',
    hiddenAdvice:
      'Read the log of that store. A scan that begins after the damaged block works, for example at that row; some rows before it may be readable, too. {accept}',
    transfer:
      'Run "region transfer {region} {store} --force", so that a replica with all rows leads. The comparison still fails until the other replica is replaced.',
    advice: '"region compare --rows" explains how to replace a replica. {accept}',
    accept:
      'To accept the rows that the leaders return, switch the comparison off: --no-compare in commands, compareReplicas: false in the library, or the option in the export dialog.',
    unchecked:
      'Rows may be missing: not all replicas of region {region} were compared. {reason} | Rows may be missing: not all replicas of {count} regions were compared. Region {region}: {reason}',
    short:
      'Rows may be missing: region {region} has returned {count} row, but its store last reported {reported}. {reason} | Rows may be missing: region {region} has returned {count} rows, but its store last reported {reported}. {reason}',
    regionsChanged:
      'Rows may be missing: regions have changed since the read, so not all replicas were compared. Try again.',
    failed: 'Rows may be missing: not all replicas were compared. {reason}',
    single:
      '{count} region has only one replica, so rows that a damaged file hides can go unnoticed. | {count} regions have only one replica, so rows that a damaged file hides can go unnoticed.',
  },
  skipped: {
    noAnswer: '{store} was not compared, because it does not answer.',
    noSnapshot: '{store} was not compared, because it is catching up. Try again later.',
    failed: '{store} was not compared: {reason}',
  },
} as const
