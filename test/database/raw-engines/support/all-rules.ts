import { describe, expect, it } from 'vitest'
import { skipTest } from '#test/support/skip'
import {
  describeRawEngine,
  type RawEngineFixture,
  type TestFunctions,
} from '#tools/workbench/conformance/raw-engine-conformance'
import { describeTransfer } from './transfer-rules'
import { describeWrapper } from './wrapper-rules'

/** Lets vitest run the tests of `describeRawEngine`, without counting those that do not apply as passed. */
const vitestFunctions: TestFunctions = {
  describe,
  expect,
  it(title, body) {
    it(title, async (context) => {
      if (!(await body())) skipTest(context, 'the rule is for another kind of raw engine')
    })
  },
}

/** Registers the workbench's rules for a raw engine, and those that test only what the program does around it. */
export function describeAllRules(createFixture: () => Promise<RawEngineFixture>): void {
  const context = describeRawEngine(vitestFunctions, createFixture)
  describeTransfer(context)
  describeWrapper(context)
}
