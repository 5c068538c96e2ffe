import type { Clock, Disk, RemoteAccess } from '#base/env'
import { untilAborted } from '#base/env/until-aborted'
import { errorMessage, SandboxError } from '#base/errors/sandbox-error'
import type { InputKind } from '#base/input-limits'
import { jsonText } from '#base/strings/exact-json'
import type { ClusterClient } from '#database/client/cluster-client'
import type { AddressMap } from '#database/rpc/address-map'
import type { ClusterIdentity } from '#database/rpc/cluster-identity'
import { type TextValue } from '#locales/text'
import type { openFolders } from '#tools/folders/open-folders'
import type { SavedClusterEnv } from '#tools/inspection/saved-cluster/open-saved-cluster'
import type { StartLabThread } from '#tools/lab/lab-thread'
import type { RemoteStepping, RemoteSteppingOptions } from '#tools/stepping/remote-stepping'
import type { EngineRunner } from '#tools/workbench/process/engine-runner'
import type { FileTree } from '#tools/workbench/recording/file-tree'
import type { FileWriter } from '../files/file-writer'
import { listOptions, type Option, type OptionTable } from '../options/option-table'
import type { Options, ParsedOptions } from '../options/parse-options'
import type { KnownNodes } from '../session/connections/fall-back-to-stores'
import type { KnownConnection } from '../session/connections/saved-connections'
import type { clusterOptions, JsonOptions } from './options'

export interface ConnectionOptions {
  /** The addresses of the coordinators, each as `host:port`. */
  readonly coordinators: readonly string[]
  readonly addressMap: AddressMap
  readonly timeoutMs: number | undefined
  /** Whether the client rejects calls that would change the cluster. */
  readonly readOnly: boolean
  /** Whether the client retries writes whose response was lost. */
  readonly retryUnknown: boolean
  /** The cluster that an earlier command of the same shell has met. */
  readonly identity?: ClusterIdentity
  /** A file with the secrets of nodes, in place of those that this account has published. */
  readonly secretFile?: string | undefined
}

/** A command's access to the outside: terminal, files, network and processes. Tests pass their own. */
export interface CommandContext extends EngineRunner {
  readonly environment: Readonly<Record<string, string | undefined>>
  /** The command with which the user starts this program, such as `npx .`. */
  readonly program: string
  /** The absolute path of the clone or the installed package. */
  readonly programFolder: string
  readonly output: Output
  /** Returns the width of the terminal, or undefined if the output goes to a pipe or a file. */
  terminalColumns(): number | undefined
  readonly clock: Pick<Clock, 'setTimer' | 'setRepeatingTimer'>
  /** Reads a file or a named pipe, up to the limit for its kind. @throws SandboxError DISK_*, CANCELLED, see `checkInputSize` */
  readFile(path: string, kind: InputKind): Promise<Uint8Array>
  /** Creates a file, and the folders on its path that are missing. @throws SandboxError DISK_ALREADY_EXISTS */
  createFile(path: string, bytes: Uint8Array): Promise<void>
  /** Replaces a folder and its content with `tree`, which maps relative paths to files, or to undefined for folders. */
  replaceFolder(path: string, tree: FileTree): Promise<void>
  /** Returns the names in a folder, or an empty list if the folder does not exist. */
  listFolder(path: string): Promise<readonly string[]>
  /**
   * Yields the content of a file in chunks. The path `-` means standard input.
   * @throws SandboxError DISK_*, CANCELLED
   */
  readChunks(path: string): AsyncIterable<Uint8Array>
  /** Returns the size in bytes of a file that {@link readChunks} can read again, or undefined for a pipe or standard input. */
  regularFileSize(path: string): Promise<number | undefined>
  /**
   * Opens a file for writing. An existing file is replaced only when the new one is complete.
   * @throws SandboxError DISK_*
   */
  openWriter(path: string): Promise<FileWriter>
  /** The environment for reading saved clusters. */
  readonly env: SavedClusterEnv
  /** Returns the user's data folder, which the window uses, too. */
  userData(): { readonly disk: Disk; readonly path: string }
  /** Opens the folders of stopped nodes. @throws the errors of `openFolders` */
  openFolders(paths: readonly string[]): ReturnType<typeof openFolders>
  /** Starts the program with its screens, and resolves with its exit status. */
  startProgram(args: readonly string[]): Promise<number>
  /**
   * Reads standard input to its end.
   * @throws SandboxError CANCELLED
   */
  readStandardInput(kind: InputKind): Promise<Uint8Array>
  /** Yields the lines of standard input as they arrive, until `signal` aborts. */
  readLines(): AsyncIterable<string>
  /** Imports the client's code and creates a client, which the caller closes. The import takes most of the time of a short command. */
  connect(options: ConnectionOptions): Promise<ClusterClient>
  /** The means to connect to remote machines. Without it, SSH is unavailable. */
  readonly access: RemoteAccess | undefined
  /**
   * Returns the connections that the window has saved, with a note if their file is damaged.
   * @throws SandboxError DISK_IO
   */
  savedConnections(output: Pick<Output, 'note'>): Promise<readonly KnownConnection[]>
  /** Takes control of tracing. @throws SandboxError TRACING_BUSY, RPC_UNAVAILABLE, RPC_UNAUTHENTICATED */
  openStepping(options: RemoteSteppingOptions): Promise<RemoteStepping>
  /** Reads a file that `engine new` copies, such as `my-engine.mjs` or `for/redb/main.rs`. */
  readExampleEngine(file: string): Promise<Uint8Array>
  /** Lists the files of an adapter that `engine new` copies, such as `for/redb`. */
  listExampleEngine(folder: string): Promise<readonly string[]>
  /** Calls back when one of the files or other code in their folders changes. Returns a function that stops watching. */
  watchCode(files: readonly string[], onChange: () => void): () => void
  /** Yields the keys that the user presses. */
  readKeys(): AsyncIterable<string>
  /** Starts a thread that runs simulations. */
  readonly startLabThread: StartLabThread
  /** How many threads can work at the same time. */
  readonly processors: number
  /** Creates a meter of the longest time in ms that a thread of this process has waited for a processor since its last reading. */
  readonly createProcessorWaitMeter: () => () => Promise<number>
  /** A signal that aborts when the process is first interrupted, as by Ctrl+C. */
  readonly signal: AbortSignal
  /** Whether the command runs in the background of a shell, where Ctrl+C does not reach it. */
  readonly isInBackground?: boolean
  /** The nodes of each cluster, which the shell and the MCP server cache for later commands. */
  readonly knownNodes?: Map<string, KnownNodes>
  /** Runs the shell and returns its exit status. It is injected, because it needs the command list, which imports `shell`. */
  runShell(options: Options<typeof clusterOptions>): Promise<number>
}

/** The code of a command. Its name and summary are in command-list.ts. */
export interface Command<Declarations = readonly Option[], Parsed = ParsedOptions> {
  /** More text for `COMMAND --help`. Its examples begin with {@link CommandContext.program}. */
  readonly details?: string | ((program: string) => string)
  /** The explanation of the exit statuses in the command's help. Default: the meanings in {@link exitStatus}. */
  readonly exitStatusHelp?: string
  readonly options: Declarations
  /** Whether its argument FILE may be `-`, for standard input or output. Otherwise, a dash is refused. */
  readonly acceptsDash?: true
  /** Whether the command only prints, perhaps for a long time, and so ends if standard output fails. By default, it finishes its work. */
  readonly endsWithOutput?: (options: Parsed) => boolean
  /** Runs the command and returns its exit status. */
  run(options: Parsed, context: CommandContext): Promise<number>
}

/** A command whose code reads the options that it declares, with their types. */
export type CommandDefinition<Table> = Command<Table, Options<Table>>

/** Defines a command. */
export const defineCommand = <const Table extends OptionTable>(command: CommandDefinition<Table>): Command =>
  ({ ...command, options: listOptions(command.options) }) as Command

/**
 * The output of a command. Results go to standard output, everything else to standard error. Control characters are
 * escaped (base/env/real/processes/escape-output.ts).
 */
export interface Output {
  /**
   * Writes text for people, or bytes for programs, to standard output.
   * @throws SandboxError DISK_FULL, DISK_IO
   */
  write(data: string | Uint8Array): Promise<void>
  /** Prints a line to standard error. */
  note(line: string): void
  /** Shows a progress line on a terminal until the next output. Undefined removes the line. */
  progress(line: string | undefined): void
}

/** The time after a command's start during which no progress is shown. For a short command, it would only flicker. */
export const PROGRESS_DELAY_MS = 1_000

/** The keys that quit stepping: q, Ctrl+C and Ctrl+D. */
export const quitKeys: ReadonlySet<string> = new Set(['q', '\u0003', '\u0004'])

/** The hidden command that the tab completion scripts call. */
export const COMPLETE_COMMAND = '__complete'

/** The amount of text that commands buffer before they write it, because one write per row is slow. */
export const OUTPUT_BUFFER_CHARACTERS = 64 * 1024

/** Returns a line of JSON, in which 64-bit integers and numbers that are not finite are strings. */
export const jsonLine = (value: unknown): string => `${jsonText(value)}\n`

/** Prints a result as text, or as JSON with `--json`, and returns the exit status for success. */
export async function printResult(
  context: CommandContext,
  options: JsonOptions,
  json: unknown,
  formatText: (terminalWidth: number | undefined) => string,
): Promise<number> {
  await context.output.write(options.json ? jsonLine(json) : `${formatText(context.terminalColumns())}\n`)
  return exitStatus.ok
}

/** Returns the error for Ctrl+C when there are no details to report. */
export const commandInterrupted = (): SandboxError => new SandboxError('CANCELLED', 'The command was interrupted.')

/**
 * Awaits work that cannot be cancelled, but gives up when the signal aborts.
 * @throws SandboxError CANCELLED. The work's result is then ignored.
 */
export function unlessInterrupted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  const interruption = untilAborted(signal).then((): never => {
    throw commandInterrupted()
  })
  return Promise.race([work, interruption])
}

/** Awaits long work, and replaces the message of a CANCELLED error with `describe()`, which says how far it got. */
export async function reportInterruption<Result>(work: Promise<Result>, describe: () => string): Promise<Result> {
  try {
    return await work
  } catch (thrown) {
    if (!SandboxError.is(thrown, 'CANCELLED')) throw thrown
    throw new SandboxError('CANCELLED', describe(), { cause: thrown })
  }
}

/**
 * Formats an error for the terminal, as text or as JSON.
 * @param program begins the commands that it suggests
 */
export function formatError(thrown: unknown, isJson: boolean, program?: string): string {
  const error = SandboxError.from(thrown)
  const { code, details } = error
  const message = errorMessage(error, { program })
  // Further lines are indented, so that a name in the message cannot look like another line of output.
  return isJson ? jsonText({ error: { code, message, details } }) : `${code}: ${message.replaceAll('\n', '\n  ')}`
}

/** The exit statuses of all commands. Scripts rely on them: see docs/reference/commands.md. */
export const exitStatus = {
  ok: 0,
  failed: 1,
  usage: 2,
  notFound: 3,
  /** A write may or may not have taken effect. */
  outcomeUnknown: 4,
  /** `doctor` or `region compare` has found problems in the cluster. */
  findings: 5,
  /** A check of a cluster or of the user's engine has found nothing, but could not check all that it should. */
  incomplete: 6,
  /** The status that shells report for a program ended by SIGINT. */
  interrupted: 130,
  /** The status that shells report for a program ended by SIGPIPE. */
  outputClosed: 141,
} as const

/** DingoDB's errors for invalid arguments. `PARAMTETERS` is the protocol's spelling. */
const INVALID_ARGUMENT_ERRNOS: ReadonlySet<unknown> = new Set(['EILLEGAL_PARAMTETERS', 'ETABLE_DEFINITION_ILLEGAL'])

/** Returns an error that says what to do next on the command line. It keeps the typed parameters of the given one. */
export const withHint = (error: SandboxError, ...hint: readonly TextValue[]): SandboxError =>
  new SandboxError(error.code, [error.fullText, ...hint], { details: error.details, cause: error })

/** Marks an error that came after a part of the command's work was done, so that it gets a {@link partialFailureStatus}. */
export function markPartlyDone(thrown: unknown): SandboxError {
  const { code, text, advice, message, details } = SandboxError.from(thrown)
  return new SandboxError(code, text ?? message, {
    advice,
    message,
    details: { ...details, isPartlyDone: true },
    cause: thrown,
  })
}

/** Returns the exit status after a partial failure: never `usage` or `notFound`, which mean that nothing was done. */
export const partialFailureStatus = (status: number): number =>
  status === exitStatus.usage || status === exitStatus.notFound ? exitStatus.failed : status

/** Returns the exit status for an error. */
export function exitStatusOf(thrown: unknown): number {
  const error = SandboxError.from(thrown)
  return error.details['isPartlyDone'] === true ? partialFailureStatus(statusOfCode(error)) : statusOfCode(error)
}

function statusOfCode({ code, details }: SandboxError): number {
  switch (code) {
    case 'INVALID_ARGUMENT':
      return exitStatus.usage
    case 'CLIENT_NOT_FOUND':
      // A script must not take a table for dropped because the list of tables could not be read.
      return details['mayExist'] === true ? exitStatus.failed : exitStatus.notFound
    case 'CLIENT_NO_REGION':
    case 'NODE_NOT_FOUND':
      return exitStatus.notFound
    case 'CLIENT_OUTCOME_UNKNOWN':
      return exitStatus.outcomeUnknown
    case 'CANCELLED':
      return exitStatus.interrupted
    case 'DINGODB_ERROR':
      return INVALID_ARGUMENT_ERRNOS.has(details['name']) ? exitStatus.usage : exitStatus.failed
    default:
      return exitStatus.failed
  }
}

/** Returns a command line that the user can copy: the program's name followed by the arguments. */
export const programCommand = ({ program }: Pick<CommandContext, 'program'>, args: string): string =>
  `${program} ${args}`
