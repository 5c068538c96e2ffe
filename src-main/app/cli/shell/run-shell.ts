import { SandboxError } from '#base/errors/sandbox-error'
import { exitStatus, type CommandContext, type Output } from '../command'
import { DEFAULT_COORDINATORS } from '../connection'
import type { ReachOptions } from '../options'
import { jsonOutput } from '../output/json-output'
import type { ShellTerminal, ShellContext } from './shell-context'
import { routeArguments } from './shell-defaults'
import { ShellSession } from './shell-session'

/** The table that a new cluster gets, so that `put` and `begin` work at once. */
const DEMO_TABLE = 'demo'

/**
 * Runs the shell, closes the terminal, and returns the exit status. Without a terminal, it reads standard input without
 * prompts.
 */
export async function runShell(
  options: ReachOptions,
  baseContext: ShellContext,
  terminal: ShellTerminal | undefined,
): Promise<number> {
  const context = options.json ? { ...baseContext, output: jsonOutput(baseContext.output) } : baseContext
  const session = new ShellSession(context, options, terminal)
  let status: number
  let clusterStatus: number
  try {
    const shouldContinue = terminal === undefined || (await greet(session, terminal, options, context))
    status = shouldContinue ? await session.readAndRun() : exitStatus.ok
  } finally {
    terminal?.close()
    clusterStatus = await session.close()
  }
  return status === exitStatus.ok ? clusterStatus : status
}

/**
 * Connects to the cluster, or offers to start one. Returns false if the user chooses to leave.
 * @throws the errors of the connection, if the user has named a cluster
 */
async function greet(session: ShellSession, terminal: ShellTerminal, options: ReachOptions, context: CommandContext) {
  const { output, environment, signal } = context
  try {
    const coordinators = await session.connect()
    output.note(`Connected to ${options.saved ?? (options.folder?.join(', ') || coordinators.join(','))}.`)
  } catch (thrown) {
    const isClusterSpecified = routeArguments(options).length > 0 || Boolean(environment['DINGO_SANDBOX_COORDINATORS'])
    if (isClusterSpecified || !SandboxError.is(thrown, 'COORDINATOR_NOT_REACHED')) throw thrown
    output.note(`No cluster is running at ${DEFAULT_COORDINATORS}.`)
    const answer = await terminal.readLine('Start one? Its data is deleted when you leave. [Y/n] ', signal)
    if (!signal.aborted && /^(?:exit|quit|\\q)$/i.test(answer?.trim() ?? 'exit')) return false
    if (answer !== undefined && /^(?:y|yes|)$/i.test(answer.trim())) await startDemoCluster(session, output)
    else output.note('To start one later, type "cluster". To use another, start the shell with --coordinators.')
  }
  output.note('Type "help" for help, or "exit" to leave. Press Tab to complete.')
  return true
}

async function startDemoCluster(session: ShellSession, output: Output): Promise<void> {
  if ((await session.execute(['cluster', '--ephemeral'])) !== exitStatus.ok) return
  const notes: string[] = []
  const quiet: Output = { write: () => Promise.resolve(), note: (line) => notes.push(line), progress: () => undefined }
  if ((await session.execute(['table', 'create', DEMO_TABLE, '--namespace', 'x'], quiet)) !== exitStatus.ok) {
    for (const line of notes) output.note(line)
    return
  }
  await session.execute(['use', DEMO_TABLE])
  output.note(`It has an empty table ${DEMO_TABLE}. Try "put ada Lovelace", and then "get ada".`)
}
