import { expect, it, onTestFinished } from 'vitest'
import { SeededRandom } from '#base/env'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'

/** Saves a cluster, perhaps just after a store was killed, and returns the words of the file's first problem. */
async function examineFile(version: string, killedId?: number): Promise<string> {
  const cluster = await FakeDingoDB.open({ moment: 'end' })
  onTestFinished(() => cluster.close())
  const { clock } = cluster
  if (killedId !== undefined) await cluster.stop(cluster.store(killedId))
  const { bytes } = await saveCluster(cluster.client(), clock, { name: 'a', keysPerRegion: 0, hideKeys: true })
  const reader = new ClusterReader({ ...openSavedCluster(bytes, { clock, random: new SeededRandom(1) }), version })
  const { problems, nodes } = await diagnoseCluster(reader.client, { reader })
  const { title, effect, details, advice } = problems[0]!
  return [title, ...effect, ...details, ...advice].map(nodes.english).join('\n')
}

it.each(['DingoDB Store Sandbox 2.0.0', 'DingoDB 4.0.0'])(
  'does not claim that a store of %s still sends heartbeats if it was killed just before saving',
  async (version) => {
    const words = await examineFile(version, 20_003)
    expect(words).toContain('It may have stopped just before the cluster was saved')
    expect(words).not.toContain('sends heartbeats')
  },
)

it('sends the user to the running cluster for the checks that a file lacks', async () => {
  expect(await examineFile('DingoDB 4.0.0')).toContain('A file has only what was saved')
})
