import fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkHistory } from '#tools/simulation/linearizability/check'
import { hashState } from '#tools/simulation/linearizability/hash'
import type { ModelValue, SequentialModel } from '#tools/simulation/linearizability/model'
import {
  appendMapModel,
  type AppendMapInput,
  type AppendMapOutput,
} from '#tools/simulation/linearizability/models/append-map'
import {
  keyValueModel,
  type KeyValueInput,
  type KeyValueOutput,
} from '#tools/simulation/linearizability/models/key-value'
import {
  registerModel,
  type RegisterInput,
  type RegisterOutput,
} from '#tools/simulation/linearizability/models/register'
import type { ClientOperation } from '#tools/simulation/linearizability/operation'
import { isExplained, isLinearizableByDefinition, keepsToRealTime } from './brute-force'

/** A model with random requests and answers: only a few values, so that they collide. */
interface Subject<State extends ModelValue, Input, Output extends ModelValue> {
  readonly model: SequentialModel<State, Input, Output>
  readonly input: fc.Arbitrary<Input>
  readonly outputs: readonly Output[]
}

const text = fc.constantFrom('a', 'b')
const nullableText = fc.constantFrom('a', 'b', null)

function registerOf(...values: number[]): Subject<number | null, RegisterInput, RegisterOutput> {
  const value = fc.constantFrom(...values)
  return {
    model: registerModel,
    input: fc.oneof(
      fc.constant({ kind: 'read' } as const),
      fc.record({ kind: fc.constant('write' as const), value }),
      fc.record({ kind: fc.constant('compare-and-set' as const), expected: value, replacement: value }),
    ),
    outputs: [null, ...values, true, false],
  }
}

const register = registerOf(1, 2)

const keyValue = (keys: readonly string[]): Subject<string | null, KeyValueInput, KeyValueOutput> => {
  const key = fc.constantFrom(...keys)
  return {
    model: keyValueModel,
    input: fc.oneof(
      fc.record({ kind: fc.constant('get' as const), key }),
      fc.record({ kind: fc.constant('put' as const), key, value: text }),
      fc.record({ kind: fc.constant('delete' as const), key }),
      fc.record({
        kind: fc.constant('compare-and-set' as const),
        key,
        expected: nullableText,
        replacement: nullableText,
      }),
    ),
    outputs: [null, 'a', 'b', true, false],
  }
}

const appendMap: Subject<string, AppendMapInput, AppendMapOutput> = {
  model: appendMapModel,
  input: fc.oneof(
    fc.record({ kind: fc.constant('get' as const), key: fc.constant('k') }),
    fc.record({ kind: fc.constantFrom('put' as const, 'append' as const), key: fc.constant('k'), value: text }),
  ),
  outputs: ['', 'a', 'b', 'ab', 'ba', true],
}

/**
 * A history of a sequential execution: operation i takes effect at time i, between its call and return. Some clients
 * get no answer, and some of those operations never take effect.
 */
function realHistory<State extends ModelValue, Input, Output extends ModelValue>(
  subject: Subject<State, Input, Output>,
  maxLength: number,
): fc.Arbitrary<Array<ClientOperation<Input, Output>>> {
  const span = fc.double({ min: 0, max: 4, noNaN: true })
  const fate = fc.constantFrom('answered', 'answered', 'answered', 'lost after its effect', 'lost before its effect')
  const drawn = fc.record({ input: subject.input, before: span, after: span, fate })
  return fc.array(drawn, { maxLength, size: 'max' }).map((steps) => {
    const states = new Map<string, State>()
    return steps.map(({ input, before, after, fate }, moment): ClientOperation<Input, Output> => {
      const part = subject.model.partitionOf?.(input) ?? ''
      const state = states.get(part) ?? subject.model.initialState
      const base = { client: String(moment), input, calledAt: moment - before }
      const { output, next } = subject.model.execute(state, input)
      if (fate !== 'lost before its effect') states.set(part, next)
      if (fate !== 'answered') return { ...base, outcome: 'unknown' }
      return { ...base, outcome: 'known', output, returnedAt: moment + after }
    })
  })
}

/** The same with some answers replaced, by correct or wrong ones. */
function mutatedHistory<State extends ModelValue, Input, Output extends ModelValue>(
  subject: Subject<State, Input, Output>,
  maxLength: number,
): fc.Arbitrary<Array<ClientOperation<Input, Output>>> {
  const mutation = fc.option(fc.constantFrom(...subject.outputs), { freq: 2, nil: undefined })
  const mutations = fc.array(mutation, { minLength: maxLength, maxLength })
  return fc.tuple(realHistory(subject, maxLength), mutations).map(([operations, outputs]) =>
    operations.map((operation, index) => {
      const output = outputs[index]
      return operation.outcome === 'unknown' || output === undefined ? operation : { ...operation, output }
    }),
  )
}

function expectSound<State extends ModelValue, Input, Output extends ModelValue>(
  model: SequentialModel<State, Input, Output>,
  linearization: ReadonlyArray<ClientOperation<Input, Output>>,
  mustHold: ReadonlyArray<ClientOperation<Input, Output>>,
) {
  expect(new Set(linearization).size).toBe(linearization.length)
  expect(keepsToRealTime(linearization)).toBe(true)
  expect(isExplained(model, linearization)).toBe(true)
  expect(linearization).toEqual(expect.arrayContaining([...mustHold]))
}

function acceptsReal<State extends ModelValue, Input, Output extends ModelValue>(
  subject: Subject<State, Input, Output>,
) {
  fc.assert(
    fc.property(realHistory(subject, 200), (operations) => {
      const { verdict, partitions } = checkHistory(subject.model, operations)
      expect(verdict).toBe('linearizable')
      expect(partitions.flatMap((each) => each.operations).length).toBe(operations.length)
      for (const { linearization, operations: members } of partitions) {
        const completed = members.filter(({ outcome }) => outcome === 'known')
        expectSound(subject.model, linearization, completed)
      }
    }),
    { numRuns: 100 },
  )
}

function agreesWithDefinition<State extends ModelValue, Input, Output extends ModelValue>(
  subject: Subject<State, Input, Output>,
) {
  const seen = new Set<string>()
  fc.assert(
    fc.property(mutatedHistory(subject, 7), (operations) => {
      const { verdict, partitions } = checkHistory(subject.model, operations)
      expect(verdict === 'linearizable').toBe(isLinearizableByDefinition(subject.model, operations))
      seen.add(verdict)
      const [result] = partitions
      if (result?.verdict !== 'not-linearizable') return
      // The blocked operation is the first whose return no order of the operations called before it explains.
      const { blocked, linearization } = result
      if (blocked.outcome === 'unknown') throw new Error('A blocked operation must have a return.')
      const calledBefore = operations.filter(({ calledAt }) => calledAt <= blocked.returnedAt)
      const returnsBy = (operation: ClientOperation<Input, Output>) =>
        operation.outcome === 'known' && operation.returnedAt <= blocked.returnedAt
      const returnsBefore = (operation: ClientOperation<Input, Output>) =>
        operation.outcome === 'known' && operation.returnedAt < blocked.returnedAt
      expect(isLinearizableByDefinition(subject.model, calledBefore, returnsBy)).toBe(false)
      expect(isLinearizableByDefinition(subject.model, calledBefore, returnsBefore)).toBe(true)
      expectSound(subject.model, linearization, operations.filter(returnsBefore))
      expect(linearization).not.toContain(blocked)
    }),
    { numRuns: 1000 },
  )
  expect([...seen].sort()).toEqual(['linearizable', 'not-linearizable'])
}

test('accepts every history of a real register', () => {
  acceptsReal(register)
})

test('accepts every history of a real key-value store', () => {
  acceptsReal(keyValue(['x', 'y', 'z']))
})

test('agrees with the brute-force search for a register', () => {
  agreesWithDefinition(register)
})

test('agrees with the brute-force search for a key-value store', () => {
  agreesWithDefinition(keyValue(['x']))
})

test('agrees with the brute-force search for a map with append', () => {
  agreesWithDefinition(appendMap)
})

test('returns the correct verdict if all states have the same hash', () => {
  expect([null, 0.25, 0.5].map(hashState)).toEqual([0, 0, 0])
  agreesWithDefinition(registerOf(0.25, 0.5))
})

test('returns the correct verdict for a model without readsOnly', () => {
  const model = { ...registerModel }
  delete model.readsOnly
  agreesWithDefinition({ ...register, model })
})
