import type { SequentialModel } from '../model'

export type RegisterInput =
  | { readonly kind: 'read' }
  | { readonly kind: 'write'; readonly value: number }
  | { readonly kind: 'compare-and-set'; readonly expected: number; readonly replacement: number }

/** For a read, the value or null; for compare-and-set, whether the comparison succeeded; otherwise true. */
export type RegisterOutput = number | null | boolean

/** The model of a register that holds one number, or null before the first write. */
export const registerModel: SequentialModel<number | null, RegisterInput, RegisterOutput> = {
  initialState: null,

  execute(stored, input) {
    if (input.kind === 'read') return { output: stored, next: stored }
    if (input.kind === 'write') return { output: true, next: input.value }
    const matches = stored === input.expected
    return { output: matches, next: matches ? input.replacement : stored }
  },

  readsOnly: (input, output) => input.kind === 'read' || (input.kind === 'compare-and-set' && output === false),
}
