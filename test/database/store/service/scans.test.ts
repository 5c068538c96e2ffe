import { beforeEach, describe, expect, it } from 'vitest'
import { StoreService } from '#proto/dingodb/store_pb'
import { errorName, storeUnderTest, type StoreUnderTest } from './support/store-under-test'
import { bytes } from './support/test-region'

const methods = StoreService.method

describe('scans of StoreService', () => {
  let store: StoreUnderTest
  const text = (value: Uint8Array): string => new TextDecoder().decode(value)
  const keysOf = (answer: { kvs: ReadonlyArray<{ key: Uint8Array }> }) =>
    answer.kvs.map(({ key }) => text(key)).join(' ')
  const rangeOf = (startKey: string, endKey: string, withEnd = false) => ({
    range: { startKey: bytes(startKey), endKey: bytes(endKey) },
    withStart: true,
    withEnd,
  })
  const fill = async (keys: readonly string[]) => {
    const kvs = keys.map((key) => ({ key: bytes(key), value: bytes(`value of ${key}`) }))
    expect(errorName(await store.call(methods.kvBatchPut, { context: store.context(), kvs }))).toBe('OK')
  }
  const begin = (extra: Record<string, unknown> = {}) =>
    store.call(methods.kvScanBegin, { context: store.context(), range: rangeOf('wa', 'wz'), ...extra })
  const next = (scanId: Uint8Array, maxFetchCnt = 1000n) =>
    store.call(methods.kvScanContinue, { context: store.context(), scanId, maxFetchCnt })
  const release = (scanId: Uint8Array) => store.call(methods.kvScanRelease, { context: store.context(), scanId })
  beforeEach(async () => {
    store = await storeUnderTest({ limits: { maxRowsPerFetch: 3, maxSessions: 2 } })
    await fill(['wb', 'wc', 'wd', 'we', 'wf'])
  })

  it('a scan ignores a coprocessor that the request disables', async () => {
    const answer = await begin({ maxFetchCnt: 3n, disableCoprocessor: true, coprocessor: { schemaVersion: 1 } })
    expect([errorName(answer), keysOf(answer)]).toEqual(['OK', 'wb wc wd'])
  })

  it("a scan works as in DingoDB's C++ client: begin without rows, continue until there are none, release", async () => {
    const { scanId, kvs } = await begin({ maxFetchCnt: 0n, disableCoprocessor: true, coprocessor: {} })
    expect(kvs).toHaveLength(0)
    const first = await next(scanId)
    expect(keysOf(first)).toBe('wb wc wd')
    expect(text(first.kvs[0]?.value ?? bytes(''))).toBe('value of wb')
    expect(keysOf(await next(scanId))).toBe('we wf')
    for (let i = 0; i < 2; i++) {
      const end = await next(scanId)
      expect([errorName(end), end.kvs.length]).toEqual(['OK', 0])
    }
    expect(errorName(await release(scanId))).toBe('OK')
    expect(errorName(await release(scanId))).toBe('ESCAN_NOTFOUND')
    expect(errorName(await next(scanId))).toBe('ESCAN_NOTFOUND')
    expect((await store.rawEngine.properties()).openIterators).toBe(0)
  })

  it('KvScanBegin returns rows on request, only from the requested range', async () => {
    const answer = await begin({ maxFetchCnt: 2n, range: rangeOf('wc', 'we', true) })
    expect(keysOf(answer)).toBe('wc wd')
    expect(keysOf(await next(answer.scanId, 1n))).toBe('we')
    expect(keysOf(await next(answer.scanId, 1n))).toBe('')
  })

  it('a scan shows the region as it was at its start', async () => {
    const { scanId } = await begin()
    await fill(['waa', 'wcc', 'wg'])
    await store.call(methods.kvBatchDelete, { context: store.context(), keys: [bytes('wb')] })
    expect(keysOf(await next(scanId))).toBe('wb wc wd')
  })

  it('a scan returns no values if only keys are requested', async () => {
    const { kvs } = await begin({ maxFetchCnt: 1n, keyOnly: true })
    expect(kvs.map(({ key, value }) => [text(key), value.length])).toEqual([['wb', 0]])
  })

  it("limits the bytes of a scan's fetch", async () => {
    store = await storeUnderTest({ limits: { maxBytesPerFetch: 4096 } })
    const kvs = ['wb', 'wc', 'wd'].map((key) => ({ key: bytes(key), value: new Uint8Array(4096) }))
    await store.call(methods.kvBatchPut, { context: store.context(), kvs })
    const { scanId } = await begin()
    const counts = []
    for (;;) {
      const { kvs: rows } = await next(scanId)
      if (rows.length === 0) break
      counts.push(rows.length)
    }
    expect(counts.length).toBeGreaterThan(1)
    expect(counts.reduce((sum, count) => sum + count, 0)).toBe(3)
  })

  it("checks scan requests with DingoDB's error codes", async () => {
    const { scanId } = await begin()
    expect(errorName(await next(new Uint8Array(0)))).toBe('EILLEGAL_PARAMTETERS')
    expect(errorName(await next(scanId, 0n))).toBe('EKEY_EMPTY')
    expect(keysOf(await next(scanId, -1n))).toBe('wb wc wd')
    expect(errorName(await next(bytes('made up')))).toBe('ESCAN_NOTFOUND')
    expect(errorName(await begin({ range: rangeOf('x', 'y') }))).toBe('EKEY_OUT_OF_RANGE')
    expect(errorName(await begin({ ts: -1n }))).toBe('EILLEGAL_PARAMTETERS')
    expect(errorName(await begin({ maxFetchCnt: -1n }))).toBe('OK')
    expect(errorName(await begin({ coprocessor: { schemaVersion: 1 } }))).toBe('ENOT_SUPPORT')
    const inverted = await begin({ range: rangeOf('wd', 'wb') })
    expect([errorName(inverted), inverted.scanId.length]).toEqual(['OK', 0])
    store.region.state = 'DELETING'
    expect(errorName(await next(scanId))).toBe('EREGION_DELETING')
  })

  it('a scan ends when its region is split or merged, but not when a replica moves', async () => {
    const { scanId } = await begin()
    store.region.epoch = { confVersion: 2, version: 1 }
    expect(errorName(await next(scanId, 1n))).toBe('OK')
    const old = store.context()
    store.region.epoch = { confVersion: 1, version: 2 }
    expect(errorName(await store.call(methods.kvScanContinue, { context: old, scanId, maxFetchCnt: 1n }))).toBe(
      'EREGION_VERSION',
    )
    expect(errorName(await next(scanId))).toBe('ESCAN_NOTFOUND')
    expect(store.scans.count).toBe(0)
  })

  it('a scan ends when its region is removed', async () => {
    const { scanId } = await begin()
    store.scans.releaseRegion(store.region.id)
    expect(errorName(await next(scanId))).toBe('ESCAN_NOTFOUND')
  })

  it('refuses scans above the limit, and makes room by releasing finished ones', async () => {
    const first = await begin()
    await begin()
    expect(errorName(await begin())).toBe('EREQUEST_FULL')
    while ((await next(first.scanId)).kvs.length > 0);
    expect(errorName(await begin())).toBe('OK')
    expect(errorName(await next(first.scanId))).toBe('ESCAN_NOTFOUND')
  })

  it('makes room for new scans by releasing those that were idle for half a minute', async () => {
    const old = await begin()
    await store.clock.advance(20_000)
    const young = await begin()
    await store.clock.advance(9_000)
    expect(errorName(await begin())).toBe('EREQUEST_FULL')
    await store.clock.advance(1_000)
    expect(errorName(await begin())).toBe('OK')
    expect(errorName(await next(old.scanId))).toBe('ESCAN_NOTFOUND')
    expect(errorName(await next(young.scanId))).toBe('OK')
  })

  it('a scan ends if its client cancels a fetch, because its rows would be skipped', async () => {
    const { scanId } = await begin()
    const request = { context: store.context(), scanId, maxFetchCnt: 2n }
    await store.call(methods.kvScanContinue, request, AbortSignal.abort())
    expect(errorName(await next(scanId))).toBe('ESCAN_NOTFOUND')
    expect((await store.rawEngine.properties()).openIterators).toBe(0)
  })

  it('keeps a finished scan if the client releases it itself', async () => {
    const { scanId } = await begin({ disableAutoRelease: true })
    while ((await next(scanId)).kvs.length > 0);
    await begin({ disableAutoRelease: true })
    expect(errorName(await begin())).toBe('EREQUEST_FULL')
    expect(errorName(await release(scanId))).toBe('OK')
  })

  it('keeps only the id of a released scan with disable_auto_release, and gives its room to new scans', async () => {
    for (let round = 0; round < 3; round++) {
      const { scanId } = await begin({ disableAutoRelease: true, maxFetchCnt: 1n })
      expect(errorName(await release(scanId))).toBe('OK')
      expect((await store.rawEngine.properties()).openIterators).toBe(0)
    }
  })

  it('releases a scan after five idle minutes, and the timer with the last scan', async () => {
    const { scanId } = await begin()
    await store.clock.advance(200_000)
    expect(errorName(await next(scanId, 1n))).toBe('OK')
    await store.clock.advance(299_000)
    expect(store.scans.count).toBe(1)
    await store.clock.advance(31_000)
    expect(store.scans.count).toBe(0)
    expect(store.clock.pendingCount).toBe(0)
    expect(errorName(await next(scanId))).toBe('ESCAN_NOTFOUND')
    expect((await store.rawEngine.properties()).openIterators).toBe(0)
  })

  it('keeps no session of a scan that failed to begin', async () => {
    store.fault.newReader = new Error('no')
    expect(errorName(await begin())).toBe('EINTERNAL')
    expect([store.scans.count, store.clock.pendingCount]).toEqual([0, 0])
  })

  it("closes the engine's scan if the region is removed while the scan begins", async () => {
    store.fault.beforeReader = () => {
      store.scans.releaseRegion(store.region.id)
    }
    expect(errorName(await begin({ maxFetchCnt: 1n }))).toBe('ESCAN_NOTFOUND')
    expect((await store.rawEngine.properties()).openIterators).toBe(0)
  })

  it("proves only once that a scan's data is current", async () => {
    const { scanId } = await begin()
    await next(scanId)
    await release(scanId)
    expect(store.readContexts.map(({ readMode }) => readMode)).toEqual([undefined])
  })

  describe('scans, version 2', () => {
    const beginV2 = (scanId: bigint, maxFetchCnt = 0n) =>
      store.call(methods.kvScanBeginV2, { context: store.context(), range: rangeOf('wa', 'wz'), scanId, maxFetchCnt })
    const nextV2 = (scanId: bigint, maxFetchCnt = 1000n) =>
      store.call(methods.kvScanContinueV2, { context: store.context(), scanId, maxFetchCnt })

    it('a V2 scan has an id chosen by the client and reports more rows after each full page', async () => {
      expect((await beginV2(5n)).scanId).toBe(5n)
      const first = await nextV2(5n)
      expect([keysOf(first), first.hasMore]).toEqual(['wb wc wd', true])
      const one = await nextV2(5n, 1n)
      expect([keysOf(one), one.hasMore]).toEqual(['we', true])
      const last = await nextV2(5n, 1n)
      expect([keysOf(last), last.hasMore]).toEqual(['wf', true])
      const end = await nextV2(5n)
      expect([errorName(end), keysOf(end), end.hasMore]).toEqual(['OK', '', false])
      const released = await store.call(methods.kvScanReleaseV2, { context: store.context(), scanId: 5n })
      expect(errorName(released)).toBe('OK')
      expect(errorName(await nextV2(5n))).toBe('ESCAN_NOTFOUND')
    })

    it('a V2 scan returns every row exactly once, regardless of the fetch sizes', async () => {
      const all = Array.from({ length: 20 }, (_, i) => `wm${String(i).padStart(2, '0')}`)
      await fill(all)
      await beginV2(6n, 1n)
      const seen = []
      for (let size = 1n; ; size = (size % 3n) + 1n) {
        const page = await nextV2(6n, size)
        seen.push(...page.kvs.map(({ key }) => text(key)))
        if (!page.hasMore) break
      }
      expect(seen).toEqual(['wc', 'wd', 'we', 'wf', ...all])
    })

    it('a V2 scan refuses only an id that is in use', async () => {
      await beginV2(5n)
      expect(errorName(await beginV2(5n))).toBe('EILLEGAL_PARAMTETERS')
      expect(errorName(await beginV2(0n))).toBe('OK')
      expect(errorName(await nextV2(0n))).toBe('OK')
      expect(errorName(await nextV2(5n))).toBe('OK')
    })
  })
})
