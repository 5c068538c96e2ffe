import { expect, it, onTestFinished } from 'vitest'
import { SeededRandom } from '#base/env'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import { troubles } from '#test/support/fake-dingodb/troubles'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson } from '#tools/inspection/diagnosis/findings'
import { HealthMonitor } from '#tools/inspection/diagnosis/health-monitor'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'

const REGION_ID = 1_055

/** Watches a DingoDB in which a store has lacked a replica for five minutes. */
async function watchMissingReplica() {
  const world = await troubledCluster('gc-off')
  const { clock, cluster, reader } = world
  const { differences } = cluster.store(
    cluster.region(REGION_ID).storeIds.find((id) => id !== cluster.region(REGION_ID).leaderStoreId)!,
  )
  differences.set(REGION_ID, 'missing')
  let isFrozen = false
  const monitor = new HealthMonitor(reader, new AbortController().signal, () => isFrozen)
  async function missingAfter(ms: number) {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 5_000) {
      await clock.advance(5_000)
      await clock.finish(monitor.read())
    }
    return monitor.latest()?.verdict.problems.find(({ kind }) => kind === 'missing-replica')
  }
  const seenSinceMs = (await missingAfter(20_000))?.seenSinceMs
  expect(await missingAfter(300_000)).toMatchObject({ steps: [{ action: 'remove-replica' }], seenSinceMs })
  return { ...world, missingAfter, repair: () => differences.delete(REGION_ID), stopComparing: () => (isFrozen = true) }
}

it('forgets a missing replica soon after it is back, however long it was missing', async () => {
  const { missingAfter, repair } = await watchMissingReplica()
  repair()
  expect(await missingAfter(30_000)).toBeUndefined()
})

it('forgets it with the next overview if the replica was replaced', async () => {
  const { cluster, missingAfter, repair, stopComparing } = await watchMissingReplica()
  stopComparing()
  repair()
  cluster.region(REGION_ID).confVersion += 2
  expect(await missingAfter(5_000)).toBeUndefined()
})

it('no longer advises to remove the replica once the comparison is old', async () => {
  const { missingAfter, stopComparing } = await watchMissingReplica()
  stopComparing()
  expect(await missingAfter(35_000)).toMatchObject({ steps: [], advice: [{ id: 'repairs.oldEvidence' }] })
})

it.each([
  ['split-cancelled', 'orphan-region'],
  ['unknown-region', 'unknown-region'],
] as const)('gives no advice that changes the cluster from a file of yesterday: %s', async (trouble, problem) => {
  const cluster = await FakeDingoDB.open()
  onTestFinished(() => cluster.close())
  troubles[trouble](cluster)
  const { clock } = cluster
  const { bytes } = await saveCluster(cluster.client(), clock, { name: 'a', keysPerRegion: 0, hideKeys: false })
  const reader = new ClusterReader(openSavedCluster(bytes, { clock, random: new SeededRandom(1) }))
  const examine = async () =>
    verdictJson(await diagnoseCluster(reader.client, { reader })).findings.find((each) => each.problem === problem)
  expect((await examine())?.advice).not.toMatch(/^This was seen/)
  await clock.sleep(24 * 3_600_000)
  expect(await examine()).toMatchObject({
    steps: [],
    advice: expect.stringMatching(/^This was seen at 20/) as string,
  })
})
