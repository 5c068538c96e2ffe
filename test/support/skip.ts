import type { TestContext, TestOptions } from 'vitest'

declare module 'vitest' {
  interface TaskMeta {
    /** The reason why the test does not run here. The summary lists it. */
    skipReason?: string
  }
}

/**
 * Returns options for `it` or `describe` that skip the tests, with their hooks, if the condition holds. The summary
 * lists them with the reason, and the run still passes.
 * @example it('refuses a folder of another account', skipIf(!isRoot, 'only root can give a folder away'), () => {})
 */
export function skipIf(condition: boolean, reason: string): Pick<TestOptions, 'skip' | 'meta'> {
  return condition ? { skip: true, meta: { skipReason: reason } } : {}
}

/** Skips tests on Windows. `feature` names what they need, such as "file modes". */
export const needsUnix = (feature: string) => skipIf(process.platform === 'win32', `Windows has no ${feature}`)

/** Skips tests on macOS and Windows. `feature` names what they need, such as "/proc". */
export const needsLinux = (feature: string) => skipIf(process.platform !== 'linux', `only Linux has ${feature}`)

/** Skips tests under Wine, which sets this variable. `action` is one of the limits in docs/contributing/tests.md. */
export const wineCannot = (action: string) => skipIf('WINECONFIGDIR' in process.env, `Wine cannot ${action}`)

/** Ends a test that has already begun, and lists it as skipped. */
export function skipTest(context: TestContext, reason: string): never {
  context.task.meta.skipReason = reason
  return context.skip(reason)
}

/** Ends a test whose files are not part of the repository. It fails if the variable `requiredBy` has named their folder. */
export function skipWithout(context: TestContext, directory: string, requiredBy?: string): never {
  if (requiredBy !== undefined && requiredBy in process.env)
    throw new Error(`${requiredBy} names ${directory}, which is missing.`)
  return skipTest(context, `${directory} is missing; see "Files of other projects" in docs/contributing/tests.md`)
}
