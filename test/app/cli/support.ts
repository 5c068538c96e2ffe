import { setMaxListeners } from 'node:events'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import type { CommandContext, ConnectionOptions } from '#app/cli/command'
import { commands } from '#app/cli/command-list'
import { readLines, terminalKeys, type TerminalInput } from '#app/cli/process'
import { run } from '#app/cli/run'
import { runShell } from '#app/cli/shell/run-shell'
import type { ShellTerminal } from '#app/cli/shell/shell-context'
import type { KnownConnection } from '#app/session/connections/saved-connections'
import { SeededRandom, type Clock } from '#base/env'
import { realFolderAccess } from '#base/env/real/real-folder-access'
import { SimulatedDisk } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, ClusterClientOptions } from '#database/client/cluster-client'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { bytes, FakeCluster } from '#test/database/client/support/fake-cluster'
import { SleepDrivenClock } from '#test/support/sleep-driven-clock'
import { openFolders } from '#tools/folders/open-folders'
import { serveLab } from '#tools/lab/serve-lab'
import { loadSimulatedEngines } from '#tools/simulation/cluster/load-simulated-engines'
import type { TestedEngineView } from '#tools/workbench/run-events'
import { MemoryFiles } from './memory-files'

// A simulated clock would not wait while a command loads its code.
await Promise.all([
  ...commands.map((command) => command.load()),
  import('#tools/inspection/saved-cluster/open-saved-cluster'),
  import('#tools/inspection/cluster-reader'),
  import('#app/cli/rows/key-versions'),
  import('#app/cli/rows/vector-rows'),
  import('#app/cli/row-files/vector-files'),
  import('#tools/inspection/nodes/explain-outage'),
  import('#app/session/connections/cluster-route'),
  import('#app/session/connections/fall-back-to-stores'),
  import('#app/files/file-writer'),
])

const EXAMPLE_ENGINES = join(import.meta.dirname, '..', '..', '..', 'resources', 'engines')

/** The result of a command. */
export interface Outcome {
  readonly status: number
  readonly stdout: string
  readonly stderr: string
}

/** Runs commands against a fake cluster, with files in memory. */
export class CommandLine {
  readonly cluster: FakeCluster
  /** Replaces the fake cluster. */
  connect: ((options: ConnectionOptions) => ClusterClient) | undefined
  openStepping: CommandContext['openStepping'] = () => Promise.reject(new Error('The fake cluster cannot be traced.'))
  clock: CommandContext['clock'] = {
    setTimer: (_delayMs, callback) => this.#later(callback),
    setRepeatingTimer: () => ({ cancel: () => undefined }),
  }
  readonly envClock: Clock
  readonly files = new MemoryFiles()
  /** Arguments of the programs that commands have started. */
  readonly started: Array<readonly string[]> = []
  program = 'dingo-sandbox'
  readonly environment: Record<string, string> = { DINGO_SANDBOX_FIRST_SEED: '1' }
  readonly connections: ConnectionOptions[] = []
  readonly userDataDisk = new SimulatedDisk({ random: new SeededRandom(1) })
  savedConnections: readonly KnownConnection[] = []
  access: CommandContext['access']
  folderAccess = realFolderAccess
  /** Capabilities of the tested raw engine. */
  observed: TestedEngineView = {
    name: 'fake',
    declared: {},
    observed: {},
    usesDisk: false,
    missingMethods: [],
    supports: {
      persistent: true,
      survivesProcessDeath: false,
      syncWrites: false,
      inspection: false,
      nativeColumnFamilies: true,
      nativeDeleteRange: false,
      limits: rawEngineLimits,
    },
  }
  /** These two replace the processes of raw engines. */
  serveLab = serveLab
  observeEngine: CommandContext['observeEngine'] = () => Promise.resolve(this.observed)
  runEngine: CommandContext['runEngine'] = () => Promise.reject(new Error('This test has no engine process.'))
  /** The files that `--watch` watches. */
  watched: readonly string[] = []
  /** As if the user saved a file. */
  changeCode = (): void => undefined
  /** Without it, `shell` reads standard input. */
  terminal: ShellTerminal | undefined
  /** The width of the terminal; undefined for a pipe. */
  columns: number | undefined
  /** The keys that the user presses. */
  keys = ''
  standardInput: Uint8Array = new Uint8Array()
  readonly interrupt = new AbortController()
  /** Replaces the lines of `standardInput`, for a dialogue. */
  inputLines: AsyncIterable<string> | undefined
  /** Called after each output. */
  onWrite = (_data: string | Uint8Array): Promise<void> => Promise.resolve()
  clientOptions: Partial<ClusterClientOptions> = {}
  onProgress: (text: string | undefined) => void = () => undefined
  /** The visible progress lines. */
  progress: string[] = []
  readonly #timers = new Set<() => void>()

  constructor(envClock: Clock = new SleepDrivenClock()) {
    this.envClock = envClock
    this.cluster = new FakeCluster(envClock)
    // One listener per call is not a leak.
    setMaxListeners(0, this.interrupt.signal)
  }

  /** Runs all pending timers. */
  passTime(): void {
    for (const timer of [...this.#timers]) timer()
  }

  async run(...args: readonly string[]): Promise<Outcome> {
    const stdout: Uint8Array[] = []
    const stderr: string[] = []
    const world: CommandContext = {
      environment: this.environment,
      program: this.program,
      programFolder: '/my app',
      terminalColumns: () => this.columns,
      output: {
        write: (data) => {
          stdout.push(Buffer.from(data))
          return this.onWrite(data)
        },
        note: (line) => stderr.push(line),
        progress: (text) => {
          this.progress = text === undefined ? [] : [text]
          this.onProgress(text)
        },
      },
      clock: this.clock,
      readFile: (path) => Promise.resolve(this.files.get(path) ?? new Uint8Array()),
      readChunks: (path) => Readable.from([path === '-' ? this.standardInput : (this.files.get(path) ?? bytes(''))]),
      regularFileSize: (path) => Promise.resolve(path === '-' ? undefined : (this.files.get(path)?.length ?? 0)),
      openWriter: (path) => {
        const parts: Uint8Array[] = []
        return Promise.resolve({
          isStandardOutput: path === '/dev/stdout',
          isRegularFile: path !== '/dev/stdout',
          write: (part) => Promise.resolve(void parts.push(part)),
          finish: () => Promise.resolve(void this.files.set(path, new Uint8Array(Buffer.concat(parts)))),
          abandon: (partialFile) => {
            if (partialFile === 'remove') return Promise.resolve(undefined)
            this.files.set(`${path}.partial`, Buffer.concat(parts))
            return Promise.resolve(`${path}.partial`)
          },
        })
      },
      env: { clock: this.envClock, random: new SeededRandom(1) },
      openFolders: (paths) =>
        openFolders(paths, { access: this.folderAccess, clock: this.envClock, random: new SeededRandom(1) }),
      startProgram: (args) => {
        this.started.push(args)
        return Promise.resolve(0)
      },
      readLines: () => this.inputLines ?? readLines(Readable.from([this.standardInput]), new AbortController().signal),
      readStandardInput: () => Promise.resolve(this.standardInput),
      connect: (options) => {
        this.connections.push(options)
        if (this.connect !== undefined) return Promise.resolve(this.connect(options))
        const { readOnly, retryUnknown, timeoutMs } = options
        return Promise.resolve(this.cluster.client({ readOnly, retryUnknown, timeoutMs, ...this.clientOptions }))
      },
      access: this.access,
      userData: () => ({ disk: this.userDataDisk, path: '/user-data' }),
      savedConnections: () => Promise.resolve(this.savedConnections),
      openStepping: this.openStepping,
      replaceFolder: (path, tree) => {
        for (const [name, bytes] of tree)
          if (bytes !== undefined) this.files.set(`${path}/${name}`, bytes.read(0, bytes.size))
        return Promise.resolve()
      },
      createFile: (path, bytes) => {
        if (this.files.has(path)) return Promise.reject(new SandboxError('DISK_ALREADY_EXISTS', `${path} exists.`))
        this.files.set(path, bytes)
        return Promise.resolve()
      },
      observeEngine: (work) => this.observeEngine(work),
      runEngine: (work) => this.runEngine(work),
      readExampleEngine: (file) => readFile(join(EXAMPLE_ENGINES, file)),
      listExampleEngine: (folder) => readdir(join(EXAMPLE_ENGINES, folder)),
      listFolder: (path) => Promise.resolve(this.files.below(path)),
      watchCode: (files, onChange) => {
        this.watched = files
        this.changeCode = onChange
        return () => undefined
      },
      startLabThread: ({ received }, engines = {}) => {
        const { stackTraceLimit } = Error
        const end = () => {
          // The Lab changes it for its whole thread, which other tests share here.
          Error.stackTraceLimit = stackTraceLimit
          return Promise.resolve()
        }
        return { post: this.serveLab(received, () => loadSimulatedEngines(engines)), end }
      },
      processors: 1,
      createProcessorWaitMeter: () => () => Promise.resolve(0),
      readKeys: () => terminalKeys(Readable.from([this.keys]) as TerminalInput, new AbortController().signal),
      signal: this.interrupt.signal,
      runShell: (options) =>
        runShell(options, { ...world, withSignal: (signal) => ({ ...world, signal }) }, this.terminal),
    }
    const status = await run(args, world)
    return { status, stdout: Buffer.concat(stdout).toString(), stderr: stderr.join('\n') }
  }

  #later(callback: () => void) {
    this.#timers.add(callback)
    return { cancel: () => this.#timers.delete(callback) }
  }

  /** Runs a command with `--json` that must succeed. */
  async json(...args: readonly string[]): Promise<unknown> {
    const { status, stdout, stderr } = await this.run(...args, '--json')
    if (status !== 0) throw new Error(`${args.join(' ')} ended with ${status}: ${stderr}`)
    return JSON.parse(stdout)
  }
}
