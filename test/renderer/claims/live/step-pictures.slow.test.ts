// Compares the drawn page before and after each press of "Next step". The truth comes from the Raft cores, logs and raw
// engines of the simulated nodes, and not from the log of events that the page draws.

import { afterAll, expect, it } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { isThorough } from '#test/support/thorough'
import { deleteRequest } from '#tools/stepping/common/composed-request'
import { idOf } from '../truth'
import type { LivePage } from './live-page'
import { LivePlayer } from './live-player'
import { LiveTruth } from './live-truth'
import { bytesOf, LOOK_MS, User } from './user'

const player = new LivePlayer()
afterAll(() => player.close())

/** The last index of each state in a log, and the row `ada`. A store that is down has only `saved`. */
type Card = Readonly<Partial<Record<'last' | 'saved' | 'committed' | 'applied' | 'row', unknown>>>
type Picture = ReturnType<typeof pictureOf>

function pictureOf(page: LivePage) {
  const marks = ['you', 'message'].filter((name) => page.texts(`.${name}[data-marked]`).length > 0)
  const cards: Record<string, Card> = {}
  for (const at of page.texts('.stage article').keys()) {
    const name = `S${at + 1}`
    const texts = (selector: string) => page.texts(`.stage article:nth-of-type(${at + 1})${selector}`)
    const lastOf = (...states: string[]) =>
      Math.max(0, ...states.flatMap((state) => texts(` .entry.${state} ~ small`)).map(Number))
    for (const [part, selector] of Object.entries({ log: '.entry', engine: '.engine', status: 'footer' }))
      if (texts(` ${selector}[data-marked]`).length > 0) marks.push(`${name} ${part}`)
    const [row] = texts(' .stored')
    cards[name] = {
      ...(texts('.down').length === 0 && { last: lastOf('saving', 'saved', 'committed') }),
      saved: lastOf('saved', 'committed'),
      ...(texts('.down').length === 0 && {
        committed: lastOf('committed'),
        applied: Number(/\d+/.exec(texts(' .applied').join())),
      }),
      ...(row !== undefined && { row: texts(' .locked').length > 0 ? `${row}, locked` : row }),
    }
  }
  const messages = page.messages.map(({ from, to, text }) => ({ from, to, text }))
  // The next press happens at this very event.
  return { event: page.event - 1, regionId: page.live.regionId ?? 0, sentence: page.headline, cards, marks, messages }
}

function trueCard(truth: LiveTruth, store: string, hasRow: boolean): Card {
  const { last, durable = 0, committed = 0, applied } = truth.replica(store) ?? {}
  if (!truth.isRunning(store)) return { saved: durable }
  const { value, lock } = truth.row('ada', store)
  const row = `${value === undefined ? 'no row ada' : `ada = ${value}`}${lock ? ', locked' : ''}`
  return { last, saved: durable, committed: Math.min(committed, durable), applied, ...(hasRow && { row }) }
}

/** For each sentence, the marked part and all that changes, on the store that it names. `others` are the followers. */
const meanings: ReadonlyArray<readonly [sentence: RegExp, mark: string, changes: string]> = [
  [/^(You get|Your program|Kv\w+: your program)/, 'you', ''],
  [/(S\d) (checks|counts)/, 'status', ''],
  [/changes nothing on (S\d)/, 'status', ''],
  [/(S\d) adds the (write|delete|entry) to its log/, 'log', 'last'],
  [/(S\d) sends the (entry to|news of the commit)/, 'message', ''],
  [/(S\d) saves the entry/, 'log', 'saved'],
  [/(S\d) (receives and saves the entry|adds the change to its log)/, 'log', 'last saved'],
  [/(S\d) (commits|learns that the entry is committed)/, 'log', 'committed'],
  [/(S\d) reads the row/, 'engine', ''],
  [/(S\d) (writes the|also writes|marks the row)/, 'engine', 'applied row'],
  [/The (other) replicas save/, 'log', 'last saved'],
  [/The (other) replicas learn/, 'log', 'committed'],
  [/(S\d) splits the region/, 'engine', 'applied'],
  [/(S\d) (starts its replica|asks for votes in the new region)/, 'status', ''],
  // These happen outside the logs. change-picture.slow.test.ts checks their own picture.
  [/^The (?:coordinators|stores report|change is done)/, '', ''],
]

const changesBetween = (before: Picture, after: Picture) =>
  Object.entries(after.cards).flatMap(([name, card]) =>
    Object.entries(card).flatMap(([part, value]) =>
      value === before.cards[name]?.[part as keyof Card] ? [] : `${name} ${part}`,
    ),
  )

/** A follower gets an entry or a commit only from a message that was drawn, and has left its link. */
function expectMessagesFor(before: Picture, after: Picture, leaderId: number | undefined): void {
  const countTo = ({ messages }: Picture, store: string) => messages.filter(({ to }) => to === idOf(store)).length
  for (const [store = '', part] of changesBetween(before, after).map((change) => change.split(' '))) {
    if (idOf(store) !== leaderId && (part === 'last' || part === 'committed'))
      expect(countTo(after, store), `messages to ${store} at "${after.sentence}"`).toBe(countTo(before, store) - 1)
  }
}

function expectStep(before: Picture, after: Picture, truth: LiveTruth): void {
  const { sentence, marks, cards } = after
  const [pattern, mark = '', changes = ''] = meanings.find(([each]) => each.test(sentence)) ?? []
  expect(pattern, `the meaning of "${sentence}"`).toBeDefined()
  const [, named = ''] = pattern?.exec(sentence) ?? []
  const stores = named === 'other' ? Object.keys(cards).filter((name) => !truth.leads(name)) : [named]
  const onStores = (parts: string) =>
    stores.flatMap((store) => (parts.match(/\w+/g) ?? []).map((part) => `${store} ${part}`))
  expect(changesBetween(before, after), sentence).toEqual(onStores(changes))
  if (mark !== '') expect(marks, sentence).toEqual(mark === 'you' || mark === 'message' ? [mark] : onStores(mark))
  if (mark === 'message') expect(after.messages.length, sentence).toBeGreaterThan(before.messages.length)
  expectMessagesFor(before, after, truth.leader?.storeId)
}

/** A user who remembers each picture, and which ones a press has led to. */
class Watcher extends User {
  readonly pictures: Picture[] = []
  readonly presses: Array<readonly [before: Picture, after: Picture]> = []

  look(): Picture {
    this.pictures.push(pictureOf(this.page))
    return this.pictures.at(-1)!
  }

  /** Presses "Next step" until the result is shown, but at most `count` times. */
  async press(count = 100): Promise<void> {
    const { page } = this
    const { live } = page
    for (let left = count; left > 0; left--) {
      await page.until(
        () => live.isAtEnding || (live.isNow && !live.isMoving && live.shown?.request?.summary.state !== 'running'),
      )
      if (live.shown?.request?.step === undefined) return
      const before = this.look()
      const id = live.shown?.id
      await page.until(() => live.isNow && page.click('live.next'))
      // The first picture of a step must already have its effect.
      await page.until(() => live.shown?.id !== id && (live.isNow || live.isAtEnding))
      // A press after the last step leads to the result, or lets an election begin.
      if (live.shown?.trigger?.kind !== 'step') continue
      expect(live.moments.at(-2)?.id, `the moment before "${page.headline}"`).toBe(id)
      this.presses.push([before, this.look()])
    }
  }
}

/** Plays a scene on a table with the row `ada`, checks all pictures, and returns the sentences of its presses. */
async function watch(play: (user: Watcher) => Promise<void>, { stores = 3, table = {}, hasRow = true } = {}) {
  let user!: Watcher
  const falseSentences = await player.use('pictures', stores, async (page) => {
    user = new Watcher(page, stores)
    await user.createTable(table)
    await user.put('ada', 'red', false)
    await play(user)
  })
  const program = await player.truth()
  const truthAt = ({ regionId, event }: Picture) => new LiveTruth(program, regionId, event)
  for (const picture of user.pictures) {
    expect(Object.keys(picture.cards)).toHaveLength(stores)
    for (const [store, card] of Object.entries(picture.cards))
      expect(card, `${store} at "${picture.sentence}"`).toEqual(trueCard(truthAt(picture), store, hasRow))
  }
  for (const [before, after] of user.presses) expectStep(before, after, truthAt(after))
  expect(falseSentences).toBe('')
  return user.presses.map(([, { sentence }]) => sentence)
}

it.each([
  [3, 15],
  [5, 23],
])('shows what each step of a put, a get and a delete says, on %i stores', async (stores, pressesOfWrite) => {
  const play = async (user: Watcher) => {
    await user.put('ada', 'blue')
    await user.press()
    await user.get('ada')
    await user.press()
    await user.send(deleteRequest(await user.key('ada')))
    await user.press()
  }
  expect(await watch(play, { stores })).toHaveLength(2 * pressesOfWrite + 4)
})

it('shows what each step of a transaction says', async () => {
  const play = async (user: Watcher) => {
    await user.put('ada', 'blue')
    await user.press()
  }
  expect((await watch(play, { table: { namespace: 'x' } })).join()).toMatch(/and a lock.*commits the transaction/)
})

it('shows what each step of a split says', async () => {
  const play = async (user: Watcher) => {
    await user.show(user.page.client.regions.step.mutate({ kind: 'split', regionId: user.regionId, key: 'm' }))
    await user.page.until(() => user.page.click('changePicture.showLogs'))
    await user.page.wait(LOOK_MS)
    await user.press()
  }
  expect((await watch(play, { hasRow: false })).filter((each) => each.includes('splits the region'))).toHaveLength(3)
})

it('changes no log during an election, until the winner sends its first entry', async () => {
  await watch(async (user) => {
    const { page, leader } = user
    await user.node('kill', leader)
    const killId = page.live.shown?.id
    let before = user.look()
    await user.awaitLeader(leader)
    user.look()
    page.live.show(killId)
    await page.wait(LOOK_MS)
    const sentences: string[] = []
    while (!page.live.isNow) {
      page.click('live.next')
      await page.wait(1)
      const after = pictureOf(page)
      const store = after.sentence.slice(0, 2)
      const changes = changesBetween(before, after)
      if (after.sentence.includes('has won'))
        expect([changes, after.marks]).toEqual([[`${store} last`], [`${store} log`]])
      else if (after.sentence.includes('leads term'))
        expect(after.marks).toEqual([...new Set(changes.map((each) => `${each.slice(0, 2)} log`))])
      else expect([changes, after.marks], after.sentence).toEqual([[], [`${store} status`]])
      if (after.sentence.includes('has not heard')) expect(page.texts('[data-marked]')).toEqual(['Hears no leader'])
      expectMessagesFor(before, after, user.leader)
      sentences.push(after.sentence)
      before = after
    }
    expect(sentences.join()).toMatch(/has not heard.*votes for S.*has won.*leads term/)
  })
})

/** Returns the marks of the last moment whose sentence matches, each entry with its index. */
async function marksAt(user: User, sentence: RegExp) {
  const { page } = user
  await user.goBackTo(sentence)
  return { marks: pictureOf(page).marks, indexes: page.texts('.entry[data-marked] ~ small'), sentence: page.headline }
}

it('marks the status of a leader that steps down, and the entry that it replaces later', async () => {
  await watch(async (user) => {
    const { page, leader } = user
    const name = `S${user.storeIds.indexOf(leader) + 1}`
    await user.cutOff(leader)
    await user.put('ada', 'blue', false)
    await user.awaitLeader(leader)
    await page.wait(10_000)
    await user.repair()
    expect((await marksAt(user, /no longer leads/)).marks).toEqual([`${name} status`])
    expect(page.texts('[data-marked]')).toEqual(['No longer leads'])
    const { marks, indexes, sentence } = await marksAt(user, /replaces its entry/)
    expect([marks, indexes]).toEqual([[`${name} log`], [/entry (\d+)/.exec(sentence)?.[1]]])
  })
})

it('marks the snapshot that a new replica gets, and not the entries that follow it', async () => {
  const play = async (user: Watcher) => {
    const { page, regionId } = user
    const to = user.storeIds.find((id) => page.live.shown?.replicas.has(id) !== true)
    await user.do(page.client.regions.move.mutate({ regionId, to }), 5_000)
    const { sentence } = await marksAt(user, /got a snapshot/)
    expect(page.texts('[data-marked]'), sentence).toEqual(page.texts('.entry.snapshot'))
    expect(page.texts('[data-marked]')).toHaveLength(1)
  }
  await watch(play, { stores: 4, table: { replicas: 3 } })
})

const STEPS_OF_PUT = Array.from({ length: 16 }, (_none, at) => at + 1).filter((step) => isThorough || step % 3 === 1)

/** Lets the election that follows the user's ending pass, and returns that ending, which must have stayed on the screen. */
async function endingAfterElection(user: Watcher, formerLeader: number): Promise<string> {
  const { page } = user
  await page.until(() => ![0, formerLeader].includes(user.leader))
  await page.wait(10_000)
  return page.headline
}

it.each(STEPS_OF_PUT)('shows what became of a put whose leader is killed at step %i', async (step) => {
  await watch(async (user) => {
    const { page, leader } = user
    await user.put('ada', 'blue')
    await user.press(step - 1)
    expect(user.presses).toHaveLength(step - 1)
    await user.node('kill', leader)
    user.look()
    // The card cannot know whether the entry has reached the disk after the last report.
    expect(page.texts('.stage article.down .entry.unknown')).toHaveLength(step === 3 || step === 4 ? 1 : 0)
    await user.press()
    if ([2, 3, 10, 11].includes(step))
      expect(await endingAfterElection(user, leader)).toMatch(/not confirmed|is committed|^Written/)
    await user.awaitLeader(leader)
    await user.press()
    const isLost = step === 2 || step === 3
    const rows = Object.values(user.look().cards).flatMap(({ row }) => row ?? [])
    expect(rows).toEqual(Array(2).fill(isLost ? 'ada = red' : 'ada = blue'))
    page.live.show(page.live.moments.findLast(({ trigger }) => trigger?.kind === 'result')?.id)
    await page.wait(1)
    expect(page.headline).toMatch(
      step === 2
        ? /not confirmed/
        : isLost
          ? /^Lost with its leader/
          : step === 1 || step > 10
            ? /^Written/
            : /is committed/,
    )
  })
})

it.each(STEPS_OF_PUT.filter((step) => step <= 12))(
  'says nothing that a restart refutes, if another client writes and a majority is killed at step %i',
  async (step) => {
    await watch(async (user) => {
      const { page, leader, followers } = user
      const key = { kind: 'raw', hex: bytesToHex(await user.key('ada')) } as const
      await user.do(page.router.replace({ query: { region: user.regionId } }))
      await user.do(page.client.tables.create.mutate({ name: 'other', replicas: 3 }), 12_000)
      const jobs = await page.run(page.client.tables.jobs.query())
      const tableId = jobs.find(({ table }) => table === 'other')?.tableId ?? 0
      await user.put('ada', 'blue')
      const traceId = page.live.shown?.request?.summary.traceId
      await user.press(step - 1)
      // The regions of a store share a log, so this write syncs the log of the paused one, too.
      await user.do(
        page.client.keyspace.put.mutate({ key: { kind: 'table', tableId, text: 'b' }, value: bytesOf('1') }),
      )
      user.look()
      await user.node('kill', followers[0])
      await user.node('kill', leader)
      user.look()
      await user.do(page.client.tracing.continueAll.mutate(), 30_000)
      await user.node('start', leader)
      await page.wait(30_000)
      const { value } = await page.run(page.client.keyspace.value.query({ key }))
      const endings = page.live.moments.flatMap(
        ({ trigger, request }) =>
          (trigger?.kind === 'result' && request?.summary.traceId === traceId && request?.ending) || [],
      )
      const isWritten = new TextDecoder().decode(value) === 'blue'
      const refuted = isWritten ? ['replaced', 'failed'] : ['done', 'committed']
      expect(endings.filter((ending) => refuted.includes(ending))).toEqual([])
      // With an entry, the logs decide in the end.
      if (step > 2) expect(endings.at(-1)).not.toBe('unknown')
    })
  },
)

it('shows an entry as saved if the write of another region has synced it during a pause', async () => {
  await watch(async (user) => {
    const { page } = user
    await user.do(page.router.replace({ query: { region: user.regionId } }))
    await user.do(page.client.tables.create.mutate({ name: 'other', replicas: 3 }), 12_000)
    const tableId =
      (await page.run(page.client.tables.jobs.query())).find(({ table }) => table === 'other')?.tableId ?? 0
    await user.do(
      page.client.tracing.addBreakpoint.mutate({
        ...newBreakpoint({ stage: 'log.sync', nodeId: user.leader }),
        regionId: user.regionId,
      }),
    )
    await user.put('ada', 'blue', false)
    await user.do(page.client.keyspace.put.mutate({ key: { kind: 'table', tableId, text: 'b' }, value: bytesOf('1') }))
    user.look()
  })
})
