import { beforeEach, expect, it } from 'vitest'
import { english } from '#locales/text'
import { text } from '#locales/tools/timeline-text'
import { SessionWorld } from '#test/app/session/session-world'
import { someEngineJob } from '#test/support/timeline-events'
import { eventText } from '#tools/inspection/timeline/common/event-text'
import { newEvent } from '#tools/inspection/timeline/common/timeline-event'

let world: SessionWorld
let path: string
beforeEach(() => {
  world = new SessionWorld()
})

async function open() {
  await world.open('/cluster')
  await world.until('running')
  path = `/cluster/timeline-${world.session.view.clusterId}.json`
  return world.session.requireShown()
}

it('has the kills and partitions of a workspace when it is opened again, but not the stop of its nodes', async () => {
  const { host } = (await open()).requireLocal()
  await world.cluster.run(host.killNode(20_002))
  await world.cluster.run(host.faults.disconnectLink(20_001, 20_003))
  await world.cluster.run(world.cluster.clock.sleep(100))
  const before = world.session.requireShown().timeline.events
  expect(before.map(({ kind }) => kind)).toEqual(['node-killed', 'links-cut'])
  await world.cluster.run(world.session.close())
  expect((await open()).timeline.events).toEqual([...before, expect.objectContaining({ kind: 'reopened' })])

  await world.cluster.run(world.session.remove('/cluster'))
  expect(await world.cluster.env.disk.status('/cluster')).toBeUndefined()
})

it("neither reads, renames nor deletes a user's own timeline.json in the folder", async () => {
  await open()
  await world.cluster.run(world.session.close())
  const { disk } = world.cluster.env
  await disk.replaceFile('/cluster/timeline.json', new TextEncoder().encode('my notes'))
  await open()
  expect(world.session.view.warnings).toEqual([])
  await world.cluster.run(world.session.remove('/cluster'))
  expect(new TextDecoder().decode(await disk.readFile('/cluster/timeline.json'))).toBe('my notes')
})

it.each(['{"events":', '{"events":[{"kind":"node-killed"}]}'])(
  'opens a workspace whose timeline is %s',
  async (json) => {
    await open()
    await world.cluster.run(world.session.close())
    await world.cluster.env.disk.replaceFile(path, new TextEncoder().encode(json))
    expect((await open()).timeline.events).toEqual([])
    expect(world.session.view.warnings[0]?.warning.message).toContain(`cannot be read from ${path}`)
    expect(new TextDecoder().decode(await world.cluster.env.disk.readFile(`${path}.damaged`))).toBe(json)
  },
)

it('keeps the figures of a compaction', async () => {
  const { timeline } = await open()
  timeline.add(newEvent('compacted', 1, { engineJob: someEngineJob() }))
  timeline.commit()
  await world.cluster.run(world.session.close())
  expect((await open()).timeline.events[0]?.engineJob).toEqual(someEngineJob())
})

it('reads the warnings of a workspace again, also those with a text of another version', async () => {
  await open()
  await world.cluster.run(world.session.close())
  const texts = [text('timeline.event.gap'), { id: 'unknown', parameters: {} }]
  const events = texts.map((each) => ({ ...newEvent('warning', 1), warning: { message: 'Plain.', text: each } }))
  await world.cluster.env.disk.replaceFile(path, new TextEncoder().encode(JSON.stringify({ events })))
  const sentences = (await open()).timeline.events.map((event) => english(eventText(event)))
  expect(sentences).toEqual(['Not watched', 'Plain.', 'The cluster was opened again'])
})
