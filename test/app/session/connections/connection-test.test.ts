import { beforeEach, describe, expect, it } from 'vitest'
import type { ConnectionSettings, ConnectionTestStep } from '#app/session/connections/connection'
import { testConnection } from '#app/session/connections/connection-test'
import { suggestAddressRule } from '#app/session/connections/node-check'
import { RemoteWorld } from './remote-world'

let world: RemoteWorld
beforeEach(async () => {
  world = await RemoteWorld.start()
})

async function run(change: Partial<ConnectionSettings> = {}, known: readonly string[] = []) {
  const steps: ConnectionTestStep[] = []
  const collect = async () => {
    for await (const step of testConnection(world.parts, { ...world.settings, ...change }, known)) steps.push(step)
  }
  await world.run(collect())
  return steps
}

/** The last event of each step. */
const results = (steps: readonly ConnectionTestStep[]) => new Map(steps.map((step) => [step.step, step]))

describe('testConnection', () => {
  it('reports each step of a healthy cluster, running and then done', async () => {
    await world.createRegion()
    const steps = await run()
    const ends = results(steps)
    expect([...ends.keys()]).toEqual(['coordinator', 'version', 'stores', 'regions'])
    expect([...ends.values()].map(({ state }) => state)).toEqual(Array(4).fill('done'))
    expect(steps.filter(({ state }) => state === 'running').map(({ step }) => step)).toContain('coordinator')
    expect(ends.get('coordinator')?.address).toBe(world.settings.coordinators[0])
    expect(ends.get('version')).toMatchObject({ version: expect.stringMatching(/^DingoDB Store Sandbox \d/), count: 1 })
    expect(ends.get('stores')).toMatchObject({ count: 3, answering: 3, problems: [] })
    expect(ends.get('regions')?.count).toBe(1)
  })

  it('counts each store as soon as it answers, names the one that does not, and continues', async () => {
    const store = world.host.nodes().find(({ role }) => role === 'store')
    await world.run(world.host.killNode(store?.nodeId ?? 0))
    const steps = await run()
    const progress = steps.filter(({ step, state }) => step === 'stores' && state === 'running')
    expect(progress.map(({ answering }) => answering)).toContain(1)
    const ends = results(steps)
    expect(ends.get('stores')).toMatchObject({
      state: 'question',
      answering: 2,
      problems: [{ nodeId: store?.nodeId, announced: store?.serverAddress, reason: 'no-answer' }],
    })
    expect(ends.get('regions')?.state).toBe('done')
  })

  it('recognises another node at the address of a store', async () => {
    const [first, second] = world.host.nodes().filter(({ role }) => role === 'store')
    const rule = { from: first?.serverAddress ?? '', to: second?.serverAddress ?? '' }
    expect(results(await run({ addressRules: [rule] })).get('stores')?.problems).toMatchObject([
      { nodeId: first?.nodeId, reason: 'other-node' },
    ])
  })

  it('ends with the first step if no node answers', async () => {
    const address = '10.0.0.9:22001'
    expect((await run({ coordinators: [address] })).at(-1)).toMatchObject({
      step: 'coordinator',
      state: 'failed',
      error: { code: 'COORDINATOR_NOT_REACHED', details: { address, reason: 'no-answer' } },
    })
  })

  it('refuses another cluster than last time', async () => {
    const steps = await run({}, ['30001@1'])
    expect(steps.at(-1)).toMatchObject({ step: 'stores', state: 'failed', error: { code: 'CLUSTER_NOT_THE_SAME' } })
  })
})

describe('suggestAddressRule', () => {
  it.each([
    ['127.0.0.1:20001', '10.0.0.5:22001', ['127.0.0.1:22001'], { from: '127.0.0.1', to: '10.0.0.5' }],
    ['host.docker.internal:20001', '127.0.0.1:22001', [], { from: 'host.docker.internal', to: '127.0.0.1' }],
    // The coordinator is on the same host, and was reached at another address.
    ['172.20.3.11:20001', 'db1:22001', ['172.20.3.11:22001'], { from: '172.20.3.11', to: 'db1' }],
    ['172.20.3.14:20001', 'db1:22001', ['172.20.3.11:22001'], undefined],
    // As rules take them.
    ['[::1]:20001', '[fd00::5]:22001', [], { from: '[::1]', to: '[fd00::5]' }],
    ['[fe80::1%lo]:20001', 'db1:22001', [], { from: '[fe80::1%lo]', to: 'db1' }],
    ['db1:20001', 'db1:22001', ['db1:22001'], undefined],
  ])('maps %s, reached over %s', (announced, address, coordinators, suggestion) => {
    expect(suggestAddressRule(announced, { address, coordinators }, { tunnel: undefined })).toEqual(suggestion)
  })
})
