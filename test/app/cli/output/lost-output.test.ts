import { describe, expect, it } from 'vitest'
import { outputError } from '#app/cli/output/guarded-output'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

describe.each([
  { code: 'EPIPE', done: 0, cutOff: 141, note: /^$/ },
  { code: 'ENOSPC', done: 1, cutOff: 1, note: /^DISK_FULL: Cannot write to standard output[^\n]*$/ },
])('if standard output fails with $code', ({ code, done, cutOff, note }) => {
  async function withTable(...options: readonly string[]) {
    const cluster = await TestCluster.start()
    const { coordinators } = cluster.host.addresses()
    const line = new CommandLine()
    line.connect = () =>
      new ClusterClient({ ...cluster.env, channels: cluster.simulated.createChannels(), coordinators })
    const run = (words: string, input = '') => {
      line.standardInput = Buffer.from(input)
      return cluster.run(line.run(...words.split(' ')))
    }
    await run(['table create t', ...options].join(' '))
    line.onWrite = () => Promise.reject(outputError(Object.assign(new Error(code), { code })))
    const count = async () => Number((await run('scan --table t --count')).stdout)
    return { cluster, line, run, count }
  }

  it('an import writes all rows, and its status says that some were refused', async () => {
    const { run, count } = await withTable()
    const rows = `key,value\n1,2,3\n${'a,1\n'.repeat(3_000)}b,2\n`
    expect((await run('table import t - --json --check', rows)).status).toBe(1)
    expect((await run('table import t - --json', rows)).status).toBe(1)
    expect(await count()).toBe(2)
  })

  it('a script of transactions runs to its end', async () => {
    const { run, count } = await withTable('--namespace x')
    const { status, stderr } = await run('txn --table t', 'begin\nput a 1\nget a\ncommit\nbegin\nput b 2\ncommit\n')
    expect([status, stderr, await count()]).toEqual([done, expect.stringMatching(note), 2])
  })

  it('a verdict stays the exit status', async () => {
    const { cluster, run } = await withTable()
    expect((await run('get a --table t --json')).status).toBe(3)
    await cluster.run(cluster.host.killNode(20_001))
    expect((await run('doctor')).status).toBe(5)
  })

  it('the status does not claim a defect', async () => {
    const { line } = await withTable()
    expect((await line.run('engine', 'new', 'my-engine.mjs')).status).toBe(2 * done)
  })

  it.each(['scan --table t', 'table export t'])('%s does not end as a success', async (words) => {
    const { run } = await withTable()
    await run('put a 1 --table t')
    const { status, stderr } = await run(words)
    expect([status, stderr]).toEqual([cutOff, expect.stringMatching(note)])
  })

  it('an export to a file is still done', async () => {
    const { run } = await withTable()
    expect((await run('table export t --output t.csv')).status).toBe(done)
  })

  it.each(['table export t', 'watch table list'])('a script of the shell stops after %s', async (words) => {
    const { run, count } = await withTable()
    const { status, stderr } = await run('shell', `put a 1 --table t\n${words}\ntable drop t\n`)
    expect([status, stderr, await count()]).toEqual([cutOff, expect.stringContaining('tandard output'), 1])
  })
})
