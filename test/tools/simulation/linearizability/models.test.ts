import { describe, expect, test } from 'vitest'
import { illegal, unknownOutput } from '../../../../src-main/tools/simulation/linearizability/model'
import { appendMapModel } from '../../../../src-main/tools/simulation/linearizability/models/append-map'
import { keyValueModel } from '../../../../src-main/tools/simulation/linearizability/models/key-value'
import { registerModel } from './models/register'

describe('the register', () => {
  test('the register model accepts exactly one answer to each request', () => {
    const swap = { kind: 'compare-and-set', expected: 1, replacement: 2 } as const
    expect(registerModel.step(1, { kind: 'read' }, 1)).toBe(1)
    expect(registerModel.step(1, { kind: 'read' }, null)).toBe(illegal)
    expect(registerModel.step(1, { kind: 'write', value: 3 }, true)).toBe(3)
    expect(registerModel.step(1, swap, true)).toBe(2)
    expect(registerModel.step(1, swap, false)).toBe(illegal)
    expect(registerModel.step(3, swap, false)).toBe(3)
    expect(registerModel.step(null, swap, true)).toBe(illegal)
    expect(registerModel.step(3, swap, unknownOutput)).toBe(3)
  })
})

describe('the key-value store', () => {
  const put = { kind: 'put', key: 'k', value: 'v' } as const
  const compareAndSet = { kind: 'compare-and-set', key: 'k', expected: null, replacement: 'v' } as const
  const putIfAbsent = { ...compareAndSet, isInsert: true }

  test('the key-value model accepts exactly one answer to each request', () => {
    expect(keyValueModel.step(null, { kind: 'get', key: 'k' }, null)).toBe(null)
    expect(keyValueModel.step('v', { kind: 'get', key: 'k' }, null)).toBe(illegal)
    expect(keyValueModel.step(null, put, true)).toBe('v')
    expect(keyValueModel.step('v', { kind: 'delete', key: 'k' }, true)).toBe(null)
    expect(keyValueModel.step(null, putIfAbsent, true)).toBe('v')
    expect(keyValueModel.step('w', putIfAbsent, false)).toBe('w')
    expect(keyValueModel.step('w', putIfAbsent, true)).toBe(illegal)
    expect(keyValueModel.step('', putIfAbsent, unknownOutput)).toBe('')
    expect(keyValueModel.step('', compareAndSet, true)).toBe('v')
    expect(keyValueModel.step('', compareAndSet, false)).toBe(illegal)
  })

  test('the key-value model describes states and operations for display', () => {
    expect(keyValueModel.describeState(null)).toBe('nothing')
    expect(keyValueModel.describeOperation({ kind: 'get', key: 'k' }, null)).toBe('get("k") → nothing')
    expect(keyValueModel.describeOperation(put, unknownOutput)).toBe('put("k", "v") → unknown')
    expect(keyValueModel.describeOperation(putIfAbsent, false)).toBe('compareAndSet("k", nothing, "v") → not equal')
  })
})

describe('the map of appended strings', () => {
  test('the append map model accepts exactly one answer to each request', () => {
    expect(appendMapModel.step('', { kind: 'get', key: 'k' }, '')).toBe('')
    expect(appendMapModel.step('a', { kind: 'append', key: 'k', value: 'b' }, true)).toBe('ab')
    expect(appendMapModel.step('a', { kind: 'put', key: 'k', value: 'b' }, unknownOutput)).toBe('b')
    expect(appendMapModel.step('ab', { kind: 'get', key: 'k' }, 'ba')).toBe(illegal)
  })
})
