import { LinkedAbortController } from '#base/linked-abort-controller'
import { exitStatus } from '../command'
import { run } from '../run'
import type { ShellContext } from './shell-context'

/** A cluster that runs as long as the shell. */
export interface ShellCluster {
  /** The addresses of the coordinators, as `HOST:PORT,...`. */
  readonly coordinators: string
  /** Stops the cluster, and returns the exit status of the `cluster` command. */
  stop(): Promise<number>
}

/**
 * Runs `cluster` in the background. Returns the cluster, or the exit status if it did not become ready. The signal
 * cancels only the start.
 */
export async function startShellCluster(
  args: readonly string[],
  context: ShellContext,
): Promise<ShellCluster | number> {
  const stopController = new LinkedAbortController(context.signal)
  let onReady: (line: string) => void = () => undefined
  const readyLine = new Promise<string>((resolve) => (onReady = resolve))
  const whenExited = run(args, {
    ...context.withSignal(stopController.signal),
    isInBackground: true,
    output: {
      write: async (line) => onReady(String(line)),
      note: (line) => context.output.note(line),
      progress: (line) => context.output.progress(line),
    },
  })
  const first = await Promise.race([readyLine, whenExited])
  stopController.unlink()
  context.output.progress(undefined)
  if (typeof first === 'number') return first === exitStatus.ok ? exitStatus.failed : first
  const { coordinators } = JSON.parse(first) as { readonly coordinators: readonly string[] }
  return {
    coordinators: coordinators.join(','),
    stop: () => {
      stopController.abort()
      return whenExited
    },
  }
}
