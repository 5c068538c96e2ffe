import { describe, expect, it, onTestFinished } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { dingoError } from '#database/rpc/errors/dingo-error'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { Errno } from '#proto/dingodb/error_pb'
import { addDefects } from '#test/support/fake-dingodb/cli'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { TestCluster } from '#test/support/test-cluster'
import { plantDingoDefects } from '../defects/plant-defects'
import { TABLE_PREFIX } from './changing-checks'
import { runSuite, type SuiteOptions } from './run-suite'

describe('the suite for clusters of DingoDB', () => {
  it.each([
    ['whose only problem is its recorded locks', () => undefined, 'no others: blocking-locks.'],
    ['with defects', addDefects, 'store-not-reached, no-leader, missing-replica'],
  ])('passes on a cluster %s, and changes nothing', async (_name, prepare, problems) => {
    const { clock, random } = simulatedEnv({ seed: 1 })
    const cluster = await FakeDingoDB.open({ clock })
    onTestFinished(() => cluster.close())
    prepare(cluster)
    const coordinators = cluster.coordinators.map(({ address }) => address)
    const access = { coordinators, clock, random, createChannels: () => cluster.channels() }
    const lines: string[] = []
    const print = (line: string) => lines.push(line)
    const { signal } = new AbortController()
    const hasPassed = await clock.finish(runSuite(access, { allowChanges: false, signal, print }))
    expect(lines.filter((line) => !line.startsWith('passed'))).toEqual(['8 passed, 0 failed'])
    expect(lines.join('\n')).toContain(problems)
    expect(hasPassed).toBe(true)
  })
})

describe('the suite with changes', () => {
  async function run(options: Omit<SuiteOptions, 'allowChanges'>, wrap = (channels: RpcChannels) => channels) {
    const cluster = await TestCluster.start()
    const access = {
      ...cluster.env,
      coordinators: cluster.host.addresses().coordinators,
      createChannels: () => wrap(cluster.simulated.createChannels()),
    }
    const hasPassed = await cluster.run(runSuite(access, { allowChanges: true, bankMs: 15_000, ...options }))
    expect(await cluster.run(cluster.client.tables.list())).toEqual([])
    return hasPassed
  }

  it.each([
    ['our stores', () => undefined],
    ["stores with DingoDB's defects", plantDingoDefects],
  ])('passes on %s, and leaves no table', async (_name, prepare) => {
    prepare()
    const lines: string[] = []
    const print = (line: string) => lines.push(line)
    const hasPassed = await run({ signal: new AbortController().signal, print })
    expect(lines.filter((line) => !line.startsWith('passed'))).toEqual(['27 passed, 0 failed'])
    expect(hasPassed).toBe(true)
  })

  it('drops its tables when a check fails and the user interrupts it', async () => {
    const refusing = (channels: RpcChannels): RpcChannels => ({
      to: (address) => {
        const channel = channels.to(address)
        const unary: typeof channel.unary = (method, request, options) =>
          method.name === 'KvPut'
            ? Promise.reject(dingoError(Errno.ENOT_SUPPORT, 'Not now.'))
            : channel.unary(method, request, options)
        return { address, unary }
      },
      close: () => channels.close(),
    })
    const interrupt = new AbortController()
    const lines: string[] = []
    const print = (line: string) => {
      lines.push(line)
      if (line.startsWith('FAILED')) interrupt.abort()
    }
    expect(await run({ signal: interrupt.signal, print }, refusing)).toBe(false)
    expect(lines.slice(1)).toEqual([
      expect.stringMatching(/^FAILED {2}Rows can be written.*: Not now\./),
      expect.stringMatching(`^Dropped ${TABLE_PREFIX}\\S+, ${TABLE_PREFIX}\\S+, ${TABLE_PREFIX}\\S+\\.$`),
      '1 passed, 1 failed, interrupted',
    ])
  })
})
