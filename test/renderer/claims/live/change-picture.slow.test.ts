import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ownNodeNames } from '#database/model/node-names'
import { hasEnded } from '#renderer/services/live/request-moment'
import { regionsKnownTo } from './change-picture-claims'
import { LivePlayer } from './live-player'
import { LiveTruth } from './live-truth'
import { LOOK_MS, User } from './user'

/** Long enough for the picture to ask the nodes again, in ms. */
const REFRESH_MS = 500
const spans = [
  [1, 2],
  [1, 3],
  [2, 3],
] as const

const rowOf = (storeId: number | undefined) =>
  `.change-picture .node${storeId === undefined ? ':not([data-store])' : `[data-store=${ownNodeNames.short(storeId)}]`}`

/** A user who notes all bars at each step. */
class BarReader extends User {
  readonly seen: Array<{ event: number; momentId: number; bars: ReadonlyArray<readonly string[]> }> = []
  readonly rows = [undefined, ...this.storeIds]

  /** The regions of each row with their columns, such as `Region 1001 epoch 1-2 in 2-3`. */
  get bars() {
    return this.rows.map((storeId) =>
      spans.flatMap(([from, to]) => {
        const range = `${rowOf(storeId)} .range[data-columns="${from}-${to}"]`
        const words = this.page.texts(`${range} strong, ${range} .epoch`)
        return words.length === 0 ? [] : `${words.join(' ')} in ${from}-${to}`
      }),
    )
  }

  keysOn(storeId: number | undefined): string {
    return this.page.texts(`${rowOf(storeId)} .keys li`).join(' ')
  }

  async importOrders(replicas = this.storeIds.length): Promise<void> {
    const columns = [
      { name: 'id', sqlType: 'BIGINT' },
      { name: 'city', sqlType: 'VARCHAR' },
    ]
    await this.createTable({ replicas, columns, keyColumns: ['id'] })
    const rows = [1, 2, 3, 4, 5, 6].map((line) => ({ line, cells: [String(line * 10), '北京'] }))
    const batch = { tableId: this.tableId, rows, importId: 'orders', replaces: true, isDry: false }
    await this.do(this.page.client.keyspace.importRows.mutate(batch))
  }

  begin(change: Parameters<User['change']>[0]): Promise<void> {
    return this.show(this.page.client.regions.step.mutate(change))
  }

  async note(): Promise<void> {
    await this.page.wait(REFRESH_MS)
    this.seen.push({ event: this.page.event, momentId: this.page.live.shown?.id ?? 0, bars: this.bars })
  }

  /** Steps to the end, or to this step. */
  async walk(kind?: string): Promise<void> {
    const { page } = this
    const request = () => page.live.shown?.request
    for (;;) {
      await page.until(() => page.live.isNow && (hasEnded(request()) || request()?.step !== undefined))
      await this.note()
      if (hasEnded(request()) || (kind !== undefined && request()?.step?.kind === kind)) return
      page.click('live.next')
      await page.wait(LOOK_MS)
    }
  }

  /** The different states since a step: the number of stores with a cut, and whether the coordinators have it. */
  cuts(since = 0): readonly string[] {
    const states = this.seen.slice(since).map(({ bars: [map, ...stores] }) => {
      return `${stores.filter(({ length }) => length === 2).length}${map?.length === 2 ? ' and map' : ''}`
    })
    return states.filter((state, at) => state !== states[at - 1])
  }

  async expectSameOnTheWayBack(): Promise<void> {
    for (const [momentId, bars] of new Map(this.seen.map((each) => [each.momentId, each.bars]))) {
      this.page.live.show(momentId)
      await this.page.wait(1)
      expect(this.bars).toEqual(bars)
    }
    this.page.live.show(undefined)
  }
}

describe('the picture of a split, merge or move', () => {
  let player: LivePlayer
  beforeAll(() => {
    player = new LivePlayer()
  })
  afterAll(() => player.close())

  /** Also compares all noted bars with the records of the nodes, and checks the claims of all texts. */
  async function play(stores: number, scene: (user: BarReader) => Promise<void>): Promise<void> {
    let user!: BarReader
    expect(await player.use('a change', stores, (page) => scene((user = new BarReader(page, stores))))).toBe('')
    const program = await player.truth()
    const ranges = program.map.flatMap(({ value }) => Object.values(value).map(({ range }) => range))
    const ends = [...new Set(ranges.flatMap((range) => range.split('-')))].sort()
    const columnsOf = (range: string) =>
      // A replica that joins has no range yet, and is an empty bar.
      ranges.includes(range) ? range.replaceAll(/\w+/g, (end) => String(ends.indexOf(end) + 1)) : '1-2'
    for (const { event, bars } of user.seen) {
      const truths = user.rows.map((storeId) =>
        Object.entries(regionsKnownTo(new LiveTruth(program, 0, event), storeId))
          .filter(([, { state }]) => state !== 'TOMBSTONE')
          .map(([id, { epoch, range }]) => `Region ${id} epoch ${epoch} in ${columnsOf(range)}`),
      )
      expect(bars.map((bar) => bar.toSorted())).toEqual(truths)
    }
  }

  it.each([1, 2, 5])('cuts and joins the bars of %i stores one after the other, and the map last', (stores) =>
    play(stores, async (user) => {
      const { page } = user
      await user.importOrders()
      const { regionId } = user
      const counts = Array.from({ length: stores + 1 }, (_, count) => String(count))
      await user.begin({ kind: 'split', regionId, key: '50' })
      await user.walk()
      expect(user.cuts()).toEqual([...counts, `${stores} and map`])
      expect(page.texts('.axis li')).toEqual(['keys before 50', 'keys from 50'])
      for (const storeId of user.storeIds) expect(user.keysOn(storeId)).toBe('10 20 30 … 50 60')

      const since = user.seen.length
      await user.begin({ kind: 'merge', regionId, targetId: regionId + 1 })
      await user.walk('merge')
      const { replicas } = await page.run(page.client.inspection.regionDetail.query({ regionId }))
      expect(replicas.find(({ fields }) => fields?.state === 'TOMBSTONE')).toMatchObject({ hasNoKeys: true })
      await user.walk('remove-replica')
      expect(page.texts('h1, h2').join()).toContain(`removes its replica of region ${regionId}`)
      await user.walk()
      expect(user.cuts(since)).toEqual([...counts.toReversed().map((count) => `${count} and map`), '0'])
      await page.until(() => user.regionId !== regionId)
      const ofSplit = user.seen.splice(0, since)
      await user.expectSameOnTheWayBack()
      user.seen.unshift(...ofSplit)
    }),
  )

  it.each(['follower', 'leader'])('keeps the last bar of a killed %s, and cuts it when the store returns', (role) =>
    play(3, async (user) => {
      const { page } = user
      await user.importOrders()
      const victim = role === 'leader' ? user.leader : user.followers[0]
      await user.begin({ kind: 'split', regionId: user.regionId })
      await user.walk('others-learn')
      await page.clickOn(`${rowOf(victim)} .power`)
      await page.wait(LOOK_MS)
      await user.walk()
      expect(page.texts(`${rowOf(victim)} .note`)).toEqual(['Killed', 'as last seen'])
      expect(user.cuts().at(-1)).toBe('2 and map')
      await user.expectSameOnTheWayBack()

      if (role === 'leader') await user.awaitLeader(victim ?? 0)

      // A page that is reloaded has only this answer.
      const traceId = page.live.shown?.request?.summary.traceId ?? ''
      const { ranges } = await page.run(page.client.regions.knownRanges.query({ traceId }))
      const last = { isCurrent: false, regions: [{ epoch: '1-1', span: [0, 2] }] }
      expect(ranges?.nodes.find(({ storeId }) => storeId === victim)).toMatchObject(last)

      await page.clickOn(`${rowOf(victim)} .power`)
      await page.wait(5_000)
      await user.walk()
      expect(user.cuts().at(-1)).toBe('3 and map')
    }),
  )

  it('fills the bar of the new store before the old one loses its own', () =>
    play(4, async (user) => {
      await user.importOrders(3)
      const holders = [...(user.page.live.shown?.replicas.keys() ?? [])]
      const leaving = holders.find((id) => id !== user.leader)
      const coming = user.storeIds.find((id) => !holders.includes(id))
      const keys = () => [user.keysOn(leaving), user.keysOn(coming)]
      await user.begin({ kind: 'move', regionId: user.regionId, from: leaving, to: coming })
      await user.walk('send-snapshot')
      expect(keys()).toEqual(['10 20 30 …', ''])
      await user.walk('leave-joint')
      expect(keys()).toEqual(['10 20 30 …', '10 20 30 …'])
      await user.walk()
      expect(keys()).toEqual(['', '10 20 30 …'])
      await user.expectSameOnTheWayBack()
    }))

  it('draws no bar for a store that has never answered', () =>
    play(3, async (user) => {
      await user.importOrders()
      const [victim] = user.followers
      await user.node('kill', victim)
      await user.begin({ kind: 'split', regionId: user.regionId })
      expect(user.page.texts(`${rowOf(victim)} .known`)).toEqual(['Unknown: it has not answered'])
    }))
})
