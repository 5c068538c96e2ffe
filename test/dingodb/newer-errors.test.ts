import { create } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { formatClusterError } from '#app/cli/mcp/format-tool-result'
import { SeededRandom } from '#base/env'
import { fromErrorMessage } from '#database/rpc/errors/dingo-error'
import { Errno, ErrorSchema } from '#proto/dingodb/error_pb'
import { useInlineGzip } from '#test/support/inline-gzip'
import { displayJson, messageJson } from '#tools/inspection/plain-message'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'
import type { FakeNode } from '../support/fake-dingodb/fake-node'
import { FAILURE_DOMAIN_GUARD } from '../support/fake-dingodb/fake-switches'
import { clusterToChange } from './cluster-to-change'

const UNKNOWN = { errcode: 987_654 as Errno, errmsg: 'The moon is full.' }
const SHOWN = 'error 987654, which this program does not know. Its message: “The moon is full.”'
const BLAMES_NETWORK = /network|reach|tunnel|--ssh|--address|not answer|stopped answering|no answer/i

const oneLine = ({ stdout, stderr }: { readonly stdout: string; readonly stderr: string }): string =>
  (stdout + stderr).replaceAll(/\s+/g, ' ')

function refuse(nodes: readonly FakeNode[], method: string): void {
  for (const { answers } of nodes) answers[method] = () => ({ error: UNKNOWN })
}

describe('an error number that the program does not know', () => {
  it('is never taken for a network fault by doctor, whichever call it answers', async () => {
    const { cluster, run } = await clusterToChange()
    await run('doctor')
    for (const nodes of [cluster.coordinators, cluster.stores]) {
      const methods = new Set(nodes.flatMap(({ calls }) => calls.map((call) => call.replace(/.*\//, ''))))
      expect(methods).toContain('GetNodeInfo')
      for (const method of methods) {
        refuse(nodes, method)
        const outcome = await run('doctor')
        expect.soft(oneLine(outcome), method).not.toMatch(BLAMES_NETWORK)
        if (method === 'GetNodeInfo' || method === 'TxnScan') {
          expect.soft(oneLine(outcome), method).toContain(SHOWN)
          expect.soft(outcome.status, method).toBe(6)
        }
        for (const { answers } of nodes) Reflect.deleteProperty(answers, method)
      }
    }
  })

  it.each([
    ['stores', 'TxnScan', 'scan --table 1006.ORDERS'],
    ['stores', 'TxnScan', 'table export 1006.ORDERS'],
    ['stores', 'TxnScanLock', 'lock list'],
    ['stores', 'GetRegionInfo', 'region show 1055'],
    ['stores', 'GetNodeInfo', 'region transfer 1055 20002'],
    ['coordinators', 'GetStoreMap', 'status'],
    ['coordinators', 'GetStoreMap', 'status --json'],
    ['coordinators', 'ChangePeerRegion', 'region move 1055 --from 20003 --to 20004'],
  ] as const)('is shown with its text if the %s answer %s with it during "%s"', async (nodes, method, command) => {
    const { cluster, run } = await clusterToChange()
    refuse(cluster[nodes], method)
    const outcome = await run(command)
    expect(oneLine(outcome)).toContain(SHOWN)
    expect(oneLine(outcome)).not.toMatch(BLAMES_NETWORK)
    expect(outcome.status).toBe(command.startsWith('region show') ? 0 : 1)
  })

  it('is shown beside "There is no table" if it has hidden the list of tables', async () => {
    const { cluster, run } = await clusterToChange()
    refuse(cluster.stores, 'TxnScan')
    const outcome = await run('table export SHOP.ORDERS')
    expect(oneLine(outcome)).toContain(SHOWN)
    expect(outcome.status).toBe(1)
  })

  it.each([false, true])('is still an answer in a saved cluster (hidden keys: %s)', async (hideKeys) => {
    useInlineGzip()
    const { clock, cluster } = await clusterToChange()
    const store = cluster.store(20_001)
    refuse([store], 'GetNodeInfo')
    const { bytes } = await clock.finish(
      saveCluster(cluster.client(), clock, { name: 'a', keysPerRegion: 0, hideKeys }),
    )
    const { client } = openSavedCluster(bytes, { clock, random: new SeededRandom(1) })
    const call = clock.finish(client.inspection.node(store.address).nodeInfo())
    await expect(call).rejects.toMatchObject({ code: 'DINGODB_ERROR', details: { errno: 987_654 } })
    await expect(call).rejects.toThrow(hideKeys ? 'error 987654' : SHOWN)
  })

  it('is printed as a number in JSON', () => {
    const message = create(ErrorSchema, UNKNOWN)
    expect(JSON.parse(messageJson(ErrorSchema, message))).toEqual(UNKNOWN)
    expect(displayJson(ErrorSchema, message, String)).toContain('987654')
  })

  it('is not retried, and reaches the caller with its number', async () => {
    const { clock, cluster, region } = await clusterToChange()
    refuse(cluster.stores, 'KvPut')
    const put = clock.finish(cluster.client().kv.put(region.range.start, Uint8Array.of(1)))
    await expect(put).rejects.toMatchObject({ code: 'DINGODB_ERROR', details: { errno: 987_654 } })
    expect(cluster.stores.flatMap(({ calls }) => calls).filter((call) => call.endsWith('/KvPut'))).toHaveLength(1)
  })

  it('is named by its number where MCP hides the message', () => {
    const error = fromErrorMessage(create(ErrorSchema, UNKNOWN))
    expect(formatClusterError(error, false)).toBe('DINGODB_ERROR 987654 (its message is hidden without --rows)')
    expect(formatClusterError(error, true)).toContain(SHOWN)
  })
})

it.each([
  ['ECHANGE_PEER_FAILURE_DOMAIN_WORSE', /too many replicas .* on one host.*Its words.*Choose a store/],
  ['EREGION_NOT_ORPHAN', /may still have a replica.*Its words.*DropRegion/],
  ['ETXN_LT_GC_SAFE_POINT', /safe point.*Its words.*newer timestamp/],
] as const)('explains %s, quotes the node, and says what to do', (name, message) => {
  expect(fromErrorMessage(create(ErrorSchema, { errcode: Errno[name], errmsg: 'Its words' })).message).toMatch(message)
})

describe("DingoDB's guard of failure domains", () => {
  /** Of the five stores on four hosts, 20003 and 20004 share one. */
  async function withSharedHost(release: 'main-2026-09' | '4.0.0' = 'main-2026-09') {
    const parts = await clusterToChange('end', { stores: 5, release })
    const { cluster } = parts
    const store = cluster.store(20_004)
    await cluster.stop(store)
    store.host = cluster.store(20_003).host
    await cluster.start(store)
    return parts
  }

  it.each(['--from 20002 --to 20004', '--from 20003 --to 20004', '--from 20001 --to 20004 --force', '--to 20004'])(
    'refuses "region move %s" before anything has changed',
    async (options) => {
      const { cluster, region, run } = await withSharedHost()
      const outcome = await run(`region move 1055 ${options}`)
      expect(oneLine(outcome)).toMatch(/too many replicas .* on one host.*quota 1 over 4 domains.*Choose a store/)
      expect(outcome.status).toBe(1)
      expect(cluster.jobs).toEqual([])
      expect(region).toMatchObject({ storeIds: [20_001, 20_002, 20_003], leaderStoreId: 20_001 })
    },
  )

  it('lets a replica move within its host by way of another host, as the advice says', async () => {
    const { region, run } = await withSharedHost()
    expect(await run('region move 1055 --from 20003 --to 20005')).toMatchObject({ status: 0 })
    expect(await run('region move 1055 --from 20005 --to 20004')).toMatchObject({ status: 0 })
    expect(region.storeIds).toEqual([20_001, 20_002, 20_004])
  })

  it('lets a replica leave a host that has two', async () => {
    const { region, run } = await withSharedHost()
    region.storeIds = [20_001, 20_003, 20_004]
    expect(await run('region move 1055 --from 20004 --to 20005')).toMatchObject({ status: 0 })
  })

  it.each(['4.0.0', 'main-2026-09'] as const)('does not refuse in %s with the guard off', async (release) => {
    const { cluster, run } = await withSharedHost(release)
    if (release !== '4.0.0') for (const { switches } of cluster.coordinators) switches.off.add(FAILURE_DOMAIN_GUARD)
    expect(await run('region move 1055 --from 20002 --to 20004')).toMatchObject({ status: 0 })
  })
})

it('says why a region whose leader misses a follower is not split', async () => {
  const { cluster, region, run } = await clusterToChange('end', { release: 'main-2026-09' })
  cluster.store(20_003).reachesPeers = false
  const outcome = await run('region split --middle 1055 --force')
  expect(oneLine(outcome)).toContain('needs a store that is offline')
  expect(region.version).toBe(1)
})
