import {
  createConformanceContext,
  type ConformanceContext,
  type RawEngineFixture,
  type TestFunctions,
} from './conformance-context'
import { describeIteration } from './iteration-conformance'
import { describeLifecycle } from './lifecycle-conformance'
import { describeReadsAndWrites } from './read-write-conformance'
import { describeSnapshots } from './snapshot-conformance'

export type { RawEngineFixture, TestFunctions } from './conformance-context'

/**
 * Registers the tests that every raw engine must pass. They branch on `supports`, never on the engine's name.
 * @param createFixture provides empty storage for each test
 * @returns the context, with which further tests can be registered
 */
export function describeRawEngine(
  functions: TestFunctions,
  createFixture: () => Promise<RawEngineFixture>,
): ConformanceContext {
  const context = createConformanceContext(functions, createFixture)
  describeReadsAndWrites(context)
  describeIteration(context)
  describeSnapshots(context)
  describeLifecycle(context)
  return context
}
