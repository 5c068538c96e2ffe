import { create } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { MetaDraft, MetaState } from '#database/coordinator/meta/meta-state'
import { decisions, jobs } from '#database/coordinator/meta/meta-table'
import { archiveJob, type JobStatus } from '#database/coordinator/model/jobs'
import { balanceLeaders, balanceRegions } from '#database/coordinator/scheduling/balance'
import { isOnStore, type ClusterLoad, type RegionLoad, type StoreLoad } from '#database/coordinator/scheduling/decision'
import { drainLeavingStores, repairLostStores } from '#database/coordinator/scheduling/replace-replicas'
import { defaultLimits } from '#database/coordinator/scheduling/scheduling-settings'
import { findOversized, mergeSmall } from '#database/coordinator/scheduling/split-and-merge'
import { storeIdsOf, type RegionEntry } from '#database/model/region'
import { jobOf } from '#database/rpc/messages/job'
import { plainOf } from '#database/rpc/messages/plain'
import { peerOf, regionEntryOf } from '#database/rpc/messages/region'
import { PeerSchema, RegionSchema } from '#proto/dingodb/common_pb'
import { JobSchema } from '#proto/dingodb/coordinator_pb'
import { DecisionSchema } from '#proto/sandbox/scheduling_pb'

/** Changes of a region's entry and of its load. */
type Changes = Partial<RegionLoad & Pick<RegionEntry, 'range' | 'tableId' | 'peers'>>

const peersOn = (storeIds: readonly number[]) =>
  storeIds.map((storeId) => peerOf(create(PeerSchema, { storeId: BigInt(storeId) })))

function region(id: number, storeIds: readonly number[], changes: Changes = {}): RegionLoad {
  const {
    range = { start: Uint8Array.of(id), end: Uint8Array.of(id + 1) },
    tableId = 1,
    peers = peersOn(storeIds),
    ...rest
  } = changes
  return {
    region: { ...regionEntryOf(create(RegionSchema)), id, range, tableId, peers },
    leaderId: storeIds[0] ?? 0,
    obstacle: undefined,
    isHealthy: true,
    sinceMoveMs: Infinity,
    sinceResizeMs: Infinity,
    size: { bytes: 1_000, keys: 10 },
    isExample: false,
    wasSplit: true,
    startsAtSplit: true,
    ...rest,
  }
}

/** With the counts that follow from the regions. */
function load(
  regions: readonly RegionLoad[],
  stores: Readonly<Record<number, Partial<StoreLoad>>> = { 1: {}, 2: {}, 3: {}, 4: {} },
): ClusterLoad {
  return {
    regions,
    stores: Object.entries(stores).map(([key, changes]) => {
      const id = Number(key)
      return {
        id,
        isOnline: true,
        silentMs: 0,
        isLeaving: false,
        replicas: regions.filter((each) => isOnStore(each, id)).length,
        leaders: regions.filter(({ leaderId }) => leaderId === id).length,
        ...changes,
      }
    }),
  }
}

const lost = { isOnline: false, silentMs: 300_000 }
const leaving = { isLeaving: true }

describe('repair', () => {
  it.each([
    ['an online store', { 1: {}, 2: {}, 3: {}, 4: {} }, undefined],
    ['a store that is offline for less', { 1: { ...lost, silentMs: 299_999 }, 2: {}, 3: {}, 4: {} }, undefined],
    ['a lost store', { 1: lost, 2: {}, 3: {}, 4: {} }, { kind: 'move', regionId: 1, from: 1, to: 4 }],
    ['a lost store, if no other has room', { 1: {}, 2: lost, 3: {} }, undefined],
    ['a lost store, if the other is leaving', { 1: {}, 2: lost, 3: {}, 4: leaving }, undefined],
  ])('considers %s', (_, stores, change) => {
    expect(repairLostStores(load([region(1, [1, 2, 3])], stores), defaultLimits).change).toEqual(change)
  })
})

describe('drain', () => {
  it('moves a replica to the store with the fewest', () => {
    const regions = [region(1, [1, 2, 3]), region(2, [2, 3, 4])]
    const decision = drainLeavingStores(load(regions, { 1: leaving, 2: {}, 3: {}, 4: {}, 5: {} }))
    expect(decision).toMatchObject({ reason: 'store-leaving', change: { kind: 'move', regionId: 1, from: 1, to: 5 } })
  })

  it('moves only the leader if no other store has room', () => {
    const { change } = drainLeavingStores(load([region(1, [1, 2, 3])], { 1: leaving, 2: {}, 3: {} }))
    expect(change).toEqual({ kind: 'transfer', regionId: 1, from: 1, to: 2 })
  })

  it('skips regions that cannot change now, and says why', () => {
    const regions = [region(1, [1, 2, 3], { obstacle: 'being-changed' }), region(2, [1, 2, 3])]
    const decision = drainLeavingStores(load(regions, { 1: leaving, 2: {}, 3: {}, 4: {} }))
    expect(decision.change).toMatchObject({ regionId: 2 })
    expect(decision.rejections).toEqual([{ regionId: 1, reason: 'being-changed' }])
  })

  it('has nothing to do if the store is empty', () => {
    expect(drainLeavingStores(load([region(1, [2, 3, 4])], { 1: leaving, 2: {}, 3: {}, 4: {} }))).toEqual({
      reason: 'nothing-to-do',
    })
  })
})

describe('balance', () => {
  const ledBy = (...leaders: readonly number[]) =>
    leaders.map((leaderId, place) => region(place + 1, [1, 2, 3], { leaderId }))

  it.each([
    ['3, 0 and 0', ledBy(1, 1, 1), { kind: 'transfer', regionId: 1, from: 1, to: 3 }],
    ['2, 1 and 0', ledBy(1, 1, 2), { kind: 'transfer', regionId: 1, from: 1, to: 3 }],
    ['2, 1 and 1', ledBy(1, 1, 2, 3), undefined],
  ])('moves a leader if the stores lead %s regions', (_, regions, change) => {
    expect(balanceLeaders(load(regions, { 1: {}, 2: {}, 3: {} })).change).toEqual(change)
  })

  it('does not give the leadership back to a store that was just killed', () => {
    const regions = [1, 2].map((id) => region(id, [1, 2, 3], { leaderId: 2 }))
    const to = (silentMs: number) => {
      const { change } = balanceLeaders(load(regions, { 1: { silentMs }, 2: {}, 3: { leaders: 1 } }))
      return change?.kind === 'transfer' ? change.to : undefined
    }
    expect([to(2_400), to(2_600)]).toEqual([1, undefined])
  })

  it('prefers to move followers', () => {
    const regions = [region(1, [1, 2, 3]), region(2, [2, 1, 3])]
    expect(balanceRegions(load(regions)).change).toEqual({ kind: 'move', regionId: 2, from: 1, to: 4 })
  })

  it.each([
    ['has moved a moment ago', { sinceMoveMs: 59_999 }, 'changed-recently'],
    ['has a replica that is not ready', { isHealthy: false }, 'replica-not-ready'],
  ])('does not move a region that %s', (_, changes, reason) => {
    const decision = balanceRegions(load([region(1, [1, 2, 3], changes), region(2, [1, 2, 3], changes)]))
    expect(decision.change).toBeUndefined()
    expect(decision.rejections?.map((rejection) => rejection.reason)).toEqual([reason, reason])
  })

  it('ends after a limited number of changes, with a difference of at most one', () => {
    let current = load([1, 2, 3, 4, 5, 6, 7].map((id) => region(id, [1, 2, 3])))
    for (let changes = 0; ; changes += 1) {
      expect(changes).toBeLessThan(30)
      const { change } = [balanceRegions(current), balanceLeaders(current)].find((decision) => decision.change) ?? {}
      if (change === undefined) break
      const { regionId, from, to } = change as { regionId: number; from: number; to: number }
      const isMove = change.kind === 'move'
      current = load(
        current.regions.map((each) => {
          if (each.region.id !== regionId) return each
          const storeIds = storeIdsOf(each.region).map((storeId) => (isMove && storeId === from ? to : storeId))
          return region(regionId, storeIds, { leaderId: each.leaderId === from ? to : each.leaderId })
        }),
      )
    }
    const replicas = current.stores.map((store) => store.replicas)
    const leaders = current.stores.map((store) => store.leaders)
    expect(Math.max(...replicas) - Math.min(...replicas)).toBeLessThan(2)
    expect(Math.max(...leaders) - Math.min(...leaders)).toBeLessThan(2)
  })
})

describe('split', () => {
  const sized = (bytes: number, keys: number) => load([region(1, [1, 2, 3], { size: { bytes, keys } })])
  const size = defaultLimits.regionMaxSize

  it.each([
    ['HALF', size - 1, 9_000, undefined],
    ['HALF', size, 10, { reason: 'too-large', afterBytes: 0, afterKeys: 0 }],
    ['SIZE', size, 10, { reason: 'too-large', afterBytes: size / 2, afterKeys: 0 }],
    ['KEYS', 2 * size, 99_999, undefined],
    ['KEYS', 10, 100_000, { reason: 'too-many-keys', afterBytes: 0, afterKeys: 50_000 }],
  ] as const)('with the policy %s checks a region of %i bytes and %i keys', (splitPolicy, bytes, keys, expected) => {
    const decision = findOversized(sized(bytes, keys), { ...defaultLimits, splitPolicy })
    if (expected === undefined) expect(decision).toEqual({ reason: 'nothing-to-do' })
    else expect(decision).toMatchObject({ regionId: 1, ...expected })
  })

  it("leaves the SQL layer's catalogue whole, of which it finds only the first region", () => {
    const start = Uint8Array.of(0x74, 0, 0, 0, 0, 0, 0, 0, 3)
    const catalogue = { size: { bytes: 2 * size, keys: 10 }, range: { start, end: Uint8Array.of(0x75) } }
    expect(findOversized(load([region(1, [1, 2, 3], catalogue)]), defaultLimits)).toEqual({ reason: 'nothing-to-do' })
  })

  it('does not trust the size of an earlier range', () => {
    expect(findOversized(load([region(1, [1, 2, 3], { size: undefined })]), defaultLimits)).toEqual({
      reason: 'nothing-to-do',
    })
  })
})

describe('merge', () => {
  it.each<readonly [string, Changes, boolean]>([
    ['a small neighbour', {}, true],
    ['a neighbour that a user created', { wasSplit: false }, false],
    ['a neighbour that a user created, and that was split elsewhere', { startsAtSplit: false }, false],
    ['a neighbour of another table', { tableId: 2 }, false],
    ['a neighbour on other stores', { peers: peersOn([1, 2, 4]) }, false],
    ['a neighbour that was just split', { sinceResizeMs: 3_599_999 }, false],
    ['a neighbour that is being changed', { obstacle: 'being-changed' }, false],
    ['a neighbour with many keys', { size: { bytes: 1_000, keys: 20_000 } }, false],
    ['a region that is not a neighbour', { range: { start: Uint8Array.of(3), end: Uint8Array.of(4) } }, false],
  ])('considers %s', (_, changes, isMerged) => {
    const { change } = mergeSmall(load([region(1, [1, 2, 3]), region(2, [1, 2, 3], changes)]), defaultLimits)
    expect(change).toEqual(isMerged ? { kind: 'merge', regionId: 1, targetRegionId: 2 } : undefined)
  })

  it('merges regions of the example table after a minute', () => {
    const pair = (isExample: boolean) => [1, 2].map((id) => region(id, [1, 2, 3], { isExample, sinceResizeMs: 60_000 }))
    expect(mergeSmall(load(pair(true)), defaultLimits).reason).toBe('neighbours-small')
    expect(mergeSmall(load(pair(false)), defaultLimits).reason).toBe('no-region-ready')
  })

  it('keeps regions that have few keys or few bytes, but not both', () => {
    const limits = { ...defaultLimits, regionMaxSize: 1e12, splitKeysNumber: 1e12 }
    const merges = (bytes: number, keys: number) => {
      const size = { bytes, keys }
      return mergeSmall(load([region(1, [1, 2, 3], { size }), region(2, [1, 2, 3], { size })]), limits).change
    }
    const { mergeMaxSize, mergeMaxKeys } = limits
    expect(merges(mergeMaxSize, mergeMaxKeys)).toBeDefined()
    expect(merges(mergeMaxSize + 1, mergeMaxKeys)).toBeUndefined()
    expect(merges(mergeMaxSize, mergeMaxKeys + 1)).toBeUndefined()
  })
})

it.each<readonly [JobStatus, number]>([
  ['DONE', 1],
  ['FAILED', 0],
  ['CANCELLED', 0],
])('after a job has ended as %s, keeps %i decisions', (status, kept) => {
  const draft = new MetaDraft(new MetaState())
  const job = jobOf(create(JobSchema, { id: 7n }))
  draft.put(jobs, 7, job)
  draft.put(decisions, 7, plainOf(create(DecisionSchema, { id: 7n })))
  archiveJob(draft, { wallTimeMs: () => 0 }, job, status)
  expect(draft.list(decisions)).toHaveLength(kept)
})
