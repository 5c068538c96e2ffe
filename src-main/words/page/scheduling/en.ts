export const scheduling = {
  loading: 'Loading the schedulers …',
  title: {
    on: 'Regions split, merge and move automatically',
    suggest: 'You decide whether regions split, merge and move',
    off: 'Automatic changes are off',
    mixed: 'Some automatic changes are on',
  },
  text: 'Large regions are split, and small ones merged again. Replicas and leaders are spread evenly over the stores. If a store stays offline, other stores replace its replicas.',
  mode: { label: 'Automatic changes', on: 'On', suggest: 'Suggest only', off: 'Off' },
  limits: { label: 'Split regions', sandbox: 'At 1 MiB', dingodb: 'At 256 MiB, as in DingoDB' },
  now: 'Now',
  run: 'Apply',
  failed: { configure: 'The schedulers were not changed', run: 'The suggestion was not applied' },
  draining: '{store} is being drained: {count} replica left. | {store} is being drained: {count} replicas left.',
  stuck: 'No other running store can take these replicas. Start or add a store, and they move there.',
  empty: '{store} is empty. You can remove it now.',
  keep: 'Keep {store}',
  remove: 'Remove {store}',
  /** A note that Live shows. */
  kept: {
    title: 'Leader balancing waits while you watch',
    text: 'Some stores lead more regions than others. Raft does not return leadership to an earlier leader. The coordinators will move leaders when you leave Live.',
  },
}
