import { SandboxError } from '#base/errors/sandbox-error'
import { formatError, exitStatus, type Output } from '../command'

/** Converts the system error of a failed write to standard output into a SandboxError. */
export function outputError(cause: NodeJS.ErrnoException): SandboxError {
  const code = cause.code === 'ENOSPC' ? 'DISK_FULL' : 'DISK_IO'
  const details = { isClosed: cause.code === 'EPIPE' || cause.code === 'ECONNRESET' }
  return new SandboxError(code, `Cannot write to standard output: ${cause.message}.`, { details, cause })
}

/** Whether the reader of standard output, such as `head`, has closed the pipe. */
export const isOutputClosed = (thrown: unknown): boolean =>
  SandboxError.is(thrown, 'DISK_IO') && thrown.details['isClosed'] === true

/**
 * Lets a command finish its work, and reach its verdict, even if standard output fails.
 *
 * @param failedStatus replaces status 0 if output is lost for a reason other than a closed pipe
 * @returns the exit status
 */
export async function withGuardedOutput(
  output: Output,
  { json, failedStatus }: { readonly json: boolean; readonly failedStatus: number },
  work: (output: Output) => Promise<number>,
): Promise<number> {
  let failure: SandboxError | undefined
  const status = await work({
    async write(data) {
      if (failure !== undefined) return
      try {
        await output.write(data)
      } catch (thrown) {
        if (!SandboxError.is(thrown) || !('isClosed' in thrown.details)) throw thrown
        failure = thrown
        if (isOutputClosed(thrown)) return
        output.note(
          formatError(
            new SandboxError(
              thrown.code,
              `${thrown.message} Only the output is lost: the command still does all its work.`,
            ),
            json,
          ),
        )
      }
    },
    note: (line) => output.note(line),
    progress: (line) => output.progress(line),
  })
  return status === exitStatus.ok && failure !== undefined && !isOutputClosed(failure) ? failedStatus : status
}
