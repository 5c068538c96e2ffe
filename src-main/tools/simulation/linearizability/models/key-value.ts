import { hashString } from '../hash'
import { illegal } from '../model'
import type { SequentialModel } from '../model'
import { describeAnswer, describeValue, explains } from './answer'

/** Null means that the key does not exist. */
export type KeyValueInput =
  | { readonly kind: 'get'; readonly key: string; readonly isScanned?: boolean }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'delete'; readonly key: string }
  /** As in DingoDB, null as `expected` also matches an empty value. Null as `replacement` deletes. */
  | {
      readonly kind: 'compare-and-set'
      readonly key: string
      readonly expected: string | null
      readonly replacement: string | null
      /** Whether the operation was sent as put-if-absent, which keeps an empty value. */
      readonly isInsert?: boolean
    }

/** For a get, the value or null; for compare-and-set, whether the comparison succeeded; otherwise true. */
export type KeyValueOutput = string | null | boolean

/** The model of a key-value store. Each key is a partition of the history, and is checked alone. */
export const keyValueModel: SequentialModel<string | null, KeyValueInput, KeyValueOutput> = {
  partitionOf: (input) => input.key,
  init: () => null,

  step(state, input, output) {
    switch (input.kind) {
      case 'get':
        return explains(output, state) ? state : illegal
      case 'put':
        return explains(output, true) ? input.value : illegal
      case 'delete':
        return explains(output, true) ? null : illegal
      case 'compare-and-set': {
        const matches = input.isInsert === true ? state === null : (state ?? '') === (input.expected ?? '')
        if (!matches) return explains(output, false) ? state : illegal
        return explains(output, true) ? input.replacement : illegal
      }
    }
  },

  readsOnly: (input, output) => input.kind === 'get' || output === false,
  equal: (left, right) => left === right,
  hash: (state) => (state === null ? 0 : hashString(state)),
  describeState: describeValue,

  describeOperation(input, output) {
    const key = JSON.stringify(input.key)
    const answer = describeAnswer(output)
    switch (input.kind) {
      case 'get':
        return `${input.isScanned === true ? 'scan' : 'get'}(${key}) → ${answer}`
      case 'put':
        return `put(${key}, ${describeValue(input.value)}) → ${answer}`
      case 'delete':
        return `delete(${key}) → ${answer}`
      case 'compare-and-set': {
        const { expected, replacement } = input
        return `compareAndSet(${key}, ${describeValue(expected)}, ${describeValue(replacement)}) → ${answer}`
      }
    }
  },
}
