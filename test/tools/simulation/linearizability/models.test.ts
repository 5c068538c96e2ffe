import { describe, expect, test } from 'vitest'
import { appendMapModel } from '#tools/simulation/linearizability/models/append-map'
import { keyValueModel, formatKeyValueOperation } from '#tools/simulation/linearizability/models/key-value'
import { registerModel } from '#tools/simulation/linearizability/models/register'

describe('the register', () => {
  test('the register model returns the answer and the next state for each request', () => {
    const swap = { kind: 'compare-and-set', expected: 1, replacement: 2 } as const
    expect(registerModel.execute(1, { kind: 'read' })).toEqual({ output: 1, next: 1 })
    expect(registerModel.execute(1, { kind: 'write', value: 3 })).toEqual({ output: true, next: 3 })
    expect(registerModel.execute(1, swap)).toEqual({ output: true, next: 2 })
    expect(registerModel.execute(3, swap)).toEqual({ output: false, next: 3 })
    expect(registerModel.execute(null, swap)).toEqual({ output: false, next: null })
  })
})

describe('the key-value store', () => {
  const put = { kind: 'put', key: 'k', value: 'v' } as const
  const compareAndSet = { kind: 'compare-and-set', key: 'k', expected: null, replacement: 'v' } as const
  const putIfAbsent = { ...compareAndSet, isInsert: true }

  test('the key-value model returns the answer and the next state for each request', () => {
    expect(keyValueModel.execute(null, { kind: 'get', key: 'k' })).toEqual({ output: null, next: null })
    expect(keyValueModel.execute('v', { kind: 'get', key: 'k' })).toEqual({ output: 'v', next: 'v' })
    expect(keyValueModel.execute(null, put)).toEqual({ output: true, next: 'v' })
    expect(keyValueModel.execute('v', { kind: 'delete', key: 'k' })).toEqual({ output: true, next: null })
    expect(keyValueModel.execute(null, putIfAbsent)).toEqual({ output: true, next: 'v' })
    expect(keyValueModel.execute('w', putIfAbsent)).toEqual({ output: false, next: 'w' })
    expect(keyValueModel.execute('', putIfAbsent)).toEqual({ output: false, next: '' })
    expect(keyValueModel.execute('', compareAndSet)).toEqual({ output: true, next: 'v' })
  })

  test('formats key-value operations for display', () => {
    const open = { client: 'a', calledAt: 1, outcome: 'unknown' } as const
    const known = { ...open, returnedAt: 2, outcome: 'known' } as const
    expect(formatKeyValueOperation({ ...known, input: { kind: 'get', key: 'k' }, output: null })).toBe(
      'get("k") → nothing',
    )
    expect(formatKeyValueOperation({ ...open, input: put })).toBe('put("k", "v") → unknown')
    expect(formatKeyValueOperation({ ...known, input: putIfAbsent, output: false })).toBe(
      'compareAndSet("k", nothing, "v") → not equal',
    )
  })
})

describe('the map of appended strings', () => {
  test('the append map model returns the answer and the next state for each request', () => {
    expect(appendMapModel.execute('', { kind: 'get', key: 'k' })).toEqual({ output: '', next: '' })
    expect(appendMapModel.execute('a', { kind: 'append', key: 'k', value: 'b' })).toEqual({ output: true, next: 'ab' })
    expect(appendMapModel.execute('a', { kind: 'put', key: 'k', value: 'b' })).toEqual({ output: true, next: 'b' })
    expect(appendMapModel.execute('ab', { kind: 'get', key: 'k' })).toEqual({ output: 'ab', next: 'ab' })
  })
})
