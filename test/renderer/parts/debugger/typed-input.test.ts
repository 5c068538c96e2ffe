import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { encodeKey } from '#database/engine/mvcc/version-codec'
import {
  draftOfForm,
  emptyBreakpointForm,
  formOfBreakpoint,
  breakpointProblems,
} from '#renderer/parts/debugger/breakpoints/breakpoint-draft'
import { splitAtToken } from '#renderer/parts/debugger/breakpoints/condition-problem'
import { formOfKeys, keysOfForm, formatKeyScope, RAW_KEYS } from '#renderer/parts/debugger/breakpoints/key-scope'
import { fieldChanges } from '#renderer/parts/debugger/variables/json-changes'
import { findKeyMarks, encodeStoredKey } from '#renderer/parts/debugger/variables/key-marks'
import { tracedKey } from '#renderer/parts/debugger/variables/traced-key'
import { inputOfBytes } from '#renderer/ui/fields/typed-bytes'
import { parseJsonTree } from '#renderer/ui/values/json-tree'
import { datum, SomeTrace } from '#test/renderer/support/some-trace'
import type { TextOrHex } from '#tools/inspection/keys/keyspace'
import { requestJson, toBase64 } from '#tools/stepping/common/composed-request'

const bytes = (text: string) => new TextEncoder().encode(text)
const text = (typed: string) => ({ form: 'text', text: typed }) as const

describe('composed request', () => {
  it('encodes bytes as base64 in the fields of the request', () => {
    const parts = { key: bytes('k'), value: bytes('v') }
    expect(JSON.parse(requestJson('KvPut', parts))).toEqual({ kv: { key: 'aw==', value: 'dg==' } })
    expect(JSON.parse(requestJson('KvGet', parts))).toEqual({ key: 'aw==' })
    expect(JSON.parse(requestJson('KvCompareAndSet', parts))).toMatchObject({ expectValue: '' })
    expect(JSON.parse(requestJson('KvPut', { ...parts, timeToLiveMs: 5 }))).toMatchObject({ ttl: '5' })
    expect(toBase64(Uint8Array.of(0, 255))).toBe('AP8=')
  })
})

describe('key of an operation', () => {
  it('finds the key in every kind of request', () => {
    const found = (type: string, message: readonly number[]) => {
      const trace = new SomeTrace()
      trace.pass('service.validate', 1, {
        before: [datum('request', `dingodb.pb.store.${type}`, Uint8Array.from(message))],
      })
      return tracedKey(trace.stages)
    }
    const key = [...bytes('key')]
    // Two fields before the searched one.
    const head = [0x20, 0x96, 0x01, 0x12, 2, 8, 1]
    expect(found('KvGetRequest', [...head, 0x1a, 3, ...key])).toEqual(bytes('key'))
    expect(found('KvPutRequest', [...head, 0x1a, 5, 0x0a, 3, ...key])).toEqual(bytes('key'))
    expect(found('KvDeleteRangeRequest', [0x1a, 7, 0x0a, 5, 0x0a, 3, ...key])).toEqual(bytes('key'))
    expect(found('KvPutRequest', [0x1a, 200, 0x0a])).toBeUndefined()
  })

  it('highlights a key both raw and as raw engines store it', () => {
    fc.assert(
      fc.property(
        fc.uint8Array({ minLength: 1, maxLength: 40 }),
        fc.uint8Array({ maxLength: 20 }),
        fc.uint8Array({ maxLength: 20 }),
        (key, before, after) => {
          expect(encodeStoredKey(key)).toEqual(encodeKey(key))
          for (const form of [key, encodeKey(key)]) {
            const [mark] = findKeyMarks(Uint8Array.from([...before, ...form, ...after]), key)
            expect(mark).toBeDefined()
            expect(mark?.start).toBeLessThanOrEqual(before.length)
          }
        },
      ),
    )
    expect(findKeyMarks(bytes('nothing here'), bytes('key'))).toEqual([])
  })
})

describe('changed fields', () => {
  it('distinguishes changed fields from new ones', () => {
    const before = parseJsonTree('{"region": 1, "key": "a"}')
    const after = parseJsonTree('{"region": 2, "command": {"key": "a", "ts": "9"}}')
    if (before === undefined || after === undefined) throw new Error('Both are JSON.')
    expect([...fieldChanges([before], after)]).toEqual([
      ['$.region', 'changed'],
      ['$.command.ts', 'new'],
    ])
    expect(fieldChanges([], after).size).toBe(0)
  })
})

describe('breakpoint fields', () => {
  it('converts a form to a breakpoint and back', () => {
    const form = {
      ...emptyBreakpointForm(),
      stage: 'log.sync' as const,
      nodeId: 20_001,
      prefix: inputOfBytes(Uint8Array.of(0x72)),
      condition: ' index > 1 ',
    }
    const draft = draftOfForm(form, { prefixes: [Uint8Array.of(0x72)], table: undefined })
    expect(draft).toMatchObject({
      stage: 'log.sync',
      nodeId: 20_001,
      keys: { prefixes: [Uint8Array.of(0x72)] },
      condition: 'index > 1',
    })
    expect(draft.operation).toBeUndefined()
    expect(formOfBreakpoint({ ...draft, breakpointId: 'g1' })).toEqual({ ...form, condition: 'index > 1' })
  })

  it('converts keys of a table to prefixes of its partitions, and raw keys to bytes', async () => {
    const asked: unknown[] = []
    const prefixesOf = (tableId: number, text: TextOrHex) => {
      asked.push([tableId, text])
      return Promise.resolve({ tableName: 'users', prefixes: [Uint8Array.of(0x72, 1), Uint8Array.of(0x72, 2)] })
    }
    const ofTable = await keysOfForm({ tableId: 7, prefix: text('k1') }, prefixesOf)
    expect(ofTable).toEqual({
      prefixes: [Uint8Array.of(0x72, 1), Uint8Array.of(0x72, 2)],
      table: { tableId: 7, name: 'users', prefix: bytes('k1') },
    })
    expect(asked).toEqual([[7, 'k1']])
    expect(formOfKeys(ofTable)).toEqual({ tableId: 7, prefix: inputOfBytes(bytes('k1')) })
    expect(ofTable && formatKeyScope(ofTable)).toBe('users/k1…')
    const whole = await keysOfForm({ tableId: RAW_KEYS, prefix: { form: 'hex', text: ' 0x7277 ' } }, prefixesOf)
    expect(whole).toEqual({ prefixes: [Uint8Array.of(0x72, 0x77)], table: undefined })
    expect(whole && formatKeyScope(whole)).toBe('0x7277…')
    expect((await keysOfForm({ tableId: RAW_KEYS, prefix: text('w') }, prefixesOf))?.prefixes).toEqual([bytes('w')])
    expect(await keysOfForm({ tableId: RAW_KEYS, prefix: text('') }, prefixesOf)).toBeUndefined()
    expect(asked).toHaveLength(1)
    await keysOfForm(formOfKeys(ofTable), prefixesOf)
    expect(asked[1]).toEqual([7, 'k1'])
  })

  it('reports invalid fields of a breakpoint', () => {
    expect(
      [
        ...breakpointProblems({
          ...emptyBreakpointForm(),
          prefix: { form: 'hex', text: '7' },
          regionId: 0,
          hitCount: NaN,
        }),
      ].sort(),
    ).toEqual(['hitCount', 'prefix', 'regionId'])
    expect(breakpointProblems({ ...emptyBreakpointForm(), prefix: text('0x7') }).size).toBe(0)
  })

  it('highlights the error in a condition', () => {
    expect(splitAtToken("index > 10 && noode == 'x'", 14)).toEqual({
      before: 'index > 10 && ',
      at: 'noode',
      after: " == 'x'",
    })
    expect(splitAtToken('index >', 7).at).toBe('\u00a0')
  })
})
