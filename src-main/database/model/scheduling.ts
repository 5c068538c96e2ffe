/** The schedulers, in the order in which they run. */
export const schedulerNames = ['repair', 'drain', 'split', 'merge', 'balance-leaders', 'balance-regions'] as const
export type SchedulerName = (typeof schedulerNames)[number]

/** The modes of a scheduler. With `suggest`, it makes decisions but changes nothing. */
export const schedulerModes = ['off', 'suggest', 'on'] as const
export type SchedulerMode = (typeof schedulerModes)[number]

/**
 * The settings that switch the schedulers, with DingoDB's names where there are any. `drain` is always on, because it
 * acts only after a user asks to drain a store.
 */
export const schedulerSwitches: Readonly<Record<Exclude<SchedulerName, 'drain'>, string>> = {
  repair: 'enable_repair_replica',
  split: 'region_enable_auto_split',
  merge: 'region_enable_auto_merge',
  'balance-leaders': 'enable_balance_leader',
  'balance-regions': 'enable_balance_region',
}

/** The name of the setting that pauses all schedulers until a wall time in ms. */
export const PAUSE_UNTIL_SETTING = 'schedulers_rest_until_ms'

/** The name of the setting that pauses only `balance-leaders`, until a wall time in ms. */
export const KEEP_LEADERS_UNTIL_SETTING = 'keep_leaders_until_ms'

/** The smallest difference between the leader or replica counts of two stores that moving one can reduce. */
export const MIN_IMBALANCE = 2

/** The comment by which the example table is known. A user's table can have the same name. */
export const EXAMPLE_TABLE_COMMENT = 'The example table of DingoDB Store Sandbox'

/** Presets of the settings that decide when regions are split and merged. */
export const limitPresets = {
  /** Limits that are small enough for a user to see a split after adding two megabytes. The example table never has larger ones. */
  sandbox: {
    region_max_size: 1024 * 1024,
    split_keys_number: 5_000,
    max_merge_region_size: 64 * 1024,
    max_merge_region_keys: 300,
    split_merge_interval: 60,
  },
  /** The defaults, as in DingoDB. With small regions, an ordinary import would be split many times while the user reads it. */
  dingodb: {
    region_max_size: 256 * 1024 * 1024,
    split_keys_number: 100_000,
    max_merge_region_size: 1024 * 1024,
    max_merge_region_keys: 10_000,
    split_merge_interval: 3_600,
  },
} as const
export type LimitPreset = keyof typeof limitPresets
export const limitPresetNames = Object.keys(limitPresets) as readonly LimitPreset[]

/** Returns the settings that select a mode for all schedulers, a preset of limits, or both. */
export function schedulingSettings(choice: {
  readonly mode?: SchedulerMode | undefined
  readonly limits?: LimitPreset | undefined
}): Readonly<Record<string, string>> {
  const { mode, limits } = choice
  return {
    ...(mode !== undefined && Object.fromEntries(Object.values(schedulerSwitches).map((name) => [name, mode]))),
    ...(limits !== undefined &&
      Object.fromEntries(Object.entries(limitPresets[limits]).map(([name, value]) => [name, String(value)]))),
  }
}

/** Inverts {@link schedulingSettings}. The mode or the preset is undefined if the settings match none. */
export function schedulingChoice(settings: Readonly<Record<string, string>>): {
  readonly mode: SchedulerMode | undefined
  readonly limits: LimitPreset | undefined
} {
  const matchesSettings = (expectedSettings: Readonly<Record<string, string>>) =>
    Object.entries(expectedSettings).every(([name, value]) => settings[name] === value)
  return {
    mode: schedulerModes.find((mode) => matchesSettings(schedulingSettings({ mode }))),
    limits: limitPresetNames.find((limits) => matchesSettings(schedulingSettings({ limits }))),
  }
}
