// The parts of `put`, `get`, `delete` and `scan` that handle vector tables.

import { usageError, type NameIn, type Options, type ParsedOptions } from '#app/options/parse-options'
import { itemsOf } from '#base/pages'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import type { ClusterClient, VectorTable } from '#database/client/cluster-client'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { vectorRangesOf, type VectorListOptions } from '#database/client/vectors/vector-reads'
import { invalidVectorsText } from '#database/model/index-summary'
import type { VectorRow } from '#database/model/vector-row'
import { english, text } from '#locales/app/text'
import { VectorFilter } from '#tools/inspection/filter/vector-filter'
import { withPauses } from '#tools/inspection/load-pause'
import { shortName } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { putVector, deleteVector } from '#tools/operations/rows'
import { LossyValueReporter } from '#tools/row-files/common/lossy-value-reporter'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'
import { parseVectorRow, scalarCellsJson, vectorRowJson, vectorValuesJson } from '#tools/row-files/common/vector-json'
import { exitStatus, jsonLine, OUTPUT_BUFFER_CHARACTERS, type CommandContext } from '../command'
import type { KeyOptions } from './byte-arguments'
import { checkCommandList, checkCommandRead, printCount, reportReadCheck } from './read-check'
import { conditionsOf, filterProgress, paceOf, type whereOptions } from './where-option'

type VectorCommandArguments<Own = unknown> = readonly [
  cluster: OperatedCluster,
  table: VectorTable,
  options: KeyOptions & Options<Own>,
  world: CommandContext,
]

const MAX_SHOWN_DIMENSIONS = 8

/**
 * Rejects the named options, which do not work with a vector table.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function refuseForVectors<Parsed extends ParsedOptions>(
  options: Parsed,
  ...names: ReadonlyArray<NameIn<Parsed>>
): void {
  const refusedName = names.find((name) => options.has(name))
  if (refusedName !== undefined) throw usageError(`--${refusedName} does not work with a vector table.`)
}

/**
 * Returns the command's only positional argument as the id of a vector.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function readVectorId(options: KeyOptions): bigint {
  refuseForVectors(options, 'hex', 'key-file')
  return parseVectorId(options.expectPositionals('ID')[0] ?? '')
}

/** Writes a vector. `json` is the argument ROW, or undefined if the user gave other arguments, which is an error. */
export async function writeVector(
  json: string | undefined,
  ...[cluster, table, options, context]: VectorCommandArguments<{ ttl: { placeholder: 'MS'; range: object } }>
) {
  refuseForVectors(options, 'hex', 'key-file', 'ttl')
  if (json === undefined) {
    const example = `Give one ROW, such as '{"id": 7, "vector": [0.5, 1], "name": "Ada"}'.`
    throw usageError(`${shortName(table)} is a vector table, so it needs a row instead of KEY and VALUE.`, example)
  }
  const lossReporter = new LossyValueReporter((note) => context.output.note(printableLine(english(note))))
  const row = parseVectorRow(table.index, json, undefined, lossReporter)
  await putVector(cluster, table, row, { signal: context.signal })
  if (options.json) await context.output.write(jsonLine({ id: row.id, written: true }))
  return exitStatus.ok
}

/** Prints the vector as JSON that `put` accepts. */
export async function getVector(...[cluster, table, options, { output, signal }]: VectorCommandArguments) {
  refuseForVectors(options, 'output')
  const id = readVectorId(options)
  const [row] = await cluster.client.vectors.get(table, [id], { signal })
  if (row !== undefined) {
    const json = vectorRowJson(row)
    if (row.hasBadDimension === true && !options.json) output.note(english(invalidVectorsText([String(id)])))
    await output.write(
      options.json ? `{"id":"${id}","found":true,"row":${json}${badDimensionJson(row)}}\n` : `${json}\n`,
    )
    return exitStatus.ok
  }
  if (options.json) await output.write(jsonLine({ id, found: false }))
  else output.note(`There is no vector ${id}.`)
  return exitStatus.notFound
}

/** Deletes a vector, and succeeds even if it does not exist. */
export async function removeVector(...[cluster, table, options, { output, signal }]: VectorCommandArguments) {
  const id = readVectorId(options)
  const existed = await deleteVector(cluster, table, id, { signal })
  if (options.json) await output.write(jsonLine({ id, existed }))
  else if (!existed) output.note(`There was no vector ${id}.`)
  return exitStatus.ok
}

type ListOptions = Record<'count' | 'keys' | 'no-compare', unknown> & {
  prefix: { placeholder: 'KEY' }
} & typeof whereOptions

/** Prints or counts the vectors whose ids are between the arguments START and END. */
export async function listVectors(
  limit: number,
  ...[cluster, table, options, context]: VectorCommandArguments<ListOptions>
) {
  const { output, signal } = context
  refuseForVectors(options, 'hex', 'prefix')
  const client = cluster.client
  if (options.positionals.length > 2) options.expectPositionals('START', 'END')
  const [start, end] = options.positionals.map((word) =>
    word === '' ? undefined : word === '0' ? 0n : parseVectorId(word),
  )
  const ranges = vectorRangesOf(table, { start, end })
  const snapshot = client.open(ClusterSnapshot, 'list', { ranges, required: ranges })
  const isFiltered = options.where.length > 0
  const scanOptions = { start, end, limit, signal, idsOnly: options.keys && !isFiltered }
  const readRows = () => scanMatchingVectors(client, snapshot, table, scanOptions, options, context)
  if (options.count) {
    let count = 0
    if (isFiltered) for (const rows = readRows(); (await rows.next()).done !== true;) count += 1
    else count = Math.min(limit, await snapshot.countVectors(table, { start, end, signal, isRequested: true }))
    await snapshot.verify({ signal })
    const check = await checkCommandRead(cluster, snapshot, count < limit ? ranges : [], options, signal)
    return printCount(count, check, options, output)
  }
  let outputBuffer = options.json ? '' : options.keys ? 'id\n' : 'id\tvector\tscalars\n'
  try {
    for await (const row of readRows()) {
      outputBuffer += vectorLine(row, options)
      if (outputBuffer.length < OUTPUT_BUFFER_CHARACTERS && !isFiltered) continue
      const chunk = outputBuffer
      outputBuffer = ''
      await output.write(chunk)
    }
  } finally {
    // Print the rows that were read before an error, too.
    if (outputBuffer !== '') await output.write(outputBuffer)
  }
  await snapshot.verify({ signal })
  return reportReadCheck(await checkCommandList(cluster, snapshot, options, signal), output)
}

/** Yields the vectors of a snapshot that meet the conditions of `--where`, or all without it. */
export async function* scanMatchingVectors(
  client: ClusterClient,
  snapshot: ClusterSnapshot,
  table: VectorTable,
  { limit = Infinity, ...scanOptions }: VectorListOptions,
  options: Parameters<typeof paceOf>[2],
  context: CommandContext,
): AsyncGenerator<VectorRow, void, undefined> {
  const conditions = conditionsOf(options)
  if (conditions === undefined) return yield* snapshot.scanVectors(table, { ...scanOptions, limit })
  const filter = new VectorFilter(table, conditions)
  const rows = snapshot.scanVectors(table, scanOptions)
  const isGentle = (await paceOf(filter, client, options, context)) === 'gentle'
  let count = 0
  async function* pages() {
    for await (const row of isGentle ? withPauses(client, rows, context.signal) : rows) {
      if (filter.rowsRead % 1_000 === 0) context.output.progress(filterProgress(filter, count))
      yield [row]
    }
  }
  for await (const row of itemsOf(filter.selectPages(pages(), limit))) {
    count += 1
    yield row
  }
  if (count === 0) filter.checkConditions()
}

const badDimensionJson = ({ hasBadDimension }: VectorRow): string =>
  hasBadDimension === true ? ',"hasBadDimension":true' : ''

function vectorLine(row: VectorRow, options: Options<Record<'keys' | 'json', unknown>>): string {
  const { id, values, scalars } = row
  if (options.keys) return options.json ? jsonLine({ row: { id } }) : `${id}\n`
  if (options.json) return `{"row":${vectorRowJson(row)}${badDimensionJson(row)}}\n`
  const ending = values.length > MAX_SHOWN_DIMENSIONS ? `,… (${pluralize(values.length, 'number')})]` : ']'
  const valuesText = vectorValuesJson(values.subarray(0, MAX_SHOWN_DIMENSIONS)).replace(']', ending)
  const invalidMark = row.hasBadDimension === true ? ` (${english(text('indexState.invalidMark'))})` : ''
  return `${id}\t${valuesText}${invalidMark}\t${printableLine(scalarCellsJson(scalars))}\n`
}
