import { describe, expect, it } from 'vitest'
import type { TestFunctions } from '../../../../src-main/tools/workbench/conformance/raw-engine-conformance'

/** The conformance tests that write 6 MiB or more, by parts of their titles. They take most of the time. */
const largeCases = {
  /** Each way to store or read values needs them. */
  pages: ['followed by large ones', 'at most 4 MiB', 'after large values', 'omits only large values'],
  /** All engines share their code, so each kind of storage needs them only once. */
  ingests: ['more than one batch', 'large ingest that fails', 'a failed ingest', 'an overlapping ingest'],
}

/** For `describeRawEngine`, with an engine that handles these cases like another one that has all tests. */
export function leaveOut(...cases: ReadonlyArray<keyof typeof largeCases>): TestFunctions {
  const parts = cases.flatMap((name) => largeCases[name])
  return {
    describe,
    expect,
    it(title, body) {
      if (!parts.some((part) => title.includes(part))) it(title, body)
    },
  }
}
