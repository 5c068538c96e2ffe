import { setMaxListeners } from 'node:events'
import { createReadStream } from 'node:fs'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { exitAtOnce, onHangUp, escapeOutput, watchCode } from '#base/env/real'
import { createProcessorWaitMeter } from '#base/env/real/processes/processor-wait'
import { checkInputSize } from '#base/input-limits'
import { markReplaced } from '#base/strings/input-text'
import { hostEnv, userDataPath } from '#database/cluster/host-env'
import { joinDiskPath, toDiskPath } from '#database/cluster/workspace/disk-path'
import { startNodeThread } from '#tools/lab/start-node-thread'
import { withReadableError } from '../files/file-errors'
import { programName } from '../session/common/program-name'
import { COMPLETE_COMMAND, type CommandContext, type Output } from './command'
import { createSignalHandler } from './common/signal-handler'
import { jsonOutput } from './output/json-output'
import { ProcessOutput, readLines, readToEnd, startProgram, terminalKeys, watchNpm } from './process'
import { readChunks, regularFileSize } from './row-files/file-streams'
import { asksForJson, run } from './run'

const LAB_WORKER = join(__dirname, 'lab-worker.cjs')
const PROGRAM_FOLDER = join(__dirname, '..', '..')
const ENGINE_PROCESS = join(__dirname, 'engine-process.cjs')
const SLOW_STOP_MS = 5_000
const DISK_POLL_MS = 10
const STILL_STOPPING = 'Still stopping; a disk may hang. Press Ctrl+C again, or send another SIGTERM, to quit at once.'

/**
 * Runs a command with the real disk, network and terminal, and returns its exit status. Code that few commands need is
 * loaded lazily.
 */
export async function runInProcess(args: readonly string[]): Promise<number> {
  escapeOutput()
  const interruptController = new AbortController()
  // Each call in flight adds a listener, so turn off Node's warning about a leak.
  setMaxListeners(0, interruptController.signal)
  const onSignal = createSignalHandler(hostEnv().clock, interruptController, () => exitAtOnce('SIGINT'))
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal)
  // The end of npm does not count as a signal: npm may end before this process handles the signal sent to their group.
  const processContext = { environment: process.env, clock: hostEnv().clock, parentId: () => process.ppid }
  const stopWatching = watchNpm(processContext, () => {
    interruptController.abort()
  })
  // npm ends with its terminal, even under nohup.
  onHangUp(onSignal, stopWatching)
  const loadEngineRunner = async (signal: AbortSignal) =>
    (await import('#tools/workbench/process/engine-runner')).createEngineRunner(ENGINE_PROCESS, signal)
  const program = programName(process.env, PROGRAM_FOLDER, process.cwd())
  const output = new ProcessOutput()
  interruptController.signal.addEventListener('abort', () =>
    hostEnv().clock.setTimer(SLOW_STOP_MS, () =>
      (asksForJson(args) ? jsonOutput(output) : output).note(STILL_STOPPING),
    ),
  )
  const waitsForDisk = () => process.getActiveResourcesInfo().some((name) => name.startsWith('FSReq'))
  const createContext = (signal: AbortSignal): CommandContext => ({
    environment: process.env,
    program,
    programFolder: PROGRAM_FOLDER,
    output,
    // A pseudo-terminal without a window has 0 columns.
    terminalColumns: () =>
      process.stdout.isTTY && process.stderr.isTTY ? process.stdout.columns || undefined : undefined,
    clock: hostEnv().clock,
    async readFile(path, kind) {
      checkInputSize(kind, (await regularFileSize(path)) ?? 0, path)
      const reading = readToEnd(createReadStream(path), signal, kind, path)
      return withReadableError(`read ${path}`, reading)
    },
    createFile: (path, bytes) => withReadableError(`create ${path}`, createFile(path, bytes)),
    replaceFolder: async (path, tree) =>
      (await import('#tools/workbench/recording/file-tree')).writeTree(hostEnv().disk, toDiskPath(resolve(path)), tree),
    listFolder: (path) => readdir(path).catch(() => []),
    readChunks: (path) => readChunks(path, signal),
    regularFileSize,
    openWriter: async (path) => (await import('../files/file-writer')).openWriter(path, signal),
    env: hostEnv(),
    userData: () => ({ disk: hostEnv().disk, path: userDataPath() }),
    openFolders: async (paths) => {
      const { realFolderAccess: access } = await import('#base/env/real/real-folder-access')
      return (await import('#tools/folders/open-folders')).openFolders(paths, { ...hostEnv(), access })
    },
    startProgram: (args) => startProgram(args, signal),
    readStandardInput: (kind) => readToEnd(process.stdin, signal, kind),
    readLines: () => readLines(process.stdin, signal),
    connect: async ({ secretFile: path, ...options }) => {
      const [{ connectWithGuards }, { secretFile }] = await Promise.all([
        import('#database/client/connect'),
        import('#database/cluster/workspace/secret-file'),
      ])
      const secrets =
        path === undefined
          ? hostEnv().secrets
          : secretFile((file, kind) => createContext(signal).readFile(file, kind), path)
      return connectWithGuards({ ...hostEnv(), secrets }, options)
    },
    access: hostEnv().remoteAccess,
    savedConnections,
    openStepping: async (options) => {
      const { openRemoteStepping } = await import('#tools/stepping/remote-stepping')
      const { grpcTransport } = await import('#database/rpc/grpc/grpc-transport')
      return openRemoteStepping(hostEnv(), grpcTransport, options)
    },
    observeEngine: async (work) => (await loadEngineRunner(signal)).observeEngine(work),
    runEngine: async (work) => (await loadEngineRunner(signal)).runEngine(work),
    readExampleEngine: (file) => readFile(join(PROGRAM_FOLDER, 'resources', 'engines', file)),
    listExampleEngine: (folder) => readdir(join(PROGRAM_FOLDER, 'resources', 'engines', folder)),
    watchCode,
    startLabThread: (listener, engines) => startNodeThread(LAB_WORKER, listener, engines),
    processors: availableParallelism(),
    createProcessorWaitMeter: () => createProcessorWaitMeter(process.pid),
    readKeys: () => terminalKeys(process.stdin, signal),
    signal,
    runShell: async (options) => {
      const { runShell } = await import('./shell/run-shell')
      const { openProcessTerminal } = await import('./shell/terminal')
      const terminal = await openProcessTerminal(joinDiskPath(userDataPath(), 'shell-history'), signal)
      return runShell(options, { ...createContext(signal), withSignal: createContext }, terminal)
    },
  })
  const status = await run(args.map(markReplaced), createContext(interruptController.signal)).finally(stopWatching)
  // `process.exit` waits for a disk that hangs, and runs no timers or listeners meanwhile.
  while (interruptController.signal.aborted && waitsForDisk()) await hostEnv().clock.sleep(DISK_POLL_MS)
  process.off('SIGINT', onSignal).off('SIGTERM', onSignal)
  // Work that takes no signal would keep the process alive.
  if (interruptController.signal.aborted || args[0] === COMPLETE_COMMAND) process.exit(status)
  return status
}

async function savedConnections(output: Pick<Output, 'note'>) {
  const { SavedConnections } = await import('../session/connections/saved-connections')
  const connections = new SavedConnections({
    ...hostEnv(),
    path: joinDiskPath(userDataPath(), 'connections.json'),
    onDamage: ({ message }) => {
      output.note(message)
    },
  })
  return connections.list()
}

async function createFile(path: string, bytes: Uint8Array): Promise<void> {
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, bytes, { flag: 'wx' })
}
