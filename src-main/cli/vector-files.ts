// What `table export` and `table import` do with a vector table.
import { counted } from '../shared/counted'
import { mostVectorBytes } from '../shared/model/vector-row'
import { BATCHES_IN_FLIGHT } from '../shared/row-files/feed-batches'
import { formatOfFile } from '../shared/row-files/file-table'
import type { FileVector, VectorFileFormat } from '../shared/row-files/read-vectors'
import { readVectors } from '../shared/row-files/read-vectors'
import { batchesWithin } from '../shared/row-files/row-batches'
import { parseVectorId, vectorRowJson } from '../shared/row-files/vector-json'
import { printableLine } from '../shared/visible-text'
import type { ClusterClient, VectorTable } from '../client/cluster-client'
import type { CommandWorld } from './command'
import { exitStatus, printResult, WRITE_CHARACTERS } from './command'
import { shortName } from './find-table'
import type { ParsedOptions } from './options'
import { refused } from './options'
import { peekableFile } from './peekable-file'

/** The leader adds a batch to its index before it answers, and must add all batches in flight within the time limit. */
const BATCH_VECTORS = 256 / BATCHES_IN_FLIGHT

/** The vectors of a file, in batches that fit into one call. */
export async function* vectorBatches(
  table: VectorTable,
  format: VectorFileFormat,
  path: string,
  options: ParsedOptions,
  world: CommandWorld,
): AsyncGenerator<readonly FileVector[], void, undefined> {
  const vectors = readVectors(await peekableFile(world, path), format, table, {
    firstId: parseVectorId(options.text('first-id') ?? '1'),
    noHeader: options.flag('no-header'),
    onNote: (note) => world.output.note(printableLine(note)),
  })
  yield* batchesWithin(vectors, BATCH_VECTORS, ({ row }) => (row === undefined ? 0 : mostVectorBytes(row)))
}

/** Writes JSON lines, which keep every field that was read. @returns the exit status */
export async function exportVectors(
  client: ClusterClient,
  table: VectorTable,
  options: ParsedOptions,
  world: CommandWorld,
): Promise<number> {
  const path = options.text('output')
  const format = options.text('format') ?? (/\.npy$/i.test(path ?? '') ? 'npy' : formatOfFile(path ?? ''))
  if ((format ?? 'json') !== 'json')
    throw refused('Vectors are exported as JSON lines', 'Name a file such as rows.jsonl')
  if (table.withTableData !== true) {
    world.output.note(
      'The export has no ttl and no table_data. DingoDB does not return the ttl, and reading table_data can crash a node.',
    )
  }
  const file = path === undefined ? undefined : await world.openWriter(path)
  const write = (text: string) => (file ?? world.output).write(new TextEncoder().encode(text))
  let [rows, text] = [0, '']
  try {
    for await (const row of client.vectors.scan(table, { signal: world.signal })) {
      rows += 1
      text += `${vectorRowJson(row)}\n`
      if (text.length < WRITE_CHARACTERS) continue
      await write(text)
      text = ''
      world.output.progress(counted(rows, 'row'))
    }
    await write(text)
    await file?.finish()
  } catch (thrown) {
    const rest = await file?.abandon()
    if (rest !== undefined) world.output.note(`The rows so far are in ${rest}.`)
    throw thrown
  }
  if (path === undefined) return exitStatus.ok
  const json = { table: shortName(table), rows, file: path }
  return printResult(world, options, json, () => `Saved ${counted(rows, 'row')} to ${printableLine(path)}.`)
}
