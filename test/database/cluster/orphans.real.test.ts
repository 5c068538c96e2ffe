import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { realEnv } from '#base/env/real'
import { connectToCluster } from '#database/client/connect'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { startCluster, type ClusterProcess } from '#test/support/cluster-process'
import { holderFile } from '#test/support/holder-file'
import { needsLinux } from '#test/support/skip'

let root: string
let cluster: ClusterProcess | undefined
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'dingo-orphans-'))
})
afterEach(async () => {
  await cluster?.kill()
  await rm(root, { recursive: true, force: true })
})

const start = async () => {
  const args = ['--coordinators', '1', '--stores', '1', '--isolation', 'process', '--data-dir', join(root, 'cluster')]
  return (cluster = await startCluster([...args, '--base-port', '0']))
}

/** The id of the process that has locked a node's folder. */
async function processOf(name: string): Promise<number> {
  const text = await readFile(holderFile(join(root, 'cluster', name)), 'utf8')
  return (JSON.parse(text) as { pid: number }).pid
}

/** The process state on Linux, such as R, S or T; undefined after its end. */
async function stateOf(pid: number): Promise<string | undefined> {
  try {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8')
    const state = stat.slice(stat.lastIndexOf(')') + 2).charAt(0)
    return state === 'Z' || state === 'X' ? undefined : state
  } catch {
    return undefined
  }
}

const until = async (isSo: () => Promise<boolean>) => {
  while (!(await isSo())) await new Promise((resolve) => setTimeout(resolve, 10))
}

describe('node processes of a killed program', needsLinux('/proc'), () => {
  requireCapabilityOfAll('rocksdb')

  it('ends node processes with their program, and paused ones at the next start, which finds their data', async () => {
    const first = await start()
    const coordinator = await processOf('coordinator-1')
    const store = await processOf('store-1')
    const client = connectToCluster(realEnv(), { coordinators: first.ready.coordinators })
    const range = { start: Buffer.from('worphans-a'), end: Buffer.from('worphans-b') }
    await client.regions.create({ name: 'test', range })
    await client.kv.put(range.start, Buffer.from('one'))
    await client.close()

    process.kill(store, 'SIGSTOP')
    await until(async () => (await stateOf(store)) === 'T')
    await first.kill()
    await until(async () => (await stateOf(coordinator)) === undefined)
    expect(await stateOf(store)).toBe('T')

    const second = await start()
    expect(await stateOf(store)).toBeUndefined()
    expect(second.ready.nodes.map(({ state }) => state)).toEqual(['running', 'running'])
    const again = connectToCluster(realEnv(), { coordinators: second.ready.coordinators })
    expect(await again.kv.get(range.start)).toEqual(new Uint8Array(Buffer.from('one')))
    await again.close()
    expect(await second.stop()).toBe(0)
  })
})
