// Workspaces have the bytes in this file. If they change, add a step to workspace/formats.ts.

import { expect, test } from 'vitest'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk } from '#base/env/simulated'
import type { Entry } from '#database/raft/core/model/entry'
import { SingleLog } from './support/single-log'

const DIRECTORY = '/raft'
const PATH = `${DIRECTORY}/log_0000000000000001`
const segment =
  '180000000100524c00000000000000000100000000000000000000000000000000000000602eb43e4d64eb7b4d64eb7b' +
  '010000000000000000000000000000000000000000000000300000000900524c00000000000000000000000000000000' +
  '0000000000000000010000000d231e22394540b784846111070000000000000000000000000000000000000000000000' +
  '0200000000000000214e0000000000000000000000000000080000000500524c02000000000000000000000000000000' +
  '0000000000000000010000005ccc6889be1906df33eb918b214e000000000000010000000200524c0200000000000000' +
  '0100000000000000000000000000000001000000b7f52219bdf8dab07318ed432a00000000000000120000000400524c' +
  '020000000000000002000000000000000000000000000000010000008894dc1c166e0b865aa9a58401000200a59c8180' +
  '2001a39c010431303034000000000000000000000400524c020000000000000003000000000000000000000000000000' +
  '01000000000000009fdb3a174aeea2b8080000000500524c020000000000000002000000000000000000000000000000' +
  '010000005ccc688953ea75aec4beb888214e000000000000000000000800524c00000000000000000000000000000000' +
  'c80100000000000000000000000000008e460ebddc389951'

const bytesOf = (hex: string) => Uint8Array.from(Buffer.from(hex, 'hex'))
const hardState = { term: 2, vote: 20_001, commit: 2 }
const entries: readonly Entry[] = [
  { index: 1, term: 2, type: 'command', data: bytesOf('2a') },
  { index: 2, term: 2, type: 'membership', data: bytesOf('01000200a59c81802001a39c010431303034') },
  { index: 3, term: 2, type: 'membership', data: bytesOf('') },
]

test('reads a log with membership entries from its stored bytes', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) })
  await disk.makeDirectory(DIRECTORY)
  await disk.replaceFile(PATH, bytesOf(segment))
  const log = await SingleLog.open({ disk, directory: DIRECTORY, regionId: 7 })
  expect(log.hardState).toEqual(hardState)
  expect(await log.readEntries(1, 4, Infinity)).toEqual(entries)
  await log.close()
})

test('writes the same bytes for that log', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) })
  const log = await SingleLog.open({ disk, directory: DIRECTORY, regionId: 7 })
  log.append({ hardState, entries })
  await log.sync()
  await log.close()
  expect(Buffer.from(await disk.readFile(PATH)).toString('hex')).toBe(segment)
})
