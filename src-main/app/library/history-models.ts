import { SandboxError } from '#base/errors/sandbox-error'
import { appendMapModel } from '#tools/simulation/linearizability/models/append-map'
import { keyValueModel } from '#tools/simulation/linearizability/models/key-value'
import { registerModel } from '#tools/simulation/linearizability/models/register'
import type { CounterCall, Model, Models } from './history-types'
import { showValue } from './history-values'

const COMPARED_KINDS = new Set(['get', 'read', 'compare-and-set'])

const counterModel: Model<number, CounterCall> = {
  initialState: 0,
  execute: (sum, input) => ({ output: sum, next: input.kind === 'add' ? sum + input.amount : sum }),
  readsOnly: (input) => input.kind === 'get',
}

const key = 'string'

/** The ready models for `createHistory`. */
export const models: Models = {
  keyValue: forUsers(keyValueModel, {
    get: { key },
    put: { key, value: 'string' },
    delete: { key },
    'compare-and-set': { key, expected: 'string or null', replacement: 'string or null' },
  }),
  register: forUsers(registerModel, {
    read: {},
    write: { value: 'number' },
    'compare-and-set': { expected: 'number', replacement: 'number' },
  }),
  appendMap: forUsers(appendMapModel, {
    get: { key },
    put: { key, value: 'string' },
    append: { key, value: 'string' },
  }),
  counter: forUsers(counterModel, { get: {}, add: { amount: 'number' } }),
}

/**
 * Lets a model refuse a mistyped call, which it would take for another, and accept any result of a plain write.
 * @param kinds the type of each field, for each kind of call
 */
function forUsers<State, Input extends { readonly kind: string }>(
  model: Model<State, Input>,
  kinds: Record<Input['kind'], Record<string, string>>,
): Model<State, Input> {
  const fieldsByKind = new Map<unknown, Record<string, string>>(Object.entries(kinds))
  return {
    ...model,
    execute(state, input) {
      const { output, next } = model.execute(state, input)
      return COMPARED_KINDS.has(input.kind) ? { output, next } : { next }
    },
    // The check asks for the partition once for each call, before it executes any.
    partitionOf(input) {
      const given: Readonly<Record<string, unknown>> = { ...input }
      const refuse = (advice: string) =>
        new SandboxError('INVALID_ARGUMENT', `The model does not know the call ${showValue(input)}. ${advice}`)
      const fields = fieldsByKind.get(given['kind'])
      if (fields === undefined) throw refuse(`Its kind must be one of: ${Object.keys(kinds).join(', ')}.`)
      for (const [name, type] of Object.entries(fields)) {
        const actual = given[name] === null ? 'null' : typeof given[name]
        if (!type.split(' or ').includes(actual)) throw refuse(`Its ${name} must be a ${type}.`)
      }
      return model.partitionOf?.(input) ?? ''
    },
  }
}
