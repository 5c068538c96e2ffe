import { MAX_INTEGER, type OptionTable } from '#app/options/option-table'
import { usageError } from '#app/options/parse-options'
import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { textOfBytes } from '#base/strings/visible-text'
import { readKeyExpiry } from '#tools/inspection/keys/scan-pairs'
import { findTable } from '#tools/operations/find-table'
import { putRow, readRow, deleteRow } from '#tools/operations/rows'
import { bytesJson } from '#tools/row-files/common/cell-json'
import { expiryJson } from '#tools/row-files/common/extra-columns'
import { defineCommand, exitStatus, jsonLine } from '../command'
import { withTable } from '../connection'
import { clusterOptions, writingOptions } from '../options'
import { scalarsOption, findVectorTableToRead } from '../tables/read-vector-table'
import { noteUnknownColumns, rowJson, shortCell, decodeNamedCells, type NamedCells } from '../tables/table-rows'
import {
  findSelectedVectorTable,
  hexOption,
  keyOptions,
  previewBytes,
  resolveKeyCodec,
  type KeyOptions,
} from './byte-arguments'
import { hasRawKey, readKeyArguments, readPairArguments, readRowArgument } from './row-arguments'

/** Imports the code for vector tables lazily, because most tables have no vectors. */
const importVectorRows = () => import('./vector-rows')

const keyFileOption = {
  'key-file': { placeholder: 'FILE', acceptsDash: true, help: 'read the key from this file; - for standard input' },
} as const satisfies OptionTable

const putCommand = defineCommand({
  details: `Use --value-file in place of VALUE to read it from a file. A - reads it from standard input.
A table with columns takes a ROW, in the JSON that get and scan print: put '{"id": 7, "name": "Ada"}' --table people.
In a vector table, a ROW is {"id": 7, "vector": [0.5, 1], "name": "Ada"}; other members than id and vector are its scalar values.
If the answer is lost, the exit status is 4, because the value may or may not have been written.`,
  options: {
    ...keyOptions,
    ...keyFileOption,
    'value-file': {
      placeholder: 'FILE',
      acceptsDash: true,
      help: 'read the value from this file; - for standard input',
    },
    ...hexOption,
    ttl: {
      placeholder: 'MS',
      range: [1, MAX_INTEGER],
      help: 'milliseconds after which the value expires (default: never, even if the old value would expire)',
    },
    'retry-unknown': { help: 'write again if the answer is lost; this may overwrite a newer value of another client' },
    ...writingOptions,
  },
  async run(options, context) {
    const row = await readRowArgument(options, context)
    const pairOf = await readPairArguments(options, context, row)
    const ttlMs = options.ttl
    return withTable(context, options, 'writes', async (_client, { cluster }) => {
      const vectorTable = await findSelectedVectorTable(cluster, options)
      if (vectorTable !== undefined) {
        const { writeVector } = await importVectorRows()
        return writeVector(row, cluster, vectorTable, options, context)
      }
      const codec = await resolveKeyCodec(cluster, options)
      const { keys, value, expiresAtMs } = pairOf(codec)
      const expiry = ttlMs === undefined ? { expiresAtMs } : { ttlMs }
      const storeKey = await putRow(cluster, { table: codec.table, keys }, value, { ...expiry, signal: context.signal })
      if (options.json) {
        await context.output.write(
          jsonLine({ key: bytesJson(codec.decode(storeKey)), storeKey: bytesJson(storeKey), written: true }),
        )
      }
      return exitStatus.ok
    })
  },
})

const getCommand = defineCommand({
  details: `Exits with 3 if the key has no value. The value is printed with a newline, except to --output.
In a table with columns, KEY is the value of its key column, or one value for each: "get 7 --table SHOP.ORDERS".
In a vector table, KEY is the id, and the vector is printed as JSON.
If the columns are unknown, as without coordinators, KEY is tried as text, INTEGER, BIGINT and VARCHAR, and the value is printed as bytes.
--versions prints all that is stored for the key, newest first, and exits with 3 if that is nothing. A running DingoDB reports
this only for tables with transactions. For others, it prints the present value, and exits with 6.`,
  options: {
    ...keyOptions,
    ...keyFileOption,
    ...hexOption,
    output: {
      placeholder: 'FILE',
      acceptsDash: true,
      help: 'write the exact bytes of the value to this file; - for standard output',
    },
    versions: { help: 'print the versions of the key with their deletions and expiry, its lock, and rollbacks' },
    ...scalarsOption,
    ...clusterOptions,
  },
  async run(options, context) {
    const file = options.output
    if (file === '-' && options.json) throw usageError(`--output - cannot be combined with --json.`)
    options.refuseTogether('versions', ['output'])
    const keysOf = await readKeyArguments(options, context)
    return withTable(context, options, 'reads', async (client, { cluster, loadReader }) => {
      const vectorTable = await findVectorTableToRead(cluster, options.table, 'printed', options, context)
      if (vectorTable !== undefined) {
        const { getVector, refuseForVectors } = await importVectorRows()
        refuseForVectors(options, 'versions')
        return getVector(cluster, vectorTable, options, context)
      }
      const codec = await resolveKeyCodec(cluster, options, findTable)
      const lacksDefinition = codec.table?.source === 'regions'
      const possibleKeys = { table: codec.table, keys: keysOf(codec) }
      if (options.versions) {
        const { printVersions } = await import('./key-versions')
        const status = await printVersions(await loadReader(), codec, possibleKeys.keys, options, context)
        if (status !== undefined) return status
      }
      const { key, storeKey, value } = await readRow(cluster, possibleKeys, { signal: context.signal })
      const found = value !== undefined
      const row =
        found && codec.table && !hasRawKey(options) ? decodeNamedCells(codec.table, storeKey, value) : undefined
      if (found && file !== undefined) {
        if (file === '-') await context.output.write(value)
        else {
          const { writeWhole } = await import('../../files/file-writer')
          await writeWhole(await context.openWriter(file), [value])
        }
      }
      if (options.json) {
        const isKnown = found && file === undefined && (await client.inspection.isSandbox({ signal: context.signal }))
        const expiry = expiryJson(
          codec.table?.rows,
          (isKnown ? await readKeyExpiry(client, storeKey) : null) ?? undefined,
        )
        const content =
          row === undefined
            ? { value: bytesJson(value ?? noBytes), ...expiry }
            : { row: { ...rowJson(row), ...expiry } }
        const shown = found && file === undefined ? content : {}
        await context.output.write(jsonLine({ key: bytesJson(key), storeKey: bytesJson(storeKey), found, ...shown }))
      } else if (found && file === undefined) {
        noteUnknownColumns(codec.table, context.output)
        if (row !== undefined) await context.output.write(await rowText(row))
        else if (options.hex) await context.output.write(bytesToHex(value))
        else await context.output.write(lacksDefinition ? textOfBytes(value) : value)
        await context.output.write('\n')
      } else if (!found) {
        context.output.note(`The key ${formatKey(options, key)} has no value.`)
      }
      return options.versions ? exitStatus.incomplete : found ? exitStatus.ok : exitStatus.notFound
    })
  },
})

async function rowText(row: NamedCells): Promise<string> {
  // The import is lazy, because the module's Unicode tables would slow every put and get by a tenth.
  const { textTable } = await import('../output/format')
  return textTable(['COLUMN', 'VALUE'], row.map(cellTexts), undefined)
}

const cellTexts = ([name, cell]: NamedCells[number]): readonly string[] => [name, shortCell(cell)]

const formatKey = (options: KeyOptions, key: Uint8Array): string =>
  hasRawKey(options) ? previewBytes(key) : options.positionals.join(', ')

const deleteCommand = defineCommand({
  details: `Exits with 0 even if the key had no value; --json shows whether it had one.
In a table with columns, KEY is the value of its key column, or one value for each. In a vector table, it is the id.`,
  options: { ...keyOptions, ...keyFileOption, ...hexOption, ...writingOptions },
  async run(options, context) {
    const keysOf = await readKeyArguments(options, context)
    return withTable(context, options, 'writes', async (_client, { cluster }) => {
      const vectorTable = await findSelectedVectorTable(cluster, options)
      if (vectorTable !== undefined) {
        const { removeVector } = await importVectorRows()
        return removeVector(cluster, vectorTable, options, context)
      }
      const codec = await resolveKeyCodec(cluster, options)
      const possibleKeys = { table: codec.table, keys: keysOf(codec) }
      const { storeKey, existed } = await deleteRow(cluster, possibleKeys, { signal: context.signal })
      const key = codec.decode(storeKey)
      if (options.json) {
        await context.output.write(jsonLine({ key: bytesJson(key), storeKey: bytesJson(storeKey), existed }))
      } else if (!existed) {
        context.output.note(`The key ${formatKey(options, key)} had no value.`)
      }
      return exitStatus.ok
    })
  },
})

export const kvCommands = { put: putCommand, get: getCommand, delete: deleteCommand }
