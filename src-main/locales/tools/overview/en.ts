export const en = {
  sentence: '{text}.',
  checks: {
    skippedHere: 'Not checked here: {names}.',
    skipped: 'This check was not run.',
    explained: 'The finding "{kind}" gives the reason.',
    failed: 'A call has failed. {error}',
    notSaved: 'The saved cluster does not contain this data.',
    unheard:
      '{Store store} is running, but the coordinators call it OFFLINE. It is cut off from them, unless that ends within seconds.',
    noDiskReport: '{Store store} has not reported its disk space yet.',
    unreadableTables: 'Some entries in the list of tables are unreadable.',
    noReplicaState: '{Store store} lists region {region}, but has not returned its state.',
    uncounted:
      'The vectors of {count} region were not counted: it is busy, very large or being rebuilt, or a call to its leader has failed. | The vectors of {count} regions were not counted: they are busy, very large or being rebuilt, or calls to their leaders have failed.',
    tooManyLocks: 'The cluster has more locks or regions than one search reads.',
  },
  hour: {
    label: 'The last hour',
    failed: 'Failed',
    changed: 'Changed',
    now: 'now',
    before: 'Just before',
    quiet: 'Nothing has failed or changed. Watching since {time}.',
    quietFromStores:
      'No failure or change was noticed since {time}. Without the coordinators, creating or deleting a table is not noticed.',
    past: 'The cluster at {time}',
    already: 'before {time}',
    still: 'after {time}',
    saved: 'when saved',
    all: 'Show the event | Show all {count} events in order',
    crowded: 'There is no room to label one mark. | There is no room to label {count} marks.',
    since: 'Watching since {time}.',
    sinceWithGaps: 'Watching since {time}, except in the hatched periods.',
    exactness:
      'These are the times at which the program noticed each event. It reads the cluster every 5 s while a page is open, and less often if answers are slow.',
  },
}
