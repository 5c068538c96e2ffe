import { describe, expect, it, onTestFinished } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { guardRequest, mayWrite } from '#database/rpc/request-guard'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import type { Release } from '#test/support/fake-dingodb/releases'
import { useInlineGzip } from '#test/support/inline-gzip'
import { QuickOverviews } from '#test/support/quick-overviews'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { CommandLine } from '../support'

const SPLIT = 'FLAGS_region_enable_auto_split'

async function setUp(version: Release | 'main' = 'main') {
  useInlineGzip()
  const { clock } = simulatedEnv({ seed: 1 })
  const release = version === 'main' ? '4.0.0' : version
  const cluster = await FakeDingoDB.open({
    clock,
    release,
    moment: 'end',
    withVectors: true,
    withDocuments: true,
  })
  onTestFinished(() => cluster.close())
  for (const { switches } of cluster.nodes) switches.knowsQuery = version === 'main'
  const line = new CommandLine(clock)
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  const run = async (command: string) => {
    const { stdout, stderr } = await clock.finish(line.run(...command.split(' ')))
    return (stdout + stderr).replaceAll(/\s+/g, ' ')
  }
  const switchOff = () => {
    for (const { switches } of cluster.nodes) switches.switchOff()
  }
  const queries = () => cluster.nodes.flatMap(({ calls }) => calls).filter((call) => call.endsWith('/ControlConfig'))
  return { clock, cluster, run, switchOff, queries }
}

/** As Overview does it. */
async function watch(version: Release | 'main') {
  const parts = await setUp(version)
  const { clock, cluster } = parts
  const client = cluster.client()
  const reader = new ClusterReader({ kind: 'remote', client }, clock)
  const overviews = new QuickOverviews(reader)
  const problemsAfter = async (ms: number) => {
    await clock.finish(clock.sleep(ms))
    return (await clock.finish(overviews.read())).verdict.problems
  }
  return { ...parts, problemsAfter }
}

describe('automatic work that is switched off', () => {
  it.each(['main', '4.0.0'] as const)('is a warning of doctor with %s, and stays off', async (version) => {
    const { cluster, run, switchOff } = await setUp(version)
    switchOff()
    expect(await run('doctor')).toContain(
      'Warning: Automatic splitting, merging, leader balancing, and replica balancing are switched off',
    )
    expect(cluster.nodes.every(({ switches }) => switches.off.size === 2)).toBe(true)
  })

  it('is found on a single index node, by status and in a saved cluster with hidden keys', async () => {
    const { cluster, run } = await setUp('main')
    cluster.store(20_005).switches.off.add(SPLIT)
    expect(await run('status')).toContain('Automatic splitting is switched off')
    await run('snapshot save saved.dingo --hide-keys')
    expect(await run('doctor --saved saved.dingo')).toContain('Automatic splitting is off on 1 node: 20005.')
  })

  it.each(['1.0.0', '3.1.0'] as const)('is no finding with %s, where at most one node is asked', async (version) => {
    const { run, switchOff, queries } = await setUp(version)
    switchOff()
    expect(await run('status')).not.toMatch(/switched off|ControlConfig/)
    expect(queries().length).toBeLessThanOrEqual(1)
  })

  it.each([
    ['main', []],
    ['4.0.0', ['switched-off']],
  ] as const)('is asked for seldom by the window with %s', async (version, afterOneMinute) => {
    const { clock, cluster, switchOff, queries } = await setUp(version)
    const client = cluster.client({ readOnly: true })
    const reader = new ClusterReader({ kind: 'remote', client }, clock)
    const overviews = new QuickOverviews(reader)
    const kindsAfter = async (ms: number) => {
      await clock.finish(clock.sleep(ms))
      return (await clock.finish(overviews.read())).verdict.problems.map(({ kind }) => kind)
    }
    switchOff()
    expect(await kindsAfter(0)).toEqual(['switched-off'])
    for (const { switches } of cluster.nodes) switches.off.clear()
    await kindsAfter(10_000)
    expect(queries()).toHaveLength(9)
    expect(await kindsAfter(50_000)).toEqual(afterOneMinute)
    expect(await kindsAfter(600_000)).toEqual([])
  })

  it('is no longer shown once the backup has ended, although 4.0.0 is seldom asked', async () => {
    const { cluster, switchOff, problemsAfter } = await watch('4.0.0')
    switchOff()
    cluster.coordinators[0]!.running = { kind: 'backup', name: 'nightly-1' }
    expect(await problemsAfter(0)).toMatchObject([
      { kind: 'switched-off', advice: [{ parameters: { name: 'nightly-1' } }] },
    ])
    for (const { switches } of cluster.nodes) switches.off.clear()
    cluster.coordinators[0]!.running = undefined
    expect(await problemsAfter(10_000)).toEqual([])
  })

  it('is still shown if its store does not answer the next question', async () => {
    const { cluster, problemsAfter } = await watch('main')
    const store = cluster.store(20_001)
    store.switches.off.add(SPLIT)
    expect(await problemsAfter(0)).toMatchObject([{ kind: 'switched-off' }])
    store.answers['ControlConfig'] = () => new Promise(() => undefined)
    expect(await problemsAfter(60_000)).toMatchObject([{ kind: 'switched-off' }, { kind: 'not-checked' }])
  })
})

describe('garbage collection that is switched off', () => {
  it.each(['backup', 'restore'] as const)('is explained by a %s that only a follower knows', async (kind) => {
    const { cluster, run, switchOff } = await setUp('main')
    switchOff()
    cluster.garbageCollection.isStopped = true
    cluster.coordinators[2]!.running = { kind, name: 'nightly-1' }
    await run('snapshot save saved.dingo')
    for (const output of [await run('doctor'), await run('doctor --saved saved.dingo')]) {
      expect(output).toContain(`Garbage collection is switched off while the ${kind} “nightly-1” is running`)
      expect(output).not.toMatch(/UpdateGCSafePoint|EnableBalance/)
    }
  })

  it('is to be switched on only if all coordinators say that no backup is running', async () => {
    const { cluster, run } = await setUp()
    cluster.garbageCollection.isStopped = true
    expect(await run('doctor')).toContain('No backup or restore is running.')
    await cluster.stop(cluster.coordinators[2]!)
    expect(await run('doctor')).toContain('If no backup or restore is running,')
  })
})

describe('the guard', () => {
  const query = { name: SPLIT, value: 'query' }
  const services = ['coordinator.CoordinatorService', 'store.StoreService', 'index.IndexService']

  it.each(services)('takes ControlConfig of %s for a read only if it queries known settings', (service) => {
    const method = `dingodb.pb.${service}.ControlConfig`
    const reading = { controlConfigVariable: [query] }
    expect([guardRequest(method, reading).isAllowed, mayWrite(method, reading)]).toEqual([true, false])
    for (const other of [{ name: SPLIT, value: 'false' }, { name: SPLIT }, { name: 'read_mode', value: 'query' }]) {
      const request = { controlConfigVariable: [query, other] }
      expect([guardRequest(method, request).isAllowed, mayWrite(method, request)]).toEqual([false, true])
      expect(guardRequest(method, request, { mayChange: true }).isAllowed).toBe(true)
    }
  })

  it('allows only the status of backups and restores', () => {
    const names = ['Backup', 'Restore'].flatMap((kind) => [
      `Register${kind}`,
      `UnRegister${kind}`,
      `Register${kind}Status`,
    ])
    const allowed = names.filter(
      (name) => guardRequest(`dingodb.pb.coordinator.CoordinatorService.${name}`, {}).isAllowed,
    )
    expect(allowed).toEqual(['RegisterBackupStatus', 'RegisterRestoreStatus'])
  })
})
