import { mixBits } from '../../../../../src-main/base/bytes/murmur-hash'
import { illegal } from '../../../../../src-main/tools/simulation/linearizability/model'
import type { SequentialModel } from '../../../../../src-main/tools/simulation/linearizability/model'
import {
  describeAnswer,
  describeValue,
  explains,
} from '../../../../../src-main/tools/simulation/linearizability/models/answer'

export type RegisterInput =
  | { readonly kind: 'read' }
  | { readonly kind: 'write'; readonly value: number }
  | { readonly kind: 'compare-and-set'; readonly expected: number; readonly replacement: number }

/** For a read, the value or null; for compare-and-set, whether the comparison succeeded; otherwise true. */
export type RegisterOutput = number | null | boolean

/** 32-bit integers; initially null. */
export const registerModel: SequentialModel<number | null, RegisterInput, RegisterOutput> = {
  init: () => null,

  step(state, input, output) {
    switch (input.kind) {
      case 'read':
        return explains(output, state) ? state : illegal
      case 'write':
        return explains(output, true) ? input.value : illegal
      case 'compare-and-set':
        if (state !== input.expected) return explains(output, false) ? state : illegal
        return explains(output, true) ? input.replacement : illegal
    }
  },

  readsOnly: (input, output) => input.kind === 'read' || (input.kind === 'compare-and-set' && output === false),
  equal: (left, right) => left === right,
  hash: (state) => (state === null ? 0 : mixBits(state + 1)),
  describeState: describeValue,

  describeOperation(input, output) {
    const answer = describeAnswer(output)
    switch (input.kind) {
      case 'read':
        return `read() → ${answer}`
      case 'write':
        return `write(${String(input.value)}) → ${answer}`
      case 'compare-and-set':
        return `compareAndSet(${String(input.expected)}, ${String(input.replacement)}) → ${answer}`
    }
  },
}
