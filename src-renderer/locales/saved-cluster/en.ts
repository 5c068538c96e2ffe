/** Texts about files with the state of a cluster. */
export const en = {
  save: 'Save cluster to a file …',
  savedAt: 'Saved {at}',
  title: 'Save cluster to a file',
  content:
    'The file has nodes, regions, replicas, jobs, sizes and tables, and rows only if you choose them. Locks, passwords and secrets are never saved.',
  hide: 'Hide the boundaries of regions',
  hideHint: 'They are keys of rows. The file then has only their order.',
  rows: 'Also save the first {count} rows of each region',
  rowsHint: 'Everyone who gets the file can read them.',
  confirm: 'Save',
  saving: 'Reading the cluster …',
  incomplete: 'The file is saved, but incomplete',
  missing: {
    stores:
      '{Store stores} could not be read, so what it knows about its replicas is missing. | {Stores stores} could not be read, so what they know about their replicas is missing.',
    rows: 'The rows of {count} region could not be read. | The rows of {count} regions could not be read.',
    sqlTables: 'The list of SQL tables could not be read.',
  },
  needsCoordinators: 'A cluster cannot be saved without its coordinators.',
  isSaved: 'This cluster is already in a file.',
  noLocks: 'Locks of transactions are not saved.',
  beforeSaving: '{age} before saving',
  justBeforeSaving: 'just before saving',
}
