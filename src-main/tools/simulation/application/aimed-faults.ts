// The faults of `withFaults`. A fault at a random time nearly always misses: a put takes 2 ms, and the race that hurts
// is inside it. So each message of the client can draw a fault, which hits the store of that message at that instant.
//
// A fault depends only on the seed and on the number of its message, such as the third answer to a KvPut. A run that
// omits some faults therefore keeps the others, which shrinking needs.

import { SeededRandom, type Clock, type Random } from '#base/env'
import type { ClusterNodeInfo } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import type { FaultKind } from '#tools/library-api/simulate-types'
import { action, type Action } from '../cluster/actions'
import type { GatedMessage } from './call-gates'

/** The longest fault, in ms. With the election after it, it still fits into the client's default time limit of 10 s. */
const MAX_DURATION_MS = 5_000
/** The time that a call may need for an election, in ms. */
const ELECTION_MS = 4_500
/** The longest wait for a split or a move, and the interval of its checks, in ms. */
const MAX_JOB_MS = 20_000
const JOB_POLL_MS = 50
/** A shorter delay, in ms, only reorders calls. */
const MAX_HARMLESS_DELAY_MS = 100

/** A key as actions name it. */
export interface KeyPlace {
  /** The key as `TABLE/KEY`. */
  readonly path: string
  /** The stores that have its region. */
  readonly storeIds: readonly number[]
}

/** The place of a fault. */
interface Aim {
  readonly random: Random
  readonly message: GatedMessage
  /** The store of the message, which leads its region as far as the client knows. */
  readonly store: string
  readonly nodes: readonly ClusterNodeInfo[]
  readonly place: KeyPlace | undefined
}

interface Fault {
  readonly prepare?: Action | undefined
  readonly start: Action
  readonly repair?: Action
  /** No call meets two faults of one group. Two outages could exceed its time limit, and a region refuses a second change. */
  readonly group?: 'outage' | 'region' | 'clock'
  /** Whether it may begin during another fault of its group. */
  readonly mayOverlap?: boolean
}

/** Draws a time in ms. Each doubling is equally likely. */
const drawMs = (random: Random, minMs: number, doublings: number): number => {
  const lowMs = minMs * 2 ** random.integer(0, doublings - 1)
  return Math.min(MAX_DURATION_MS, random.integer(lowMs, 2 * lowMs))
}

const outage = (start: Action, repair: Action): Fault => ({ start, repair, group: 'outage' })

function crash(verb: 'kill' | 'power-loss', { random, message, store, nodes }: Aim): Fault {
  const node = random.chance(0.8) ? store : random.pick(nodes).name
  const losesAnswer = node === store && message.moment === 'answer'
  return outage(
    action(losesAnswer ? `${verb} NODE before answering` : `${verb} NODE`, node),
    action('start NODE', node),
  )
}

function delay({ store, message: { moment, method, timeoutMs = 0 }, random }: Aim): Fault {
  const delayMs = random.chance(0.3) ? drawMs(random, 1, 9) : drawMs(random, 800, 3)
  const start = action(`delay-${moment} NODE MS`, store, String(delayMs))
  if (delayMs <= MAX_HARMLESS_DELAY_MS) return { start }
  // The request of a transaction does not say how much time the whole transaction has left.
  return { start, group: 'outage', mayOverlap: method.startsWith('Kv') && timeoutMs > delayMs + ELECTION_MS }
}

function move({ place, nodes, random }: Aim): Fault | undefined {
  if (place === undefined) return undefined
  const stores = nodes.filter(({ role }) => role === 'store')
  const free = stores.filter(({ nodeId }) => !place.storeIds.includes(nodeId))
  // By default, every store has a replica.
  const target = free.length > 0 ? random.pick(free).name : `store-${stores.length + 1}`
  const prepare = free.length > 0 ? undefined : action('add-store')
  return { prepare, start: action('move KEY to NODE', place.path, target), group: 'region' }
}

/** Draws a fault of each kind. Returns undefined if the kind does not fit the message. */
const drawFault: Readonly<Record<FaultKind, (aim: Aim) => Fault | undefined>> = {
  kill: (aim) => crash('kill', aim),
  'power-loss': (aim) => crash('power-loss', aim),
  pause: ({ store }) => outage(action('pause NODE', store), action('resume NODE', store)),
  partition: ({ store }) => outage(action('disconnect NODE', store), action('reconnect')),
  'slow-disk': ({ store, random }) =>
    outage(action('disk NODE slow MS', store, String(drawMs(random, 10, 4))), action('disk NODE sound', store)),
  clock: ({ store, random }) => ({
    start: action('clock NODE ahead MS', store, String(drawMs(random, 400, 4))),
    repair: action('clock NODE ahead MS', store, '0'),
    group: 'clock',
  }),
  'lost-answer': ({ store, message }) => ({
    start: action('lose-answer NODE', store),
    // Others wait until the locks of that transaction expire.
    ...(message.commits !== undefined && { group: 'outage' }),
  }),
  delay,
  transfer: ({ place }) => place && { start: action('transfer KEY', place.path), group: 'region' },
  split: ({ place }) => place && { start: action('split KEY', place.path), group: 'region' },
  move,
}

/** How much more often some kinds are drawn than others. Applications suffer most from late requests and lost answers. */
const WEIGHTS: Readonly<Record<GatedMessage['moment'], Partial<Record<FaultKind, number>>>> = {
  request: { delay: 10, 'lost-answer': 0 },
  answer: { delay: 4, 'lost-answer': 3, kill: 3 },
}

export const faultKinds = Object.keys(drawFault) as readonly FaultKind[]

/** A fault at the `count`-th message of a kind, such as `answer KvPut`. It is the fault that the `drawnAt`-th has drawn. */
export interface PlacedFault {
  readonly kind: string
  readonly count: number
  readonly drawnAt: number
}

/** A fault that has happened. */
export interface StruckFault extends PlacedFault {
  readonly action: Action
}

/** The cluster that gets the faults, and the choice of them. */
export interface AimedFaultsOptions {
  readonly seed: string
  readonly kinds: readonly FaultKind[]
  /** The only faults that may happen. By default, each message can draw one. */
  readonly only?: readonly PlacedFault[] | undefined
  readonly clock: Pick<Clock, 'sleep'>
  readonly host: Pick<ClusterHost, 'nodes' | 'faults'>
  readonly placeOf: (key: Uint8Array | undefined) => KeyPlace | undefined
  /** Performs an action, and resolves when it has ended. It does not reject. */
  readonly perform: (action: Action) => Promise<unknown>
  /** Returns whether the coordinators are still splitting or moving a region. */
  readonly hasJobs: () => boolean
  /** Returns a function that says whether all calls that are now in flight have ended. */
  readonly watchCalls: () => () => boolean
}

/** Draws faults for the messages of a client, and repairs them. */
export class AimedFaults {
  readonly struck: StruckFault[] = []
  readonly #options: AimedFaultsOptions
  readonly #kinds: readonly FaultKind[]
  /** The n-th message of a kind draws a fault with this chance, divided by n + 2. Short and long work both get a few. */
  readonly #rate: number
  readonly #messageCounts = new Map<string, number>()
  readonly #activeFaults = new Set<Promise<void>>()
  #repairController = new AbortController()
  #openScopes = 0
  #suspensions = 0
  /** The faults that last, or whose calls are still in flight. */
  #recentFaults: Array<{ readonly group: Fault['group']; isOver: () => boolean }> = []

  constructor(options: AimedFaultsOptions) {
    const random = new SeededRandom(options.seed).fork('faults')
    // Each seed has only some kinds, so that rare combinations happen often (swarm testing, Groce and others, 2012).
    const kinds = options.kinds.filter((kind) => random.chance(kind === 'delay' ? 0.75 : 0.5))
    this.#options = options
    this.#kinds = kinds.length > 0 ? kinds : options.kinds
    this.#rate = random.pick([0.5, 1, 2, 3])
  }

  /** Lets faults happen until {@link end}. */
  begin(): void {
    this.#openScopes += 1
  }

  /** Repairs all faults, and resolves when that is done. */
  end(): Promise<void> {
    this.#openScopes -= 1
    return this.#repair()
  }

  /** Runs a fault of the test's own while no other lasts, whose repair could undo it. */
  async without<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#suspensions += 1
    await this.#repair()
    return work().finally(() => (this.#suspensions -= 1))
  }

  async #repair(): Promise<void> {
    this.#repairController.abort()
    this.#repairController = new AbortController()
    await Promise.all(this.#activeFaults)
  }

  /** Draws whether a message gets a fault, and begins that fault at once. */
  aimAt(message: GatedMessage): void {
    const { moment, method, address, key, isRead } = message
    const { seed, only, host, placeOf } = this.#options
    if (this.#openScopes === 0 || this.#suspensions > 0) return
    const kind = `${moment} ${method}`
    const count = (this.#messageCounts.get(kind) ?? 0) + 1
    this.#messageCounts.set(kind, count)
    const drawnAt =
      only === undefined ? count : only.find((each) => each.kind === kind && each.count === count)?.drawnAt
    if (drawnAt === undefined) return
    const random = new SeededRandom(`${seed} ${kind} ${drawnAt}`)
    // A fault rarely changes the result of a read, and an outage would keep others from the write after it.
    if (!random.chance(Math.min(1, ((isRead ? 0.3 : 1) * this.#rate) / (drawnAt + 2)))) return
    const nodes = host.nodes()
    const store = nodes.find(({ serverAddress, state }) => serverAddress === address && state === 'running')?.name
    const kinds = this.#kinds.flatMap((each) => Array<FaultKind>(WEIGHTS[moment][each] ?? 1).fill(each))
    if (store === undefined || kinds.length === 0) return
    const fault = drawFault[random.pick(kinds)]({ random, message, store, nodes, place: placeOf(key) })
    this.#recentFaults = this.#recentFaults.filter(({ isOver }) => !isOver())
    const isBlocked = this.#recentFaults.some(({ group }) => group !== undefined && group === fault?.group)
    if (fault === undefined || (isBlocked && fault.mayOverlap !== true)) return
    // The repair would also end a fault of the test's own.
    const ownFaults = [host.faults.cutLinks, host.faults.delayedLinks, host.faults.slowDisks].flat()
    const isHealthy = ownFaults.length === 0 && nodes.every(({ state }) => state === 'running')
    if (fault.group === 'outage' && fault.repair !== undefined && !isHealthy) return
    this.struck.push({ kind, count, drawnAt, action: fault.start })
    const active = this.#strike(fault, drawMs(random, 100, 6)).finally(() => this.#activeFaults.delete(active))
    this.#activeFaults.add(active)
  }

  async #strike({ prepare, start, repair, group }: Fault, durationMs: number): Promise<void> {
    const { clock, perform, hasJobs, watchCalls } = this.#options
    const { signal } = this.#repairController
    const recent = { group, isOver: () => false }
    this.#recentFaults.push(recent)
    if (prepare !== undefined) await perform(prepare)
    await perform(start)
    if (repair !== undefined) {
      // The sleep is cancelled when the work ends.
      await clock.sleep(durationMs, signal).catch(() => undefined)
      await perform(repair)
    }
    // A store that the test itself has stopped can hold up a job for ever.
    for (let waitedMs = 0; group === 'region' && hasJobs() && waitedMs < MAX_JOB_MS; waitedMs += JOB_POLL_MS)
      await clock.sleep(JOB_POLL_MS)
    recent.isOver = watchCalls()
  }
}
