import { setImmediate as nextTask } from 'node:timers/promises'
import { inspect } from 'node:util'
import { createApi } from '#app/api/api'
import { transformer } from '#app/api/common/transformer'
import { EventHub } from '#app/api/events/event-hub'
import { apiRouter } from '#app/api/router'
import type { Machine } from '#app/session/machine'
import type { Sandbox } from '#app/session/open-sandbox'
import { openSimulatedSandbox } from '../claims/live/simulated-program'
import { queryOfClosedPart } from './closed-parts'
import type { Finding } from './finding'
import { LockstepLab } from './lockstep-lab'
import type { PageRequest, ResponsePart } from './page/lockstep'

/** How long an answer travels to the page, in ms. Events during that time arrive with it. */
const TRAVEL_MS = 10
/** For this many ms after an answer, Data may complete a save or a page of rows, even if the user has left meanwhile. */
const FOLLOW_UP_MS = 50

export type ServedProgram = Awaited<ReturnType<typeof openServedProgram>>

/** Returns the procedures that a request calls. */
const proceduresOf = ({ url }: PageRequest): readonly string[] =>
  url === undefined ? [] : new URL(url).pathname.replace('/api/', '').split(',')

function isMutation(path: string): boolean {
  const procedures = apiRouter._def.procedures as unknown as Record<string, { _def: { type: string } } | undefined>
  return procedures[path]?._def.type === 'mutation'
}

/** Opens the program on a simulated cluster, behind the same HTTP handler as in the window. */
export async function openServedProgram(
  stores: number,
  seed: number,
  report: (finding: Finding) => void,
  ownParts?: (machine: Machine) => Partial<Machine>,
) {
  const lab = new LockstepLab()
  const serve = (opened: Sandbox) =>
    createApi({
      sandbox: opened,
      assets: () => Promise.resolve(undefined),
      report: (error, where) => report({ rule: `The program failed in ${where}`, detail: inspect(error) }),
    })
  const { simulation, watch, sandbox, served, delays, host } = await openSimulatedSandbox(
    stores,
    seed,
    serve,
    (machine) => ({ startLabThread: lab.start, ...ownParts?.(machine) }),
  )
  const { clock } = simulation
  const parts: ResponsePart[] = []
  const open = new Map<number, AbortController>()
  let answeredAtMs = 0

  function noteCalls(request: PageRequest): void {
    const inputs = JSON.parse(request.init?.body ?? '{}') as Record<number, string | undefined>
    for (const [at, path] of proceduresOf(request).entries()) {
      const input = inputs[at] === undefined ? undefined : transformer.deserialize(inputs[at])
      if (isMutation(path)) watch.truth.commands.push({ at: clock.nowUs - 1, path, input })
      else if (clock.monotonicMs() > answeredAtMs + FOLLOW_UP_MS) {
        const finding = queryOfClosedPart(path, request.openParts ?? [])
        if (finding) report(finding)
      }
    }
  }

  async function answer(request: PageRequest): Promise<void> {
    const { id, url, init } = request
    if (url === undefined) return open.get(id)?.abort()
    noteCalls(request)
    const ending = new AbortController()
    open.set(id, ending)
    const send = (part: ResponsePart) => ending.signal.aborted || parts.push(part)
    const { status, headers, body } = await served.handle(new Request(url, { ...init, signal: ending.signal }))
    send({ id, head: { status, headers: { 'content-type': headers.get('content-type') ?? '' } } })
    if (/keyspace\.(?:compareAndSet|page)/.test(url)) answeredAtMs = clock.monotonicMs()
    const decoder = new TextDecoder()
    let isPing = false
    for await (const bytes of body as unknown as AsyncIterable<Uint8Array>) {
      const text = decoder.decode(bytes, { stream: true })
      if (status >= 400) report({ rule: `The status is ${status}`, detail: `${url}: ${text}` })
      // Pings come in real time, each in three pieces.
      isPing ||= text.startsWith('event: ping')
      if (!isPing) send({ id, text })
      isPing &&= text !== '\n\n'
    }
    send({ id })
  }

  const runUntil = (isDone: () => boolean, timeMs: number) =>
    clock.runUntil(() => (watch.settled(), isDone()), { timeMs })

  const dialogs = { chooseDirectory: undefined, chooseEngine: undefined, openCode: undefined }
  return {
    clock,
    sandbox,
    host,
    lab,
    delays,
    get truth() {
      return watch.truth
    },
    /** Lets time pass without the page, until the work is done. @throws Error after a minute, or the errors of the work */
    finish: async <Result>(work: Promise<Result>): Promise<Result> => {
      let isDone = false
      const done = () => (isDone = true)
      work.then(done, done)
      for (let turns = 0; turns < 600; turns++) {
        await Promise.all([lab.takeTurn(), nextTask()])
        if (await runUntil(() => isDone, 100)) return work
      }
      throw new Error('The program did not answer within a minute of simulated time.')
    },
    /** Calls procedures without the page, to prepare and to check. */
    api: apiRouter.createCaller({ ...sandbox, ...dialogs, hub: new EventHub(sandbox.env) }),

    /** Begins the requests, and lets time pass until there is something for the page, or for `maxMs`. */
    async takeTurn(requests: readonly PageRequest[], maxMs: number): Promise<readonly ResponsePart[]> {
      // A click comes after the look that precedes it, and before its effects.
      if (requests.flatMap(proceduresOf).some(isMutation)) await runUntil(() => false, 0.002)
      for (const request of requests) void answer(request)
      if (await runUntil(() => parts.length > 0, maxMs)) await runUntil(() => false, TRAVEL_MS)
      return parts.splice(0)
    },

    /** Ends all requests, as when the page closes. */
    disconnect(): void {
      for (const ending of open.values()) ending.abort()
      parts.length = 0
    },
  }
}
