import { describe, expect, it } from 'vitest'
import { Classroom, simulated, sound } from './classroom'

/** How long the user reads. */
const READING_MS = 30_000

describe('lessons on any cluster', () => {
  it.each(simulated)('adds missing stores for %s to a cluster with one', async (lessonId) => {
    await run(await Classroom.open({ coordinators: 1, stores: 1 }), lessonId)
  })

  it.each(simulated)('starts a store that is down before %s, and reconnects another', async (lessonId) => {
    const room = await Classroom.open()
    const { host } = room.cluster
    const [first, second, ...others] = host.nodes().filter(({ role }) => role === 'store')
    await room.cluster.run(host.killNode(first!.nodeId))
    for (const { nodeId } of others) await room.cluster.run(host.faults.disconnectLink(second!.nodeId, nodeId))
    await run(room, lessonId)
  })
})

async function run(room: Classroom, lessonId: string): Promise<void> {
  await room.start(lessonId)
  expect(await room.finish(READING_MS)).toMatchObject({ part: 'keep', state: 'done', error: undefined })
  await room.stop()
  expect(await room.state()).toEqual(sound)
}
