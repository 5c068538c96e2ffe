// Usage: node test/support/fake-dingodb/run.mjs [options]
// Runs a fake DingoDB cluster for the window and the command line, until it is interrupted.
//
//   --release VERSION  of DingoDB (default: main-2026-09)
//   --stores N         (default: 3)
//   --coordinators N   (default: 3)
//   --regions N        empty regions in addition to the recorded ones (default: 0)
//   --announce HOST    the host that all nodes announce, such as host.docker.internal
//   --delay MS         of each answer (default: 0)
//   --defects          one store is silent, one region has no leader, and replicas disagree with the coordinators
//   --vectors          three index nodes, and a region whose index has lost a vector
//   --documents        a document node, and the region of a document index
//   --tenants          a second tenant with a table; with --documents, the coordinators list the document index
//   --backup           a backup is running, which has switched off garbage collection, splits, merges and balancing
//   --load SECONDS     the logs of some regions grow, and the stores report them at this interval (DingoDB: 18)
//   --trouble NAME     one of troubles.ts, such as disk-nearly-full
//   --after SECONDS    when the trouble begins (default: 0)
import { parseArgs } from 'node:util'
import { FakeDingoDB } from './fake-dingodb'
import { VECTOR_REGION_ID } from './fake-indexes'
import { skewedLoad } from './fake-load'
import { addRecordedTenant } from './fake-tenants'
import { releases, type Release } from './releases'
import { needsLocks, troubles, type Trouble } from './troubles'

/** Serves a fake cluster over gRPC until Ctrl+C, and prints its addresses. */
export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      release: { type: 'string', default: 'main-2026-09' },
      stores: { type: 'string', default: '3' },
      coordinators: { type: 'string', default: '3' },
      regions: { type: 'string', default: '0' },
      announce: { type: 'string' },
      delay: { type: 'string', default: '0' },
      load: { type: 'string' },
      trouble: { type: 'string' },
      after: { type: 'string', default: '0' },
      vectors: { type: 'boolean', default: false },
      documents: { type: 'boolean', default: false },
      tenants: { type: 'boolean', default: false },
      backup: { type: 'boolean', default: false },
      defects: { type: 'boolean', default: false },
    },
  })
  const release = releases.find((each) => each === values.release)
  if (release === undefined) {
    console.error(`Unknown release ${values.release}. Use one of ${releases.join(', ')}.`)
    return 2
  }
  const trouble = values.trouble as Trouble | undefined
  if (trouble !== undefined && !Object.hasOwn(troubles, trouble)) {
    console.error(`Unknown trouble ${trouble}. Use one of ${Object.keys(troubles).join(', ')}.`)
    return 2
  }
  const cluster = await openCluster(release, values, trouble === undefined || needsLocks(trouble))
  if (trouble !== undefined) setTimeout(() => void troubles[trouble](cluster), Number(values.after) * 1_000).unref()
  if (values.load !== undefined) cluster.load = skewedLoad(cluster.nowMs(), Number(values.load) * 1_000)
  for (const node of cluster.nodes) node.delayMs = Number(values.delay)
  const index = cluster.regions.get(VECTOR_REGION_ID)?.index
  if (index !== undefined) index.stored += 1
  if (values.tenants) addRecordedTenant(cluster)
  if (values.backup) beginBackup(cluster)
  if (values.defects) addDefects(cluster)
  console.log(`coordinators: ${cluster.coordinators.map(({ address }) => address).join(',')}`)
  console.log(`stores: ${cluster.stores.map(({ address }) => address).join(',')}`)
  await new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve))
  await cluster.close()
  return 0
}

const openCluster = (
  release: Release,
  values: Readonly<Record<'stores' | 'coordinators' | 'regions', string>> & {
    readonly announce?: string | undefined
    readonly vectors: boolean
    readonly documents: boolean
  },
  hasLocks: boolean,
): Promise<FakeDingoDB> =>
  FakeDingoDB.open({
    release,
    stores: Number(values.stores),
    coordinators: Number(values.coordinators),
    extraRegions: Number(values.regions),
    ...(values.announce !== undefined && { announcedHost: values.announce }),
    withVectors: values.vectors,
    withDocuments: values.documents,
    moment: hasLocks ? 'killed' : 'end',
    overGrpc: true,
    webPages: true,
  })

/** What `doctor` and the compare views must find. */
export function addDefects(cluster: FakeDingoDB): void {
  const [first, second, third] = cluster.stores
  const [leaderless, older, narrower, missing, extra] = [...cluster.regions.values()].slice(10)
  if (leaderless !== undefined) leaderless.leaderStoreId = 0
  if (older !== undefined) first?.differences.set(older.id, { version: 0 })
  if (narrower !== undefined) {
    const { start } = narrower.range
    second?.differences.set(narrower.id, { range: { start, end: Uint8Array.of(...start, 0x80) } })
  }
  if (missing !== undefined) first?.differences.set(missing.id, 'missing')
  if (extra !== undefined) {
    extra.storeIds = extra.storeIds.filter((id) => id !== second?.id)
    extra.leaderStoreId = extra.storeIds[0] ?? 0
    second?.differences.set(extra.id, {})
  }
  if (third !== undefined) third.behaviour = 'silent'
}

function beginBackup(cluster: FakeDingoDB): void {
  cluster.garbageCollection.isStopped = true
  for (const { switches } of cluster.nodes) switches.switchOff()
  cluster.coordinators[0]!.running = { kind: 'backup', name: 'nightly-1' }
}
