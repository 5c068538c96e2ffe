import { KEEP_VERSIONS_LIMITS } from '#database/cluster/node/keep-versions'
import { DEFAULT_NODE_SETTINGS, type NodeSettings } from '#database/cluster/node/node-settings'
import { isSchedulingSetting } from '#database/coordinator/scheduling/scheduling-settings'
import { schedulerModes, schedulerSwitches, schedulingSettings } from '#database/model/scheduling'
import type { ArgumentRule } from '../common/statements'

/** The settings of a run that differ from their defaults, by the names in {@link overrideRules}. Each is valid without the others. */
export type SettingOverrides = Readonly<Record<string, string>>

interface OverrideRule extends ArgumentRule {
  /** The values from which a random run picks one to replace the default. */
  readonly randomChoices: readonly string[]
}

/** The upper limit of a time setting. With longer times, a run would do little but wait. */
const MAX_SETTING_MS = 60_000
const MEBIBYTE = 1024 * 1024

const wholeNumber = (min: number, max: number, ...randomChoices: readonly number[]): OverrideRule => ({
  possible: `${min} … ${max}`,
  isValid: (value) => /^(0|[1-9]\d*)$/.test(value) && Number(value) >= min && Number(value) <= max,
  randomChoices: randomChoices.map(String),
})

const oneOf = (allowedValues: readonly string[], ...randomChoices: readonly string[]): OverrideRule => ({
  possible: allowedValues.join(', '),
  isValid: (value) => allowedValues.includes(value),
  randomChoices,
})

const keepVersionsRule = wholeNumber(KEEP_VERSIONS_LIMITS.min, 600_000, 0, 20_000)

type NodeSettingName = Exclude<keyof NodeSettings, 'raft'> | `raft.${keyof NodeSettings['raft']}`

const nodeRules: Readonly<Record<NodeSettingName, OverrideRule>> = {
  'raft.tickMs': wholeNumber(10, MAX_SETTING_MS, 100, 500),
  'raft.electionTimeoutMs': wholeNumber(10, MAX_SETTING_MS, 1_000, 3_000),
  'raft.heartbeatMs': wholeNumber(10, MAX_SETTING_MS, 250, 1_000),
  // The modes `leader` and `local` are left out, because they may return stale values.
  readMode: oneOf(['lease', 'read-index'], 'read-index'),
  storeHeartbeatMs: wholeNumber(10, MAX_SETTING_MS, 700, 4_000),
  storeOfflineMs: wholeNumber(10, MAX_SETTING_MS, 5_000, 30_000),
  jobIntervalMs: wholeNumber(10, MAX_SETTING_MS, 200, 3_000),
  keepVersionsMs: {
    ...keepVersionsRule,
    possible: `0, ${keepVersionsRule.possible}`,
    isValid: (value) => value === '0' || keepVersionsRule.isValid(value),
  },
  schedulers: oneOf(schedulerModes, 'suggest', 'on'),
  maxMessageBytes: wholeNumber(1024, 1024 * MEBIBYTE, 2 * MEBIBYTE, 8 * MEBIBYTE),
  stopGraceMs: wholeNumber(1, MAX_SETTING_MS, 1, 5_000),
  consistencyCheckMs: wholeNumber(0, MAX_SETTING_MS, 1_000, 5_000),
}

const schedulerChoices: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(Object.values(schedulerSwitches).map((name) => [name, ['off', 'suggest']])),
  split_policy: ['HALF', 'SIZE'],
  region_max_size: ['2000', '100000'],
  split_keys_number: ['4', '40'],
  max_merge_region_size: ['500', '1000000'],
  max_merge_region_keys: ['1', '4'],
  split_merge_interval: ['3', '30'],
  repair_after_s: ['3', '60'],
}

/** The settings that a run can override, by name: those of nodes and schedulers, and the number of replicas. */
export const overrideRules: ReadonlyMap<string, OverrideRule> = new Map([
  ...Object.entries(nodeRules),
  ['replicas', wholeNumber(1, 9, 1, 2, 2, 4, 5)],
  ...Object.entries(schedulerChoices).map(([name, randomChoices]): [string, OverrideRule] => [
    name,
    { possible: randomChoices.join(', '), isValid: (value) => isSchedulingSetting(name, value), randomChoices },
  ]),
])

/** Runs keep versions as briefly as possible, so that GC happens. */
const RUN_DEFAULTS: NodeSettings = {
  ...DEFAULT_NODE_SETTINGS,
  keepVersionsMs: KEEP_VERSIONS_LIMITS.min,
}

/** Returns the settings of a run's nodes: the defaults with the overrides applied. */
export function nodeSettingsOf(overrides: SettingOverrides = {}): NodeSettings {
  const withOverrides = <Settings extends object>(defaults: Settings, prefix: string): Settings => {
    const values = Object.entries(defaults).flatMap(([name, defaultValue]) => {
      const value = overrides[prefix + name]
      return value === undefined ? [] : [[name, typeof defaultValue === 'number' ? Number(value) : value] as const]
    })
    return { ...defaults, ...Object.fromEntries(values) }
  }
  return { ...withOverrides(RUN_DEFAULTS, ''), raft: withOverrides(RUN_DEFAULTS.raft, 'raft.') }
}

/** Returns the `schedulers` action's settings. By default, all are on, with limits that a few keys and seconds exceed. */
export const schedulerSettingsOf = (overrides: SettingOverrides = {}): Readonly<Record<string, string>> => ({
  ...schedulingSettings({ mode: 'on' }),
  split_policy: 'KEYS',
  split_keys_number: '10',
  split_merge_interval: '10',
  repair_after_s: '15',
  ...Object.fromEntries(Object.entries(overrides).filter(([name]) => Object.hasOwn(schedulerChoices, name))),
})
