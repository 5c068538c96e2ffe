import { expect, it } from 'vitest'
import { makeDurableDirectory, SeededRandom, type Disk } from '#base/env'
import { SimulatedDisk } from '#base/env/simulated'
import { claimFolder, writeOwner } from '#database/cluster/node/claim-folder'
import { finishMigration } from '#database/cluster/node/migrate-folder'
import { applyCommands } from '#database/engine/apply/apply-commands'
import { PendingChanges } from '#database/engine/apply/pending-changes'
import { decodeCommand, encodeCommand } from '#database/engine/command/command-codec'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import type { WriteDatum } from '#database/engine/write-data'
import { timestampAt } from '#database/model/keys/timestamp'
import { StoreLog } from '#database/raft/log/store-log'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { testReplica } from '#test/database/engine/support/test-records'
import { bytes, text } from '#test/database/engine/transactions/support/transactional-keys'

const NOW_MS = Date.UTC(2027, 0, 1)
const REGIONS = [1, 2]
const folder = { directory: '/store-1', clusterId: 1, nodeId: 20_001, role: 'store' } as const
const logOptions = { directory: '/store-1/raft', segmentBytes: 1_000, preallocateBytes: 0 }
const epoch = { confVersion: 1, version: 1 }
const region = testReplica({ id: 1, epoch, range: { start: bytes('ra'), end: bytes('rz') } })
const keys = [bytes('rk'), bytes('rl')] as const
const hardState = { term: 1, vote: 20_001, commit: 5 }

const entriesOf = (value: string, ...written: readonly Uint8Array[]) =>
  written.map((key) => ({ key, value: bytes(value) }))
const condition = { isAtomic: false, decidedAtMs: NOW_MS }
/** A clock was ahead, so the safe point has passed the expiry of values that are still alive. */
const writes: readonly WriteDatum[] = [
  { kind: 'delete-versions', safePoint: timestampAt(NOW_MS + 9_000), keys: [], ranges: [] },
  { kind: 'put', entries: entriesOf('old', ...keys), expiresAtMs: NOW_MS + 5_000 },
  { kind: 'put-if-absent', entries: entriesOf('new', keys[0]), ...condition },
  { kind: 'compare-and-set', entries: entriesOf('new', keys[1]), expectedValues: [bytes('old')], ...condition },
]
const commands = writes.map((datum, at) => encodeCommand({ regionId: 1, epoch, ts: BigInt(at + 1), datum }))

async function storeInFormat(version: number): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) })
  await makeDurableDirectory(disk, folder.directory)
  await writeOwner(disk, folder, version)
  const log = await StoreLog.open({ disk, ...logOptions })
  const entries = [new Uint8Array(), ...commands].map((data, at) => ({
    type: 'command' as const,
    term: 1,
    index: at + 1,
    data,
  }))
  for (const regionId of REGIONS) (await log.openRegion(regionId)).append({ entries, hardState })
  await log.close()
  return disk
}

/** Migrates a store, and returns the commands in the log of each of its replicas. */
async function migratedLogs(disk: Disk): Promise<ReadonlyArray<readonly Uint8Array[]>> {
  await finishMigration(disk, folder, await claimFolder(disk, folder))
  const log = await StoreLog.open({ disk, ...logOptions })
  const logs = await Promise.all(
    REGIONS.map(async (regionId) => {
      const replica = await log.openRegion(regionId)
      expect(replica.hardState).toEqual(hardState)
      return (await replica.readEntries(2, replica.lastIndex + 1, Infinity)).map(({ data }) => data.slice())
    }),
  )
  await log.close()
  return logs
}

async function valuesAfter(...batches: ReadonlyArray<readonly Uint8Array[]>) {
  const store = new MvccStore(await RawMemEngine.open({ columnFamilies: ['default'] }))
  let bounds = { maxAppliedTs: 0n, maxEndingTs: 0n, safePoint: 0n }
  for (const batch of batches) {
    const applied = await applyCommands(batch.map(decodeCommand), region, store, bounds)
    await store.write(applied.batch)
    bounds = applied.bounds
  }
  const changes = await PendingChanges.open(store, region.range, keys, bounds)
  return keys.map((key) => text(changes.valueOf(key, NOW_MS)))
}

it.each([
  [6, ['new', 'old']],
  [7, ['new', 'old']],
  [8, ['old', 'new']],
])('gives the conditional writes in a log of format %i the effect that they had there', async (version, values) => {
  const [log = []] = await migratedLogs(await storeInFormat(version))
  for (let cut = 0; cut < log.length; cut += 1)
    expect(await valuesAfter(log.slice(0, cut), log.slice(cut)), `after ${cut} commands`).toEqual(values)
})

it('completes the migration of a log after a kill or a power loss before each change of the disk', async () => {
  const forks: SimulatedDisk[] = []
  const disk: SimulatedDisk = (await storeInFormat(6)).fork({
    random: new SeededRandom(1),
    beforeMutation: () => forks.push(disk.fork({ random: new SeededRandom(forks.length) })),
  })
  const expected = await migratedLogs(disk)
  expect(forks.length).toBeGreaterThan(5)
  for (const killed of forks) {
    const crashed = killed.fork({ random: new SeededRandom(forks.indexOf(killed)) })
    crashed.crash()
    for (const each of [killed, crashed]) expect(await migratedLogs(each)).toEqual(expected)
  }
})
