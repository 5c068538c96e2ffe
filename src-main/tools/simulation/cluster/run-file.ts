import { MEBIBYTE } from '#base/budget'
import { groupBy } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { visibleText } from '#base/strings/visible-text'
import { checkTopology, DEFAULT_TOPOLOGY, type ClusterTopology } from '#database/cluster/cluster-topology'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { decodeValue } from '../common/application-calls'
import {
  MAX_RUN_CHARACTERS,
  formatStatement,
  invalidText,
  parseStatement,
  valuesOf,
  type ArgumentRule,
} from '../common/statements'
import { actionForms, actionRules, requiredTopology, type Action } from './actions'
import { partsOfValue } from './clients/client-values'
import { isPlantedBug, plantedBugs } from './planted-bugs'
import {
  changeSettings,
  defaultDisk,
  defaultNetwork,
  diskRule,
  formatSettings,
  MAX_TIME_MS,
  parseMs,
  runEngines,
  type RunSettings,
} from './run-settings'
import { overrideRules } from './setting-overrides'

/** The time for which a run continues after its last action, unless its text says when it ends. */
export const SETTLE_MS = 5_000

/**
 * A point in a run, which is reached once both its event and its time are. The program version that recorded a position
 * reaches both together. With event 0, only the time counts.
 */
export interface Position {
  /** The number of events before this position. */
  readonly event: number
  /** The time since the start. Runs distinguish microseconds. */
  readonly atMs?: number
}

/** An action at its position in a run. */
export interface RunAction extends Position {
  readonly action: Action
  /** The hash of the run up to this event. */
  readonly traceHash?: string
}

/** A remark for readers, between the actions of a run file. */
export interface RunNote {
  /** The number of actions before the note. */
  readonly afterActions: number
  readonly language: 'en' | 'zh'
  /** The note, on one line. */
  readonly text: string
}

export interface RunEnd extends Position {
  readonly traceHash: string
}

export interface RunViolation extends Position {
  /** The name of the check that failed, such as `election-safety`. */
  readonly check: string
  readonly message: string
}

interface Timeline {
  /** The actions, in ascending order. */
  readonly actions: readonly RunAction[]
  readonly notes: readonly RunNote[]
  readonly end?: RunEnd
  readonly violation?: RunViolation
}

/** A timeline that forks from another one, after all of that one's actions up to `from`. */
export interface Branch extends Timeline {
  readonly name: string
  readonly from: Position
  /** The name of the parent, an earlier branch. Default: the original run, `main`. */
  readonly of?: string
}

/** One execution of a simulated cluster, which its settings and actions determine. */
export interface SimulationRun extends Timeline {
  readonly settings: RunSettings
  readonly branches: readonly Branch[]
}

const FIRST_LINE = 'dingo-lab 1'
const MAX_ACTIONS = 10_000
const MAX_BRANCHES = 100
/** The limits on regions and vectors over all actions. They take memory before the event limit can end a run. */
const MAX_REGIONS = 4_096
const MAX_VECTORS = 100_000
/** The limit on all values such as `"v1 of 5000 bytes"`, of which each replica keeps copies in memory. */
const MAX_PADDED_BYTES = 128 * MEBIBYTE
const MAX_EVENT_DIGITS = 8
const MAIN_BRANCH = 'main'
/** The lines that a run can have once for each name. */
const REPEATABLE_SETTINGS = ['set', 'added-engine', 'engine-setting']
const MAX_SETTINGS = 200

/** The forms of lines without a position. */
const lineForms = [
  'seed WORD',
  'cluster SIZE',
  'network SETTING SETTING? SETTING? SETTING?',
  'disk SYNC',
  'messages BYTES',
  'engine ENGINE',
  'raw-engine MODULE',
  'added-engine MODULE',
  'engine-setting WORD WORD',
  'table-engine MODULE',
  'segments BYTES',
  'estimates BYTES',
  'start-gap COUNT',
  'set OPTION CHOICE',
  'bug BUG',
  'program VERSION',
  'branch BRANCH from POSITION',
  'branch BRANCH from POSITION of BRANCH',
] as const
const positionedForms = [...actionForms, 'trace-hash HASH', 'violation CHECK TEXT'] as const

const positionRule: ArgumentRule = {
  possible: `@0 … @${'9'.repeat(MAX_EVENT_DIGITS)}, @812/310ms … @812/${MAX_TIME_MS}ms`,
  isValid: (text) => parsePosition(text) !== undefined,
}

const rules: Readonly<Record<string, ArgumentRule>> = {
  ...actionRules,
  SIZE: { possible: 'COORDINATORS+STORES', isValid: (text) => /^\d+\+\d+$/.test(text) },
  SYNC: diskRule,
  BYTES: { possible: '1 … 9999999', isValid: (text) => /^[1-9]\d{0,6}$/.test(text) },
  POSITION: positionRule,
  ENGINE: { possible: runEngines.join(', '), isValid: (text) => runEngines.some((engine) => engine === text) },
  OPTION: { possible: [...overrideRules.keys()].join(', '), isValid: (text) => overrideRules.has(text) },
  BUG: { possible: Object.keys(plantedBugs).join(', '), isValid: isPlantedBug },
  HASH: { possible: '0123456789abcdef', isValid: (text) => /^[0-9a-f]{16}$/.test(text) },
}

/**
 * Parses a run file of up to a million characters and 10,000 actions, without executing anything.
 * @throws SandboxError RUN_FILE_INVALID with the line in its details
 */
export function parseRun(text: string): SimulationRun {
  const parser = new RunParser()
  const lines = text.split('\n')
  for (const [lineIndex, line] of lines.entries()) {
    withLineNumber(lineIndex + 1, () => {
      parser.readLine(line)
    })
  }
  return withLineNumber(lines.length, () => parser.finish())
}

/** Formats a run as text, from which {@link parseRun} returns an equal run. */
export function formatRun({ settings, branches, ...main }: SimulationRun): string {
  const { seed, coordinators, stores, network, disk, messageBytes, engine, segmentBytes, bug, program } = settings
  const lines: readonly Line[] = [
    { text: FIRST_LINE },
    { text: formatStatement({ form: 'seed WORD', values: [seed] }) },
    { text: `cluster ${coordinators}+${stores}` },
    { text: `network ${formatSettings(network)}` },
    { text: `disk ${formatSettings(disk)}` },
    ...(messageBytes === undefined ? [] : [{ text: `messages ${messageBytes}` }]),
    ...(engine === undefined ? [] : [{ text: `engine ${engine}` }]),
    ...userEngineStatements(settings).map((statement) => ({ text: formatStatement(statement) })),
    ...(segmentBytes === undefined ? [] : [{ text: `segments ${segmentBytes}` }]),
    ...(settings.estimateBytes === undefined ? [] : [{ text: `estimates ${settings.estimateBytes}` }]),
    ...(settings.startGapMs === undefined ? [] : [{ text: `start-gap ${settings.startGapMs}` }]),
    ...Object.entries(settings.overrides ?? {}).map(([name, value]) => ({ text: `set ${name} ${value}` })),
    ...(bug === undefined ? [] : [{ text: `bug ${bug}` }]),
    ...(program === undefined ? [] : [{ text: formatStatement({ form: 'program VERSION', values: [program] }) }]),
    ...timelineLines(main),
    ...branches.flatMap((branch) => [{ text: branchLine(branch) }, ...timelineLines(branch)]),
  ]
  const width = lines.reduce((max, { position = '' }) => Math.max(max, position.length), 0)
  return lines
    .map(({ position, text }) => (position === undefined ? `${text}\n` : `${position.padEnd(width)}  ${text}\n`))
    .join('')
}

function userEngineStatements({ rawEngine, addedEngines = [], engineSettings = {}, tableEngine }: RunSettings) {
  return [
    ...(rawEngine === undefined ? [] : [{ form: 'raw-engine MODULE', values: [rawEngine] }]),
    ...addedEngines.map((name) => ({ form: 'added-engine MODULE', values: [name] })),
    ...Object.entries(engineSettings).map((values) => ({ form: 'engine-setting WORD WORD', values })),
    ...(tableEngine === undefined ? [] : [{ form: 'table-engine MODULE', values: [tableEngine] }]),
  ]
}

interface Line {
  readonly position?: string
  readonly text: string
}

function timelineLines({ actions, notes, violation, end }: Timeline): readonly Line[] {
  const notesAfter = groupBy(notes, ({ afterActions }) => afterActions)
  const noteLines = (afterActions: number): readonly Line[] =>
    (notesAfter.get(afterActions) ?? []).map(({ language, text }) => ({
      text: `note ${language}: ${text.replace(/[\r\n\u2028\u2029]+/g, ' ').trim()}`,
    }))
  const lineAt = (position: Position, text: string): Line => ({ position: formatPosition(position), text })
  return [
    ...noteLines(0),
    ...actions.flatMap((each, index) => [
      lineAt(each, formatStatement(each.action) + (each.traceHash === undefined ? '' : `  #${each.traceHash}`)),
      ...noteLines(index + 1),
    ]),
    ...(violation === undefined
      ? []
      : [
          lineAt(
            violation,
            formatStatement({ form: 'violation CHECK TEXT', values: [violation.check, violation.message] }),
          ),
        ]),
    ...(end === undefined ? [] : [lineAt(end, `trace-hash ${end.traceHash}`)]),
  ]
}

function branchLine({ name, from, of }: Branch): string {
  const values = [name, formatPosition(from)]
  return of === undefined
    ? formatStatement({ form: 'branch BRANCH from POSITION', values })
    : formatStatement({ form: 'branch BRANCH from POSITION of BRANCH', values: [...values, of] })
}

interface OpenTimeline {
  readonly actions: RunAction[]
  readonly notes: RunNote[]
  end?: RunEnd
  violation?: RunViolation
}

class RunParser {
  readonly #settings: Omit<RunSettings, 'seed' | 'program'> = {
    ...DEFAULT_TOPOLOGY,
    network: defaultNetwork,
    disk: defaultDisk,
  }
  #seed: string | undefined
  #program: string | undefined
  readonly #mainTimeline: OpenTimeline = { actions: [], notes: [] }
  readonly #branches: Array<OpenTimeline & Pick<Branch, 'name' | 'from' | 'of'>> = []
  #currentTimeline = this.#mainTimeline
  #lastPosition: Position = { event: 0 }
  readonly #seenSettings = new Set<string>()
  #hasFirstLine = false
  #characterCount = 0
  #actionCount = 0
  #regionCount = 0
  #vectorCount = 0
  #paddedBytes = 0
  #longestCall = 0
  readonly #addStoreActions: Action[] = []

  /** Parses the next line. @throws SandboxError INVALID_ARGUMENT */
  readLine(rawLine: string): void {
    this.#characterCount += rawLine.length + 1
    if (this.#characterCount > MAX_RUN_CHARACTERS) {
      throw invalidArgument(text('syntaxErrors.tooLong', { characters: MAX_RUN_CHARACTERS }))
    }
    const line = rawLine.trim()
    if (line === '' || line.startsWith('#')) return
    if (!this.#hasFirstLine) {
      if (line !== FIRST_LINE) throw invalidText(line, FIRST_LINE)
      this.#hasFirstLine = true
      return
    }
    const [, language, note] = /^note (en|zh):(.*)$/.exec(line) ?? []
    if (language !== undefined && note !== undefined) {
      const { actions, notes } = this.#currentTimeline
      notes.push({ afterActions: actions.length, language: language as RunNote['language'], text: note.trim() })
    } else if (line.startsWith('@')) this.#readPositionedLine(line)
    else this.#readSettingOrBranch(line)
  }

  /** Checks that the file is complete, and returns the run. @throws SandboxError INVALID_ARGUMENT */
  finish(): SimulationRun {
    if (!this.#hasFirstLine) throw invalidArgument(text('labErrors.runEmpty'))
    if (this.#seed === undefined) throw invalidArgument(text('labErrors.noSeed', { first: FIRST_LINE }))
    const settings = { ...this.#settings, seed: this.#seed, program: this.#program }
    return { settings, ...this.#mainTimeline, branches: this.#branches }
  }

  #readSettingOrBranch(line: string): void {
    const [word = ''] = line.split(/\s/, 1)
    if (!lineForms.some((form) => form.startsWith(`${word} `))) {
      throw invalidText(line, 'seed 145, @745 get users/42')
    }
    const { form, values } = parseStatement(lineForms, rules, line)
    const [firstValue = '', secondValue = '', thirdValue] = values
    if (form === 'branch BRANCH from POSITION' || form === 'branch BRANCH from POSITION of BRANCH') {
      this.#openBranch(firstValue, parsePosition(secondValue) ?? { event: 0 }, thirdValue)
      return
    }
    const setting = REPEATABLE_SETTINGS.includes(word) ? `${word} ${firstValue}` : word
    if (this.#seenSettings.has(setting)) throw invalidArgument(text('labErrors.repeated', { word: setting }))
    this.#seenSettings.add(setting)
    if (this.#seenSettings.size > MAX_SETTINGS)
      throw invalidArgument(text('labErrors.tooManySettings', { count: MAX_SETTINGS }))
    if (this.#actionCount > 0) throw invalidArgument(text('labErrors.lateSetting', { word }))
    switch (form) {
      case 'seed WORD':
        this.#seed = firstValue
        return
      case 'cluster SIZE': {
        const [coordinators = 0, stores = 0] = firstValue.split('+').map(Number)
        checkTopology({ coordinators, stores })
        Object.assign(this.#settings, { coordinators, stores })
        return
      }
      case 'network SETTING SETTING? SETTING? SETTING?':
        Object.assign(this.#settings, { network: changeSettings(defaultNetwork, values) })
        return
      case 'disk SYNC':
        Object.assign(this.#settings, { disk: changeSettings(defaultDisk, values) })
        return
      case 'messages BYTES':
        Object.assign(this.#settings, { messageBytes: Number(firstValue) })
        return
      case 'engine ENGINE':
        Object.assign(this.#settings, { engine: firstValue })
        return
      case 'raw-engine MODULE':
        Object.assign(this.#settings, { rawEngine: firstValue })
        return
      case 'added-engine MODULE':
        Object.assign(this.#settings, { addedEngines: [...(this.#settings.addedEngines ?? []), firstValue] })
        return
      case 'engine-setting WORD WORD':
        Object.assign(this.#settings, {
          engineSettings: { ...this.#settings.engineSettings, [firstValue]: secondValue },
        })
        return
      case 'table-engine MODULE':
        if (this.#settings.addedEngines?.includes(firstValue) !== true)
          throw invalidArgument(text('labErrors.engineNotAdded', { name: visibleText(firstValue) }))
        Object.assign(this.#settings, { tableEngine: firstValue })
        return
      case 'segments BYTES':
        Object.assign(this.#settings, { segmentBytes: Number(firstValue) })
        return
      case 'start-gap COUNT':
        Object.assign(this.#settings, { startGapMs: Number(firstValue) })
        return
      case 'estimates BYTES':
        Object.assign(this.#settings, { estimateBytes: Number(firstValue) })
        return
      case 'set OPTION CHOICE': {
        const rule = overrideRules.get(firstValue)
        if (rule?.isValid(secondValue) === false) throw invalidText(secondValue, rule.possible)
        Object.assign(this.#settings, { overrides: { ...this.#settings.overrides, [firstValue]: secondValue } })
        return
      }
      case 'bug BUG':
        Object.assign(this.#settings, { bug: firstValue })
        return
      case 'program VERSION':
        this.#program = firstValue
    }
  }

  #openBranch(name: string, from: Position, of: string | undefined): void {
    const names = [MAIN_BRANCH, ...this.#branches.map((branch) => branch.name)]
    if (names.includes(name)) throw invalidArgument(text('labErrors.branchExists', { branch: visibleText(name) }))
    if (of !== undefined && !names.includes(of)) throw invalidText(of, names.join(', '))
    if (names.length > MAX_BRANCHES) throw tooManyError()
    const branch = { name, from, ...(of !== undefined && { of }), actions: [], notes: [] }
    this.#branches.push(branch)
    this.#currentTimeline = branch
    this.#lastPosition = from
  }

  #readPositionedLine(line: string): void {
    const [positionText = ''] = line.split(/\s/, 1)
    const position = parsePosition(positionText)
    if (position === undefined) throw invalidText(positionText, positionRule.possible)
    // This cannot match a value, because values that look like a hash are quoted.
    const hash = /\s#([0-9a-f]{16})$/.exec(line)
    const statement = parseStatement(positionedForms, rules, line.slice(positionText.length, hash?.index).trim())
    const { form, values } = statement
    const [firstValue = '', secondValue = ''] = values
    if (form === 'trace-hash HASH') this.#currentTimeline.end = { ...position, traceHash: firstValue }
    else if (form === 'violation CHECK TEXT')
      this.#currentTimeline.violation = { ...position, check: firstValue, message: secondValue }
    else
      this.#addAction({ ...position, action: { form, values }, ...(hash?.[1] !== undefined && { traceHash: hash[1] }) })
  }

  #addAction(runAction: RunAction): void {
    const { event, atMs = Infinity } = runAction
    if (event < this.#lastPosition.event || atMs < (this.#lastPosition.atMs ?? 0)) {
      const positions = { position: formatPosition(runAction), previous: formatPosition(this.#lastPosition) }
      throw invalidArgument(text('labErrors.wrongOrder', positions))
    }
    checkNodesExist(this.#settings, [...this.#addStoreActions, runAction.action])
    if (runAction.action.form === 'add-store') this.#addStoreActions.push(runAction.action)
    this.#actionCount += 1
    if (this.#actionCount > MAX_ACTIONS) throw tooManyError()
    this.#countData(runAction.action)
    this.#lastPosition = runAction
    this.#currentTimeline.actions.push(runAction)
  }

  /** Counts the regions of a new table, and refuses a read that could copy one long value for each of many keys. */
  #countCall({ values: [, , method = '', args = ''] }: Action): void {
    const [first, second] = decodeValue(args, { bytes: String, handle: String }) as [
      unknown,
      { splitAt?: unknown } | null,
    ]
    const lengthOf = (list: unknown) => (Array.isArray(list) ? list.length : 0)
    if (method === 'createTable') this.#regionCount += 1 + lengthOf(second?.splitAt)
    if (!method.startsWith('get')) this.#longestCall = Math.max(this.#longestCall, args.length)
    else if (lengthOf(first) * this.#longestCall > MAX_PADDED_BYTES)
      throw invalidArgument(text('labErrors.tooLongValues', { size: MAX_PADDED_BYTES / MEBIBYTE }))
  }

  #countData(action: Action): void {
    this.#paddedBytes = addPaddedBytes(this.#paddedBytes, action)
    this.#regionCount += Number(valuesOf(action, 'REGIONS')[0] ?? 0)
    if (action.form === 'call SITE TARGET METHOD ARGUMENTS') this.#countCall(action)
    if (!action.form.startsWith('search ')) this.#vectorCount += Number(valuesOf(action, 'VECTORS')[0] ?? 0)
    if (this.#regionCount <= MAX_REGIONS && this.#vectorCount <= MAX_VECTORS) return
    throw invalidArgument(text('labErrors.tooMuchData', { regions: MAX_REGIONS, vectors: MAX_VECTORS }))
  }
}

/** Adds the lengths of an action's padded values to the total of a run. @throws SandboxError INVALID_ARGUMENT if that is too much */
export function addPaddedBytes(totalBytes: number, action: Action): number {
  const bytes = valuesOf(action, 'VALUE').reduce((sum, value) => sum + partsOfValue(value).length, totalBytes)
  if (bytes <= MAX_PADDED_BYTES) return bytes
  throw invalidArgument(text('labErrors.tooLongValues', { size: MAX_PADDED_BYTES / MEBIBYTE }))
}

/** Checks that actions name only nodes that the cluster has or adds. @throws SandboxError INVALID_ARGUMENT */
export function checkNodesExist({ coordinators, stores }: ClusterTopology, actions: readonly Action[]): void {
  const requiredSize = requiredTopology(actions)
  if (requiredSize.coordinators <= coordinators && requiredSize.stores <= stores) return
  const size = `${coordinators}+${stores}`
  throw invalidArgument(text('labErrors.noSuchNode', { size }))
}

const invalidArgument = (message: Text) => new SandboxError('INVALID_ARGUMENT', message)
const tooManyError = () => invalidArgument(text('labErrors.tooMany', { actions: MAX_ACTIONS, branches: MAX_BRANCHES }))

function withLineNumber<Result>(line: number, work: () => Result): Result {
  try {
    return work()
  } catch (thrown) {
    if (!SandboxError.is(thrown, 'INVALID_ARGUMENT')) throw thrown
    const errorText = text('syntaxErrors.line', { line, reason: thrown.fullText })
    throw new SandboxError('RUN_FILE_INVALID', errorText, { details: { line }, cause: thrown })
  }
}

function parsePosition(text: string): Position | undefined {
  const [, event, time] = /^@(\d+)(?:\/(.+)ms)?$/.exec(text) ?? []
  if (event === undefined || event.length > MAX_EVENT_DIGITS) return undefined
  if (time === undefined) return { event: Number(event) }
  const atMs = parseMs(time)
  return atMs === undefined ? undefined : { event: Number(event), atMs }
}

/** Formats an action as {@link formatRun} does, but without its hash. */
export const formatAction = (each: RunAction) => `${formatPosition(each)} ${formatStatement(each.action)}`

const formatPosition = ({ event, atMs }: Position) => `@${event}${atMs === undefined ? '' : `/${atMs}ms`}`
