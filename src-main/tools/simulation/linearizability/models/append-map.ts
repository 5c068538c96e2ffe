import type { SequentialModel } from '../model'

export type AppendMapInput =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'append'; readonly key: string; readonly value: string }

/** The string read by a get; true for writes. */
export type AppendMapOutput = string | true

/** The model of a map of strings with get, put and append. One get reveals the order of the appends before it. */
export const appendMapModel: SequentialModel<string, AppendMapInput, AppendMapOutput> = {
  partitionOf: (input) => input.key,
  initialState: '',

  execute(text, input) {
    if (input.kind === 'get') return { output: text, next: text }
    return { output: true, next: input.kind === 'append' ? text + input.value : input.value }
  },

  mayAnswer: (state, output, writes) =>
    typeof output !== 'string' ||
    output.startsWith(state) ||
    writes.some((write) => write.kind === 'put' && output.startsWith(write.value)),

  readsOnly: (input) => input.kind === 'get',
}
