import { afterEach, describe, expect, it } from 'vitest'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { MetaService } from '#proto/dingodb/meta_pb'
import { partitionRange } from './support/requests'
import { errorOf, SimulatedCoordinators } from './support/simulated-cluster'
import { startWithStores } from './support/table-requests'

const coordinator = CoordinatorService.method
const meta = MetaService.method

let cluster: SimulatedCoordinators

afterEach(async () => {
  await cluster.settled(cluster.stopAll())
})

describe('a change of the metadata that no log entry takes', () => {
  it('is refused in words, and those that came with it are carried out', async () => {
    cluster = new SimulatedCoordinators(1)
    await cluster.startAll()
    cluster.raft.maxCommandBytes = 2_000
    const leader = await cluster.leader()
    const answers = await cluster.settled(
      Promise.all([
        cluster.raw(leader, coordinator.createRegionId, { count: 2 }),
        cluster.raw(leader, meta.createSchema, { schemaName: 'x'.repeat(4_000) }),
        cluster.raw(leader, coordinator.createRegionId, { count: 2 }),
        cluster.raw(leader, meta.createSchema, { schemaName: 'small' }),
      ]),
    )
    const errnos = answers.map((answer) => Errno[errorOf(answer)?.errcode ?? Errno.OK])
    expect(errnos).toEqual(['OK', 'EILLEGAL_PARAMTETERS', 'OK', 'OK'])
    const { schemas } = await cluster.call(meta.getSchemas, {})
    expect(schemas.map(({ name }) => name).filter((name) => name.length > 100 || name === 'small')).toEqual(['small'])
    const { regionIds } = await cluster.call(coordinator.createRegionId, { count: 1 })
    expect(regionIds).toEqual([1005n])
  })
})

describe('a region that would use up the descriptors of the process', () => {
  it('is refused before planning, and created after the limit was raised', async () => {
    cluster = new SimulatedCoordinators(2)
    await startWithStores(cluster, 3)
    cluster.openFiles = { count: 250, limit: 256 }
    const request = { range: partitionRange(50) }
    expect(await cluster.errno(coordinator.createRegion, request)).toBe('EREGION_COUNT_EXCEED_LIMIT')
    expect((await cluster.call(coordinator.getRegionCount, {})).regionCount).toBe(0n)
    cluster.openFiles = { count: 250, limit: 4096 }
    expect(await cluster.errno(coordinator.createRegion, request)).toBe('OK')
  })
})

describe('a list of jobs', () => {
  it('may begin at any id of 63 bits', async () => {
    cluster = new SimulatedCoordinators(1)
    await cluster.startAll()
    const request = { includeArchive: true, archiveStartId: 2n ** 63n - 1n }
    expect(await cluster.errno(coordinator.getJobList, request)).toBe('OK')
  })
})
