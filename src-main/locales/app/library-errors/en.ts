/** The errors of the library that the package exports. */
export const en = {
  unknownOption: '{method}() has no option {option}.',
  notOptions: '{method}() takes its options as an object.',
  extraNode: '{method}() would ignore the argument "{node}", so nothing was done.',
  noWork: 'transaction() takes a function, which receives the transaction.',
  transactionNeedsChanges: 'A transaction takes a new timestamp even if it only reads, so connect with allowChanges.',
  invalidNode: '"{node}" is not a node. Give a name such as S1 or C1, or an id such as 20001.',
  notBytes: 'A key or value must be a string or a Uint8Array, not {type}.',
  noSettings: 'The engine {engine} takes no settings. Only your own engines do.',
  acceptRows: 'If rows were deleted in the last five minutes, scan again later, or with compareReplicas: false.',
  otherTable: 'A transaction needs a table that the same client has found or created.',
  otherRegion: 'The table {table} has no region {region}. See regions() for its ids.',
  changeDone: 'The change was made, but a replica lacks rows now.',
  traceNeedsChanges: 'Tracing takes control of the nodes, so connect with allowChanges.',
  traceNeedsSandbox: 'Only clusters of this program can be traced: DingoDB does not report its stages.',
} as const
