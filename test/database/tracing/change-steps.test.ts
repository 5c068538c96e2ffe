import { describe, expect, it } from 'vitest'
import { storeIdsOf } from '#database/model/region'
import type { OperationName } from '#database/tracing/common/stages'
import { keyOf } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'

const cluster = await SteppedCluster.withRegion()
const { controller } = cluster
const { client } = cluster.stepping

/** Steps through a change as Live does. @returns the steps, with S1 for the leader before the change */
async function stepsOf(
  operation: OperationName,
  work: (options: { traceId: string; wait: true }) => Promise<unknown>,
  readMs = 0,
) {
  const { traceId } = await cluster.run(
    controller.runWork(
      operation,
      cluster.regionId,
      async (trace) => {
        await work({ traceId: trace.traceId, wait: true })
      },
      { step: 'each' },
    ),
  )
  const seen: string[] = []
  for (;;) {
    await cluster.nextStage(traceId)
    const { summary } = controller.trace(traceId)
    if (controller.state.pauses.length === 0) {
      expect(summary.state).toBe('done')
      return seen
    }
    await cluster.simulated.simulation.clock.advance(readMs)
    await cluster.run(controller.advance(traceId, []))
    seen.push(cluster.shownStep(traceId)?.kind ?? '')
  }
}

it('takes one step for each attempt to send a command that no store accepts', async () => {
  const own = await SteppedCluster.withRegion()
  const split = async ({ traceId }: { traceId: string }) => {
    await own.stepping.client.regions.split(keyOf('m'), { traceId, wait: true })
  }
  const { traceId } = await own.run(own.controller.runWork('SplitRegion', own.regionId, split, { step: 'each' }))
  const advance = () => own.run(own.controller.advance(traceId, []))
  const attempts = () =>
    own.controller.trace(traceId).stages.filter(({ stage }) => stage === 'coordinator.pushRegionCmd').length
  await own.nextPause()
  for (const storeId of own.followers) await own.run(own.host.killNode(storeId))
  while (attempts() < 4) {
    await own.nextPause()
    const before = attempts()
    await advance()
    // Each new attempt is still paused.
    expect(attempts() - before).toBeLessThanOrEqual(own.controller.state.pauses.length)
  }
})

it('takes one step for each attempt to hand over to a store that is down', async () => {
  const own = await SteppedCluster.withRegion()
  const [next = 0] = own.followers
  const transfer = async ({ traceId }: { traceId: string }) => {
    await own.stepping.client.regions.planTransfer(own.regionId, next, { traceId, wait: true })
  }
  const { traceId } = await own.run(
    own.controller.runWork('TransferLeaderRegion', own.regionId, transfer, { step: 'each' }),
  )
  const advance = () => own.run(own.controller.advance(traceId, []))
  while ((await own.nextPause()).stage !== 'raft.handOver') await advance()
  await own.run(own.host.killNode(next))
  await advance()
  expect((await own.nextPause()).stage).toBe('raft.send')
})

describe('steps through changes of a region', () => {
  it('a split is understood in a few steps', async () => {
    const steps = await stepsOf('SplitRegion', (options) => client.regions.split(keyOf('m'), options))
    expect(steps.slice(0, 4)).toEqual(['plan-change', 'send-command', 'check-command', 'replicate-change'])
    expect(steps).toEqual(expect.arrayContaining(['save-change', 'commit', 'split', 'create-replica', 'campaign']))
    expect(steps.filter((kind) => kind === 'split')).toHaveLength(3)
    expect(steps.at(-1)).toBe('finish-change')
    expect(steps.length).toBeLessThan(20)
  })

  it('a merge stops all replicas before the coordinators decide', async () => {
    const source = await cluster.run(client.regions.split(keyOf('t'), { wait: true }))
    const steps = await stepsOf('MergeRegion', (options) => client.regions.merge(source, cluster.regionId, options))
    expect(steps.filter((kind) => kind === 'freeze')).toHaveLength(1)
    // In the log of each region.
    expect(steps.filter((kind) => kind === 'replicate-change')).toHaveLength(2)
    expect(steps.lastIndexOf('freeze')).toBeLessThan(steps.indexOf('decide-merge'))
    expect(steps.indexOf('decide-merge')).toBeLessThan(steps.indexOf('merge'))
  })

  it('a transfer ends with the first entry of the new leader', async () => {
    await cluster.settle()
    const next = cluster.followers[0]!
    const steps = await stepsOf('TransferLeaderRegion', (options) =>
      client.regions.planTransfer(cluster.regionId, next, options),
    )
    expect(steps).toEqual(
      expect.arrayContaining(['hand-over', 'take-over', 'replicate-change', 'save-change', 'commit', 'lead']),
    )
    expect(steps.indexOf('take-over')).toBeLessThan(steps.indexOf('replicate-change'))
  })

  it('a new replica gets the data before it is a member with a vote', async () => {
    const { entry } = await cluster.run(client.regions.get(cluster.regionId))
    const storeIds = storeIdsOf(entry)
    await cluster.run(client.regions.setStores(cluster.regionId, storeIds.slice(0, 2), { wait: true }))
    const steps = await stepsOf('AddPeer', (options) => client.regions.setStores(cluster.regionId, storeIds, options))
    expect(steps.indexOf('create-replica')).toBeLessThan(steps.indexOf('catch-up'))
    expect(steps).toContain('send-snapshot')
    expect(steps.lastIndexOf('catch-up')).toBeLessThan(steps.lastIndexOf('members'))
    expect(steps.length).toBeLessThan(30)
  })
  it('merges and transfers succeed if the user reads each step for 20 seconds', async () => {
    const source = await cluster.run(client.regions.split(keyOf('p'), { wait: true }))
    await stepsOf('MergeRegion', (options) => client.regions.merge(source, cluster.regionId, options), 20_000)
    const { entry, status } = await cluster.run(client.regions.get(cluster.regionId))
    const next = entry.peers.find(({ storeId }) => storeId !== status.lastLeaderId)!.storeId
    const transfer = (options: { traceId: string; wait: true }) =>
      client.regions.planTransfer(cluster.regionId, next, options)
    await stepsOf('TransferLeaderRegion', transfer, 20_000)
  })
})
