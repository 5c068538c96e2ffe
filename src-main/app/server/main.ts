import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { exitAtOnce, onHangUp, escapeOutput } from '#base/env/real'
import { untilAborted } from '#base/env/until-aborted'
import { SandboxError } from '#base/errors/sandbox-error'
import { isLoopback } from '#base/strings/host-port'
import { parseUserEngine, rawEngineTitle } from '#database/cluster/engines/user-engine'
import { hostEnv } from '#database/cluster/host-env'
import { program } from '#database/cluster/program'
import { userDataDirectory } from '#database/cluster/workspace/user-data-directory'
import { createSignalHandler } from '../cli/common/signal-handler'
import { createNativeMachine } from '../session/native-machine'
import { FatalErrorHandler } from '../session/shutdown'
import { parseCommandLine, usage, type ServeArguments } from './command-line'
import { openBrowser } from './open-browser'
import { serve, type HeadlessServer, type ServeOptions } from './serve'

async function main(args: readonly string[]): Promise<void> {
  const command = parseCommandLine(args)
  if (command.help) console.log(usage)
  else if (command.version) console.log(`${program.title} ${program.build}`)
  else await serveUntilStopped(command)
}

async function serveUntilStopped(command: ServeArguments): Promise<never> {
  const stopping = stopOnSignal()
  const fatalErrorHandler = new FatalErrorHandler({
    clock: hostEnv().clock,
    // There is no dialog to show: pages notice that the connection has ended.
    showMessage: () => Promise.resolve(),
    exit: () => process.exit(1),
  }).install()
  const userData =
    command['user-data-dir'] === undefined
      ? userDataDirectory({ operatingSystem: process.platform, environment: process.env, homeDirectory: homedir() })
      : resolve(command['user-data-dir'])
  const allowOtherAccounts = command['allow-other-accounts']
  const options: ServeOptions = {
    bindHost: command.host ?? '127.0.0.1',
    port: command.port ?? 0,
    allowOtherAccounts,
    isAddressExposed: command.open,
    start: command,
    startContext: { environment: process.env, workingDirectory: process.cwd(), userDataDirectory: userData },
    rendererDirectory: join(__dirname, '..', 'renderer'),
    testEngines: command['test-engine'].map(parseUserEngine),
    report: (error, where) => console.error(`${where}:`, error),
    onLog: (log) => fatalErrorHandler.logTo(log),
    onNewAddress: (address) =>
      console.log(command.json ? JSON.stringify({ address }) : `To use another browser, open ${address}`),
  }
  let server: HeadlessServer
  try {
    const { labEngines } = command
    const machine = createNativeMachine({
      host: 'headless',
      env: hostEnv(),
      built: __dirname,
      allowOtherAccounts,
      labEngines,
    })
    server = await serve(machine, options, stopping)
  } catch (thrown) {
    // The user has cancelled the start.
    if (stopping.aborted && SandboxError.is(thrown, 'CANCELLED')) process.exit(0)
    throw thrown
  }
  const shutdown = untilAborted(stopping).then(() => server.stop())
  await Promise.race([shutdown, announceServer(command, options, server)])
  await shutdown
  process.exit(0)
}

/** Prints the address of the page and any security warnings, and opens a browser if asked to. */
async function announceServer(
  command: ServeArguments,
  { bindHost, testEngines }: ServeOptions,
  { address, port, workspaceDirectory }: HeadlessServer,
): Promise<void> {
  const note = (line: string) => console.error(command.json ? JSON.stringify({ note: line }) : line)
  if (command.json) console.log(JSON.stringify({ address, port, workspaceDirectory, processId: process.pid }))
  else console.log(`${program.title} ${program.version}: open ${address} in a browser. Ctrl+C ends it.`)
  for (const engine of testEngines) {
    note(`${rawEngineTitle(engine)} runs with your permissions: it can read and change all your files.`)
  }
  if (!isLoopback(bindHost)) {
    note(`Other machines can open the screens at ${bindHost}. Everyone with the printed address has full access.`)
  }
  if (!command.open) return
  const problem = await openBrowser(address)
  if (problem !== undefined) note(problem)
}

/** Returns a signal that aborts at the first SIGINT or SIGTERM, or with the terminal. A second one exits at once. */
function stopOnSignal(): AbortSignal {
  const stopController = new AbortController()
  const onSignal = createSignalHandler(hostEnv().clock, stopController, () => exitAtOnce('SIGINT'))
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal)
  onHangUp(onSignal)
  return stopController.signal
}

function exitWithError(thrown: unknown): never {
  const error = SandboxError.from(thrown)
  const { code, message, details } = error.serialize()
  console.error(
    process.argv.includes('--json') ? JSON.stringify({ error: { code, message, details } }) : `${code}: ${message}`,
  )
  if (error.code === 'INTERNAL') console.error(thrown)
  if (error.code === 'CLUSTER_NOT_STOPPED') exitAtOnce('SIGKILL')
  process.exit(error.code === 'INVALID_ARGUMENT' ? 2 : 1)
}

escapeOutput()
main(process.argv.slice(2)).catch(exitWithError)
