import { setMaxListeners } from 'node:events'
import { listOptions } from '#app/options/option-table'
import { parseOptions, usageError } from '#app/options/parse-options'
import { untilAborted } from '#base/env/until-aborted'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { nearestName } from '#base/strings/nearest-name'
import { tokenizeLine } from '#base/strings/split-command-line'
import { printableLine } from '#base/strings/visible-text'
import { findTable, findVectorTable, shortName } from '#tools/operations/find-table'
import { truncateForQuote } from '#tools/row-files/common/truncate-for-quote'
import {
  formatError,
  exitStatus,
  exitStatusOf,
  markPartlyDone,
  partialFailureStatus,
  type CommandContext,
  type Output,
} from '../command'
import { commandFirst } from '../command-first'
import { commands, matchCommand } from '../command-list'
import { withClient } from '../connection'
import { commandOverview, helpOrVersion } from '../help'
import { checkLineLength } from '../line-limit'
import { clusterOptions, type ReachOptions } from '../options'
import { isOutputClosed } from '../output/guarded-output'
import { parseCommand, run } from '../run'
import { translateLine, expandAlias } from './aliases'
import { ShellCommandOutput } from './command-output'
import { withoutComment, withoutSecrets } from './history-file'
import { PagedOutput } from './paged-output'
import { PersistentConnection } from './persistent-connection'
import { startShellCluster, type ShellCluster } from './shell-cluster'
import { completeLine } from './shell-completion'
import type { ShellTerminal, ShellContext } from './shell-context'
import { lacksTable, onlyReadsCluster, routeArguments, usesCluster, withDefaults } from './shell-defaults'
import { shellCommandNames, shellHelp } from './shell-help'
import { beginStatement, commandInput, transactionLines, type LineSource } from './shell-input'

type Words = readonly string[]

const CLEAR_SCREEN = '\u001b[H\u001b[2J'
const commandNames = [...new Set(commands.map(({ path }) => path[0] ?? ''))]
/** The exit statuses after which the shell reconnects, because the connection may be broken or calls may still run. */
const RECONNECT_STATUSES: readonly number[] = [exitStatus.failed, exitStatus.outcomeUnknown, exitStatus.interrupted]
/** Matches the commands that cannot run in the shell, because they need the terminal or the process for themselves. */
const EXCLUDED_COMMANDS = /^(?:shell|mcp|store|coordinator)$/

/** The shell's read-eval-print loop. Its commands share one connection and a selected table. */
export class ShellSession {
  readonly #context: ShellContext
  /** The terminal, or undefined if the commands come from a pipe. */
  readonly #terminal: ShellTerminal | undefined
  readonly #readLine: LineSource
  readonly #connection: PersistentConnection
  #options: ReachOptions
  #table: string | undefined
  #cluster: ShellCluster | undefined
  /** Closes the input pipe, which would otherwise keep the process alive. */
  readonly #closeInput: () => Promise<unknown>
  /** Redacts the current line for the history file. It is undefined until the line is known to be a command. */
  #redactLine: ((line: string) => string) | undefined
  /** The number of lines that were read from a pipe. */
  #lineNumber = 0
  #hasRunCommand = false

  constructor(context: ShellContext, options: ReachOptions, terminal: ShellTerminal | undefined) {
    this.#context = context
    this.#options = options
    this.#terminal = terminal
    this.#connection = new PersistentConnection(context)
    let pipeLines: AsyncIterator<string, unknown> | undefined
    this.#readLine = async (prompt, signal) => {
      if (terminal !== undefined) return terminal.readLine(prompt, signal)
      const next = await (pipeLines ??= context.readLines()[Symbol.asyncIterator]()).next().catch((thrown: unknown) => {
        throw this.#hasRunCommand ? markPartlyDone(thrown) : thrown
      })
      if (next.done !== true) this.#lineNumber += 1
      return next.done === true ? undefined : next.value
    }
    this.#closeInput = async () => pipeLines?.return?.()
  }

  /**
   * Connects to the cluster, and returns the addresses of its coordinators.
   * @throws the errors of {@link withClient}
   */
  async connect(): Promise<readonly string[]> {
    return this.#interruptible(async (signal) => {
      const context = await this.#withConnection(this.#context.withSignal(signal), this.#options)
      return withClient(context, this.#options, 'reads', async (_client, { connection }) => connection.coordinators)
    })
  }

  /** Runs lines until the input ends or a line from a pipe fails, and returns the exit status. */
  async readAndRun(): Promise<number> {
    let status: number = exitStatus.ok
    for (let line = await this.#readCommandLine(); line !== undefined; line = await this.#readCommandLine()) {
      const words = this.#parseLine(line)
      if (typeof words !== 'number' && words[0] === 'exit') break
      this.#redactLine = undefined
      const lineStatus = typeof words === 'number' ? words : await this.execute(words)
      await this.#addToHistory(line)
      this.#hasRunCommand ||= lineStatus === exitStatus.ok && typeof words !== 'number' && words.length > 0
      if (lineStatus === exitStatus.ok) continue
      if (this.#terminal === undefined) status = lineStatus
      // A failure skips the later lines, which may depend on this one. A `get` that finds nothing is not a failure.
      const isGet = typeof words !== 'number' && words[words[0] === 'trace' ? 1 : 0] === 'get'
      if (lineStatus === exitStatus.notFound && isGet) continue
      if (lineStatus === exitStatus.outputClosed) this.#context.output.note('Standard output is closed.')
      if (this.#terminal === undefined) return this.#stopScript(lineStatus)
      if (this.#terminal.discardInput()) this.#context.output.note('The lines after it were not run.')
    }
    return this.#context.signal.aborted ? exitStatus.interrupted : status
  }

  /** Prints the line at which a script has failed, and returns the exit status of the shell. */
  #stopScript(status: number): number {
    const { signal, output } = this.#context
    const message = `The script stopped in line ${this.#lineNumber}. The commands before it have run.`
    if (this.#hasRunCommand)
      output.note(this.#options.json ? JSON.stringify({ line: this.#lineNumber, message }) : message)
    if (signal.aborted) return exitStatus.interrupted
    return this.#hasRunCommand ? partialFailureStatus(status) : status
  }

  /** Runs one command, prints its errors, and returns its exit status. Ctrl+C cancels it; a second one abandons it. */
  async execute(words: Words, output = this.#context.output): Promise<number> {
    const interrupt = new LinkedAbortController(this.#context.signal)
    const abandon = new AbortController()
    setMaxListeners(0, interrupt.signal)
    const abort = () => {
      interrupt.abort()
    }
    if (this.#terminal) this.#terminal.onInterrupt = () => (interrupt.signal.aborted ? abandon : interrupt).abort()
    const whenAbandoned = untilAborted(abandon.signal).then(() => exitStatus.interrupted)
    const running = this.#dispatch(words, { ...this.#context.withSignal(interrupt.signal), output }, abort)
    const status = await Promise.race([running.catch((thrown: unknown) => this.#reportError(thrown)), whenAbandoned])
    if (this.#terminal) this.#terminal.onInterrupt = undefined
    interrupt.unlink()
    if (interrupt.signal.aborted || RECONNECT_STATUSES.includes(status)) await this.#connection.close()
    return status
  }

  /** Disconnects, and stops the cluster that the shell has started. @returns the exit status of that cluster */
  async close(): Promise<number> {
    await this.#closeInput()
    await this.#connection.close()
    return (await this.#cluster?.stop()) ?? exitStatus.ok
  }

  async #addToHistory(line: string): Promise<void> {
    if (this.#redactLine !== undefined && !line.startsWith(' '))
      await this.#terminal?.addToHistory(this.#redactLine(line))
  }

  /** Runs `work` with a signal that aborts at Ctrl+C, or when the shell's own signal aborts. */
  async #interruptible<Result>(work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const interrupt = new LinkedAbortController(this.#context.signal)
    if (this.#terminal) this.#terminal.onInterrupt = () => interrupt.abort()
    try {
      return await work(interrupt.signal)
    } finally {
      if (this.#terminal) this.#terminal.onInterrupt = undefined
      interrupt.unlink()
    }
  }

  /** Reads the next command, joining lines until all quotes are closed. Returns undefined at the end of the input. */
  async #readCommandLine(): Promise<string | undefined> {
    const { signal } = this.#context
    const terminal = this.#terminal
    const prompt = this.#table === undefined ? 'dingo> ' : `dingo:${printableLine(this.#table)}> `
    const complete = async (start: string) =>
      completeLine(
        start,
        { options: this.#options, table: this.#table },
        await this.#withConnection(this.#context, this.#options),
      )
    let line = await (terminal === undefined
      ? this.#readLine(prompt, signal)
      : terminal.readLine(prompt, signal, complete))
    if (line === undefined) return undefined
    let lastTokens = tokenizeLine(line)
    while (lastTokens.isUnfinished) {
      const [continuation, readSignal] = await this.#interruptible(
        async (interruptSignal) => [await this.#readLine('quote> ', interruptSignal), interruptSignal] as const,
      )
      if (continuation === undefined) return readSignal.aborted ? '' : line
      line += `\n${continuation}`
      checkLineLength(line)
      // To split all lines again would take quadratic time for a long value.
      lastTokens = tokenizeLine(lastTokens.openQuote + continuation)
    }
    return line
  }

  /** Splits a line into the words of a command. Returns an exit status instead if the line is empty or invalid. */
  #parseLine(line: string): Words | number {
    try {
      const { words, isUnfinished, operator } = tokenizeLine(translateLine(line), {
        home: this.#context.environment['HOME'],
      })
      if (isUnfinished) throw usageError('A quotation mark is not closed.', 'Close it, or put a backslash before it.')
      if (operator !== undefined) {
        throw usageError(
          'The shell runs one command per line, without pipes or redirections.',
          `If ${operator} is part of a word, quote the word. Otherwise, run the command outside this shell.`,
        )
      }
      // A suggested command can be pasted with the program's name, which has two words under npx.
      const command = words.slice(words[0] === 'dingo-sandbox' ? 1 : words[0] === 'npx' ? 2 : 0)
      return command.length === 0 ? exitStatus.ok : expandAlias(command)
    } catch (thrown) {
      return this.#reportError(thrown)
    }
  }

  #reportError(thrown: unknown): number {
    this.#context.output.note(formatError(thrown, this.#options.has('json'), this.#context.program))
    return exitStatusOf(thrown)
  }

  /** Runs a built-in command of the shell, or else one of the program's commands with paged output. */
  async #dispatch(words: Words, context: CommandContext, abort: () => void): Promise<number> {
    const [name = '', ...rest] = words
    if (shellCommandNames.includes(name) && name !== 'watch') this.#redactLine = () => name
    if (name === 'use') return this.#useTable(rest, context)
    if (name === 'watch') return this.#watch(rest, context)
    if (name === 'clear') {
      this.#terminal?.draw(CLEAR_SCREEN)
      return exitStatus.ok
    }
    if (name === 'begin') {
      const begin = beginStatement(rest)
      if (this.#table === undefined) throw usageError('A transaction needs a table.', 'Select one with: use TABLE.')
      return this.#parseAndRun(['txn'], context, undefined, begin)
    }
    const pagedOutput = this.#terminal && new PagedOutput(context.output, this.#terminal, abort)
    const pagedContext = { ...context, output: pagedOutput ?? context.output }
    try {
      if (name === 'help' && (rest[0] === undefined || shellCommandNames.includes(rest[0]))) {
        const listed = commands.filter(({ path }) => !EXCLUDED_COMMANDS.test(path.join(' ')))
        await pagedContext.output.write(`${shellHelp}\n${rest.length > 0 ? '' : `\n${commandOverview(listed)}\n`}`)
        return exitStatus.ok
      }
      if (name === 'help' || helpOrVersion(words, pagedContext) !== undefined) return await run(words, pagedContext)
      return await this.#parseAndRun(words, pagedContext, pagedOutput)
    } finally {
      await pagedOutput?.end()
    }
  }

  /** Runs one of the program's commands, and decides how the history records it. `begin` is a transaction's first line. */
  async #parseAndRun(given: Words, context: CommandContext, paged?: PagedOutput, begin?: string): Promise<number> {
    const words = await commandFirst(given)
    const [first = ''] = words
    if (!commandNames.includes(first)) {
      const suggestion = nearestName(first, [...commandNames, ...shellCommandNames])
      throw usageError(
        `Unknown command "${truncateForQuote(first)}".`,
        suggestion === undefined ? 'See help.' : [`Did you mean "${suggestion}"?`, 'See help.'],
      )
    }
    const path = matchCommand(words)?.path ?? [first]
    this.#redactLine = () => begin ?? path.join(' ')
    const typed = await parseCommand(words)
    const status = await this.#runParsed(words, typed, context, paged, begin)
    const isMissingValue = status === exitStatus.notFound && first === 'get' && typed.options.positionals.length === 1
    if (begin === undefined && (status === exitStatus.ok || isMissingValue))
      this.#redactLine = (line) => withoutSecrets(path, typed.command, typed.options) ?? withoutComment(line, given)
    return status
  }

  /** Runs a parsed command with the shell's options, input and connection. On a terminal, it adds hints such as "OK". */
  async #runParsed(
    words: Words,
    parsedCommand: Awaited<ReturnType<typeof parseCommand>>,
    context: CommandContext,
    pagedOutput?: PagedOutput,
    begin?: string,
  ): Promise<number> {
    const [commandName = ''] = words
    const { path } = parsedCommand.listed
    if (parsedCommand.options.help) return run(words, context)
    if (EXCLUDED_COMMANDS.test(path.join(' ')))
      throw usageError(`${commandName} cannot run in the shell.`, 'Run it in another terminal.')
    // Only commands that read are paged: the others report as they work, and quitting the pager would cancel a write.
    if (!onlyReadsCluster(parsedCommand.command)) pagedOutput?.stopPaging()
    if (commandName === 'cluster') return this.#startCluster(words, context)
    const args = await withDefaults(words, { options: this.#options, table: this.#table })
    const { options } = await parseCommand(args)
    const output = new ShellCommandOutput(context)
    const input = commandInput({ ...context, output }, this.#readLine, this.#terminal, () => pagedOutput?.stopPaging())
    if (commandName === 'txn' && (options.positionals[0] ?? '-') === '-') {
      pagedOutput?.stopPaging()
      if (begin === undefined && this.#terminal)
        output.note('Type begin, then get, put or delete, then commit. To leave, type exit.')
      input.readLines = () => transactionLines(this.#readLine, context.signal, begin)
    }
    const connectedContext = usesCluster(parsedCommand.command) ? await this.#withConnection(context, options) : context
    const status = await run(args, { ...connectedContext, ...input, output }).finally(() => output.end())
    if (this.#terminal === undefined) return status
    if (
      status === exitStatus.ok &&
      output.isEmpty &&
      commandName !== 'txn' &&
      (commandName === 'scan' || !output.hasNotes)
    )
      output.note(commandName === 'scan' ? emptyScanNote(options) : 'OK')
    const isRefused = status === exitStatus.usage || status === exitStatus.notFound
    if (isRefused && lacksTable(path, options))
      output.note('No table is selected. List the tables with \\dt, and select one with: use TABLE')
    return status
  }

  async #withConnection(context: CommandContext, options: ReachOptions): Promise<CommandContext> {
    return { ...context, ...(await this.#connection.contextOverrides(JSON.stringify(routeArguments(options)))) }
  }

  async #useTable([name, extraArgument]: Words, context: CommandContext): Promise<number> {
    if (extraArgument !== undefined) throw usageError('use takes one table.', 'Usage: use TABLE.')
    const connectedContext = await this.#withConnection(context, this.#options)
    const resolveTableName = (tableName: string) =>
      withClient(connectedContext, this.#options, 'reads', async (_client, { cluster }) => {
        const query = [cluster, tableName, undefined] as const
        return shortName((await findVectorTable(...query)) ?? (await findTable(...query)))
      })
    this.#table = name === undefined ? undefined : await resolveTableName(name)
    if (name !== undefined) this.#redactLine = (line) => withoutComment(line, ['use', name])
    return exitStatus.ok
  }

  async #watch(args: Words, context: CommandContext): Promise<number> {
    const [option = '', secondsText = '2'] = /^-n ?(\S*)/.exec(args.slice(0, 2).join(' ')) ?? []
    const words = args.slice(option === '' ? 0 : option.split(' ').length)
    const seconds = Number(secondsText)
    if (!(seconds >= 0.1 && seconds <= 86_400))
      throw usageError(`-n is 0.1 to 86400 seconds, not "${secondsText}".`, 'See help.')
    if (words.length === 0) throw usageError('The command is missing.', 'Usage: watch [-n SECONDS] COMMAND.')
    const commandWords = expandAlias(words)
    const [name = ''] = commandWords
    if (shellCommandNames.includes(name)) throw usageError(`${name} cannot be repeated.`, 'See help.')
    const writeErrors: unknown[] = []
    const recordWriteError = (thrown: unknown): never => {
      writeErrors.push(thrown)
      throw thrown
    }
    while (!context.signal.aborted) {
      // The old output stays until the new output begins, so that the screen does not flicker.
      let heading: string | undefined =
        `Every ${secondsText} s: ${words.join(' ')}    ${new Date().toLocaleTimeString()}    Ctrl+C ends it`
      const outputWithHeading = (): Output => {
        if (heading !== undefined) this.#terminal?.draw(`${CLEAR_SCREEN}${printableLine(heading)}\n\n`)
        heading = undefined
        return context.output
      }
      const status = await this.#parseAndRun(commandWords, {
        ...context,
        output: {
          write: (data) => outputWithHeading().write(data).catch(recordWriteError),
          note: (line) => outputWithHeading().note(line),
          progress: () => undefined,
        },
      })
      if (writeErrors.length > 0) return isOutputClosed(writeErrors[0]) ? exitStatus.outputClosed : exitStatus.failed
      if (status === exitStatus.usage) return status
      if (RECONNECT_STATUSES.includes(status)) await this.#connection.close()
      await sleep(context, seconds * 1_000)
    }
    return exitStatus.ok
  }

  async #startCluster(words: Words, context: CommandContext): Promise<number> {
    if (this.#cluster !== undefined) throw usageError('This shell already runs a cluster.', 'It stops when you leave.')
    const started = await startShellCluster(words, { ...this.#context, ...context })
    if (typeof started === 'number') return started
    this.#cluster = started
    await this.#connection.forgetClusters()
    this.#table = undefined
    const jsonArgs = this.#options.json ? ['--json'] : []
    this.#options = parseOptions<unknown>(
      ['--coordinators', started.coordinators, ...jsonArgs],
      listOptions(clusterOptions),
    )
    context.output.note(
      `Started a cluster at ${started.coordinators}.\nCommands now go to it. It stops when you leave the shell.`,
    )
    return exitStatus.ok
  }
}

/** Explains the argument of an empty scan, which users of SQL mistake for a table. */
const emptyScanNote = ({ positionals: [start] }: ReachOptions): string =>
  start === undefined
    ? '(no rows)'
    : `(no rows) "${start}" is the first key to read. For a table, write: scan --table NAME`

function sleep({ clock, signal }: CommandContext, delayMs: number): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      timer.cancel()
      signal.removeEventListener('abort', end)
      resolve()
    }
    const timer = clock.setTimer(delayMs, end)
    signal.addEventListener('abort', end)
    if (signal.aborted) end()
  })
}
