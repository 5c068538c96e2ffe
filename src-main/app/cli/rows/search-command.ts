import { usageError } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { jsonText } from '#base/strings/exact-json'
import { formatCount } from '#base/strings/number-format'
import { shortFloat } from '#base/strings/short-float'
import { printableLine } from '#base/strings/visible-text'
import type { ClusterClient, VectorTable } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import { MAX_NEAREST } from '#database/client/vectors/vector-reads'
import { declaredScalarType, isExactIndex } from '#database/model/vector-index'
import type { ScalarCells, VectorRow } from '#database/model/vector-row'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { ignoreCallFailure } from '#tools/inspection/coverage'
import { parseConditions, type Condition } from '#tools/inspection/filter/common/conditions'
import { VectorFilter } from '#tools/inspection/filter/vector-filter'
import { readRegionFacts } from '#tools/inspection/regions/region-facts'
import { findTable, shortName } from '#tools/operations/find-table'
import { parseScalarText, inferScalarType } from '#tools/row-files/common/parse-scalars'
import { parseVectorId, parseVectorValues } from '#tools/row-files/common/parse-vectors'
import { scalarCellsJson } from '#tools/row-files/common/vector-json'
import { defineCommand, exitStatus } from '../command'
import { withClient } from '../connection'
import { clusterOptions, schemaOption } from '../options'
import { textTable } from '../output/format'
import { scalarsOption, findVectorTableToRead } from '../tables/read-vector-table'

/** The `search` command, which finds the nearest neighbours of a vector. */
export const searchCommand = defineCommand({
  details: `Prints the nearest first. A smaller distance is always nearer: l2 is the square of the distance, inner-product and cosine are
1 minus the dot product. This program's stores compare all vectors. An index of DingoDB may miss some, unless you set --exact.
--where has the operators of "scan". The stores check =, where a string that looks like a number needs double quotes. The other
operators select among the ${formatCount(MAX_NEAREST - 1, 'en')} nearest vectors. In NAME=VALUE, without spaces around =, all that follows is the value, even "and".`,
  options: {
    like: { placeholder: 'ID', help: 'find vectors similar to the one with this id, excluding itself' },
    vector: { placeholder: 'LIST', help: "search for these numbers, such as '[0.5, 1]'; - for standard input" },
    limit: { placeholder: 'N', range: [1, MAX_NEAREST - 1], help: 'how many vectors to find (default: 10)' },
    where: {
      placeholder: 'CONDITION',
      repeatable: true,
      help: 'only vectors whose scalar value meets this condition, such as colour=red or "price < 10"',
    },
    exact: { help: 'make DingoDB compare all vectors instead of using its index' },
    ...schemaOption,
    ...scalarsOption,
    ...clusterOptions,
  },
  async run(options, context) {
    const { signal, output } = context
    const [tableName = ''] = options.expectPositionals('TABLE')
    const likeOption = options.like
    const list = options.vector
    if ((likeOption === undefined) === (list === undefined)) throw usageError('Give either --like ID or --vector LIST.')
    const likeId = likeOption === undefined ? undefined : parseVectorId(likeOption)
    const vectorText = list === '-' ? new TextDecoder().decode(await context.readStandardInput('vector')) : (list ?? '')
    const limit = options.limit ?? 10
    const conditions = options.where.flatMap((filter) => parseConditions(filter, { hasPlainEquality: true }))
    const otherConditions = conditions.filter(({ operator }) => operator !== '=')
    return withClient(context, options, 'reads', async (client, { reader }) => {
      const table = await findVectorTableToRead(
        reader,
        tableName,
        options.has('where') ? 'needed' : 'printed',
        options,
        context,
      )
      if (table === undefined) {
        const other = await findTable(reader, tableName, options.schema)
        throw usageError(
          `${shortName(other)} is not a vector table.`,
          'Create one with "table create NAME --vector N".',
        )
      }
      const row = likeId === undefined ? undefined : await getVectorOrThrow(client, table, likeId, signal)
      const values = row?.values ?? parseVectorValues(table.index, vectorText)
      const where = equalities(table, conditions)
      const count = otherConditions.length === 0 ? limit : MAX_NEAREST - 1
      const candidates = await client.vectors.search(table, values, {
        signal,
        isRequested: true,
        withoutValues: true,
        count,
        except: likeId,
        isExact: options.exact,
        where,
      })
      const filter = new VectorFilter(table, otherConditions)
      const neighbours = filter.select(candidates).slice(0, limit)
      const mayLackMatches = neighbours.length < limit && candidates.length === count
      if (neighbours.length === 0)
        filter.checkConditions(mayLackMatches ? (error) => output.note(error.message) : undefined)
      const usesIndex = !options.exact && !isSandboxVersion(await client.inspection.versionTag({ signal }))
      if (candidates.length === 0 && usesIndex) await expectFilledIndexes(reader, table)
      const isApproximate = usesIndex && !isExactIndex(table.index)
      const rows = neighbours.map(
        ({ id, distance, scalars }) => [String(id), String(shortFloat(distance)), scalarCellsJson(scalars)] as const,
      )
      if (options.json) {
        const results = neighbours.map(
          ({ id, distance, scalars }) =>
            `{"id":"${id}","distance":${jsonText(shortFloat(distance))},"scalars":${scalarCellsJson(scalars)}}`,
        )
        await output.write(`{"results":[${results.join()}],"approximate":${isApproximate}}\n`)
      } else if (rows.length === 0) output.note(describeEmptyResult(candidates.length === 0 ? where : {}))
      else await output.write(`${textTable(['ID', 'DISTANCE', 'SCALARS'], rows, context.terminalColumns())}\n`)
      if (isApproximate && !options.json)
        output.note('The answer is approximate: the index may miss some of the nearest vectors.')
      if (!mayLackMatches) return exitStatus.ok
      output.note(
        `The result is incomplete: only the ${formatCount(count, 'en')} nearest vectors were checked against --where.`,
      )
      return exitStatus.incomplete
    })
  },
})

async function getVectorOrThrow(
  client: ClusterClient,
  table: VectorTable,
  id: bigint,
  signal: AbortSignal,
): Promise<VectorRow> {
  const [row] = await client.vectors.get(table, [id], { signal })
  if (row !== undefined) return row
  throw new SandboxError('CLIENT_NOT_FOUND', `${shortName(table)} has no vector ${id}. Find its ids with "scan".`, {
    details: { id: String(id) },
  })
}

/**
 * Checks that no index of the table has lost all its vectors. DingoDB answers from such an index as from an empty
 * table.
 * @throws SandboxError DINGODB_ERROR
 */
async function expectFilledIndexes(reader: ClusterReader, table: VectorTable): Promise<void> {
  const { facts = [] } = (await readRegionFacts(reader).catch(ignoreCallFailure)) ?? {}
  const emptied = facts.find(({ entry, index }) => entry.indexId === table.indexId && index?.state === 'incomplete')
  if (emptied === undefined) return
  const regionId = emptied.entry.id
  throw new SandboxError(
    'DINGODB_ERROR',
    `Region ${regionId} of ${shortName(table)} has vectors, but its index is empty, so searches find none. Run "region rebuild-index ${regionId}".`,
    {
      details: { regionId },
    },
  )
}

/** Returns the conditions that the stores check. They compare types, too. */
function equalities({ index }: VectorTable, conditions: readonly Condition[]): ScalarCells {
  const cells = conditions
    .filter(({ operator }) => operator === '=')
    .map(({ column, value, isQuoted }) => {
      const type = isQuoted ? 'STRING' : (declaredScalarType(index, column) ?? inferScalarType(value))
      return [column, parseScalarText(column, value, type)] as const
    })
  const filter = Object.fromEntries(cells)
  if (Object.keys(filter).length < cells.length) throw usageError('--where names a scalar value twice.')
  return filter
}

/** Returns the note for an empty result. It shows the filter as JSON, because a value of the wrong type is the usual cause. */
function describeEmptyResult(filter: ScalarCells): string {
  if (Object.keys(filter).length === 0) return 'No vector was found.'
  const values = printableLine(scalarCellsJson(filter))
  return `No vector was found with ${values}. Check the names with "scan". Types must match, too: 2 is a whole number, 2.0 is not, and '"2"' is a text. For several conditions, repeat --where.`
}
