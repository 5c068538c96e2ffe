import { SeededRandom } from '#base/env/seeded-random'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import type { EngineCapabilities } from '#database/raw-engines/module/storage-engine'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { readSettings, withSettingsLine } from './finding-file'
import type { EngineJob } from './process/engine-job'
import type { ChosenSettings, Finding } from './run-events'

/** The distance between the seeds that take the first choices. */
const FIRST_CHOICE_PERIOD = 5

/** Chooses the settings that an engine offers to vary: by seed, or as a saved finding names them. */
export class VariedSettings {
  /** The notes that name the settings of a replay file which were ignored. */
  readonly notes: readonly Text[]
  readonly #engine: RawEngineSpec
  /** The settings that are chosen again for each seed, with their possible values. */
  readonly #valuesBySetting: ReadonlyArray<readonly [string, ReadonlyArray<string | number | boolean>]>
  #currentSettings: ChosenSettings

  /** Makes the first choice for a job. `vary` has the possible values that the engine has declared. */
  constructor(
    { engine, run, seed }: Pick<EngineJob, 'engine' | 'run' | 'seed'>,
    vary: EngineCapabilities['vary'] = {},
  ) {
    this.#engine = engine
    const userSettings = typeof engine === 'string' ? {} : (engine.settings ?? {})
    const isNotSetByUser = ([name]: readonly [string, unknown]) => !Object.hasOwn(userSettings, name)
    const saved = savedSettings(run)
    const requestedSettings = Object.entries(saved ?? {}).filter(isNotSetByUser)
    // Accept only declared settings: the file may be from a stranger, and other settings can name paths.
    this.#currentSettings = Object.fromEntries(requestedSettings.filter(([name]) => Object.hasOwn(vary, name)))
    const ignoredNames = requestedSettings.map(([name]) => name).filter((name) => !Object.hasOwn(vary, name))
    this.notes = ignoredNames.length === 0 ? [] : [text('engines.settingsIgnored', { names: ignoredNames.join(', ') })]
    this.#valuesBySetting = saved === undefined && isVaried(run) ? Object.entries(vary).filter(isNotSetByUser) : []
    this.choose(seed ?? 1)
  }

  /** The current choices, or undefined if there are none. */
  get chosen(): ChosenSettings | undefined {
    return Object.keys(this.#currentSettings).length === 0 ? undefined : this.#currentSettings
  }

  /** The current choices and the settings of the user. */
  get settings(): ChosenSettings {
    return typeof this.#engine === 'string' ? {} : { ...this.#currentSettings, ...this.#engine.settings }
  }

  /** The engine with its {@link settings}. */
  get engine(): RawEngineSpec {
    return typeof this.#engine === 'string' ? this.#engine : { ...this.#engine, settings: this.settings }
  }

  /** Chooses the settings for a seed. Seeds 1, 6, 11, … take the first value of each setting, and others pick at random. */
  choose(seed: number): void {
    if (this.#valuesBySetting.length === 0) return
    const random = new SeededRandom(seed)
    const pairs = this.#valuesBySetting.map(([name, choices]) => [
      name,
      String(seed % FIRST_CHOICE_PERIOD === 1 ? choices[0] : random.pick(choices)),
    ])
    this.#currentSettings = Object.fromEntries(pairs) as ChosenSettings
  }

  /** Adds the current choices to a finding, and to the text of its operations. */
  addTo(finding: Finding): Finding {
    const settings = this.chosen
    if (settings === undefined) return finding
    return { ...finding, settings, operations: finding.operations && withSettingsLine(finding.operations, settings) }
  }
}

/**
 * Returns the settings of the finding that a task repeats, or undefined if there is none. Operations without a settings
 * line use the engine's defaults.
 */
function savedSettings(run: EngineJob['run']): ChosenSettings | undefined {
  if (typeof run === 'string' || (run.kind !== 'replay' && run.kind !== 'repeat')) return undefined
  if (run.operations !== undefined) return readSettings(run.operations) ?? {}
  return run.kind === 'repeat' ? run.settings : undefined
}

/** Whether a run varies the settings. `resources` does not, as its limits assume files of a usual size. */
function isVaried(run: EngineJob['run']): boolean {
  if (typeof run === 'string') return run !== 'resources'
  return run.kind === 'repeat' && isVaried(run.run)
}
