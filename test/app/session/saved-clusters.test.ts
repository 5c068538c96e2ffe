import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { SavedClusters } from '#app/session/saved-clusters'
import type { Session } from '#app/session/session'
import { absentPart } from '#test/support/absent-part'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { openCluster } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { SessionWorld } from './session-world'

let source: FakeDingoDB
let world: SessionWorld
beforeEach(async () => {
  source = await FakeDingoDB.open({ coordinators: 1 })
  world = new SessionWorld()
})
afterEach(() => source.close())

async function saveFile() {
  const client = source.client()
  const session = absentPart<Session>({
    view: { ...world.session.view, workspace: { directory: '/home/a b', name: 'a b' } },
  })
  const parts = { clock: source.clock, random: world.cluster.env.random, session }
  return new SavedClusters(parts).save(openCluster(new ClusterReader({ kind: 'local', client })), {
    keysPerRegion: 0,
    hideKeys: false,
  })
}

const openClusters = () =>
  new SavedClusters({
    clock: source.clock,
    random: world.cluster.env.random,
    session: world.session,
  })

describe('SavedClusters', () => {
  it('shows a saved cluster like a remote one that never changes', async () => {
    const { fileName, bytes } = await saveFile()
    expect(fileName).toMatch(/^a-b-\d{4}-\d\d-\d\d\.dingo-cluster$/)
    await openClusters().open(bytes)
    const { session } = world
    expect(session.view).toMatchObject({
      phase: 'running',
      remote: { name: 'a b', version: 'DingoDB 4.0.0', isReadOnly: true, savedAtMs: expect.any(Number) },
      capabilities: { control: false, write: false, inspect: false },
    })
    expect(() => session.requireShown().requireConnection().allowWriting('a b')).toThrow(
      expect.objectContaining({ code: 'CLIENT_READ_ONLY' }),
    )
    expect(() => session.requireShown().requireLocal()).toThrow(/a b is a saved cluster/)
    expect((await session.requireShown().client.inspection.storeMap())?.stores).toHaveLength(3)
    await session.close()
    expect(session.view.phase).toBe('closed')
  })

  it('keeps the open cluster if the file cannot be read', async () => {
    await openClusters().open((await saveFile()).bytes)
    await expect(openClusters().open(new Uint8Array(3))).rejects.toMatchObject({ code: 'SAVED_CLUSTER_UNKNOWN' })
    expect(world.session.view.phase).toBe('running')
  })
})
