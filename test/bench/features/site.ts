import { mkdirSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import type * as Library from '#app/library/library'
import { apiOfProgram, type Api } from '#test/window/support/api-of-page'
import { startHeadless, type HeadlessProgram } from '#test/window/support/headless-program'
import { peopleTable } from '#test/window/support/people-table'
import { coreShare } from '../cluster/dingo'
import { poll, timed, type Expected, type Sample } from './job'
import { columns, csvOf, drawPeople, type Person } from './rows'
import { runProcess, type RunOptions } from './run-process'

export const tableKinds = ['raw', 'transactional'] as const
export type TableKind = (typeof tableKinds)[number]

/** A table with the columns of `Person`, as each interface names it. */
export interface SiteTable {
  readonly name: string
  readonly tableId: number
  readonly table: Library.Table<Person>
  readonly api: Api
}

/** A cluster of three coordinators and three stores, in the process that also serves its screens. */
export interface SiteCluster {
  readonly host: HeadlessProgram
  readonly api: Api
  readonly client: Library.Client
  readonly coordinators: string
}

/** The share of a core below which a cluster counts as idle. */
const IDLE_PERCENT = 20
const IDLE_MS = 250
const LIBRARY_TIMEOUT_MS = 60_000

/** The program, the rows and the cluster on which jobs run for one input. Each part is prepared when a job first needs it. */
export class Site {
  /** The folder in which the program is built. */
  readonly program: string
  readonly directory: string
  readonly workspace: string
  readonly seed: number
  readonly people: readonly Person[]
  /** The rows as a file for `table import`. */
  readonly csv: string
  readonly #parts = new Map<string, Promise<unknown>>()
  readonly #cleanups: Array<() => unknown> = []
  #tableCount = 0
  #schedulers = 'on'

  constructor(program: string, directory: string, seed: number, rowCount: number) {
    mkdirSync(directory)
    this.program = program
    this.directory = directory
    this.workspace = join(directory, 'workspace')
    this.seed = seed
    this.people = drawPeople(seed, rowCount)
    this.csv = csvOf(this.people)
  }

  /** The row in the middle of the table. */
  get person(): Person {
    return this.people[this.people.length >> 1] as Person
  }

  get libraryPath(): string {
    return join(this.program, 'out/main/library.cjs')
  }

  get library(): typeof Library {
    return createRequire(import.meta.url)(this.libraryPath) as typeof Library
  }

  get #commandPath(): string {
    return join(this.program, 'src-main/app/cli/dingo-sandbox.cjs')
  }

  /** Prepares a part once. If that fails, every job that needs the part fails at once. */
  once<Part>(name: string, prepare: () => Promise<Part>, close?: (part: Part) => unknown): Promise<Part> {
    const prepareWithCleanup = async () => {
      const part = await prepare()
      if (close !== undefined) this.#cleanups.push(() => close(part))
      return part
    }
    if (!this.#parts.has(name)) this.#parts.set(name, prepareWithCleanup())
    return this.#parts.get(name) as Promise<Part>
  }

  async close(): Promise<void> {
    for (const cleanup of this.#cleanups.splice(0).reverse()) await Promise.resolve(cleanup()).catch(console.error)
  }

  /** Runs a command that needs no running cluster. */
  offline(args: readonly string[], options?: RunOptions): Promise<Sample> {
    return runProcess(this.directory, [process.execPath, this.#commandPath, ...args], options)
  }

  /** Runs a command on the cluster. */
  async command(args: readonly string[], options?: RunOptions): Promise<Sample> {
    return this.offline([...args, '--coordinators', (await this.cluster()).coordinators], options)
  }

  /** Times a tool of an MCP server that is already running. */
  async tool(name: string, input: Record<string, unknown>, expected: Expected<string>): Promise<Sample> {
    const client = await this.once(
      'MCP',
      () => this.#connectAssistant(),
      (each) => each.close(),
    )
    return timed(async () => {
      const { content } = await client.callTool({ name, arguments: input }, { timeout: 300_000 })
      return content.map((part) => (part.type === 'text' ? part.text : '')).join('')
    }, expected)
  }

  async #connectAssistant(): Promise<Client> {
    const { coordinators } = await this.cluster()
    const args = [this.#commandPath, 'mcp', '--rows', '--coordinators', coordinators, '--engine', await this.engine()]
    const client = new Client({ name: 'benchmark', version: '1' })
    const env = process.env as Record<string, string>
    await client.connect(new StdioClientTransport({ command: process.execPath, args, env, stderr: 'ignore' }))
    return client
  }

  /** Returns the path of the raw engine that `engine new` writes. */
  engine(): Promise<string> {
    const path = join(this.directory, 'engine.mjs')
    return this.once('engine', () => this.offline(['engine', 'new', path]).then(() => path))
  }

  /** Writes a file once, and returns its path. */
  file(name: string, text: () => string): Promise<string> {
    const path = join(this.directory, name)
    return this.once(path, () => writeFile(path, text()).then(() => path))
  }

  host(): Promise<{ readonly host: HeadlessProgram; readonly api: Api }> {
    const start = async () => {
      // The helper starts the program of the working directory.
      process.chdir(this.program)
      const starting = startHeadless(join(this.directory, 'user'), ['--base-port', '0', '--workspace', this.workspace])
      process.chdir(this.directory)
      const host = await starting
      this.#cleanups.push(() => host.stop())
      return { host, api: await apiOfProgram(host) }
    }
    return this.once('host', start)
  }

  cluster(): Promise<SiteCluster> {
    const connect = async () => {
      const { host, api } = await this.host()
      await peopleTable(api)
      const { nodes } = await api.session.get.query()
      const coordinators = nodes.flatMap((node) => (node.role === 'coordinator' ? node.serverAddress : [])).join()
      const client = await this.library.connect(coordinators, { allowChanges: true, timeoutMs: LIBRARY_TIMEOUT_MS })
      return { host, api, client, coordinators }
    }
    return this.once('cluster', connect, ({ client }) => client.close())
  }

  /** The schedulers are on, as in every new cluster, except for jobs that change regions themselves. */
  async setSchedulers(mode: 'on' | 'off'): Promise<void> {
    if (mode !== this.#schedulers) await this.command(['schedulers', (this.#schedulers = mode)])
  }

  /** Waits until splits and compactions have ended, so that one job does not pay for another. */
  async settle(): Promise<void> {
    const { pid = 0 } = (await this.host()).host.process
    await poll('the cluster is idle', async () => (await coreShare(pid, IDLE_MS)) < IDLE_PERCENT)
  }

  newTableName(): string {
    return `table${(this.#tableCount += 1)}`
  }

  async tableIdOf(name: string): Promise<number> {
    const { api } = await this.cluster()
    const tables = (await api.tables.tree.query()).flatMap((schema) => schema.tables)
    return tables.find((table) => table.name === name)?.tableId ?? NaN
  }

  async emptyTable(kind: TableKind, name = this.newTableName()): Promise<SiteTable> {
    const { client, api } = await this.cluster()
    const table = await client.createTable<Person>(name, { columns, transactional: kind === 'transactional' })
    return { name, table, api, tableId: await this.tableIdOf(name) }
  }

  /** Runs `table import` with all rows. */
  async importInto({ name }: SiteTable): Promise<Sample> {
    return this.command(['table', 'import', name, await this.file('people.csv', () => this.csv)])
  }

  /** Returns the shared table of this kind, which has all rows. */
  table(kind: TableKind = 'raw'): Promise<SiteTable> {
    return this.once(kind, async () => {
      await this.setSchedulers('on')
      const table = await this.emptyTable(kind, kind)
      await this.importInto(table)
      await this.settle()
      return table
    })
  }
}
