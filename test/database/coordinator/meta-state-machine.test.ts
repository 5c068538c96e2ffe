import { create } from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import { describe, expect, it } from 'vitest'
import { MetaDraft, MetaState } from '#database/coordinator/meta/meta-state'
import { MetaStateMachine } from '#database/coordinator/meta/meta-state-machine'
import { clusterFlags, idEpochs, metaKey, parseMetaKey, regions, schemas } from '#database/coordinator/meta/meta-table'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import { ClusterFlagsSchema } from '#proto/sandbox/coordinator_meta_pb'

const membership = { voters: [1, 2, 3], oldVoters: [], learners: [4] }
const clock = { atEndOfTurn: (callback: () => void) => void setImmediate(callback) }
const entry = (index: number, data: Uint8Array, term = 1) => ({ index, term, type: 'command', data }) as const

function openEngine(): Promise<RawMemEngine> {
  return RawMemEngine.open({ columnFamilies: ['meta'] })
}

/** An increment that adds a schema. */
function addSchema(
  machine: MetaStateMachine,
  id: number,
  baseIndex = machine.lastIncrementIndex,
  term = 1,
): Promise<Uint8Array> {
  const draft = new MetaDraft(machine.state)
  draft.put(schemas, id, { id, name: `schema ${id}`, tenantId: 0 })
  draft.bumpEpochs()
  return draft.toIncrement(term, baseIndex, clock)
}

describe('the metadata state machine', () => {
  it('keeps rows and applied index together in the raw engine', async () => {
    const engine = await openEngine()
    const machine = await MetaStateMachine.open(engine, clock)
    await machine.onApply({ entries: [entry(2, await addSchema(machine, 1_001))], membership })
    await machine.onApply({ entries: [entry(3, new Uint8Array(0))], membership })
    const reopened = await MetaStateMachine.open(engine, clock)
    expect(reopened.applied).toEqual({ last: { index: 3, term: 1 }, membership })
    expect(reopened.lastIncrementIndex).toBe(2)
    expect(reopened.state.get(schemas, 1_001)?.name).toBe('schema 1001')
    expect(reopened.state.get(idEpochs, IdEpochType.EPOCH_SCHEMA)?.value).toBe(1n)
    expect(await engine.get(new TextEncoder().encode('SCHEMA__1001'), { columnFamily: 'meta' })).toBeDefined()
  })

  it('refuses an increment that was computed on something else, and nothing of it takes effect', async () => {
    const machine = await MetaStateMachine.open(await openEngine(), clock)
    const first = await addSchema(machine, 1_001)
    const second = await addSchema(machine, 1_002)
    const results = await machine.onApply({ entries: [entry(2, first), entry(3, second)], membership })
    expect(results).toEqual(['applied', 'stale'])
    expect(machine.state.list(schemas).map(({ id }) => id)).toEqual([1_001])
    const ofOldTerm = await addSchema(machine, 1_003, machine.lastIncrementIndex, 1)
    expect(await machine.onApply({ entries: [entry(4, ofOldTerm, 2)], membership })).toEqual(['stale'])
    expect(machine.applied.last).toEqual({ index: 4, term: 2 })
  })

  it('is the same on another coordinator after a snapshot, and continues from there', async () => {
    const source = await MetaStateMachine.open(await openEngine(), clock)
    for (let index = 2; index < 50; index += 1) {
      await source.onApply({ entries: [entry(index, await addSchema(source, 1_000 + index))], membership })
    }
    const snapshot = await source.createSnapshot()
    const next = await addSchema(source, 2_000)
    await source.onApply({ entries: [entry(50, next)], membership })

    const engine = await openEngine()
    const copy = await MetaStateMachine.open(engine, clock)
    await copy.onApply({ entries: [entry(2, await addSchema(copy, 999))], membership })
    await copy.restoreSnapshot(snapshot.applied, snapshot.read())
    await snapshot.close()
    expect(copy.applied.last.index).toBe(49)
    expect(copy.state.get(schemas, 999)).toBeUndefined()
    expect(await copy.onApply({ entries: [entry(50, next)], membership })).toEqual(['applied'])
    expect(copy.state.list(schemas)).toEqual(source.state.list(schemas))
    const reopened = await MetaStateMachine.open(engine, clock)
    expect(reopened.state.list(schemas)).toEqual(source.state.list(schemas))
  })

  it('stops at a table that it does not know', async () => {
    const machine = await MetaStateMachine.open(await openEngine(), clock)
    const increment = await addSchema(machine, 1_001)
    const text = Buffer.from(increment).toString('latin1').replace('SCHEMA_', 'UNKNOWN')
    await expect(
      machine.onApply({ entries: [entry(2, Buffer.from(text, 'latin1'))], membership }),
    ).rejects.toMatchObject({
      code: 'INTERNAL',
    })
  })

  it('names keys as DingoDB does', () => {
    expect(new TextDecoder().decode(metaKey(regions.prefix, 1_001))).toBe('REGION__1001')
    expect(parseMetaKey(metaKey(regions.prefix, 1_001))).toEqual({ table: regions, key: 1_001 })
    expect(parseMetaKey(new TextEncoder().encode('APPLIED'))).toBeUndefined()
  })
})

describe('a draft', () => {
  it('shows what is planned on top of what is applied, and takes nothing over that failed', async () => {
    const machine = await MetaStateMachine.open(await openEngine(), clock)
    await machine.onApply({ entries: [entry(2, await addSchema(machine, 1_001))], membership })
    const outer = new MetaDraft(machine.state)
    const inner = new MetaDraft(outer)
    inner.delete(schemas, 1_001)
    inner.put(schemas, 1_000, { id: 1_000, name: 'a', tenantId: 0 })
    expect(inner.list(schemas).map(({ id }) => id)).toEqual([1_000])
    expect(outer.isEmpty).toBe(true)
    outer.merge(inner)
    expect(outer.get(schemas, 1_001)).toBeUndefined()
    expect(machine.state.get(schemas, 1_001)).toBeDefined()
  })
})

it.each([
  [
    'cannot be decoded',
    { $unknown: [{ no: 99, wireType: WireType.StartGroup, data: new Uint8Array() }] },
    /cannot store/,
  ],
  ['would fill a response', { forceReadOnlyReason: 'a'.repeat(5_000_000) }, /store at most/],
])('makes no log entry of a row that %s', async (_what, fields, message) => {
  const draft = new MetaDraft(new MetaState())
  draft.put(clusterFlags, 0, { ...create(ClusterFlagsSchema), ...fields })
  await expect(draft.toIncrement(1, 0, clock)).rejects.toThrow(message)
})
