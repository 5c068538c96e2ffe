import { expect, it } from 'vitest'
import { SeededRandom } from '../../../src-main/base/env/seeded-random'
import { SimulatedDisk } from '../../../src-main/base/env/simulated'
import { differentFiles, readTree, treeKey, writeTree } from '../../../src-main/tools/workbench/recording/file-tree'

const MEGABYTE = 1024 * 1024

function allocated(bytes: number, ...start: number[]) {
  const content = new Uint8Array(bytes)
  content.set(start)
  return new Map([['log', content]])
}

it('copies a file that ends with many zeros, and distinguishes it from similar ones', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) })
  const trees = [allocated(MEGABYTE), allocated(MEGABYTE, 1), allocated(MEGABYTE, 1, 0, 1), allocated(MEGABYTE + 1, 1)]
  for (const tree of trees) {
    await writeTree(disk, '/engine', tree)
    expect(differentFiles(await readTree(disk, '/engine'), tree)).toEqual([])
  }
  expect(new Set(trees.map(treeKey)).size).toBe(trees.length)
})
