import { describe, expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { ANSWER_TIMEOUT_MS, GuardedEngine, type GuardedEngineOptions } from '#database/engine/added/guarded-engine'
import { newReplica } from '#database/model/replica'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { NO_DEFINITION } from '#database/rpc/messages/region'
import { noProbe } from '#database/tracing/trace-probe'
import { loadTemplate, WRITE, type Edits } from '#test/tools/workbench/upper/planted-engines'

const regionOf = (id: number) =>
  newReplica({ ...NO_DEFINITION, id, range: { start: Uint8Array.of(id), end: Uint8Array.of(id + 1) } })
const inRegionOne = (code: string): Edits => [[WRITE, `if (context.regionId === 1) { ${code} }; $&`]]
const HANG = 'await new Promise(() => {})'

/** Starts a changed template with the regions 1 and 2. */
async function start(edits: Edits, overrides: Partial<GuardedEngineOptions> = {}) {
  const clock = new SimulatedClock()
  const engine = new GuardedEngine({
    name: 'mine',
    loaded: await loadTemplate(edits),
    clock,
    storeId: 1,
    rawEngine: RawMemEngine.withoutDisk(['meta']),
    timestamps: { next: (after) => after + 1n, fresh: async () => 1n },
    probe: noProbe,
    onFailure: () => undefined,
    ...overrides,
  })
  for (const id of [1, 2]) await engine.addRegion(regionOf(id), undefined)
  /** Returns `ok`, the error, or `waiting` if there is no answer long after the time limit. */
  const settle = async (call: Promise<unknown>) => {
    let outcome = 'waiting'
    call.then(
      () => (outcome = 'ok'),
      (error: Error) => (outcome = error.message),
    )
    await clock.advance(3 * ANSWER_TIMEOUT_MS)
    return outcome
  }
  const put = (regionId: number) => {
    const entries = [{ key: Uint8Array.of(regionId, 1), value: Uint8Array.of(1) }]
    return settle(engine.asyncWrite({ regionId, epoch: NO_DEFINITION.epoch }, { kind: 'put', entries }))
  }
  const countRows = async () => (await engine.rawEngine.iterate().nextPage()).length
  return { engine, clock, settle, put, countRows }
}

describe('an added Engine', () => {
  it.each([
    ['throws', "throw new Error('boom')", 'asyncWrite threw "Error: boom"'],
    ['throws something without a text', 'throw Object.create(null)', 'asyncWrite threw'],
    ['never answers', HANG, 'asyncWrite has not answered for 5 seconds'],
    ['deletes the keys of others', 'batch.deleteRange({})', 'keys outside the regions'],
    ['changes the records of others', "batch.delete(Uint8Array.of(77), 'meta')", 'keys outside the regions'],
    ['closes the raw engine', 'await rawEngine.close()', 'must not close'],
    ['answers with the wrong type', 'return { ts: 1 }', 'asyncWrite did not return'],
  ])('fails only the region in which it %s, which can still be deleted', async (_, code, message) => {
    const { engine, put, settle } = await start(inRegionOne(code))
    expect([await put(1), await put(2)]).toEqual([expect.stringContaining(message), 'ok'])
    expect([1, 2].map((id) => engine.status(id)?.raftState)).toEqual(['STATE_ERROR', 'STATE_LEADER'])
    expect(engine.failures).toHaveLength(1)
    expect(await settle(engine.removeRegion(1).then(() => engine.deleteData(regionOf(1))))).toBe('ok')
    expect(engine.failures).toEqual([])
    expect(await settle(engine.close())).toBe('ok')
  })

  it.each([
    ['createEngine throws', 'const regions =', "throw new Error('boom'); $&", 'createEngine threw'],
    ['a method is missing', 'deleteData:', 'deleteDate:', 'lacks deleteData'],
    ['addRegion throws', 'regions.set(', 'regions.sett(', 'addRegion threw'],
  ])('lets its store start if %s', async (_, before, after, message) => {
    const { put } = await start([[before, after]])
    expect(await put(1)).toContain(message)
  })

  it('fails if it keeps calling the store without answering', async () => {
    const timestamps = { next: () => 1n, fresh: (): Promise<bigint> => clock.sleep(7).then(() => 1n) }
    const { put, clock } = await start(inRegionOne('for (;;) await timestamps.fresh()'), { timestamps })
    expect(await put(1)).toContain('has not answered')
  })

  it('finishes its writes before their region is deleted', async () => {
    const timestamps = { next: (): Promise<bigint> => clock.sleep(50).then(() => 1n), fresh: async () => 1n }
    const { engine, put, clock, countRows } = await start([], { timestamps })
    const deleted = clock
      .sleep(10)
      .then(() => engine.removeRegion(1))
      .then(() => engine.deleteData(regionOf(1)))
    expect(await put(1)).toBe('ok')
    await deleted
    expect(await countRows()).toBe(0)
  })

  it('is not blamed while it waits for the store', async () => {
    const never = () => new Promise<bigint>(() => undefined)
    const { put } = await start([], { timestamps: { next: never, fresh: never } })
    expect(await put(1)).toBe('waiting')
  })

  it('is not blamed while a request is paused', async () => {
    const { put } = await start(inRegionOne(HANG), { probe: { ...noProbe, hasPauses: true } })
    expect(await put(1)).toBe('waiting')
  })

  it('keeps its rows while it is not loaded, until their region is deleted', async () => {
    const first = await start([])
    for (const id of [1, 2]) await first.put(id)
    const { engine, put, countRows } = await start([], { loaded: undefined, rawEngine: first.engine.rawEngine })
    expect([await put(1), await countRows()]).toEqual([expect.stringContaining('mine is not loaded'), 2])
    await engine.removeRegion(1)
    await engine.deleteData(regionOf(1))
    expect(await countRows()).toBe(1)
  })
})
