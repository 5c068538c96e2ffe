import { SandboxError } from '#base/errors/sandbox-error'
import { jsonText } from '#base/strings/exact-json'
import { shortFloat } from '#base/strings/short-float'
import { printableLine } from '#base/strings/visible-text'
import type { ClusterClient, VectorTable } from '#database/client/cluster-client'
import { MAX_NEAREST } from '#database/client/vectors/vector-reads'
import { declaredScalarType, isExactIndex } from '#database/model/vector-index'
import type { ScalarCells, VectorRow } from '#database/model/vector-row'
import { WATCH_LIMITS } from '#database/model/watched-search'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { ignoreCallFailure } from '#tools/inspection/health/read-conditions'
import { readRegionFacts } from '#tools/inspection/regions/region-facts'
import { parseScalarText, inferScalarType } from '#tools/inspection/row-files/common/parse-scalars'
import { parseVectorId, parseVectorValues } from '#tools/inspection/row-files/common/parse-vectors'
import { scalarCellsJson } from '#tools/inspection/row-files/common/vector-json'
import { exitStatus, jsonLine, type Command } from '../command'
import { requireOwnCluster, withClient } from '../connection'
import { schemaOption, clusterOptions, usageError, type ParsedOptions } from '../options'
import { textTable } from '../output/format'
import { findTable, shortName } from '../tables/find-table'
import { scalarsOption, findVectorTableToRead } from '../tables/read-vector-table'
import { formatSearchExplanation } from './explain-search'

/** The `search` command, which finds the nearest neighbours of a vector. */
export const searchCommand: Command = {
  details: `Prints the nearest first. A smaller distance is always nearer: l2 is the square of the distance, inner-product and cosine are
1 minus the dot product. An HNSW index may miss some vectors; --exact finds out which. On clusters of this program, --ef is 200 by default.`,
  options: [
    { name: 'like', placeholder: 'ID', help: 'find vectors similar to the one with this id, excluding itself' },
    { name: 'vector', placeholder: 'LIST', help: "search for these numbers, such as '[0.5, 1]'; - for standard input" },
    { name: 'limit', placeholder: 'N', help: 'how many vectors to find (default: 10)' },
    {
      name: 'where',
      placeholder: 'NAME=VALUE',
      repeatable: true,
      help: 'only vectors with this scalar value; put a string that looks like a number in double quotes',
    },
    { name: 'exact', help: 'compare with all vectors instead of using the index' },
    { name: 'ef', placeholder: 'N', help: 'candidates that HNSW keeps (efSearch): higher is slower but misses fewer' },
    { name: 'explain', help: 'show the steps of the search, and which of the nearest vectors it missed' },
    schemaOption,
    scalarsOption,
    ...clusterOptions,
  ],
  async run(options, context) {
    const { signal, output } = context
    const [tableName = ''] = options.expectPositionals('TABLE')
    const likeOption = options.text('like')
    const list = options.text('vector')
    if ((likeOption === undefined) === (list === undefined)) throw usageError('Give either --like ID or --vector LIST')
    const likeId = likeOption === undefined ? undefined : parseVectorId(likeOption)
    const vectorText = list === '-' ? new TextDecoder().decode(await context.readStandardInput()) : (list ?? '')
    const explains = options.flag('explain')
    options.refuseTogether('explain', ['exact', 'where', 'time'])
    options.refuseTogether('exact', ['ef'])
    const limit = options.wholeNumber('limit', 1, explains ? WATCH_LIMITS.count : MAX_NEAREST - 1) ?? 10
    const efSearch = options.wholeNumber('ef', 1, 1_024)
    if (efSearch !== undefined && options.flag('connection'))
      throw usageError('--ef cannot be combined with --connection')
    // DingoDB's nodes keep efSearch for later searches, so a search with --ef needs write access.
    return withClient(context, options, efSearch === undefined ? 'reads' : 'writes', async (client, { reader }) => {
      const table = await findVectorTableToRead(
        reader,
        tableName,
        options.flag('where') ? 'needed' : 'printed',
        options,
        context,
      )
      if (table === undefined) {
        const other = await findTable(reader, tableName, options.text('schema'), signal)
        throw usageError(`${shortName(other)} is not a vector table`, 'Create one with "table create NAME --vector N"')
      }
      if (efSearch !== undefined && table.index.type !== 'hnsw') {
        throw usageError(`--ef needs an HNSW index, but that of ${tableName} is exact`)
      }
      if (efSearch !== undefined || explains) await requireOwnCluster(client, signal)
      const row = likeId === undefined ? undefined : await getVectorOrThrow(client, table, likeId, signal)
      const values = row?.values ?? parseVectorValues(table.index, vectorText)
      if (explains) {
        const watchOptions = { signal, efSearch, isWide: true, isRequested: true, count: limit, like: row }
        const watched = await client.vectors.watch(table, values, watchOptions)
        await output.write(options.flag('json') ? jsonLine(watched) : `${formatSearchExplanation(watched)}\n`)
        return exitStatus.ok
      }
      const neighbours = await client.vectors.search(table, values, {
        signal,
        efSearch,
        isWide: true,
        isRequested: true,
        withoutValues: true,
        count: limit,
        except: likeId,
        isExact: options.flag('exact'),
        where: readFilter(table, options),
      })
      if (neighbours.length === 0 && !options.flag('exact')) await expectFilledIndexes(reader, table)
      const isApproximate = !options.flag('exact') && !isExactIndex(table.index)
      const rows = neighbours.map(
        ({ id, distance, scalars }) => [String(id), String(shortFloat(distance)), scalarCellsJson(scalars)] as const,
      )
      if (options.flag('json')) {
        const results = neighbours.map(
          ({ id, distance, scalars }) =>
            `{"id":"${id}","distance":${jsonText(shortFloat(distance))},"scalars":${scalarCellsJson(scalars)}}`,
        )
        await output.write(`{"results":[${results.join()}],"approximate":${isApproximate}}\n`)
      } else if (rows.length === 0) output.note(describeEmptyResult(readFilter(table, options)))
      else await output.write(`${textTable(['ID', 'DISTANCE', 'SCALARS'], rows)}\n`)
      if (isApproximate && !options.flag('json'))
        output.note('The answer is approximate: the index may miss some of the nearest vectors.')
      return exitStatus.ok
    })
  },
}

async function getVectorOrThrow(
  client: ClusterClient,
  table: VectorTable,
  id: bigint,
  signal: AbortSignal,
): Promise<VectorRow> {
  const [row] = await client.vectors.get(table, [id], { signal })
  if (row !== undefined) return row
  const message = `${shortName(table)} has no vector ${id}. Find its ids with "scan".`
  throw new SandboxError('CLIENT_NOT_FOUND', message, { details: { id: String(id) } })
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
  const message = `Region ${regionId} of ${shortName(table)} has vectors, but its index is empty, so searches find none. Run "region rebuild-index ${regionId}".`
  throw new SandboxError('DINGODB_ERROR', message, { details: { regionId } })
}

function readFilter({ index }: VectorTable, options: ParsedOptions): ScalarCells {
  const cells = options.texts('where').map((given) => {
    const [, key, valueText = ''] = /^([^=]+)=(.*)$/s.exec(given) ?? []
    if (key === undefined) throw usageError(`--where "${given}" has no value`, 'Give NAME=VALUE, such as colour=red')
    return [
      key,
      /^"(.*)"$/s.exec(valueText)?.[1] ??
        parseScalarText(key, valueText, declaredScalarType(index, key) ?? inferScalarType(valueText)),
    ] as const
  })
  const filter = Object.fromEntries(cells)
  if (Object.keys(filter).length < cells.length) throw usageError('--where names a scalar value twice')
  return filter
}

/** Returns the note for an empty result. It shows the filter as JSON, because a value of the wrong type is the usual cause. */
function describeEmptyResult(filter: ScalarCells): string {
  if (Object.keys(filter).length === 0) return 'No vector was found.'
  const values = printableLine(scalarCellsJson(filter))
  return `No vector was found with ${values}. Types must match, too: 2 is a whole number, 2.0 is not, and '"2"' is a text.`
}
