import {
  KEEP_LEADERS_UNTIL_SETTING,
  limitPresets,
  PAUSE_UNTIL_SETTING,
  schedulerSwitches,
  type SchedulerMode,
  type SchedulerName,
} from '#database/model/scheduling'
import { clusterFlags, type MetaView } from '../meta/meta-table'
import type { RegionLoad } from './decision'

/** The mode for each value of a setting. As in DingoDB's ControlConfig, `true` and `false` are allowed, too. */
const modeByValue: Readonly<Record<string, SchedulerMode | undefined>> = {
  false: 'off',
  true: 'on',
  off: 'off',
  on: 'on',
  suggest: 'suggest',
}

/**
 * DingoDB's policies for a split. HALF splits at `region_max_size`, in the middle of the bytes. SIZE splits at that size,
 * too, but after half of it. KEYS splits at `split_keys_number` keys, after half of that number.
 */
export const splitPolicies = ['HALF', 'SIZE', 'KEYS'] as const

export interface SchedulingLimits {
  readonly splitPolicy: (typeof splitPolicies)[number]
  /** The size in bytes at which a region is split (`region_max_size`). */
  readonly regionMaxSize: number
  readonly splitKeysNumber: number
  /** The size in bytes up to which a region may be merged (`max_merge_region_size`). */
  readonly mergeMaxSize: number
  readonly mergeMaxKeys: number
  /** The time after a split or merge during which a region is not merged (`split_merge_interval`). */
  readonly mergeRestMs: number
  readonly repairAfterMs: number
}

const { dingodb, sandbox } = limitPresets

export const defaultLimits: SchedulingLimits = {
  splitPolicy: 'HALF',
  regionMaxSize: dingodb.region_max_size,
  splitKeysNumber: dingodb.split_keys_number,
  mergeMaxSize: dingodb.max_merge_region_size,
  mergeMaxKeys: dingodb.max_merge_region_keys,
  mergeRestMs: dingodb.split_merge_interval * 1_000,
  repairAfterMs: 300_000,
}

/** Returns the limits for one region. Those of the example table are small, so that a user can watch it split and merge. */
export function limitsOf({ isExample }: Pick<RegionLoad, 'isExample'>, limits: SchedulingLimits): SchedulingLimits {
  if (!isExample) return limits
  return {
    ...limits,
    regionMaxSize: Math.min(limits.regionMaxSize, sandbox.region_max_size),
    splitKeysNumber: Math.min(limits.splitKeysNumber, sandbox.split_keys_number),
    mergeMaxSize: Math.min(limits.mergeMaxSize, sandbox.max_merge_region_size),
    mergeMaxKeys: Math.min(limits.mergeMaxKeys, sandbox.max_merge_region_keys),
    mergeRestMs: Math.min(limits.mergeRestMs, sandbox.split_merge_interval * 1_000),
  }
}

type NumericLimit = Exclude<keyof SchedulingLimits, 'splitPolicy'>

/** The setting of each numeric limit, with the factor that converts its value. Settings give times in seconds. */
const NUMERIC_SETTINGS: Readonly<Record<NumericLimit, readonly [name: string, factor: number]>> = {
  regionMaxSize: ['region_max_size', 1],
  splitKeysNumber: ['split_keys_number', 1],
  mergeMaxSize: ['max_merge_region_size', 1],
  mergeMaxKeys: ['max_merge_region_keys', 1],
  mergeRestMs: ['split_merge_interval', 1_000],
  repairAfterMs: ['repair_after_s', 1_000],
}
const numericLimits = Object.keys(NUMERIC_SETTINGS) as readonly NumericLimit[]
const SPLIT_POLICY_SETTING = 'split_policy'

/** The settings of the cluster, which ControlConfig changes. */
export class SchedulingSettings {
  readonly #storedSettings: Readonly<Record<string, string>>
  readonly #defaultMode: SchedulerMode

  constructor(view: MetaView, defaultMode: SchedulerMode) {
    this.#storedSettings = view.get(clusterFlags, 0)?.schedulingSettings ?? {}
    this.#defaultMode = defaultMode
  }

  modeOf(scheduler: SchedulerName): SchedulerMode {
    if (scheduler === 'drain') return 'on'
    return modeByValue[this.#storedSettings[schedulerSwitches[scheduler]] ?? ''] ?? this.#defaultMode
  }

  /** The wall time until which all schedulers are paused. */
  get pausedUntilMs(): number {
    return Number(this.#storedSettings[PAUSE_UNTIL_SETTING] ?? 0)
  }

  /** The wall time until which leaders are not balanced. */
  get keepLeadersUntilMs(): number {
    return Number(this.#storedSettings[KEEP_LEADERS_UNTIL_SETTING] ?? 0)
  }

  get limits(): SchedulingLimits {
    const limits: Record<NumericLimit, number> = { ...defaultLimits }
    for (const limit of numericLimits) {
      const [name, factor] = NUMERIC_SETTINGS[limit]
      const storedValue = this.#storedSettings[name]
      if (storedValue !== undefined) limits[limit] = Number(storedValue) * factor
    }
    const splitPolicy = splitPolicies.find((policy) => policy === this.#storedSettings[SPLIT_POLICY_SETTING])
    return { ...limits, splitPolicy: splitPolicy ?? defaultLimits.splitPolicy }
  }

  /** Returns the modes and limits as names and values in text. */
  list(): ReadonlyArray<{ readonly name: string; readonly value: string }> {
    const { limits } = this
    return [
      ...Object.entries(schedulerSwitches).map(([scheduler, name]) => ({
        name,
        value: this.modeOf(scheduler as SchedulerName),
      })),
      { name: SPLIT_POLICY_SETTING, value: limits.splitPolicy },
      ...numericLimits.map((limit) => {
        const [name, factor] = NUMERIC_SETTINGS[limit]
        return { name, value: String(limits[limit] / factor) }
      }),
    ]
  }
}

/** Whether there is such a setting, and it may have this value. */
export function isSchedulingSetting(name: string, value: string): boolean {
  if (Object.values(schedulerSwitches).includes(name)) return modeByValue[value] !== undefined
  if (name === PAUSE_UNTIL_SETTING || name === KEEP_LEADERS_UNTIL_SETTING) return /^\d{1,15}$/.test(value)
  if (name === SPLIT_POLICY_SETTING) return splitPolicies.some((policy) => policy === value)
  return Object.values(NUMERIC_SETTINGS).some(([settingName]) => settingName === name) && /^[1-9]\d{0,14}$/.test(value)
}
