// The same jobs on three members of etcd. A row is a key, and its line of CSV is the value.
import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { startEtcd, type EtcdCluster } from '../cluster/etcd'
import { check, timed, type Attempt, type Peer, type Sample } from './job'
import { csvLine, inBatches, type Person } from './rows'
import { runProcess } from './run-process'
import type { Site } from './site'

const PREFIX = 'people/'

const keyOf = ({ id }: Person) => PREFIX + String(id).padStart(10, '0')
const base64 = (text: string) => Buffer.from(text).toString('base64')
const start = async (site: Site) => startEtcd(await mkdtemp(join(site.directory, 'etcd-')))

/** Imports the rows once, one batch after the other. Returns the leader's address, and the time of the import. */
function filledEtcd(site: Site): Promise<Sample & { readonly address: string }> {
  return site.once('rows in etcd', async () => {
    const etcd = await site.once(
      'etcd',
      () => start(site),
      (each) => each.stop(),
    )
    const address = await etcd.findLeader()
    const put = async (batch: readonly Person[]) => {
      const success = batch.map((row) => ({ requestPut: { key: base64(keyOf(row)), value: base64(csvLine(row)) } }))
      const response = await fetch(`http://${address}/v3/kv/txn`, { method: 'POST', body: JSON.stringify({ success }) })
      check(await response.text(), /"succeeded":true/)
    }
    return { address, ...(await timed(() => inBatches(site.people, 1, put))) }
  })
}

async function etcdctlGet(site: Site, args: readonly string[], prints: string): Promise<Sample> {
  const { address } = await filledEtcd(site)
  const command = ['etcdctl', '--endpoints', address, '--command-timeout', '5m', 'get', ...args]
  return runProcess(site.directory, command, { prints })
}

async function timeStart(site: Site): Promise<Sample> {
  let etcd: EtcdCluster | undefined
  return timed(async () => (etcd = await start(site)).findLeader()).finally(() => etcd?.stop())
}

const pairsOf = (people: readonly Person[]) => people.map((row) => `${keyOf(row)}\n${csvLine(row)}\n`).join('')
const keysOf = (people: readonly Person[]) => people.map((row) => `${keyOf(row)}\n\n`).join('')
const peer = (name: string, attempt: Attempt): Peer => ({ name, attempt, needsEtcd: true })

export const etcdPeers = {
  start: peer('etcd', timeStart),
  import: peer("etcd's JSON gateway", filledEtcd),
  export: peer('`etcdctl get --prefix`', (site) => etcdctlGet(site, [PREFIX, '--prefix'], pairsOf(site.people))),
  count: peer('`etcdctl get --keys-only`', (site) =>
    etcdctlGet(site, [PREFIX, '--prefix', '--keys-only'], keysOf(site.people)),
  ),
  get: peer('`etcdctl get`', (site) => etcdctlGet(site, [keyOf(site.person)], pairsOf([site.person]))),
} as const
