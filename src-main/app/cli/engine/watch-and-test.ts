import { SandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { rerunOnChange } from '#tools/workbench/engine-tests'
import { formatError, type CommandContext } from '../command'
import { isLoadError } from './engine-command'

/** Runs `test` now and whenever the code changes, until the user interrupts. Either event aborts the test's signal. */
export async function watchAndTest(
  { output, signal, watchCode, program }: CommandContext,
  watchOptions: { readonly files: readonly string[]; readonly json: boolean },
  test: (changeSignal: AbortSignal) => Promise<unknown>,
): Promise<void> {
  output.note('Testing the code now, and again whenever it changes.')
  await rerunOnChange(
    (onChange) =>
      watchCode(watchOptions.files, () => {
        output.note('\nThe code has changed.')
        onChange()
      }),
    signal,
    async (changeSignal) => {
      const stopController = new LinkedAbortController(changeSignal, signal)
      try {
        await test(stopController.signal)
      } catch (thrown) {
        // Keep watching after a load error, because the next change may fix it.
        if (isLoadError(thrown)) output.note(formatError(thrown, watchOptions.json, program))
        else if (!SandboxError.is(thrown, 'CANCELLED')) throw thrown
      }
      if (!signal.aborted && !changeSignal.aborted) {
        output.note('\nWaiting for changes of the code. Ctrl+C ends the test.')
      }
    },
  )
}
