// The parts of `table export` and `table import` that handle vector tables.

import { usageError } from '#app/options/parse-options'
import { printableLine } from '#base/strings/visible-text'
import type { VectorTable } from '#database/client/cluster-client'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { maxVectorRowBytes } from '#database/model/vector-row'
import { shortName } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import type { Dialect } from '#tools/row-files/common/dialect'
import { formatOfFile } from '#tools/row-files/common/file-table'
import type { PeekableFile } from '#tools/row-files/common/file-text'
import { MAX_BATCHES_IN_FLIGHT } from '#tools/row-files/common/import-batches'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'
import { readVectors, type FileVector } from '#tools/row-files/common/read-vectors'
import { batchBySize } from '#tools/row-files/common/row-batches'
import { vectorRowJson } from '#tools/row-files/common/vector-json'
import { OUTPUT_BUFFER_CHARACTERS, type CommandContext } from '../command'
import { scanMatchingVectors } from '../rows/vector-rows'
import { exportPath, exportFile } from './export-file'
import type { ExportTarget } from './export-target'
import type { ExportOptions, ImportOptions } from './file-options'

/** The leader indexes a batch before it answers, and must index all batches in flight within the timeout. */
const VECTORS_PER_BATCH = 256 / MAX_BATCHES_IN_FLIGHT

/** Yields the vectors of a file in batches that each fit into one call. */
export async function* vectorBatches(
  table: VectorTable,
  dialect: Dialect | 'npy',
  file: PeekableFile,
  options: ImportOptions,
  context: CommandContext,
): AsyncGenerator<readonly FileVector[], void, undefined> {
  const vectors = readVectors(file, dialect, table, {
    firstId: parseVectorId(options['first-id'] ?? '1'),
    onNote: (note) => context.output.note(printableLine(note)),
  })
  yield* batchBySize(vectors, VECTORS_PER_BATCH, ({ row }) => (row === undefined ? 0 : maxVectorRowBytes(row)))
}

/** Exports a vector table as JSON lines, which keep every field that was read. Returns the exit status. */
export async function exportVectors(
  reader: OperatedCluster,
  table: VectorTable,
  options: ExportOptions,
  context: CommandContext,
): Promise<number> {
  const path = exportPath(options)
  const format = options.format ?? (/\.npy$/i.test(path ?? '') ? 'npy' : formatOfFile(path ?? ''))
  if ((format ?? 'json') !== 'json')
    throw usageError('Vectors are exported as JSON lines.', 'Name a file such as rows.jsonl.')
  if (table.withTableData !== true) {
    context.output.note(
      'The export has no ttl and no table_data. DingoDB does not return the ttl, and reading table_data can crash a node.',
    )
  }
  const { signal } = context
  const ranges = table.partitions.map(({ range }) => range)
  const snapshot = reader.client.open(ClusterSnapshot, 'copy', { ranges, required: ranges })
  let rows = 0
  const read = async (target: ExportTarget) => {
    let lines = ''
    try {
      for await (const row of scanMatchingVectors(reader.client, snapshot, table, { signal }, options, context)) {
        rows += 1
        lines += `${vectorRowJson(row)}\n`
        if (lines.length < OUTPUT_BUFFER_CHARACTERS) continue
        const written = target.write([lines])
        lines = ''
        await written
      }
    } finally {
      await target.write([lines])
    }
    await snapshot.verify({ signal })
  }
  const counts = () => ({ rows, done: rows })
  return exportFile(
    reader,
    { tableId: table.indexId, name: shortName(table), ranges, snapshot, mayRestart: false, counts, read },
    options,
    context,
  )
}
