import type { TestContext } from 'vitest'

/** The beginning of the reason of a test that was left out. The summary recognizes such tests by it. */
export const LEFT_OUT = 'left out: '

/** Ends a test whose files are not part of the repository. The summary lists it, but unlike a skip it does not fail CI. */
export function leaveOutWithout(context: TestContext, directory: string): never {
  return context.skip(`${LEFT_OUT}${directory} is missing; see "Files of other projects" in docs/contributing/tests.md`)
}
