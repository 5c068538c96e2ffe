/** The findings and notes of the test of an Engine. */
export const en = {
  failed: 'The Engine fails.',
  recordApart: 'The rows and the record of a region are not in one write, so a power loss can separate them.',
  rowsAndRecord: 'one batch with the rows and the new record',
  noRecord: 'a batch with rows, but without the record',
  oldRecord: 'a batch whose record is older than its rows',
  notDeleted: 'deleteData leaves data of the deleted region in the raw engine.',
  recordLeft: 'the record of the region',
  timestampOrder: 'A write does not have a greater timestamp than the write before it.',
  timestampAfterPowerLoss:
    'After a power loss, a write does not have a greater timestamp than the last answered one. Check that each write is synced.',
  growingTimestamps: 'growing timestamps, also after a restart',
  noOrder: 'No order of the concurrent requests explains their answers.',
  someOrder: 'answers as if the requests had run one after another',
  theseAnswers: 'the answers below',
  overlap: '{request} ran from moment {began} to {ended}, and answered: {answer}',
  afterPowerLoss: 'After a power loss, the rows are not those of the answered writes.',
  afterFullDisk: 'After a full disk has refused a batch, the rows are not those of the answered writes.',
  wholeOrNothing: 'An interrupted write may also be missing, but only as a whole.',
  keptBatches: 'Batches in the raw engine when the power failed: {written} written, {synced} synced, {kept} kept.',
  diskFull: 'The disk is full.',
  refused: 'an error',
  stages: 'The last request passed these lines of the Engine: {stages}.',
  rulesEverywhere: 'The other runs check the rules of an Engine at each operation.',
  onlyRaw: 'This run exists only for raw engines.',
  singleTransactions:
    'Transactions were tested only one at a time, without conflicts, rollbacks or garbage collection.',
  needsTransactions: 'These operations need an Engine with transactions.',
  notForRaw:
    'These operations are for an Engine, but this is a raw engine. Choose the Engine that they were saved for.',
  summary: '{name} is an Engine: it serves regions with one replica, on a raw engine that the test provides.',
  hasTransactions: 'It has transactions.',
  noTransactions: 'It has no transactions, so a cluster refuses transactional tables on it.',
  hasCollector:
    'It has a garbage collector. The test checks that it keeps what reads need, but not that it removes anything.',
  noCollector: 'It has no garbage collector, so old versions stay.',
} as const
