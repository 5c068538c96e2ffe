import { MAX_INTEGER, type OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { noBytes, endOfPrefix } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import type { RegionRoute } from '#database/client/regions/region-route'
import { countRows, type ScannedPair } from '#database/client/scanned-pairs'
import type { ExpiringPair } from '#database/model/expiring-pair'
import type { KeyRange } from '#database/model/key-range'
import type { ReadCheck } from '#tools/inspection/comparison/check-read'
import { formatConditions } from '#tools/inspection/filter/common/conditions'
import { TableFilter } from '#tools/inspection/filter/table-filter'
import { typedBoundary, typedKeyPrefixes } from '#tools/inspection/keys/typed-key'
import { rangesOfTables } from '#tools/inspection/tables/catalogue'
import { findTable } from '#tools/operations/find-table'
import { bytesJson } from '#tools/row-files/common/cell-json'
import { expiryJson } from '#tools/row-files/common/extra-columns'
import { defineCommand, OUTPUT_BUFFER_CHARACTERS, type Output } from '../command'
import { asLongJob, withTable } from '../connection'
import { clusterOptions } from '../options'
import { scalarsOption, findVectorTableToRead } from '../tables/read-vector-table'
import {
  noteUnknownColumns,
  rowJson,
  shortCell,
  decodeNamedCells,
  textOrderNote,
  type NamedCells,
} from '../tables/table-rows'
import {
  parseBytesArgument,
  hexOption,
  keyCodecOf,
  keyOptions,
  resolveKeyCodec,
  previewBytes,
  type UserKeyCodec,
} from './byte-arguments'
import { incompleteResultError, readByRegion } from './pairs-by-region'
import { checkCommandList, checkCommandRead, noCompareOption, printCount, reportReadCheck } from './read-check'
import { conditionsOf, filterProgress, paceOf, reportFilter, WHERE_HELP, whereOptions } from './where-option'

/** A key that sorts after every stored key, because stores accept none of this length. */
const endOfKeys = new Uint8Array(64 * 1024).fill(0xff)

const scanOptions = {
  ...keyOptions,
  prefix: { placeholder: 'KEY', help: 'all keys that begin with this; replaces START and END' },
  region: {
    placeholder: 'ID',
    range: [1, MAX_INTEGER],
    help: 'all keys of this region; replaces --table, START and END',
  },
  ...whereOptions,
  ...hexOption,
  limit: { placeholder: 'N', range: [0, MAX_INTEGER], help: 'print at most this many pairs' },
  keys: { help: 'print keys without values' },
  count: { help: 'print only the number of pairs' },
  ...noCompareOption,
  ...scalarsOption,
  ...clusterOptions,
} as const satisfies OptionTable

/** The `scan` command, which prints or counts the rows in a key range. */
export const scanCommand = defineCommand({
  details: `With --table, START and END default to the start and end of the table. Pairs are printed in key order; in a table that is
partitioned by hash, one partition after the other. With --json, each pair is one line. Without --json and --hex, keys and
values above 120 bytes are shortened, and a backslash begins an escape:
\\n, \\u{200b} for an invisible character, and \\x00ff for bytes that are not text.
Rows of a table with columns are printed with their values, separated by tabs. START and END are then values of the first
key column: "scan 100 200 --table SHOP.ORDERS --limit 20". --prefix is its value, or the beginning of a text.
In a vector table, START and END are ids.
${WHERE_HELP}
The rows are those of one moment. In DingoDB, that holds only for tables with transactions.
In DingoDB, it fails if a damaged file has hidden rows. --count compares all replicas, and has exit status 6 if it cannot.
A list of rows compares them for each whole region that has returned fewer rows than its store has reported.`,
  options: scanOptions,
  endsWithOutput: () => true,
  async run(options, context) {
    const { output, signal } = context
    options.refuseTogether('count', ['keys'])
    options.refuseTogether('region', ['table', 'schema', 'prefix'])
    const regionId = options.region
    if (regionId !== undefined) options.expectPositionals()
    const conditions = conditionsOf(options)
    if (conditions === undefined) options.refuseTogether('scalars', ['keys', 'count'])
    const limit = options.limit ?? Infinity
    return withTable(asLongJob(context), options, 'reads', async (client, { cluster }) => {
      const scalarUse = conditions ? 'needed' : options.keys || options.count ? 'unused' : 'printed'
      const vectorTable = await findVectorTableToRead(cluster, options.table, scalarUse, options, context)
      if (vectorTable !== undefined)
        return (await import('./vector-rows')).listVectors(limit, cluster, vectorTable, options, context)
      const catalogue = await cluster.catalogue()
      const region = regionId === undefined ? undefined : (await client.regions.get(regionId, { signal })).entry
      const codec = region
        ? keyCodecOf(client, catalogue.tableOfPartition(region.partitionId))
        : await resolveKeyCodec(cluster, options, findTable)
      // With --hex, rows are printed as raw pairs.
      const table = options.hex ? undefined : codec.table
      noteUnknownColumns(table, output)
      const keysOnly = options.keys || options.count
      if (conditions !== undefined && codec.table === undefined)
        throw usageError('--where needs the columns of a table.', 'Add --table NAME.')
      if (conditions !== undefined && options.hex && codec.table?.rows === undefined)
        throw usageError('--where compares the keys and values of this table as texts.', 'Leave out --hex, or --where.')
      const filter = conditions && codec.table && new TableFilter(codec.table, conditions)
      let count = 0
      let hasHeadings = options.json
      const lineOf = ({ key, value: storedValue, expiresAtMs }: ExpiringPair): string => {
        const value = keysOnly ? undefined : storedValue
        const row = table && decodeNamedCells(table, key, value)
        const expiry = expiryJson(table?.rows, keysOnly ? undefined : expiresAtMs)
        if (row === undefined) return pairLine(codec.decode(key), value, expiry, options)
        const headings = hasHeadings ? '' : `${row.map(([name]) => printableLine(name)).join('\t')}\n`
        hasHeadings = true
        return headings + rowLine(row, expiry, options)
      }
      const printPage = async (page: readonly ScannedPair[]): Promise<void> => {
        count += countRows(page)
        if (!options.count) await printLines(page, lineOf, output)
        if (filter !== undefined) output.progress(filterProgress(filter, count))
        else if (options.count) output.progress(pluralize(count, 'pair'))
      }
      const onRegion = (regionId: number) => {
        if (filter === undefined || filter.rowsRead === 0) output.progress(`Reading region ${regionId}`)
      }
      const onIndexRegion = ({ id, type }: RegionRoute) => {
        const content = type === 'INDEX_REGION' ? 'vectors' : 'documents'
        output.note(`Region ${id} is left out: it has ${content}, not key-value pairs.`)
      }
      const givenRanges = region ? [region.range] : scanRanges(options, codec, output)
      const ranges = filter?.ranges(client, givenRanges) ?? givenRanges
      const required =
        codec.table === undefined
          ? [...rangesOfTables(catalogue.tables), ...(await mappedRanges(client, signal))]
          : rangesOfTables([codec.table])
      const snapshot = client.open(ClusterSnapshot, 'list', { ranges, required })
      const readOptions = {
        snapshot,
        required,
        filter,
        limit,
        keysOnly: keysOnly && filter?.needsValues !== true,
        onlyCounts: options.count && filter === undefined,
        pace: await paceOf(filter, client, options, context),
        signal,
        onRegion,
        onIndexRegion,
      }
      const failures = await readByRegion(client, catalogue, ranges, readOptions, printPage)
      let check: ReadCheck | undefined
      // Missing rows cannot change a count that has reached its limit.
      if (failures.length === 0) {
        check = await (options.count && count < limit
          ? checkCommandRead(cluster, snapshot, ranges, options, signal)
          : checkCommandList(cluster, snapshot, options, signal))
      }
      if (snapshot.doubtfulRows > 0) {
        const rows = pluralize(snapshot.doubtfulRows, 'row')
        output.note(
          `Left out ${rows} written during the scan. DingoDB's garbage collection may have removed earlier versions.`,
        )
      }
      const status = options.count ? await printCount(count, check, options, output) : reportReadCheck(check, output)
      if (failures.length > 0) throw incompleteResultError(failures)
      // The note shows how the filter was understood.
      if (conditions && filter && count === 0 && limit > 0 && !options.json)
        output.note(
          `No row matches ${formatConditions(conditions)} among the ${pluralize(filter.rowsRead, 'row')} read.`,
        )
      return reportFilter(filter, status, output)
    })
  },
})

/** Prints the lines of a page. A few are written at a time, because one write for each is slow, and all could be very long. */
async function printLines<Row>(page: readonly Row[], lineOf: (row: Row) => string, output: Output): Promise<void> {
  let lines = ''
  for (const [position, row] of page.entries()) {
    lines += lineOf(row)
    if (lines.length < OUTPUT_BUFFER_CHARACTERS && position < page.length - 1) continue
    await output.write(lines)
    lines = ''
  }
}

/**
 * Returns the ranges of all normal regions in the region map. A new leader of DingoDB's coordinators has its whole map
 * before it can find regions by key.
 */
async function mappedRanges({ regions }: ClusterClient, signal: AbortSignal): Promise<readonly KeyRange[]> {
  return (await regions.list({ signal })).flatMap(({ entry }) => (entry.state === 'REGION_NORMAL' ? entry.range : []))
}

/** Returns the ranges to scan, one for each partition of a table. */
function scanRanges(
  options: Options<typeof scanOptions>,
  { keys, table }: UserKeyCodec,
  output: Output,
): readonly KeyRange[] {
  const [startArgument, endArgument, surplus] = options.positionals
  if (surplus !== undefined) throw usageError(`"${surplus}" is one argument too many: the command takes START and END.`)
  const prefixArgument = options.prefix
  if (prefixArgument !== undefined && startArgument !== undefined)
    throw usageError('--prefix cannot be combined with START and END.')
  if (table?.source === 'regions' && !options.hex && (startArgument ?? prefixArgument) !== undefined)
    throw usageError(`The key type of ${table.name} is unknown.`, 'Give the range as bytes with --hex, or omit it.')
  const rowFormat = options.hex ? undefined : table?.rows
  if (prefixArgument !== undefined) {
    const [firstColumn = 0, secondColumn] = rowFormat?.keyColumns ?? []
    if (
      secondColumn !== undefined &&
      rowFormat?.types[firstColumn]?.kind === 'text' &&
      /^(?!").*,/.test(prefixArgument)
    )
      throw usageError(
        'The comma in --prefix can separate two values of the key, or belong to the first one.',
        'Put each text in double quotes: \'"King", "Ada"\' or \'"King, Ada"\'.',
      )
    const starts =
      table === undefined || rowFormat === undefined
        ? [parseBytesArgument('--prefix', prefixArgument, options, output)]
        : typedKeyPrefixes(table, prefixArgument)
    return starts.flatMap((start) => rangesBetween(keys, start, endOfPrefix(start)))
  }
  const parseBoundary = (argumentName: string, word: string) =>
    table === undefined || rowFormat === undefined
      ? parseBytesArgument(argumentName, word, options, output)
      : typedBoundary(table, word)
  const start = startArgument === undefined ? noBytes : parseBoundary('START', startArgument)
  const end = endArgument === undefined || endArgument === '' ? undefined : parseBoundary('END', endArgument)
  const orderNote = table && startArgument !== undefined ? textOrderNote(table, rowFormat) : undefined
  if (orderNote !== undefined) output.note(`${orderNote} START and END follow this order.`)
  if (keys === undefined && end === undefined) throw missingRangeError()
  return rangesBetween(keys, start, end)
}

/** Returns the store's ranges for `[start, end)`. Without `end`, they reach the end of the table, or of all keys. */
function rangesBetween(
  keys: UserKeyCodec['keys'],
  start: Uint8Array,
  end: Uint8Array | undefined,
): readonly KeyRange[] {
  if (keys !== undefined) return keys.ranges(start, end)
  if (start.length === 0) throw missingRangeError()
  return [{ start, end: end ?? endOfKeys }]
}

const missingRangeError = () => usageError('The range is missing.', 'Give START and END, --prefix or --table.')

function pairLine(
  key: Uint8Array,
  value: Uint8Array | undefined,
  expiry: object,
  options: Options<typeof scanOptions>,
): string {
  if (options.json) {
    return `${JSON.stringify({ key: bytesJson(key), value: value && bytesJson(value), ...expiry })}\n`
  }
  const formatBytes = options.hex ? bytesToHex : (bytes: Uint8Array) => previewBytes(bytes)
  return value === undefined ? `${formatBytes(key)}\n` : `${formatBytes(key)}\t${formatBytes(value)}\n`
}

const rowLine = (row: NamedCells, expiry: object, options: Options<typeof scanOptions>): string =>
  options.json
    ? `${JSON.stringify({ row: Object.assign(rowJson(row), expiry) })}\n`
    : `${row.map(([, cell]) => shortCell(cell)).join('\t')}\n`
