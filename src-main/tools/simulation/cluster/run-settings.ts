import type { ArgumentRule } from '../common/statements'
import type { PlantedBugName } from './planted-bugs'
import type { SettingOverrides } from './setting-overrides'

/** A range of durations in ms. */
type DurationRange = readonly [min: number, max: number]

/** The engines of a run. A user's engine is named by its module's `name`, so a run says nothing about files. */
export interface EngineNames {
  /** The nodes' raw engine, unless they have {@link rawEngine}. Default `memory`, or `synced` with {@link addedEngines}. */
  readonly engine?: RunEngine | undefined
  /** The user's raw engine, which all nodes have. */
  readonly rawEngine?: string | undefined
  /** The user's Engines, which all stores have. */
  readonly addedEngines?: readonly string[] | undefined
  /** The settings that each of the user's engines gets. */
  readonly engineSettings?: Readonly<Record<string, string>> | undefined
  /** The added Engine on which `table` creates tables. `transactional-table` uses it, too, if it has transactions. */
  readonly tableEngine?: string | undefined
}

/** The seed, cluster size, network and disks of a run, as the head of a run file gives them. */
export interface RunSettings extends EngineNames {
  readonly seed: string
  readonly coordinators: number
  readonly stores: number
  readonly network: NetworkSettings
  readonly disk: DiskSettings
  /** The maximum size of the entries in one Raft message. A message may always carry one entry. */
  readonly messageBytes?: number | undefined
  /** The size limit of the files of Raft logs, and of the entries that stay in memory. */
  readonly segmentBytes?: number | undefined
  /** The step to which raw engines round their size estimates down. By default, estimates are exact. */
  readonly estimateBytes?: number | undefined
  /** The time between the starts of two nodes. Without it, all tick at the same instant, and split their votes far more often. */
  readonly startGapMs?: number | undefined
  /** The node and scheduler settings that differ from their defaults, if any do. */
  readonly overrides?: SettingOverrides | undefined
  /** A deliberate defect of the stores. */
  readonly bug?: PlantedBugName | undefined
  /** The version of the program that wrote the run. */
  readonly program: string | undefined
}

/**
 * The raw engines of simulated nodes.
 * - `memory` loses unflushed writes when the node's process ends.
 * - `durable` survives that, but a power loss can take the writes since its last sync.
 * - `synced` can also make a single write durable, like RocksDB and LevelDB.
 */
export const runEngines = ['memory', 'durable', 'synced'] as const
export type RunEngine = (typeof runEngines)[number]

/** The behaviour of the simulated network: a message's delay in ms, and the probabilities of its faults. */
export interface NetworkSettings {
  readonly delay: DurationRange
  readonly loss: number
  readonly duplicate: number
  readonly reorder: number
}

export interface DiskSettings {
  /** The range of a sync's duration, in ms. */
  readonly sync: DurationRange
}

export const defaultNetwork: NetworkSettings = { delay: [0.2, 0.6], loss: 0, duplicate: 0, reorder: 0 }
export const defaultDisk: DiskSettings = { sync: [0.1, 1] }

export const networkRule: ArgumentRule = {
  possible: 'delay=0.2..0.6ms, loss=0.01, duplicate=0.01, reorder=0.01',
  isValid: (assignment) => changeSetting(defaultNetwork, assignment) !== undefined,
}

export const diskRule: ArgumentRule = {
  possible: 'sync=0.1..1ms',
  isValid: (assignment) => changeSetting(defaultDisk, assignment) !== undefined,
}

/** Applies assignments such as `loss=0.01`, which must satisfy {@link networkRule} or {@link diskRule}. */
export function changeSettings<Settings extends object>(settings: Settings, assignments: readonly string[]): Settings {
  return assignments.reduce((changed, assignment) => changeSetting(changed, assignment) ?? changed, settings)
}

/** Writes settings as `name=value`, leaving out those that are 0. */
export function formatSettings(settings: NetworkSettings | DiskSettings): string {
  const entries = Object.entries(settings) as Array<[string, number | DurationRange]>
  return entries
    .filter(([, value]) => value !== 0)
    .map(([name, value]) => `${name}=${typeof value === 'number' ? String(value) : formatRange(value)}`)
    .join(' ')
}

/** The longest time in a run file: one day. Even an idle cluster has about 30 events a second. */
export const MAX_TIME_MS = 86_400_000

/** Parses a time from 0 to {@link MAX_TIME_MS}. Returns undefined for anything else. */
export function parseMs(text: string): number | undefined {
  const ms = parseNumber(text)
  return ms === undefined || ms > MAX_TIME_MS ? undefined : ms
}

/** Parses a decimal number that is 0 or more. Returns undefined for anything else. */
export function parseNumber(text: string): number | undefined {
  const number = /^\d+(\.\d+)?(e[-+]\d+)?$/.test(text) ? Number(text) : Infinity
  return number < Infinity ? number : undefined
}

/** Applies one `name=value` assignment. Returns undefined if it is invalid. */
function changeSetting<Settings extends object>(settings: Settings, assignment: string): Settings | undefined {
  const [name = '', text = '', ...extraParts] = assignment.split('=')
  if (!Object.hasOwn(settings, name) || extraParts.length > 0) return undefined
  const isProbability = typeof settings[name as keyof Settings] === 'number'
  const value = isProbability ? parseProbability(text) : parseRange(text)
  return value === undefined ? undefined : { ...settings, [name]: value }
}

function parseProbability(text: string): number | undefined {
  const number = parseNumber(text)
  return number === undefined || number > 1 ? undefined : number
}

function parseRange(text: string): DurationRange | undefined {
  if (!text.endsWith('ms')) return undefined
  const [minText = '', maxText = minText, ...extraParts] = text.slice(0, -2).split('..')
  const min = parseMs(minText)
  const max = parseMs(maxText)
  if (min === undefined || max === undefined || min > max || extraParts.length > 0) return undefined
  return [min, max]
}

const formatRange = ([min, max]: DurationRange) => (min === max ? `${min}ms` : `${min}..${max}ms`)
