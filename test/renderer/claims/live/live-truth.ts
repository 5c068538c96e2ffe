import type { LogEntrySummary } from '#tools/inspection/regions/log-entry'
import type { Claims, Said } from '../claim'
import type { Sentence } from '../sentences'
import { isShortFor } from '../shortened'
import { valueAt, type History, type TrueMessage, type TrueReplica } from '../true-run'
import { idOf, Truth } from '../truth'
import type { TrueCall, TrueProgram, TrueRegion, TrueRequest, TrueRow } from './true-program'

export type LiveClaim = (said: Said, truth: LiveTruth, sentence: Sentence) => boolean

/** Such claims get only a {@link LiveTruth}. */
export const ofLive = (claims: Readonly<Record<string, LiveClaim>>) => claims as Claims

/** Events are microseconds. */
export const MS = 1000

/** The page shows a change at most so much later, in ms. */
export const LAG_MS = 300

/** Returns the event that is `ms` before another one. Time in which the test has delayed the log does not count. */
export function earlierBy({ delays, epochMs }: TrueProgram, event: number, ms: number): number {
  let atMs = epochMs + event / MS
  let leftMs = ms
  let delayedMs = 0
  for (const { fromMs, toMs } of delays.toSorted((one, other) => other.toMs - one.toMs)) {
    if (fromMs >= atMs) continue
    if (atMs - toMs > leftMs) break
    leftMs -= Math.max(0, atMs - toMs)
    delayedMs += Math.min(atMs, toMs) - fromMs
    atMs = fromMs
  }
  return event - Math.ceil((ms + delayedMs) * MS)
}

const changesOf = new WeakMap<TrueProgram, readonly number[]>()
const timesOf = (history: History<unknown>) => history.map(({ at }) => at)

/** Also knows rows, the user's last request, and the future. */
export class LiveTruth extends Truth {
  readonly program: TrueProgram

  constructor(program: TrueProgram, regionId: number, event: number) {
    super(program, regionId, event)
    this.program = program
  }

  at(event: number): LiveTruth {
    return new LiveTruth(this.program, this.regionId, event)
  }

  /** The same moment in each region, this one too. */
  get everywhere(): readonly LiveTruth[] {
    return [...this.program.replicas.keys()].map((regionId) => new LiveTruth(this.program, regionId, this.event))
  }

  /** Whether the test passes at some time between two events, which are included. */
  between(from: number, to: number, test: (then: LiveTruth) => boolean): boolean {
    const inside = this.#changes.filter((event) => event > from && event < to)
    return [...new Set([to, ...inside.reverse(), from])].some((event) => test(this.at(event)))
  }

  /** Whether the test has passed at some time up to now. */
  once(test: (then: LiveTruth) => boolean): boolean {
    return this.between(0, this.event, test)
  }

  /** Whether it passes now or later. */
  will(test: (then: LiveTruth) => boolean, withinMs = Infinity): boolean {
    return this.between(this.event, Math.min(this.#changes.at(-1) ?? 0, this.event + withinMs * MS), test)
  }

  /** Also one that the store has accepted, and is about to append. */
  override entry(store: unknown, index: number): LogEntrySummary | undefined {
    const known = super.entry(store, index)
    if (known !== undefined || index > (this.replica(store)?.last ?? 0)) return known
    const { term = 0, last, role } = this.replica(store) ?? {}
    const appended = this.run.appends
      .filter(({ regionId, storeId }) => regionId === this.regionId && storeId === idOf(store))
      .flatMap(({ entries }) => entries)
      .find((each) => each.index === index && each.term <= term)
    // The store may be killed before it appends the write, which it has from the leader of its own term.
    if (appended === undefined && role === 'follower') {
      const sender = this.replicas.find(({ storeId }) =>
        this.ever(storeId, (then) => then.role === 'leader' && then.term === term),
      )
      if (sender !== undefined && sender.storeId !== idOf(store)) return this.entry(sender.storeId, index)
    }
    const call = this.program.calls.findLast(({ at, storeId }) => at <= this.event && storeId === idOf(store))
    const [key, value] = Object.entries(call?.rows ?? {})[0] ?? []
    return (
      appended ??
      (key === undefined || index !== last || role !== 'leader' ? undefined : { index, term, kind: 'put', key, value })
    )
  }

  isRunning(store: unknown): boolean {
    return this.node(store)?.state === 'running'
  }

  leads(store: unknown): boolean {
    return this.leader?.storeId === idOf(store)
  }

  /** Also if the others have elected another leader, and the store has not heard of it. */
  actsAsLeader(store: unknown): boolean {
    return this.isRunning(store) && this.isOpen(store) && this.replica(store)?.role === 'leader'
  }

  isCut(one: unknown, other: unknown): boolean {
    const ends = [idOf(one), idOf(other)]
    const { cut = [] } = valueAt(this.run.links, this.event) ?? {}
    return cut.some(({ from, to }) => ends.includes(from) && ends.includes(to))
  }

  /** From the other running stores of the region. */
  isCutOff(store: unknown): boolean {
    const others = this.replicas.filter(({ storeId }) => storeId !== idOf(store) && this.isRunning(storeId))
    return others.length > 0 && others.every(({ storeId }) => this.isCut(store, storeId))
  }

  /** As the replica with the longest log has them. */
  get voters(): readonly number[] {
    return (this.leader ?? this.replicas.toSorted((one, other) => other.last - one.last)[0])?.voters ?? []
  }

  hasMajority(test: (storeId: number) => boolean): boolean {
    return this.voters.filter(test).length * 2 > this.voters.length
  }

  /** Whether a store leads that reaches a majority. */
  get canWrite(): boolean {
    const { leader } = this
    return (
      leader !== undefined &&
      this.hasMajority((id) => this.isRunning(id) && (id === leader.storeId || !this.isCut(id, leader.storeId)))
    )
  }

  /** The index of the last entry of the leader, or else of the longest log. */
  get newest(): number {
    return this.leader?.last ?? Math.max(...this.replicas.map(({ last }) => last))
  }

  hasSaved(store: unknown, index = this.newest): boolean {
    return (this.replica(store)?.durable ?? 0) >= index
  }

  /** The index of the last entry in the store's log that writes this; 0 if there is none. */
  indexOf(store: unknown, row: string, value?: string): number {
    for (let index = this.replica(store)?.last ?? 0; index > 0; index--) {
      const entry = this.entry(store, index)
      if (entry?.key === row && (value === undefined || isShortFor(entry.value, value))) return index
    }
    return 0
  }

  /** The stores that have this write in their logs on disk. */
  holders(row: string, value?: string): readonly number[] {
    const isOnDisk = ({ storeId, durable }: TrueReplica) => {
      const index = this.indexOf(storeId, row, value)
      return index > 0 && index <= durable
    }
    return this.replicas.filter(isOnDisk).map(({ storeId }) => storeId)
  }

  /** In the raw engine of a store; by default, of the leader. */
  row(name: unknown, store: unknown = this.leader?.storeId ?? this.#storeWithRows): TrueRow {
    return valueAt(this.#rowsOn(idOf(store)), this.event)?.[String(name)] ?? {}
  }

  /** Of all rows that the first store ever has. */
  get rowNames(): readonly string[] {
    return Object.keys(this.#rowsOn(this.#storeWithRows)?.at(-1)?.value ?? {})
  }

  /** What another client would read. A locked row has its new value once the row that the lock names is committed. */
  read(name: unknown): string | undefined {
    const { value, lock, committedAtMs = 0 } = this.row(name)
    const primary = this.row(lock?.primary)
    return lock && !primary.lock && (primary.committedAtMs ?? 0) > committedAtMs ? lock.value : value
  }

  regions(store: unknown): Readonly<Record<number, TrueRegion>> {
    return valueAt(this.program.regions.get(idOf(store)), this.event) ?? {}
  }

  /** The stores that have the region, with or without Raft. */
  get stores(): readonly number[] {
    return [...this.program.regions.keys()].filter((storeId) => this.regions(storeId)[this.regionId] !== undefined)
  }

  get request(): TrueRequest | undefined {
    return valueAt(this.program.request, this.event)
  }

  /** At the beginning of the request. */
  get atRequest(): LiveTruth {
    const traceId = this.request?.traceId
    return this.at(this.program.request.find(({ value }) => value?.traceId === traceId)?.at ?? 0)
  }

  /** Whether its client has a result, or has given up. */
  get isOver(): boolean {
    return this.request?.durationMs !== undefined
  }

  get isDone(): boolean {
    return this.isOver && this.request?.error === undefined
  }

  /** Of the request, up to now. */
  get calls(): readonly TrueCall[] {
    return this.program.calls
      .filter(({ at, traceId }) => at <= this.event && traceId === this.request?.traceId)
      .map(({ end, ...call }) => (end !== undefined && end.at <= this.event ? { ...call, end } : call))
  }

  /** The entry of its last call, if that is a plain write or delete that any log ever gets. Others can follow it. */
  get ownEntry(): LogEntrySummary | undefined {
    const call = this.calls.at(-1)
    const before = call && this.at(call.at).replica(call.storeId)
    if (before === undefined || call === undefined || !/^Kv.*(?:Put|Delete)$/.test(call.method)) return undefined
    const endedAt = this.program.calls.find(({ at }) => at === call.at)?.end?.at ?? Infinity
    const { term: lastTerm, last } = this.at(endedAt).replica(call.storeId) ?? before
    return this.run.appends
      .flatMap(({ at, regionId, entries }) => (at >= call.at && regionId === this.regionId ? entries : []))
      .filter(({ index, term }) => index > before.last && index <= last && term <= lastTerm)
      .find(({ key = '', value }) => key in call.rows && isShortFor(value, call.rows[key]))
  }

  /** Whether the store has the request's entry on disk; if that is unknown, the newest entry. */
  hasSavedOwn(store: unknown): boolean {
    const own = this.ownEntry
    if (own === undefined) return this.hasSaved(store)
    // An entry that came in a snapshot was never appended.
    return this.hasSaved(store, own.index) && (this.entry(store, own.index) ?? own).term === own.term
  }

  /** The next call that the request will make. */
  get nextCall(): TrueCall | undefined {
    return this.program.calls.find(({ at, traceId }) => at > this.event && traceId === this.request?.traceId)
  }

  /** Whether the next call has this method. A request that is stopped makes none. */
  callsNext(method: unknown): boolean {
    return this.nextCall === undefined || this.nextCall.method === method
  }

  get isFrozen(): boolean {
    return valueAt(this.program.isFrozen, this.event) === true
  }

  isPausedAt(stage: string, store: unknown): boolean {
    const pauses = valueAt(this.program.pauses, this.event) ?? []
    return pauses.some((pause) => pause.stage === stage && pause.nodeId === idOf(store))
  }

  /** The time since an event in which the clocks of the nodes have run. */
  runningMsSince(from: number): number {
    const { isFrozen } = this.program
    const inside = (event: number) => Math.min(this.event, Math.max(from, event))
    const frozen = isFrozen.map(({ at, value }, place) =>
      value ? inside(isFrozen[place + 1]?.at ?? Infinity) - inside(at) : 0,
    )
    return (this.event - from - frozen.reduce((sum, each) => sum + each, 0)) / MS
  }

  /** For how long the test has failed, in running time; 0 if it passes now. */
  msWithout(test: (then: LiveTruth) => boolean): number {
    const changes = this.#changes.filter((event) => event <= this.event)
    return this.runningMsSince(changes[changes.findLastIndex((event) => test(this.at(event))) + 1] ?? this.event)
  }

  /** Of these types, that have reached the store. */
  received(store: unknown, ...types: readonly string[]): readonly TrueMessage[] {
    return this.run.messages.filter(
      ({ regionId, to, arrivedAt, raft }) =>
        regionId === this.regionId && to === idOf(store) && arrivedAt <= this.event && types.includes(raft.type),
    )
  }

  /** The input of the last such call of the page. */
  command(...paths: readonly string[]): { readonly path: string; readonly input: Said } | undefined {
    const last = this.program.commands.findLast(({ at, path }) => at <= this.event && paths.includes(path))
    return last && { path: last.path, input: (last.input ?? {}) as Said }
  }

  override toString(): string {
    const rows = [...this.program.rows].map(([id, history]) => [id, valueAt(history, this.event)])
    const parts = {
      request: this.request,
      calls: this.calls.slice(-3),
      paused: valueAt(this.program.pauses, this.event),
      rows,
    }
    const lines = Object.entries(parts).map(([name, part]) => `${name}: ${JSON.stringify(part)}`.replaceAll('"', ''))
    return [super.toString().replace(/\nlast action.*/, ''), ...lines].join('\n')
  }

  #rowsOn(storeId: number) {
    const withoutRaft = this.program.rowsWithoutRaft.get(this.regionId)
    return withoutRaft !== undefined && this.stores.includes(storeId) ? withoutRaft : this.program.rows.get(storeId)
  }

  get #storeWithRows(): number {
    return this.stores[0] ?? 0
  }

  /** The events at which anything changes, in order. */
  get #changes(): readonly number[] {
    const { program } = this
    const known = changesOf.get(program)
    if (known !== undefined) return known
    const byStore = [
      program.nodes,
      program.rows,
      program.rowsWithoutRaft,
      program.regions,
      ...program.replicas.values(),
    ]
    const events = [
      ...byStore.flatMap((histories) => [...histories.values()].flatMap(timesOf)),
      ...[program.links, program.map, program.request, program.pauses, program.isFrozen].flatMap(timesOf),
      ...program.messages.flatMap(({ sentAt, arrivedAt }) => [sentAt, Number.isFinite(arrivedAt) ? arrivedAt : sentAt]),
      ...program.calls.flatMap(({ at, end }) => [at, end?.at ?? at]),
      ...program.commands.map(({ at }) => at),
    ]
    const changes = [...new Set(events)].sort((one, other) => one - other)
    changesOf.set(program, changes)
    return changes
  }
}

/** The stores in a list such as `S1, S2, and S4`. */
export const storesIn = (list: unknown): readonly number[] => (String(list).match(/S\d+/g) ?? []).map(idOf)

export const areSame = (one: readonly unknown[], other: readonly unknown[]): boolean =>
  one.length === other.length && one.every((each) => other.includes(each))

/** @param time as the screen writes it, such as `16.8 ms` or `3 s` */
export function isAbout(time: unknown, trueMs: number, toleranceMs: number): boolean {
  const [amount = '', unit] = String(time).replace(',', '').split(/\s/)
  return Math.abs(Number(amount) * (unit === 'ms' ? 1 : unit === 'min' ? 60_000 : 1000) - trueMs) <= toleranceMs
}
