import { beforeEach, describe, expect, it } from 'vitest'
import { createApp } from 'vue'
import { bytesToHex } from '#base/bytes/hex'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import { isRead } from '#renderer/parts/tables/region-rows'
import { useRowStore } from '#renderer/parts/tables/row-store'
import { ROWS_PER_PAGE, useRowsStore } from '#renderer/parts/tables/rows-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { closedSession, apiError, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { keyBytes, pair, segment } from '#test/renderer/support/key-views'
import { remoteSession } from '#test/renderer/support/remote-session'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'

let api: FakeApi
let keyspace: FakeKeyspace
let rows: ReturnType<typeof useRowsStore>
let row: ReturnType<typeof useRowStore>

beforeEach(async () => {
  api = new FakeApi()
  keyspace = new FakeKeyspace(api)
  keyspace.segments = [segment(100), segment(101), segment(200)]
  createApp({}).use(api.plugin())
  rows = useRowsStore(api.pinia)
  row = useRowStore(api.pinia)
  await useKeyLineStore(api.pinia).load()
})

const region = (regionId: number) => ({
  regionId,
  range: { start: keyBytes(regionId, ''), end: keyBytes(regionId + 1, '') },
})
const texts = () => rows.regions.map((each) => each.rows.map(({ key }) => key.text))
const name = (at: number) => `k${String(at).padStart(5, '0')}`
const fill = (count: number, partitionId = 100) =>
  keyspace.add(...Array.from({ length: count }, (_, at) => pair(partitionId, name(at), 'v')))
const utf8 = (text: string) => new TextEncoder().encode(text)
const pages = () => api.calls.filter(({ procedure }) => procedure === 'keyspace.page').length

/** Fails reads that begin in a partition. */
function breakRegion(regionId: number): () => void {
  const answer = api.answers.get('keyspace.page')
  api.answers.set('keyspace.page', (input: { from: Uint8Array; rangeEnd: Uint8Array }) => {
    const reaches = bytesToHex(input.rangeEnd) > bytesToHex(keyBytes(regionId, ''))
    if (reaches && bytesToHex(input.from) < bytesToHex(keyBytes(regionId + 1, '')))
      throw apiError({ code: 'CLIENT_TIMED_OUT', message: 'No answer.', details: {} })
    return answer?.(input as never)
  })
  return () => answer && api.answers.set('keyspace.page', answer)
}

describe('list of rows', () => {
  it('groups rows by region, and reads adjacent regions together', async () => {
    keyspace.add(pair(100, 'a', 'v'), pair(101, 'b', 'v'), pair(101, 'c', 'v'), pair(200, 'd', 'v'))
    await rows.open([region(100), region(101)])
    expect(texts()).toEqual([['t1/a'], ['t1/b', 't1/c']])
    expect(rows.regions.every(isRead)).toBe(true)
    expect(pages()).toBe(1)
  })

  it('reads page by page, from the region that the user has reached', async () => {
    fill(ROWS_PER_PAGE + 3)
    fill(2, 101)
    await rows.open([region(100), region(101)])
    expect(texts().map(({ length }) => length)).toEqual([ROWS_PER_PAGE, 0])
    await rows.readMore(1)
    expect(texts().map(({ length }) => length)).toEqual([ROWS_PER_PAGE, 2])
    await rows.readMore(0)
    expect(texts().map(({ length }) => length)).toEqual([ROWS_PER_PAGE + 3, 2])
    expect(rows.regions.every(isRead)).toBe(true)
  })

  it('reads only a few regions of a remote cluster at a time', async () => {
    const wanted = Array.from({ length: 30 }, (_, at) => segment(100 + at))
    keyspace.segments = wanted
    useSessionStore(api.pinia).receive(remoteSession())
    await useKeyLineStore(api.pinia).load()
    await rows.open(wanted.map(({ regionId }) => region(regionId)))
    expect(rows.regions.filter(isRead)).toHaveLength(8)
    breakRegion(108)
    await rows.readMore(8)
    expect(rows.regions.filter((each) => isRead(each) || each.error !== undefined)).toHaveLength(16)
  })

  it('shows the rows of other regions if one cannot be read, and tries again on request', async () => {
    keyspace.add(pair(100, 'a', 'v'), pair(101, 'b', 'v'), pair(200, 'c', 'v'))
    const repair = breakRegion(101)
    await rows.open([region(100), region(101), region(200)])
    expect(texts()).toEqual([['t1/a'], [], ['t2/c']])
    expect(rows.regions.map(({ error }) => error?.code)).toEqual([undefined, 'CLIENT_TIMED_OUT', undefined])
    repair()
    await rows.readMore(1)
    expect(texts()[1]).toEqual(['t1/b'])
    expect(rows.regions[1]?.error).toBeUndefined()
  })

  it('does not wait for regions without a leader', async () => {
    keyspace.add(pair(100, 'a', 'v'), pair(101, 'b', 'v'))
    keyspace.segments = [{ ...segment(100), leaderStoreId: undefined }, segment(101)]
    await useKeyLineStore(api.pinia).load()
    await rows.open([region(100), region(101)])
    expect(texts()).toEqual([[], ['t1/b']])
  })

  it('keeps the rows of a region that has lost its leader when the list is read again', async () => {
    keyspace.add(pair(100, 'a', 'v'), pair(101, 'b', 'v'))
    await rows.open([region(100), region(101)])
    keyspace.segments = [{ ...segment(100), leaderStoreId: undefined }, segment(101)]
    await useKeyLineStore(api.pinia).load()
    keyspace.add(pair(100, 'unreadable', 'v'), pair(101, 'c', 'v'))
    await rows.open([region(100), region(101)])
    expect(texts()).toEqual([['t1/a'], ['t1/b', 't1/c']])
  })

  it('is as long as before when it is read again', async () => {
    fill(3 * ROWS_PER_PAGE)
    await rows.open([region(100)])
    await rows.readMore(0)
    await rows.open([region(100)])
    expect(texts()[0]).toHaveLength(2 * ROWS_PER_PAGE)
  })

  it.each([
    ['its leader', [20001]],
    ['most of its stores', [20002, 20003]],
  ])('knows that a region has no leader while %s is down', async (_name, down) => {
    const stores = [20001, 20002, 20003].map((storeId) => ({ storeId, answers: !down.includes(storeId) }))
    keyspace.segments = [{ ...segment(100), storeIds: [20001, 20002, 20003] }]
    await useKeyLineStore(api.pinia).load()
    expect(useKeyLineStore(api.pinia).segments[0]?.leaderStoreId).toBe(20001)
    useOverviewStore(api.pinia).receive({ stores, tiles: [], concerns: {} } as unknown as JudgedOverview)
    expect(useKeyLineStore(api.pinia).segments[0]?.leaderStoreId).toBeUndefined()
  })

  it('ignores a page of an earlier list', async () => {
    fill(2)
    keyspace.add(pair(200, 'z', 'v'))
    const release: Array<() => void> = []
    const answer = api.answers.get('keyspace.page')
    api.answers.set('keyspace.page', async (input) => {
      if (release.length === 0) await new Promise<void>((resolve) => release.push(resolve))
      return answer?.(input)
    })
    const slow = rows.open([region(100)])
    await expect.poll(() => release).toHaveLength(1)
    await rows.open([region(200)])
    release[0]?.()
    await slow
    expect(texts()).toEqual([['t2/z']])
    expect(rows.isLoading).toBe(false)
  })

  it('inserts a written row, also between keys that are not read', async () => {
    fill(ROWS_PER_PAGE + 1)
    await rows.open([region(100)])
    rows.upsertRow(pair(100, 'k00000a', 'new'))
    expect(texts()[0]?.slice(0, 3)).toEqual(['t1/k00000', 't1/k00000a', 't1/k00001'])
    rows.upsertRow(pair(100, 'z', 'not read yet'))
    expect([texts()[0]?.at(-1), rows.regions[0]?.gaps.length]).toEqual(['t1/z', 2])
    rows.remove(keyBytes(100, 'k00000'))
    expect(texts()[0]?.[0]).toBe('t1/k00000a')
  })

  it('is cleared when another cluster is opened', async () => {
    fill(1)
    await rows.open([region(100)])
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running' })
    expect(rows.regions).toEqual([])
  })
})

describe('selected row', () => {
  const key = keyBytes(100, 'a')
  const seen = () => Promise.resolve(utf8('one'))

  it('loads a shortened value, and the whole one only on request', async () => {
    keyspace.add(pair(100, 'big', 'abc', 10_000))
    await row.show(keyBytes(100, 'big'))
    expect([row.selectedRow?.value?.length, row.selectedRow?.valueBytes]).toEqual([3, 10_000])
    expect(api.calls.some(({ procedure }) => procedure === 'keyspace.value')).toBe(false)
    await row.loadFullValue()
    expect(row.selectedRow?.value?.length).toBe(10_000)
  })

  it('still knows when the row expires if the whole value is read at once', async () => {
    keyspace.add(pair(100, 'big', 'abc', 10_000))
    keyspace.expiries.set(bytesToHex(keyBytes(100, 'big')), 1_800_000_000_000)
    await rows.open([region(100)])
    void row.show(keyBytes(100, 'big'))
    await row.loadFullValue()
    expect(row.selectedRow).toMatchObject({ valueBytes: 10_000, expiresAtMs: 1_800_000_000_000 })
    expect(row.selectedRow?.value?.length).toBe(10_000)
  })

  it('has no value if the key does not exist', async () => {
    await row.show(keyBytes(100, 'none'))
    expect(row.selectedRow).toMatchObject({ value: undefined, key: { text: 't1/none' } })
  })

  it('is shown at once if it is in the list', async () => {
    keyspace.add(pair(100, 'a', 'one'))
    await rows.open([region(100)])
    void row.show(keyBytes(100, 'a'))
    expect(row.selectedRow).toMatchObject({ key: { text: 't1/a' }, value: utf8('one') })
    void row.show(keyBytes(100, 'unlisted'))
    expect(row.selectedRow).toBeUndefined()
  })

  it('updates the list when it is written, deleted and restored', async () => {
    await rows.open([region(100)])
    await row.replace(key, undefined, utf8('one'))
    expect(texts()).toEqual([['t1/a']])
    const { putBack: undo } = await row.remove(key, seen)
    expect([texts(), row.selectedRow]).toEqual([[[]], undefined])
    expect(await undo()).toBe('restored')
    expect(texts()).toEqual([['t1/a']])
  })

  it('is not restored if another client has written it since', async () => {
    keyspace.add(pair(100, 'a', 'one'))
    const { putBack: undo } = await row.remove(key, seen)
    keyspace.add(pair(100, 'a', 'theirs'))
    expect(await undo()).toBe('rewritten')
    expect(keyspace.at(keyBytes(100, 'a'))?.value).toEqual(utf8('theirs'))
  })

  it('reports why a write failed, and passes on the time to live', async () => {
    api.answers.set('keyspace.compareAndSet', () => {
      throw apiError({ code: 'CLIENT_OUTCOME_UNKNOWN', message: 'The leader went away.', details: {} })
    })
    await expect(row.replace(key, undefined, utf8('one'), { timeToLiveMs: 5000 })).rejects.toThrow(
      'The leader went away.',
    )
    expect(api.calls.at(-1)).toMatchObject({ procedure: 'keyspace.compareAndSet', input: { timeToLiveMs: 5000 } })
  })

  it('shows when it expires', async () => {
    keyspace.add(pair(100, 'a', 'one'))
    keyspace.expiries.set(bytesToHex(keyBytes(100, 'a')), 1_800_000_000_000)
    await row.show(keyBytes(100, 'a'))
    expect(row.selectedRow?.expiresAtMs).toBe(1_800_000_000_000)
  })
})
