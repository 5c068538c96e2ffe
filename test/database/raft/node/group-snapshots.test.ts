import { expect, test, vi } from 'vitest'
import { SeededRandom } from '#base/env'
import { SimulatedClock, SimulatedDisk } from '#base/env/simulated'
import { NO_MEMBERS } from '#database/raft/core/model/membership'
import { GroupSnapshots } from '#database/raft/node/group-snapshots'
import { resolveSettings } from '#database/raft/node/raft-node-options'
import { ReplicaProbe } from '#database/raft/node/replica-probe'
import { toCoreSnapshot, transferIdOf } from '#database/raft/node/snapshot/snapshot-file'
import { SnapshotStore } from '#database/raft/node/snapshot/snapshot-store'
import { MemoryRaftLogStore } from '../log/support/memory-raft-log-store'
import { sampleInstallSnapshot } from '../support/sample-messages'

const membership = { ...NO_MEMBERS, voters: [1, 2] }
const clock = new SimulatedClock()
const newDisk = () => new SimulatedDisk({ random: new SeededRandom(1) })
const openStore = (disk: SimulatedDisk) => SnapshotStore.open({ disk, directory: '/snapshot', regionId: 1 })

async function* pieces(): AsyncGenerator<Uint8Array, void, void> {
  yield await Promise.resolve(new TextEncoder().encode('the state'))
}

async function stored(store: SnapshotStore, index: number) {
  const snapshot = await store.save({ last: { index, term: 2 }, membership }, pieces(), () => false)
  if (snapshot === undefined) throw new Error('the snapshot was not saved')
  return snapshot
}

test('a snapshot being installed is not replaced by the next one', async () => {
  const source = newDisk()
  const next = await stored(await openStore(source), 72)
  const bytes = await source.readFile(next.path)
  const chunk = { kind: 'snapshot-chunk', regionId: 1, transfer: transferIdOf(next), totalBytes: bytes.length } as const
  const moments = { allowed: 0, refused: 0 }
  for (let turns = 0; turns < 100; turns += 1) {
    const store = await openStore(newDisk())
    const first = toCoreSnapshot(await stored(store, 64))
    const log = new MemoryRaftLogStore()
    let answers = 0
    const snapshots = new GroupSnapshots(
      {
        regionId: 1,
        settings: resolveSettings(undefined),
        log,
        stateMachine: {
          applied: { last: first, membership },
          onApply: vi.fn(),
          createSnapshot: vi.fn(),
          restoreSnapshot: vi.fn(),
        },
        loop: {
          isRunning: true,
          membership,
          runSoon: vi.fn(),
          tickSoon: vi.fn(),
          fail: vi.fn(),
          callStateMachine: (call) => call(),
          continueAfterSnapshot: vi.fn(),
        },
        probe: new ReplicaProbe(1, clock, { regionId: 1, log }),
        onWarning: () => undefined,
      },
      {
        core: { commitIndex: 10, lastApplied: 10, snapshotEnded: vi.fn() },
        outbox: {
          sendRaft: () => undefined,
          send: () => {
            answers += 1
          },
        },
      },
      store,
    )
    snapshots.receive(2, { ...chunk, offset: 0, bytes })
    for (let turn = 0; turn < turns; turn += 1) await Promise.resolve()
    const isAllowed = snapshots.mayDeliver(sampleInstallSnapshot(first), () => undefined)
    if (isAllowed) snapshots.beginInstalling(first)
    while (answers === 0) await Promise.resolve()
    if (isAllowed) await expect(snapshots.install(first)).resolves.toBeUndefined()
    else expect(store.newest).toMatchObject({ last: { index: 72 } })
    moments[isAllowed ? 'allowed' : 'refused'] += 1
    await snapshots.stop()
  }
  expect(moments.allowed).toBeGreaterThan(0)
  expect(moments.refused).toBeGreaterThan(0)
})
