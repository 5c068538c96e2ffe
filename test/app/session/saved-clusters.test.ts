import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { SavedClusters } from '#app/session/saved-clusters'
import type { Session } from '#app/session/session'
import { absentPart } from '#test/support/absent-part'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { SessionWorld } from './session-world'

let source: FakeDingoDB
let world: SessionWorld
beforeEach(async () => {
  source = await FakeDingoDB.open({ coordinators: 1 })
  world = new SessionWorld()
})
afterEach(() => source.close())

const lastHour = { view: () => undefined, restore: () => undefined }

async function saveFile() {
  const client = source.client()
  const session = absentPart<Session>({
    running: () => ({ client }),
    view: { ...world.session.view, workspace: { directory: '/home/a b', name: 'a b' } },
  })
  const parts = { clock: source.clock, random: world.cluster.env.random, session, lastHour }
  return new SavedClusters(parts).save({ keysPerRegion: 0, hideKeys: false })
}

const openClusters = () =>
  new SavedClusters({
    clock: source.clock,
    random: world.cluster.env.random,
    session: world.session,
    lastHour,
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
    expect(() => session.remote().allowWriting('a b')).toThrow(expect.objectContaining({ code: 'CLIENT_READ_ONLY' }))
    expect(() => session.hosted()).toThrow(/a b is a saved cluster/)
    expect((await session.running().client.inspection.storeMap())?.stores).toHaveLength(3)
    await session.close()
    expect(session.view.phase).toBe('closed')
  })

  it('keeps the open cluster if the file cannot be read', async () => {
    await openClusters().open((await saveFile()).bytes)
    await expect(openClusters().open(new Uint8Array(3))).rejects.toMatchObject({ code: 'SAVED_CLUSTER_UNKNOWN' })
    expect(world.session.view.phase).toBe('running')
  })
})
