export const en = {
  list: {
    title: 'Events',
    none: 'The program has seen no events yet. Elections, splits, merges, moves and faults appear here.',
    noneThen: 'The program saw no events in this period.',
    more: 'Show {count} older event | Show {count} older events',
    unread: 'Splits, merges and moves may be missing. {why}',
    job: 'Job {job}',
    running: 'in progress',
    failed: 'failed',
  },
}
