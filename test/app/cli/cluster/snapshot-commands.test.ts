import { resolve } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Clock } from '#base/env'
import { SimulatedClock } from '#base/env/simulated'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { useInlineGzip } from '#test/support/inline-gzip'
import { SleepDrivenClock } from '#test/support/sleep-driven-clock'
import { CommandLine } from '../support'

let cluster: FakeDingoDB
let line: CommandLine
async function openCluster(clock: Clock): Promise<void> {
  cluster = await FakeDingoDB.open({ coordinators: 1, clock })
  line = new CommandLine(clock)
  line.connect = ({ readOnly }) => cluster.client({ readOnly })
}
// In real time, a heartbeat between two commands would change the `updatedAtMs` of regions.
beforeEach(() => openCluster(new SleepDrivenClock()))
afterEach(() => {
  vi.restoreAllMocks()
  return cluster.close()
})

describe('snapshot', () => {
  it('saves a cluster that other commands can read later', async () => {
    const live = await line.json('region', 'list')
    expect(await line.json('snapshot', 'save', 'a.dingo-cluster')).toMatchObject({ file: 'a.dingo-cluster' })
    line.connect = () => expect.fail('The saved cluster must be read without a connection.')
    expect(await line.json('region', 'list', '--saved', 'a.dingo-cluster')).toEqual(live)
    const { status, stdout } = await line.run('status', '--saved', 'a.dingo-cluster')
    expect({ status, stdout }).toEqual({ status: 0, stdout: expect.stringContaining('20003') })
  })

  it('names the stores that did not answer', async () => {
    const clock = new SimulatedClock({ epochMs: Date.now() })
    useInlineGzip()
    await cluster.close()
    await openCluster(clock)
    await cluster.stop(cluster.store(20_003))
    const { status, stdout } = await clock.finish(line.run('snapshot', 'save', 'a', '--keys', '1'))
    expect(status).toBe(6)
    expect(stdout).toMatch(/Store 20003 could not be read: .*\nThe rows of \d+ regions could not be read\./)
  })

  it('judges the heartbeats of a saved cluster by the time when it was saved', async () => {
    await cluster.stop(cluster.store(20_003))
    await line.run('snapshot', 'save', 'a')
    const nextDayMs = cluster.clock.wallTimeMs() + 86_400_000
    vi.spyOn(cluster.clock, 'wallTimeMs').mockReturnValue(nextDayMs)
    const { stores } = (await line.json('status', '--saved', 'a')) as { readonly stores: readonly object[] }
    expect(stores.map((store) => 'state' in store && store.state)).toEqual(['NORMAL', 'NORMAL', 'NORMAL'])
  })

  it('says in plain sentences what has changed between two files', async () => {
    await line.run('snapshot', 'save', 'a')
    const region = cluster.region(1001)
    region.leaderStoreId = 20_002
    await line.run('snapshot', 'save', 'b')
    const { stdout } = await line.run('snapshot', 'diff', 'a', 'b')
    expect(stdout).toMatch(/^Region 1001 \(.+\): leader is store 20002, was store 20001\.$/m)
    expect((await line.run('snapshot', 'diff', 'a', 'a')).stdout).toContain('Nodes, tables and regions are the same.')
  })

  it('opens a file with the program, but not a damaged one', async () => {
    await line.run('snapshot', 'save', 'a')
    expect((await line.run('snapshot', 'open', 'a', '--headless')).status).toBe(0)
    expect(line.started).toEqual([['--headless', resolve('a')]])
    line.files.set('b', (line.files.get('a') ?? new Uint8Array()).subarray(0, -100))
    const { status, stderr } = await line.run('snapshot', 'open', 'b')
    expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining('Copy the file again') })
    expect(line.started).toHaveLength(1)
  })
})
