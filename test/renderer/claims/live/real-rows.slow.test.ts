import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { getRequest, putRequest } from '#tools/stepping/common/composed-request'
import { LivePlayer } from './live-player'
import { bytesOf, LOOK_MS, User } from './user'

const table = {
  columns: [
    { name: 'city', sqlType: 'VARCHAR' },
    { name: 'id', sqlType: 'BIGINT' },
    { name: 'name', sqlType: 'VARCHAR' },
    { name: 'notes', sqlType: 'VARCHAR' },
  ],
  keyColumns: ['city', 'id'],
}
const cells = ['北京', '7', 'Ada', JSON.stringify({ text: 'long '.repeat(200) })]

/** Steps to the end of the request. @returns the texts of all its steps */
async function walk({ page }: User, view: string | undefined): Promise<string> {
  await page.run(page.router.replace({ name: 'live', query: { ...page.router.currentRoute.value.query, view } }))
  const seen = new Set<string>()
  do {
    page.click('live.next')
    await page.wait(LOOK_MS)
    for (const text of page.texts('p, li, dd, .headline, .message')) seen.add(text)
  } while (page.live.shown?.request?.step !== undefined)
  return [...seen].join('\n')
}

describe('real rows on Live', () => {
  let player: LivePlayer
  beforeAll(() => {
    player = new LivePlayer()
  })
  afterAll(() => player.close())

  /** Also checks the claims of all texts that the scene shows. */
  async function play(scene: (user: User) => Promise<void>): Promise<void> {
    expect(await player.use(expect.getState().currentTestName ?? '', 3, (page) => scene(new User(page, 3)))).toBe('')
  }

  it.each([
    { view: undefined, transactional: false },
    { view: undefined, transactional: true },
    { view: 'inside', transactional: false },
    { view: 'inside', transactional: true },
  ])('are named by their columns in each step of a write and a read: %o', async ({ view, transactional }) => {
    const seen: string[] = []
    await play(async (user) => {
      await user.createTable({ ...table, namespace: transactional ? 'x' : 'r' })
      const { page, tableId } = user
      const { key, value } = await page.run(page.client.keyspace.encodeRow.query({ tableId, cells }))
      for (const request of [putRequest({ key: key.bytes, value }), getRequest(key.bytes)]) {
        await user.send(request)
        seen.push(await walk(user, view))
      }
    })
    expect(seen.join('\n').match(/.*\\x.*/g)).toBeNull()
    expect(seen[0]).toContain('"北京", 7 = Ada, {"text"')
    expect(seen[1]).toContain('Read "北京", 7')
  })

  it.each([undefined, 'inside'])('are shortened if they are long texts, in the view %s', (view) =>
    play(async (user) => {
      const key = `订单/${'北京'.repeat(60)}`
      await user.createTable()
      await user.put(key, JSON.stringify({ text: '很长\n'.repeat(200) }))
      expect(await walk(user, view)).not.toContain('\\x')
      await user.get(key)
      expect(await walk(user, view)).not.toContain('\\x')
    }),
  )

  it('are named in the errors of a write whose leader is killed', () =>
    play(async (user) => {
      await user.createTable(table)
      const { page, tableId } = user
      const { key, value } = await page.run(page.client.keyspace.encodeRow.query({ tableId, cells }))
      await user.send(putRequest({ key: key.bytes, value }))
      await user.stepTo('follower-appends')
      await user.node('kill', user.leader)
      await user.stepTo()
      const traceId = page.live.moments.at(-1)?.request?.summary.traceId ?? ''
      const { summary, stages } = await page.run(page.client.tracing.trace.query({ traceId }))
      const said = JSON.stringify([summary.error, stages.map(({ cause, error }) => [cause, error])])
      expect(said).toContain('北京')
      expect(said).not.toContain('\\x')
    }))

  it('keep all bytes of a binary key in their name', async () => {
    let seen = ''
    await play(async (user) => {
      await user.createTable()
      await user.send(putRequest({ key: Uint8Array.of(...(await user.key('a')), 0, 255), value: bytesOf('blue') }))
      seen = await walk(user, undefined)
    })
    expect(seen).toContain('Write \\x6100ff = blue')
  })
})
