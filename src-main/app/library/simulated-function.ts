// The user's side of one simulated run. Its cluster and client only pass each call to the simulation's thread, which
// performs it with the library's own client.

import { Buffer } from 'node:buffer'
import { unescape } from 'node:querystring'
import { stripVTControlCharacters } from 'node:util'
import { isGeneratorObject } from 'node:util/types'
import { SimulatedClock } from '#base/env/simulated/simulated-clock'
import { TimedRandom } from '#base/env/simulated/timed-random'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Client, ClusterFaults, ClusterNode } from '#tools/library-api/library-types'
import type { SimulatedCluster } from '#tools/library-api/simulate-types'
import type { HandleDescription, ScanPage } from '#tools/simulation/application/application'
import type { Failure, FunctionRequest, Turn, TurnResult } from '#tools/simulation/application/run-seed'
import { decodeValue, encodeValue } from '#tools/simulation/common/application-calls'
import { withStack } from './object-link'
import { withPlainRows } from './plain-rows'
import { worlds, type SimulatedWorld } from './simulated-globals'

/** The readings of the time in one turn after which the function must be waiting for it to change. */
const MAX_CLOCK_READS = 1_000_000
/** The turns that calls in flight get after the function has returned. A loop in the background would never end. */
const MAX_TURNS_AFTER_RETURN = 200
const MAX_MESSAGE_CHARACTERS = 300

export type TestFunction = (cluster: SimulatedCluster) => unknown

type Request = FunctionRequest extends infer Each ? (Each extends unknown ? Omit<Each, 'id'> : never) : never

/** One run of the user's function. It continues only in {@link beginTurn}. */
export class SimulatedFunction {
  /** The error that the function has thrown. */
  thrown: unknown
  readonly #test: TestFunction
  readonly #seed: number
  readonly #onOutside: (event: string) => void
  readonly #context: { world: SimulatedWorld | undefined }
  readonly #clock: SimulatedClock
  readonly #objects = new Map<string, object>()
  readonly #handles = new WeakMap<object, string>()
  readonly #pending = new Map<number, (answer: Turn['answers'][number]) => void>()
  readonly #requests: FunctionRequest[] = []
  #nodes: readonly ClusterNode[] = []
  #end: TurnResult['end']
  /** The number of turns since the function has returned, or undefined until then. */
  #turnsAfterReturn: number | undefined
  /** The first real work that the function has started. */
  #realWork: string | undefined
  /** The calls of `withFaults` that have not returned. */
  readonly #openScopes = new Set<Error>()
  #isInTurn = false
  #lastId = 0
  #clockReads = 0

  /** @param onOutside called with a clause that says how the function has depended on the outside world */
  constructor(test: TestFunction, start: NonNullable<Turn['start']>, onOutside: (event: string) => void) {
    this.#test = test
    this.#seed = Number(start.seed)
    this.#onOutside = onOutside
    this.#clock = new SimulatedClock({ epochMs: start.epochMs })
    this.#context = {
      world: {
        clock: this.#clock,
        random: new TimedRandom(this.#clock, `${start.seed}/application`),
        onRead: () => {
          if (++this.#clockReads <= MAX_CLOCK_READS) return
          throw new SandboxError(
            'SIMULATION_STUCK',
            'Simulated time passes only while the function waits for a call or a timer.',
          )
        },
        onTimer: () => this.#expectTurn(() => siteOf(new Error())),
        onError: (thrown) => this.#fail(thrown),
        onOutside: (what) => {
          if (this.#realWork !== undefined) return
          const site = new Error()
          // A test runner has timers of its own, for example to send the output of `console.log`.
          if (!/node_modules[/\\]@?(vitest|jest)/.test(frameOf(site)?.folder ?? ''))
            this.#realWork = `${what}${placeOf(siteOf(site))}`
        },
      },
    }
  }

  /** Starts the function, or gives it its answers, or else fires its next timer. */
  beginTurn({ start, nowMs, nodes, handles, answers }: Turn): void {
    this.#isInTurn = true
    this.#clockReads = 0
    this.#nodes = nodes
    this.#clock.skipTo(nowMs)
    for (const handle of handles) this.#addObject(handle)
    for (const answer of answers) this.#pending.get(answer.id)?.(answer)
    if (start !== undefined) this.#start()
    else if (answers.length === 0) this.#clock.step()
  }

  /** Returns what the function has done. Call it when its promises have settled. */
  endTurn(): TurnResult {
    const { nextEventMs } = this.#clock
    // Calls that the function has not awaited may still fail it.
    if (this.#turnsAfterReturn !== undefined && this.#pending.size === 0) this.#end ??= { failure: undefined }
    else if (this.#turnsAfterReturn !== undefined && ++this.#turnsAfterReturn > MAX_TURNS_AFTER_RETURN)
      this.#fail(
        new SandboxError(
          'INVALID_ARGUMENT',
          'The function has returned, but its calls continue. Await that work, or stop it.',
        ),
      )
    this.#isInTurn = false
    const isStuck = this.#end === undefined && this.#pending.size === 0 && nextEventMs === undefined
    const { failure } = this.#end ?? {}
    if (this.#realWork !== undefined && (isStuck || failure !== undefined))
      this.#onOutside(`it started ${this.#realWork}, and ${failure ? `failed with "${failure.message}"` : 'waited'}`)
    return { requests: this.#requests.splice(0), nextTimerMs: nextEventMs, end: this.#end }
  }

  /** Ends the run. Its calls and timers never end, so that work in the background stops. */
  close(): void {
    this.#context.world = undefined
  }

  #start(): void {
    const cluster: SimulatedCluster = {
      ...(this.#objects.get('cluster') as ClusterFaults),
      seed: this.#seed,
      client: this.#objects.get('client') as Client,
      nodes: () => this.#nodes.map((node) => ({ ...node })),
      withFaults: this.#withFaults,
    }
    const run = async () => this.#test(cluster)
    worlds.run(this.#context, run).then(
      (result) => {
        this.#expectTurn(() => undefined)
        this.#turnsAfterReturn = 0
        if (isGeneratorObject(result))
          this.#fail(
            new SandboxError('INVALID_ARGUMENT', 'The function is a generator, so its body has not run. Remove the *.'),
          )
        for (const site of this.#openScopes) {
          const message = `The function has returned before withFaults()${placeOf(siteOf(site))} has. Add await.`
          this.#fail(withStack(new SandboxError('INVALID_ARGUMENT', message), site))
        }
      },
      (thrown: unknown) => this.#fail(thrown),
    )
  }

  #fail(thrown: unknown): void {
    if (this.#end !== undefined) return
    this.thrown = thrown
    this.#expectTurn(() => undefined)
    this.#end = { failure: failureOf(thrown) }
  }

  #expectTurn(site: () => string | undefined): void {
    if (this.#isInTurn || this.#end !== undefined || this.#context.world === undefined) return
    this.#onOutside(
      `it continued${placeOf(site())} after ${this.#realWork ?? 'something that the simulation does not control'}`,
    )
  }

  readonly #withFaults = async <Result>(work: () => Result | PromiseLike<Result>): Promise<Result> => {
    const site = new Error()
    if (typeof work !== 'function') throw new SandboxError('INVALID_ARGUMENT', 'withFaults() takes a function.')
    this.#openScopes.add(site)
    await this.#request({ kind: 'begin-faults' }, site)
    try {
      return await work()
    } finally {
      await this.#request({ kind: 'end-faults' }, site)
      this.#openScopes.delete(site)
    }
  }

  #request(request: Request, site: Error): Promise<unknown> {
    this.#expectTurn(() => siteOf(site))
    return new Promise((resolve, reject) => {
      const id = ++this.#lastId
      this.#requests.push({ ...request, id })
      this.#pending.set(id, ({ result = 'null', error }) => {
        this.#pending.delete(id)
        if (error === undefined) return resolve(this.#decode(result))
        // The copy has the objects of the test's realm.
        const details = this.#decode(encodeValue(error.details, () => undefined)) as SandboxError['details']
        reject(withStack(SandboxError.deserialize({ ...error, details }), site))
      })
    })
  }

  async #call(object: unknown, method: string, values: unknown[], site: Error): Promise<unknown> {
    const target = this.#handles.get(object as object) ?? ''
    let args: string
    try {
      args = encodeValue(withPlainRows(object, method, values), (value) => this.#handles.get(value))
    } catch (cause) {
      throw new SandboxError('INVALID_ARGUMENT', `An argument of ${method}() contains itself, or cannot be read.`, {
        cause,
      })
    }
    return this.#request({ kind: 'call', statement: { site: siteOf(site) ?? '?', target, method, args } }, site)
  }

  #decode(json: string): unknown {
    return decodeValue(json, { bytes: (bytes) => Buffer.from(bytes), handle: (name) => this.#objects.get(name) })
  }

  #addObject({ name, methods, fields }: HandleDescription): void {
    const object = this.#decode(fields) as Record<string | symbol, unknown>
    for (const method of methods) {
      object[method] = (...args: unknown[]) => {
        if (method.startsWith('scan')) return this.#scan(object, method, args, new Error())
        if (method === 'transaction') return this.#transaction(object, args[0], new Error())
        return this.#call(object, method, args, new Error())
      }
    }
    if (name === 'client') object[Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose')] = object['close']
    this.#objects.set(name, object)
    this.#handles.set(object, name)
  }

  #scan(object: object, method: string, args: unknown[], site: Error): AsyncIterableIterator<unknown> {
    const notes: string[] = []
    const read = async (target: unknown, name: string, values: unknown[] = []) => {
      const page = (await this.#call(target, name, values, site)) as ScanPage
      for (const note of page.notes ?? []) notes.push(note)
      return page
    }
    async function* rows() {
      for (let page = await read(object, method, args); ; page = await read(page.rest, 'next')) {
        let isLeftEarly = true
        try {
          yield* page.rows
          isLeftEarly = false
        } finally {
          if (isLeftEarly && page.rest !== undefined) await read(page.rest, 'return')
        }
        if (page.rest === undefined) return
      }
    }
    return Object.assign(rows(), { notes })
  }

  async #transaction(client: object, work: unknown, site: Error): Promise<unknown> {
    if (typeof work !== 'function')
      throw new SandboxError('INVALID_ARGUMENT', 'transaction() takes a function, which receives the transaction.')
    const run = async (attempt: unknown) => (work as Parameters<Client['transaction']>[0])(attempt as never)
    for (let attempt = await this.#call(client, 'transaction', [], site); ;) {
      const [outcome] = await Promise.allSettled([run(attempt)])
      attempt = await (outcome.status === 'fulfilled'
        ? this.#call(attempt, 'commit', [], site)
        : this.#call(attempt, 'abort', SandboxError.is(outcome.reason, 'CLIENT_CONFLICT') ? [true] : [], site))
      if (attempt !== undefined) continue
      if (outcome.status === 'rejected') throw outcome.reason
      return outcome.value
    }
  }
}

/** Returns the first frame of a stack that belongs neither to this package nor to Node. */
function frameOf(error: Error): { readonly folder: string; readonly line: string } | undefined {
  // A test runner reads source maps here. It must not use the function's random numbers for that.
  const stack = worlds.run({ world: undefined }, () => error.stack ?? '')
  const matches = stack.matchAll(/^\s+at (?:.*?\()?(.*?)([^/\\\n]+:\d+):\d+\)?$/gm)
  const frames = Array.from(matches, ([, folder = '', line = '']) => ({ folder, line }))
  const ownFolder = /[/\\](out[/\\]main|src-main[/\\]app[/\\]library)[/\\]$/
  return frames.find(({ folder, line }) => !(folder + line).startsWith('node:') && !ownFolder.test(folder))
}

/** Returns the file and line of the user's code in a stack, such as `queue.ts:14`. */
export function siteOf(error: Error): string | undefined {
  const frame = frameOf(error)
  return frame?.folder.includes('file:') === true ? unescape(frame.line) : frame?.line
}

const placeOf = (site: string | undefined): string => (site === undefined ? '' : ` at ${site}`)

function failureOf(thrown: unknown): Failure {
  const { code, name, message = thrown } = Object(thrown) as { code?: unknown; name?: unknown; message?: unknown }
  const whole = stripVTControlCharacters(typeof message === 'object' ? 'an object was thrown' : String(message))
  const lines = whole.split('\n').flatMap((each) => each.trim() || [])
  // A longer message has a difference or a chart, which the test runner shows with the cause.
  const line = (lines.length > 2 ? lines[0]?.replace(/:$/, '') : lines.join(' ')) || String(name)
  const shown = line.length > MAX_MESSAGE_CHARACTERS ? `${line.slice(0, MAX_MESSAGE_CHARACTERS)}…` : line
  return { kind: 'thrown', name: String(code ?? name), message: shown }
}
