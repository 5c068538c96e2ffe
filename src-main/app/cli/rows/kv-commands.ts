import { concatBytes, noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { textOfBytes } from '#base/strings/visible-text'
import type { ClusterClient } from '#database/client/cluster-client'
import { PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import { rangeContains } from '#database/model/key-range'
import { text } from '#locales/app/text'
import { checkMayChange } from '#tools/inspection/keys/changeable-key'
import { firstExistingKey, readValue } from '#tools/inspection/keys/scan-pairs'
import { deletePair, readKeyExpiry, writePair } from '#tools/inspection/keys/write-pair'
import { bytesJson } from '#tools/inspection/row-files/common/cell-json'
import { expiryJson } from '#tools/inspection/row-files/common/extra-columns'
import type { Catalogue, CatalogueTable } from '#tools/inspection/tables/catalogue'
import { exitStatus, jsonLine, type Command } from '../command'
import { withTable } from '../connection'
import { clusterOptions, usageError, writingOptions, type Option, type ParsedOptions } from '../options'
import { findTable, findSelectedVectorTable } from '../tables/find-table'
import { scalarsOption, findVectorTableToRead } from '../tables/read-vector-table'
import { noteUnknownColumns, rowJson, shortCell, decodeNamedCells, type NamedCells } from '../tables/table-rows'
import { hexOption, keyOptions, resolveKeyCodec, previewBytes, type UserKeyCodec } from './byte-arguments'
import { hasRawKey, readKeyArguments, readPairArguments, readRowArgument } from './row-arguments'

/** Imports the code for vector tables lazily, because most tables have no vectors. */
const importVectorRows = () => import('./vector-rows')

const keyFileOption: Option = {
  name: 'key-file',
  placeholder: 'FILE',
  acceptsDash: true,
  help: 'read the key from this file; - for standard input',
}

const putCommand: Command = {
  details: `Use --value-file in place of VALUE to read it from a file. A - reads it from standard input.
A table with columns takes a ROW, in the JSON that get and scan print: put '{"id": 7, "name": "Ada"}' --table people.
In a vector table, a ROW is {"id": 7, "vector": [0.5, 1], "name": "Ada"}; other members than id and vector are its scalar values.
If the answer is lost, the exit status is 4, because the value may or may not have been written.`,
  options: [
    ...keyOptions,
    keyFileOption,
    {
      name: 'value-file',
      placeholder: 'FILE',
      acceptsDash: true,
      help: 'read the value from this file; - for standard input',
    },
    hexOption,
    {
      name: 'ttl',
      placeholder: 'MS',
      help: 'milliseconds after which the value expires (default: never, even if the old value would expire)',
    },
    {
      name: 'retry-unknown',
      help: 'write again if the answer is lost; this may overwrite a newer value of another client',
    },
    ...writingOptions,
  ],
  async run(options, context) {
    const row = await readRowArgument(options, context)
    const pairOf = await readPairArguments(options, context, row)
    const ttlMs = options.wholeNumber('ttl', 1, Number.MAX_SAFE_INTEGER)
    return withTable(context, options, 'writes', async (client, { tables }) => {
      const vectorTable = await findSelectedVectorTable(tables, options, context.signal)
      if (vectorTable !== undefined) {
        const { putVector } = await importVectorRows()
        return putVector(row, client, vectorTable, options, context)
      }
      const codec = await resolveKeyCodec(tables, options, context.signal)
      const { keys, value, expiresAtMs } = pairOf(codec)
      const expiry = ttlMs === undefined ? { expiresAtMs } : { ttlMs }
      const names = await tables.catalogue()
      await checkMayChange(tables, codec.encode(keys[0] ?? noBytes), { signal: context.signal })
      const storeKey = await firstExistingKey(client, names, keys.map(codec.encode), { signal: context.signal })
      await writePair(client, storeKey, value, { ...expiry, signal: context.signal })
      if (options.flag('json')) {
        await context.output.write(
          jsonLine({ key: bytesJson(codec.decode(storeKey)), storeKey: bytesJson(storeKey), written: true }),
        )
      }
      return exitStatus.ok
    })
  },
}

const getCommand: Command = {
  details: `Exits with 3 if the key has no value. The value is printed with a newline, except to --output.
In a table with columns, KEY is the value of its key column, or one value for each: "get 7 --table SHOP.ORDERS".
In a vector table, KEY is the id, and the vector is printed as JSON.
If the columns are unknown, as without coordinators, KEY is tried as text, INTEGER, BIGINT and VARCHAR, and the value is printed as bytes.`,
  options: [
    ...keyOptions,
    keyFileOption,
    hexOption,
    {
      name: 'output',
      placeholder: 'FILE',
      acceptsDash: true,
      help: 'write the exact bytes of the value to this file; - for standard output',
    },
    scalarsOption,
    ...clusterOptions,
  ],
  async run(options, context) {
    const file = options.text('output')
    if (file === '-' && options.flag('json'))
      throw usageError(text('commandErrors.notCombined', { option: 'output -', other: 'json' }))
    const keysOf = await readKeyArguments(options, context)
    return withTable(context, options, 'reads', async (client, { tables }) => {
      const vectorTable = await findVectorTableToRead(tables, options.text('table'), 'printed', options, context)
      if (vectorTable !== undefined) {
        const { getVector } = await importVectorRows()
        return getVector(client, vectorTable, options, context)
      }
      const codec = await resolveKeyCodec(tables, options, context.signal, findTable)
      const catalogue = await tables.catalogue()
      const lacksDefinition = codec.table?.source === 'regions'
      const { key, storeKey, value } = lacksDefinition
        ? await searchAllPartitions(client, catalogue, codec.table, keysOf(codec), context.signal)
        : await readFirstExisting(client, catalogue, codec, keysOf(codec), context.signal)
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
      if (options.flag('json')) {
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
        else if (options.flag('hex')) await context.output.write(bytesToHex(value))
        else await context.output.write(lacksDefinition ? textOfBytes(value) : value)
        await context.output.write('\n')
      } else if (!found) {
        context.output.note(`The key ${formatKey(options, key)} has no value.`)
      }
      return found ? exitStatus.ok : exitStatus.notFound
    })
  },
}

async function rowText(row: NamedCells): Promise<string> {
  // The import is lazy, because the module's Unicode tables would slow every put and get by a tenth.
  const { textTable } = await import('../output/format')
  return textTable(['COLUMN', 'VALUE'], row.map(cellTexts), undefined)
}

const cellTexts = ([name, cell]: NamedCells[number]): readonly string[] => [name, shortCell(cell)]

const formatKey = (options: ParsedOptions, key: Uint8Array): string =>
  hasRawKey(options) ? previewBytes(key) : options.positionals.join(', ')

interface ReadPair {
  readonly key: Uint8Array
  readonly storeKey: Uint8Array
  readonly value: Uint8Array | undefined
}

/** Reads the keys in order, and returns the first that has a value, or else the last. */
async function readFirstExisting(
  client: ClusterClient,
  catalogue: Catalogue,
  codec: UserKeyCodec,
  keys: readonly Uint8Array[],
  signal: AbortSignal,
) {
  let lastPair: ReadPair = { key: noBytes, storeKey: noBytes, value: undefined }
  for (const key of keys) {
    const storeKey = codec.encode(key)
    lastPair = { key, storeKey, value: await readValue(client, catalogue, storeKey, { signal }) }
    if (lastPair.value !== undefined) break
  }
  return lastPair
}

/**
 * Looks for the keys in each partition of a table whose definition is unknown, and returns the first with a value.
 * @throws SandboxError CLIENT_INCOMPLETE_READ if none has one, because the row may still exist; the errors of a read
 */
async function searchAllPartitions(
  client: ClusterClient,
  catalogue: Catalogue,
  { name, partitions }: CatalogueTable,
  keys: readonly Uint8Array[],
  signal: AbortSignal,
): Promise<ReadPair> {
  const failures: unknown[] = []
  for (const { range } of partitions) {
    const candidates = keys.map((key) => ({
      key,
      storeKey: concatBytes(range.start.subarray(0, PARTITION_PREFIX_LENGTH), key),
    }))
    const reads = candidates
      .filter(({ storeKey }) => rangeContains(range, storeKey))
      .map(async (candidate) => ({
        ...candidate,
        value: await readValue(client, catalogue, candidate.storeKey, { signal }),
      }))
    // A wrong guess can fall into a region that does not answer, which must not hide the right one.
    for (const read of await Promise.allSettled(reads)) {
      if (read.status === 'rejected') failures.push(read.reason)
      else if (read.value.value !== undefined) return read.value
    }
  }
  if (failures.length > 0) throw failures[0]
  throw new SandboxError('CLIENT_INCOMPLETE_READ', text('commandErrors.keyMayExist', { name }))
}

const deleteCommand: Command = {
  details: `Exits with 0 even if the key had no value; --json shows whether it had one.
In a table with columns, KEY is the value of its key column, or one value for each. In a vector table, it is the id.`,
  options: [...keyOptions, keyFileOption, hexOption, ...writingOptions],
  async run(options, context) {
    const keysOf = await readKeyArguments(options, context)
    return withTable(context, options, 'writes', async (client, { tables }) => {
      const vectorTable = await findSelectedVectorTable(tables, options, context.signal)
      if (vectorTable !== undefined) {
        const { deleteVector } = await importVectorRows()
        return deleteVector(client, vectorTable, options, context)
      }
      const codec = await resolveKeyCodec(tables, options, context.signal)
      // eslint-disable-next-line no-useless-assignment -- the compiler does not know that there is always a key
      let key: Uint8Array = noBytes
      let existed = false
      for (key of keysOf(codec)) {
        const storeKey = codec.encode(key)
        await checkMayChange(tables, storeKey, { signal: context.signal })
        ;({ existed } = await deletePair(client, storeKey, { signal: context.signal }))
        if (existed) break
      }
      if (options.flag('json')) {
        await context.output.write(jsonLine({ key: bytesJson(key), storeKey: bytesJson(codec.encode(key)), existed }))
      } else if (!existed) {
        context.output.note(`The key ${formatKey(options, key)} had no value.`)
      }
      return exitStatus.ok
    })
  },
}

export const kvCommands = { put: putCommand, get: getCommand, delete: deleteCommand }
