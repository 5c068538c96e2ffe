import { create } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished } from 'vitest'
import { compareBytes } from '#base/bytes/bytes'
import { lowerBound } from '#base/collections'
import { SimulatedClock } from '#base/env/simulated'
import { LOGICAL_BITS, TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { LockInfoSchema, type TxnScanLockRequest } from '#proto/dingodb/store_pb'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { addRecordedTenant } from '#test/support/fake-dingodb/fake-tenants'
import { CommandLine } from '../support'

async function setUp() {
  const clock = new SimulatedClock({ epochMs: Date.UTC(2026, 11, 27) })
  const cluster = await FakeDingoDB.open({ clock, moment: 'end', withVectors: true, withDocuments: true })
  onTestFinished(() => cluster.close())
  addRecordedTenant(cluster)
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  const run = (...words: string[]) => clock.finish(line.run(...words))
  const json = async (command: string): Promise<unknown> => JSON.parse((await run(command, '--json')).stdout)
  return { cluster, run, json }
}

const refuse =
  (errno = Errno.EINTERNAL) =>
  () =>
    Promise.reject(dingoError(errno, 'Refused.'))

describe('the verdict of doctor', () => {
  it('is healthy if all checks that the cluster supports are clean, which status cannot say', async () => {
    const { json } = await setUp()
    const checks = { locks: { result: 'clean' }, deadlocks: { result: 'unsupported' } }
    expect(await json('doctor')).toMatchObject({ verdict: 'healthy', checks })
    expect(await json('status')).toMatchObject({ verdict: 'incomplete', findings: [] })
  })

  it.each([
    ['stores', 'TxnScanLock', 'locks'],
    ['stores', 'Hello', 'versions'],
    ['stores', 'ControlConfig', 'switches'],
    ['stores', 'GetRaftStatus', 'regions'],
    ['stores', 'GetRegionInfo', 'replicas'],
    ['coordinators', 'ControlConfig', 'switches'],
    ['coordinators', 'TsoService', 'timestamps'],
    ['coordinators', 'TsoService', 'locks'],
    ['coordinators', 'GetGCSafePoint', 'gc'],
    ['coordinators', 'GetJobList', 'jobs'],
    ['coordinators', 'GetIndexes', 'tables'],
  ] as const)('is incomplete if the %s fail in %s, which the check of %s needs', async (nodes, method, check) => {
    const { cluster, json } = await setUp()
    for (const { answers } of cluster[nodes]) answers[method] = refuse()
    expect(await json('doctor')).toMatchObject({
      verdict: 'incomplete',
      checks: { [check]: { result: 'not-checked' } },
    })
  })

  it('is incomplete if a store has no Raft state for replicas that it lists', async () => {
    const { cluster, json } = await setUp()
    cluster.store(20_001).answers['GetRaftStatus'] = refuse(Errno.ERAFT_NOT_FOUND)
    expect(await json('doctor')).toMatchObject({
      verdict: 'incomplete',
      checks: { replicas: { result: 'not-checked' } },
    })
  })

  it('is healthy if a store lacks the Raft state of its replicas only for a moment', async () => {
    const { cluster, json } = await setUp()
    const { answers } = cluster.store(20_001)
    answers['GetRaftStatus'] = refuse(Errno.ERAFT_NOT_FOUND)
    cluster.clock.setTimer(1_000, () => delete answers['GetRaftStatus'])
    expect(await json('doctor')).toMatchObject({ verdict: 'healthy' })
  })

  it('is incomplete if the stores have not reported their disks', async () => {
    const { cluster, json } = await setUp()
    for (const { answers } of cluster.coordinators) answers['GetStoreMetrics'] = () => ({})
    expect(await json('doctor')).toMatchObject({ verdict: 'incomplete', checks: { disks: { result: 'not-checked' } } })
  })

  it.each([
    [1_001, 'problem'],
    [100_001, 'not-checked'],
  ])('on an old lock after %i young ones is "%s"', async (youngCount, result) => {
    const { cluster, json } = await setUp()
    const { start } = cluster.region(1071).range
    const nowMs = cluster.clock.wallTimeMs() - TIMESTAMP_EPOCH_MS
    const locks = Array.from({ length: youngCount + 1 }, (_, index) => {
      const key = Uint8Array.of(...start, index >> 16, index >> 8, index)
      const lockTs = BigInt(index < youngCount ? nowMs : nowMs - 3_600_000) << LOGICAL_BITS
      return create(LockInfoSchema, { key, primaryLock: key, lockTs })
    })
    for (const { answers } of cluster.stores) {
      answers['TxnScanLock'] = (request) => {
        const { context, startKey, limit } = request as TxnScanLockRequest
        if (context?.regionId !== 1071n) return {}
        const first = lowerBound(locks, ({ key }) => compareBytes(key, startKey) < 0)
        const page = locks.slice(first, first + limit)
        return { locks: page, hasMore: first + limit < locks.length, endKey: page.at(-1)?.key }
      }
    }
    expect(await json('doctor')).toMatchObject({ checks: { locks: { result } } })
  })

  it('has the exit status 6 and a reason if it is incomplete, and 5 if there is also a problem', async () => {
    const { cluster, run } = await setUp()
    for (const { answers } of cluster.stores) answers['TxnScanLock'] = refuse()
    const { status, stdout } = await run('doctor')
    expect(status).toBe(6)
    expect(stdout).toMatch(/old locks: .*Refused.*is incomplete/s)
    expect(stdout).not.toContain('No problems')
    cluster.store(20_001).differences.set(1055, { version: 7 })
    const withProblem = await run('doctor')
    expect(withProblem.status).toBe(5)
    expect(withProblem.stdout).toMatch(/^1 problem found .* Not fully checked: old locks\.$/m)
  })
})
