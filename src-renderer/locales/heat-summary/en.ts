/** The sentence above the heat map. */
export const en = {
  what: { writes: 'writes', reads: 'reads', entries: 'log entries' },
  inView: '{what} in view',
  finding: {
    'too-little': 'There are too few {what} in this period to say where they go.',
    even: 'The {what} are spread evenly over {all} regions.',
    'hot-key': 'About {share} of all {what} go to one key: {place}.',
    append: '{share} of all {what} go to ever-increasing keys, as in an append-only table: {place}.',
    'hot-regions': '{share} of all {what} go to {count} of {all} regions: {place}.',
    uneven: 'The busiest of {all} regions gets {share} of all {what}: {place}.',
    single: 'All {what} go to the only region: {place}.',
    unnamed: '{share} of all {what} go to {count} of {all} regions.',
  },
  noFigures: 'There are no figures for this period yet.',
  half: 'Half',
  place: {
    key: '{table}, key {key}',
    between: '{table}, keys from {from} to {to}',
    from: '{table}, keys from {from} to the end',
    before: '{table}, keys before {to}',
    region: 'region {region}',
    more: '{count} more',
  },
  recent: 'Based on the last {span}.',
  between: 'Based on the time from {from} to {to}.',
  incomplete: 'Figures are missing for part of this period.',
}
