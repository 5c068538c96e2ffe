import { usageError } from '#app/options/parse-options'
import { Budget } from '#base/budget'
import { noBytes, type KeyValue } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { jsonText } from '#base/strings/exact-json'
import { decodeInput } from '#base/strings/input-text'
import { splitCommandLine } from '#base/strings/split-command-line'
import type { Transaction } from '#database/client/transactions/transaction'
import { stillLockedError } from '#database/client/transactions/transaction-errors'
import { text } from '#locales/app/text'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { expectTransactional, findKeyInTransaction } from '#tools/operations/rows'
import { bytesJson } from '#tools/row-files/common/cell-json'
import { truncateForQuote } from '#tools/row-files/common/truncate-for-quote'
import { parseStatement, type Statement } from '#tools/simulation/common/statements'
import { defineCommand, exitStatus, formatError, jsonLine, markPartlyDone, type CommandContext } from '../command'
import { withTable } from '../connection'
import { writingOptions } from '../options'
import {
  hexOption,
  keyOptions,
  parseBytesArgument,
  previewBytes,
  resolveKeyCodec,
  type KeyOptions,
  type UserKeyCodec,
} from './byte-arguments'
import { keysOfArgument } from './row-arguments'

const statementForms = [
  'begin',
  /** A pessimistic transaction locks rows as it writes them. */
  'begin pessimistic',
  'get KEY',
  'put KEY VALUE',
  'insert KEY VALUE',
  'delete KEY',
  'lock KEY',
  'scan',
  'commit',
  'rollback',
] as const
type TransactionStatement = Statement<(typeof statementForms)[number]>

type StatementResult =
  | { readonly key: Uint8Array; readonly value: Uint8Array | undefined }
  | { readonly rows: readonly KeyValue[] }
  | { readonly outcome: 'committed' | 'rolled back' }

/** The maximum number of rows of a scan, which is buffered and printed only when it is complete. */
const MAX_SCAN_ROWS = 500_000

const help = (program: string) => `Reads lines from FILE, or from standard input:

  begin             or "begin pessimistic", which locks rows as it writes them
  get KEY           put KEY VALUE      insert KEY VALUE, if there is no such row
  scan              delete KEY         lock KEY, and print its newest value
  commit            rollback

Quote words as in a shell: put greeting 'hello world'.
To see how transactions affect each other, give them names: "a: begin", "b: begin", "a: put x 1", "b: get x".
A line that fails does not end the command; its exit status is then 1. The transaction that the line belongs to cannot be
committed any more: commit rolls it back. So does the end of the lines.
With --json, each get, lock, scan, commit and rollback prints one line.
The table must be for transactions:

  ${program} table create accounts --namespace x`

/** The `txn` command, which runs a script of statements in one or more transactions. */
export const txnCommand = defineCommand({
  details: help,
  options: { ...keyOptions, ...hexOption, ...writingOptions },
  acceptsDash: true,
  async run(options, context) {
    const [file] =
      options.positionals.length > 0 ? options.expectPositionals('FILE').filter((path) => path !== '-') : []
    const lines = file === undefined ? context.readLines() : linesOf(await context.readFile(file, 'statements'))
    return withTable(context, options, 'writes', async (_client, { cluster }) => {
      const codec = await resolveKeyCodec(cluster, options)
      if (codec.table !== undefined) expectTransactional(codec.table)
      const session = new TransactionSession(cluster, codec, options, context)
      let status: number = exitStatus.ok
      let lineNumber = 0
      let openCount: number
      try {
        for await (const line of lines) {
          lineNumber += 1
          if (line.trim() === '' || line.startsWith('#')) continue
          const [name] = splitTransactionName(line)
          try {
            const result = await session.run(line)
            if (result !== undefined) await context.output.write(resultLine(name, result, options))
          } catch (thrown) {
            if (SandboxError.is(thrown, 'CANCELLED')) throw thrown
            const errorPrefix = [...(file === undefined ? [] : [`line ${lineNumber}`]), ...(name === '' ? [] : [name])]
            const { code, message, details } = SandboxError.from(thrown).serialize()
            const json = { line: lineNumber, transaction: name || undefined, error: { code, message, details } }
            context.output.note(
              options.json ? jsonText(json) : [...errorPrefix, formatError(thrown, false, context.program)].join(': '),
            )
            status = exitStatus.failed
          }
        }
      } catch (thrown) {
        // The input has failed, and earlier lines may have committed.
        throw lineNumber > 0 ? markPartlyDone(thrown) : thrown
      } finally {
        openCount = await session.end()
      }
      if (openCount === 0) return status
      return context.signal.aborted ? exitStatus.interrupted : exitStatus.failed
    })
  },
})

/** Splits a line such as `a: put x 1` into the transaction's name, which may be empty, and the statement. */
function splitTransactionName(line: string): readonly [name: string, text: string] {
  const [, name = '', text = line] = /^(\w+):\s*(.*)$/s.exec(line.trim()) ?? []
  return [name, text]
}

/** Splits a line as a shell does, but refuses JSON such as `{"a":1}`, from which a shell removes the quotation marks. */
function tokenizeStatement(line: string): readonly string[] {
  const tokens = splitCommandLine(line)
  const isUnchanged = (word: string) => line.includes(word) || line.includes(JSON.stringify(word))
  const mangledJson = tokens.find((word) => /^[{[]/.test(word) && !isUnchanged(word))
  if (mangledJson === undefined) return tokens
  throw usageError(`This JSON would be stored as ${truncateForQuote(mangledJson)}.`, 'Put it in single quotes.')
}

class TransactionSession {
  readonly #cluster: OperatedCluster
  readonly #codec: UserKeyCodec
  readonly #options: KeyOptions
  readonly #context: CommandContext
  readonly #openTransactions = new Map<string, Transaction>()
  /** The names of transactions in which a line has failed. Committing their other lines could lose half of a transfer. */
  readonly #failedTransactions = new Set<string>()
  readonly #lockCleanups: Array<Promise<void>> = []
  /** The number of commits that have no outcome yet, or whose locks are not removed yet. */
  #commitsInFlight = 0

  constructor(cluster: OperatedCluster, codec: UserKeyCodec, options: KeyOptions, context: CommandContext) {
    this.#cluster = cluster
    this.#codec = codec
    this.#options = options
    this.#context = context
    const notePendingCommit = (): void => {
      if (this.#commitsInFlight > 0) context.output.note('Finishing the commit. Press Ctrl+C again to quit at once.')
    }
    context.signal.addEventListener('abort', notePendingCommit, { once: true })
  }

  /** Runs one line, and returns the result to print, if any. */
  async run(line: string): Promise<StatementResult | undefined> {
    const [name, text] = splitTransactionName(line)
    try {
      const statement = parseStatement(statementForms, {}, text, tokenizeStatement)
      return await this.#executeStatement(name, statement)
    } catch (thrown) {
      this.#failedTransactions.add(name)
      throw thrown
    }
  }

  /** Rolls back the open transactions with a note, waits until locks are removed, and returns how many were open. */
  async end(): Promise<number> {
    const rollbackResults = await Promise.all(
      [...this.#openTransactions.values()].map((transaction) => transaction.rollback()),
    )
    await Promise.all(this.#lockCleanups)
    const openCount = rollbackResults.length
    if (openCount === 0) return 0
    const [these, their] = openCount === 1 ? ['this transaction', 'Its'] : ['these transactions', 'Their']
    const lockNote = rollbackResults.includes(false) ? ` ${their} rows stay locked for some seconds.` : ''
    const message = `The lines ended before "commit". Nothing of ${these} was written.${lockNote}`
    this.#context.output.note(
      this.#options.json ? formatError(new SandboxError('INVALID_ARGUMENT', message), true) : message,
    )
    return openCount
  }

  async #executeStatement(name: string, { form, values }: TransactionStatement): Promise<StatementResult | undefined> {
    const [keyArgument = '', valueArgument = ''] = values
    if (form === 'begin' || form === 'begin pessimistic') {
      if (this.#openTransactions.has(name))
        throw usageError('The transaction has begun already.', 'Write commit or rollback first.')
      const isPessimistic = form === 'begin pessimistic'
      this.#openTransactions.set(
        name,
        await this.#cluster.client.transactions.begin({ isPessimistic, signal: this.#context.signal }),
      )
      this.#failedTransactions.delete(name)
      return undefined
    }
    const transaction = this.#openTransactions.get(name)
    if (transaction === undefined) throw usageError('No transaction has begun.', 'Write begin first.')
    const key = form.includes('KEY') ? await this.#keyOf(transaction, keyArgument, form) : noBytes
    switch (form) {
      case 'get KEY':
      case 'lock KEY': {
        const value = await (form === 'get KEY' ? transaction.get(key) : transaction.lock(key))
        return { key: this.#codec.decode(key), value }
      }
      case 'put KEY VALUE':
        await transaction.put(key, this.#bytesOf('VALUE', valueArgument))
        return undefined
      case 'insert KEY VALUE':
        await transaction.insert(key, this.#bytesOf('VALUE', valueArgument))
        return undefined
      case 'delete KEY':
        await transaction.delete(key)
        return undefined
      case 'scan':
        return { rows: await this.#scan(transaction) }
      case 'commit':
        this.#openTransactions.delete(name)
        if (this.#failedTransactions.has(name)) {
          await transaction.rollback()
          throw usageError(
            'The transaction is rolled back, because one of its lines failed.',
            'Correct the line and run it again.',
          )
        }
        await this.#commit(transaction)
        return { outcome: 'committed' }
      case 'rollback':
        this.#openTransactions.delete(name)
        await transaction.rollback()
        return { outcome: 'rolled back' }
    }
  }

  async #commit(transaction: Transaction): Promise<void> {
    this.#commitsInFlight += 1
    let isCommitted = false
    try {
      await transaction.commit()
      isCommitted = true
    } finally {
      const lockCleanup = transaction.finished.then((isUnlocked) => {
        this.#commitsInFlight -= 1
        if (isCommitted && !isUnlocked) this.#context.output.note(formatError(stillLockedError(), this.#options.json))
      })
      this.#lockCleanups.push(lockCleanup)
    }
  }

  async #scan(transaction: Transaction): Promise<readonly KeyValue[]> {
    const ranges = this.#codec.keys?.ranges(noBytes, undefined)
    if (ranges === undefined) throw usageError('A scan needs --table.')
    const requiredRanges = this.#codec.table?.partitions.map(({ range }) => range)
    const rows: KeyValue[] = []
    const budget = new Budget('rows', { entries: MAX_SCAN_ROWS })
    for (const range of ranges) {
      for await (const { key, value } of transaction.scan(range, requiredRanges)) {
        budget.take(key.length + value.length)
        rows.push({ key: this.#codec.decode(key), value })
      }
    }
    return rows
  }

  async #keyOf(transaction: Transaction, word: string, form: TransactionStatement['form']): Promise<Uint8Array> {
    const { table } = this.#codec
    if (form.includes('VALUE') && table?.rows !== undefined && !this.#options.hex)
      throw usageError(
        text('operations.needsRow', { table: table.name }),
        `Write the row with "${this.#context.program} put", or give its bytes with --hex.`,
      )
    const keys = keysOfArgument(table, word, this.#options, this.#context.output)
    if (form === 'get KEY' && table === undefined) return this.#codec.encode(keys[0] ?? noBytes)
    return findKeyInTransaction(this.#cluster, transaction, { table, keys }, { signal: this.#context.signal })
  }

  #bytesOf(argumentName: string, word: string): Uint8Array {
    return parseBytesArgument(argumentName, word, this.#options, this.#context.output)
  }
}

function resultLine(name: string, result: StatementResult, options: KeyOptions): string {
  if (options.json) return jsonLine({ transaction: name || undefined, ...resultJson(result) })
  const text = resultText(result, options.hex ? bytesToHex : previewBytes)
  return name === '' ? `${text}\n` : `${name}: ${text}\n`
}

function resultJson(result: StatementResult): object {
  if ('outcome' in result) return result
  if ('rows' in result)
    return { rows: result.rows.map(({ key, value }) => ({ key: bytesJson(key), value: bytesJson(value) })) }
  const { key, value } = result
  return { key: bytesJson(key), found: value !== undefined, value: value && bytesJson(value) }
}

function resultText(result: StatementResult, formatBytes: (bytes: Uint8Array) => string): string {
  if ('outcome' in result) return result.outcome
  if ('rows' in result)
    return result.rows.map(({ key, value }) => `${formatBytes(key)}  ${formatBytes(value)}`).join('\n') || '(no rows)'
  return result.value === undefined ? '(no row)' : formatBytes(result.value)
}

async function* linesOf(file: Uint8Array): AsyncGenerator<string> {
  yield* decodeInput(file).split('\n')
}
