import { bytesToHex } from '#base/bytes/hex'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import { formatSourceLine, type SourceExcerpt } from '#base/user-source'
import { ownNodeNames } from '#database/model/node-names'
import { CUSTOM_STAGE, stageTitle } from '#database/tracing/common/stages'
import { stageId } from '#database/tracing/common/trace-order'
import type { StageEvent, StageDatum } from '#database/tracing/stage-event'
import type { TraceView } from '#database/tracing/tracing-views'
import { mapParameters, plainParameter, render, type Text } from '#locales/text'
import { decodeForDisplay } from '#tools/inspection/plain-message'
import { textTable } from '../output/format'
import { MIN_COLUMN_WIDTH } from '../output/wrap-lines'
import { previewBytes } from '../rows/byte-arguments'

/** Returns the name of a node, or `client` for the id 0. */
export type NameOf = (nodeId: number) => string

/** How the text of a trace names its nodes. */
export interface TraceNames {
  readonly nameOf: NameOf
  /** The name of the node at each `host:port`. */
  readonly byAddress: ReadonlyMap<string, string>
}

function causeText(cause: Text, { nameOf, byAddress }: TraceNames): string {
  const { id, parameters } = cause
  const { address } = parameters
  const name = typeof address === 'string' ? byAddress.get(address) : undefined
  const named = name === undefined ? parameters : { ...parameters, address: name }
  return render({ id, parameters: named }, { nodes: { short: nameOf } })
}

const SUBSTAGES = /^(?:log\.record|rawEngine\.columnFamily)$/
const sourceClause = ({ source }: StageEvent) => (source === undefined ? '' : ` (${formatSourceLine(source)})`)
const formatMs = (ms: number) => ms.toFixed(2)

/**
 * Formats the stages of a trace in chronological order; a star marks the critical path.
 * @param columns the width of the terminal, if there is one
 * @param outcome a line to add to the headline
 */
export function formatTraceTree(
  { summary, stages, criticalPath }: TraceView,
  names: TraceNames,
  columns: number | undefined,
  outcome?: string,
): string {
  const { nameOf } = names
  const criticalStageIds = new Set(criticalPath)
  const depths = nodeDepths(stages)
  const rows = stages.map((event) => [
    formatMs(event.startedAtMs - summary.startedAtMs),
    formatMs(ownMs(event, stages)),
    criticalStageIds.has(stageId(event)) ? '*' : '',
    `${'  '.repeat(stageDepth(event, depths))}${nameOf(event.nodeId)} ${stageTitle(event)}${sourceClause(event)}${event.fate === undefined ? '' : ` (${event.fate})`}`,
    event.error === undefined
      ? causeText(event.cause, names)
      : `${event.error.code}: ${ownNodeNames.messageOf(event.error)}`,
  ])
  const hasPauses = stages.some(({ heldMs }) => heldMs > 0)
  const head = [headline(summary, hasPauses), ...(outcome === undefined ? [] : [outcome])]
  return [...head, '', stageTable(rows, columns), '', '* The answer waited for this stage (the critical path).'].join(
    '\n',
  )
}

/** Formats the table of stages. If the terminal has no room for the column WHY, each reason goes below its stage. */
function stageTable(rows: ReadonlyArray<readonly string[]>, columns = Infinity): string {
  const wideTable = textTable(['AT MS', 'TOOK MS', '', 'STAGE', 'WHY'], rows, undefined)
  if (wideTable.indexOf('WHY') + MIN_COLUMN_WIDTH <= columns) return wideTable
  const [heading = '', ...lines] = textTable(['AT MS', 'TOOK MS', '', 'STAGE, AND WHY'], rows, undefined).split('\n')
  const linesWithReasons = rows.flatMap(([, , , stage = '', reason = ''], rowIndex) => {
    const indent = heading.indexOf('STAGE') + stage.search(/\S/) + 2
    return [lines[rowIndex] ?? '', ' '.repeat(indent) + printableLine(reason)]
  })
  return [heading, ...linesWithReasons].join('\n')
}

function headline(summary: TraceView['summary'], wasPaused: boolean): string {
  const { operation, key, regionId, durationMs, state, error } = summary
  const regionClause = regionId === undefined ? '' : ` in region ${regionId}`
  const durationClause =
    durationMs === undefined ? '' : ` after ${formatMs(durationMs)} ms${wasPaused ? ', not counting pauses' : ''}`
  const stateLabels = {
    done: 'done',
    failed: 'failed',
    unknown: 'outcome unknown',
    running: 'running',
    held: 'paused',
  }
  const reason = error === undefined ? '' : ` (${error.code}: ${ownNodeNames.messageOf(error)})`
  return `${operation ?? 'An operation'} of ${key}${regionClause}: ${stateLabels[state]}${durationClause}${reason}`
}

/**
 * Returns each node's indentation level: 0 for the client, 1 for the node that it calls, and 2 for that node's
 * followers or for the stores that a coordinator commands.
 */
function nodeDepths(stages: readonly StageEvent[]): ReadonlyMap<number, number> {
  const depths = new Map([[0, 0]])
  for (const { nodeId, stage } of stages) {
    if (!depths.has(nodeId)) depths.set(nodeId, /^(?:raft|region)\./.test(stage) ? 2 : 1)
  }
  return depths
}

const stageDepth = ({ nodeId, stage }: StageEvent, depths: ReadonlyMap<number, number>) =>
  (depths.get(nodeId) ?? 1) + (SUBSTAGES.test(stage) ? 1 : 0)

/** Returns a trace as `--json` prints it (docs/reference/commands.md). */
export const traceJson = ({ summary, stages, criticalPath }: TraceView, nameOf: NameOf) => ({
  traceId: summary.traceId,
  operation: summary.operation ?? null,
  key: summary.key,
  regionId: summary.regionId === undefined ? null : String(summary.regionId),
  state: summary.state,
  durationMs: summary.durationMs ?? null,
  error: summary.error ?? null,
  criticalPath,
  stages: stages.map((event) => stageJson(event, stages, nameOf, summary.startedAtMs)),
})

const stageJson = (event: StageEvent, stages: readonly StageEvent[], nameOf: NameOf, originMs: number) => ({
  id: stageId(event),
  node: nameOf(event.nodeId),
  stage: event.stage,
  ...(event.stage === CUSTOM_STAGE && { name: stageTitle(event) }),
  ...(event.source && { source: { path: event.source.path, line: event.source.line } }),
  atMs: event.startedAtMs - originMs,
  tookMs: ownMs(event, stages),
  heldMs: event.heldMs,
  entry: event.entry ?? null,
  fate: event.fate ?? null,
  peer: event.peerId === undefined ? null : nameOf(event.peerId),
  cause: causeJson(event.cause, nameOf),
  before: event.before.map(datumJson),
  after: event.after.map(datumJson),
  error: event.error ?? null,
})

const causeJson = (cause: Text, nameOf: NameOf) => ({
  code: cause.id.slice('causes.'.length),
  parameters: mapParameters(cause, plainParameter).parameters,
  sentence: render(cause, { nodes: { short: nameOf } }),
})

const datumJson = ({ name, type, bytes, length, json }: StageDatum) => ({
  name,
  type,
  length,
  hex: bytesToHex(bytes),
  content: json === undefined ? (decodeForDisplay(type, bytes) ?? null) : (JSON.parse(json) as unknown),
})

const MAX_DATUM_LINES = 24

/** Formats one stage with its cause, its inputs and its outputs. */
export function formatStage(event: StageEvent, names: TraceNames): string {
  const { nodeId, entry, cause, source, before, after } = event
  const entryClause = entry === undefined ? '' : `  region ${entry.regionId}, term ${entry.term}, index ${entry.index}`
  return [
    `── ${printableLine(stageTitle(event))} on ${names.nameOf(nodeId)}${entryClause}`,
    `   ${causeText(cause, names)}`,
    ...(source === undefined ? [] : [`   ${markedLine(source)}`]),
    ...before.flatMap((datum) => datumLines('takes', datum)),
    ...after.flatMap((datum) => datumLines('makes', datum)),
  ].join('\n')
}

/** Formats the author's line of a stage, such as `cached.ts:55: await stage(…)`. */
function markedLine(source: SourceExcerpt): string {
  const code = source.code.split('\n')[source.line - source.firstLine] ?? ''
  return printableLine(`${formatSourceLine(source)}: ${code.trim()}`)
}

function datumLines(verb: string, { name, type, bytes, length, json }: StageDatum): string[] {
  const message = json === undefined ? decodeForDisplay(type, bytes) : (JSON.parse(json) as unknown)
  const size = length > 0 ? `, ${pluralize(length, 'byte')}` : ''
  if (message === undefined) return [`   ${verb} ${name} (${type}${size}): ${previewBytes(bytes)}`]
  const lines = JSON.stringify(message, null, 2).split('\n')
  const omittedCount = lines.length - MAX_DATUM_LINES
  const shownLines = omittedCount > 0 ? [...lines.slice(0, MAX_DATUM_LINES), `… ${omittedCount} more lines`] : lines
  return [`   ${verb} ${name} (${type}${size}):`, ...shownLines.map((line) => `     ${line}`)]
}

type StageTime = Pick<StageEvent, 'nodeId' | 'startedAtMs' | 'endedAtMs' | 'heldMs'>

/** Returns the duration of a stage in ms, without the time that its node was paused. `stages` is the whole trace. */
export function ownMs({ nodeId, startedAtMs, endedAtMs }: StageTime, stages: readonly StageTime[]): number {
  const pauses = stages.filter((other) => other.nodeId === nodeId && other.heldMs > 0)
  pauses.sort((one, other) => one.startedAtMs - other.startedAtMs)
  let durationMs = endedAtMs - startedAtMs
  // Pauses that overlap count once.
  let countedToMs = startedAtMs
  for (const pause of pauses) {
    const pausedUntilMs = Math.min(pause.startedAtMs + pause.heldMs, endedAtMs)
    durationMs -= Math.max(0, pausedUntilMs - Math.max(pause.startedAtMs, countedToMs))
    countedToMs = Math.max(countedToMs, pausedUntilMs)
  }
  return Math.max(0, durationMs)
}
