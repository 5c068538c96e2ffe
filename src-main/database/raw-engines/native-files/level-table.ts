// LevelDB's binding verifies no checksums. Reads return damaged values, and a compaction copies them to a new file with
// right checksums. So a node verifies the table files itself, and empties their damaged blocks.

import { crc32c } from '#base/bytes/crc32c'
import type { KeyRange } from '#database/model/key-range'
import { maskedCrc } from './log-file'
import { TableFile, UnreadableBytes, type Block } from './table-file'

/** The damage in one table file. */
export interface TableDamage {
  readonly offset: number
  /** The file with empty blocks in place of the damaged ones, and the keys that they covered. It needs an intact index. */
  readonly salvage?: { readonly bytes: Uint8Array; readonly lostRanges: readonly KeyRange[] }
}

/** Verifies all blocks of a table file whose keys are in `range`. It returns undefined if they are intact. */
export async function findTableDamage(file: Uint8Array, range: KeyRange): Promise<TableDamage | undefined> {
  const read = (position: number, length: number) => Promise.resolve(file.subarray(position, position + length))
  const table = await TableFile.open({ size: file.length, read }, range).catch(asDamage)
  if (!(table instanceof TableFile)) return table
  const damagedOf = async <Each extends Block>(blocks: readonly Each[]) => {
    const damaged: Each[] = []
    for (const block of blocks) if ('offset' in (await table.verify(block).catch(asDamage))) damaged.push(block)
    return damaged
  }
  const lost = await damagedOf(table.blocks)
  // A damaged Bloom filter hides keys. With an empty meta index, LevelDB reads without the filter.
  const blocks = (await damagedOf(table.unusedBlocks)).length === 0 ? lost : [...lost, table.metaIndex]
  const salvage = () => ({ bytes: withEmptyBlocks(file, blocks), lostRanges: lost.map((block) => block.range) })
  return blocks[0] && { offset: blocks[0].start, salvage: salvage() }
}

function asDamage(thrown: unknown): TableDamage {
  if (thrown instanceof UnreadableBytes) return { offset: thrown.offset }
  throw thrown
}

/** Returns a copy of a file with zeros in some blocks. LevelDB reads a block without restart points as empty. */
function withEmptyBlocks(file: Uint8Array, blocks: readonly Block[]): Uint8Array {
  const copy = new Uint8Array(file)
  for (const { start, end } of blocks) {
    copy.fill(0, start, end + 1)
    new DataView(copy.buffer).setUint32(end + 1, maskedCrc(crc32c(copy, 0, start, end + 1)), true)
  }
  return copy
}
