import { hashString } from '../hash'
import { illegal } from '../model'
import type { SequentialModel } from '../model'
import { describeAnswer, explains } from './answer'

export type AppendMapInput =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'append'; readonly key: string; readonly value: string }

/** The string read by a get; true for writes. */
export type AppendMapOutput = string | true

/** Appends leave traces, so a single get reveals the order of all earlier writes. */
export const appendMapModel: SequentialModel<string, AppendMapInput, AppendMapOutput> = {
  partitionOf: (input) => input.key,
  init: () => '',

  step(state, input, output) {
    switch (input.kind) {
      case 'get':
        return explains(output, state) ? state : illegal
      case 'put':
        return explains(output, true) ? input.value : illegal
      case 'append':
        return explains(output, true) ? state + input.value : illegal
    }
  },

  mayAnswer: (state, output, writes) =>
    typeof output !== 'string' ||
    output.startsWith(state) ||
    writes.some((write) => write.kind === 'put' && output.startsWith(write.value)),

  readsOnly: (input) => input.kind === 'get',
  equal: (left, right) => left === right,
  hash: hashString,
  describeState: (state) => JSON.stringify(state),

  describeOperation(input, output) {
    const answer = describeAnswer(output)
    const key = JSON.stringify(input.key)
    return input.kind === 'get'
      ? `get(${key}) → ${answer}`
      : `${input.kind}(${key}, ${JSON.stringify(input.value)}) → ${answer}`
  },
}
