import { expect, it } from 'vitest'
import { BoundedLog } from '#app/session/bounded-log'
import type { LiveChange } from '#app/session/live-entry'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'

const replica = (storeId: number, lastIndex: number, regionId = 1) =>
  ({ regionId, storeId, lastIndex }) as ReplicaMoment
const states = (...replicas: ReplicaMoment[]): LiveChange => ({ kind: 'replicas', replicas })
const request = (traceId: string, stages: readonly number[], isPaused = false) =>
  ({
    kind: 'request',
    request: { summary: { traceId }, stages, pauses: isPaused ? [{}] : [] },
  }) as unknown as LiveChange
const cluster = (state: string, fault?: object) =>
  ({ kind: 'cluster', cluster: { nodes: [{ nodeId: 1, state }] }, fault }) as unknown as LiveChange
const filler = (length: number) => Array.from({ length }, (): LiveChange => ({ kind: 'quiet', upTo: 0 }))

function logOf(changes: readonly LiveChange[]): BoundedLog {
  const log = new BoundedLog('log')
  for (const change of changes) log.append(change, 1)
  return log
}

/** Returns what a new page reads, without the filler, the positions and the times. */
const changesIn = (log: BoundedLog) =>
  log
    .read(undefined)
    .entries.filter(({ kind }) => kind !== 'quiet')
    .map((entry) => ({ ...entry, position: undefined, atMs: undefined }))

it('returns the entries after a known position, or all if it was dropped or belongs to another log', () => {
  const log = logOf(filler(5_000))
  expect(log.read({ logId: 'log', after: 4_999 })).toMatchObject({ after: 4_999, entries: [{ position: 5_000 }] })
  const droppedUpTo = log.read(undefined).entries[0]?.position ?? 0
  expect(log.read({ logId: 'log', after: droppedUpTo }).after).toBe(droppedUpTo)
  expect(log.read({ logId: 'log', after: droppedUpTo - 1 }).after).toBe(0)
  expect(log.read({ logId: 'other', after: 4_999 }).after).toBe(0)
})

it('joins states of replicas that follow each other, but sends only the new ones', () => {
  const log = logOf([states(replica(1, 1), replica(2, 1))])
  expect(log.append(states(replica(1, 2)), 1)).toMatchObject({ after: 1, entries: [states(replica(1, 2))] })
  expect(changesIn(log)).toEqual([states(replica(1, 2), replica(2, 1))])
})

it('stays bounded, and keeps fewer entries if they have many stages', () => {
  expect(logOf(filler(20_000)).read(undefined).entries.length).toBeLessThanOrEqual(4_000)
  const stages = Array.from({ length: 100 }, (_, at) => at)
  const { length } = changesIn(logOf(Array.from({ length: 2_000 }, (_, at) => request(`a${at}`, stages))))
  expect(length).toBeGreaterThanOrEqual(200)
  expect(length).toBeLessThanOrEqual(400)
})

it('replaces dropped entries by the state that they led to, without their votes and faults', () => {
  const lesson = { kind: 'lesson', lesson: { lessonId: 'a' } } as LiveChange
  const log = logOf([
    cluster('running'),
    states(replica(1, 1), replica(2, 1), replica(1, 1, 2), replica(1, 1, 3)),
    { kind: 'raft', replica: { ...replica(1, 2), event: { kind: 'elected' } } },
    { kind: 'unknown', storeId: 2 },
    { kind: 'unknown', regionId: 2 },
    cluster('killed', { id: 1 }),
    lesson,
    ...filler(10_000),
  ])
  expect(changesIn(log)).toEqual([states(replica(1, 2), replica(1, 1, 3)), cluster('killed'), lesson])
})

it('keeps all stages of a request that is paused or has later entries, and forgets the other requests', () => {
  const log = logOf([
    request('paused', [1], true),
    request('paused', [2], true),
    request('finished', [1], true),
    request('finished', [2]),
    request('continued', [1]),
    ...filler(3_000),
    request('continued', [2]),
    ...filler(1_000),
  ])
  expect(changesIn(log)).toEqual([
    states(),
    request('paused', [1, 2], true),
    request('continued', [1]),
    request('continued', [2]),
  ])
  expect(['paused', 'finished', 'continued'].map((traceId) => log.hasRequest(traceId))).toEqual([true, false, true])
})
