import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { LiveChange, LiveEntries, LiveEntry } from './live-entry'

/** The size at which the older half of the entries is dropped. An entry counts as 1, and so does each of its stages. */
const MAX_SIZE = 4_000
/** The fewest entries that are kept, however many stages they have. They are enough for the steps of a table job. */
const MIN_ENTRIES = 200

/** The entries of a live log. Its oldest entries are replaced by the state that they led to. */
export class BoundedLog {
  readonly #logId: string
  #entries: LiveEntry[] = []
  #traceIds = new Set<string>()
  #lastPosition = 0
  #droppedUpTo = 0
  #size = 0

  constructor(logId: string) {
    this.#logId = logId
  }

  get lastPosition(): number {
    return this.#lastPosition
  }

  /** Whether the log has all earlier stages of a request. */
  hasRequest(traceId: string): boolean {
    return this.#traceIds.has(traceId)
  }

  /** Appends a change, and returns what a page needs that has all earlier ones. */
  append(change: LiveChange, atMs: number): LiveEntries {
    const entry = { ...change, atMs, position: (this.#lastPosition += 1) }
    const last = this.#entries.at(-1)
    if (entry.kind === 'replicas' && last?.kind === 'replicas') {
      this.#entries.splice(-1, 1, { ...entry, replicas: lastStates([...last.replicas, ...entry.replicas]) })
    } else this.#push(entry)
    if (this.#size > MAX_SIZE && this.#entries.length > 2 * MIN_ENTRIES) this.#dropOlderHalf()
    return { logId: this.#logId, after: entry.position - 1, entries: [entry] }
  }

  /** Returns the entries after a known position, or all if that belongs to another log or was dropped. */
  read(known: Omit<LiveEntries, 'entries'> | undefined): LiveEntries {
    const after = known?.logId === this.#logId && known.after >= this.#droppedUpTo ? known.after : 0
    return { logId: this.#logId, after, entries: this.#entries.filter(({ position }) => position > after) }
  }

  #push(entry: LiveEntry): void {
    this.#entries.push(entry)
    this.#size += entry.kind === 'request' ? 1 + entry.request.stages.length : 1
    if (entry.kind === 'request') this.#traceIds.add(entry.request.summary.traceId)
  }

  #dropOlderHalf(): void {
    const dropped = this.#entries.splice(0, this.#entries.length >> 1)
    const kept = this.#entries
    const { position = 0, atMs = 0 } = dropped.at(-1) ?? {}
    const keptTraceIds = new Set(
      kept.flatMap((entry) => (entry.kind === 'request' ? entry.request.summary.traceId : [])),
    )
    this.#entries = []
    this.#traceIds = new Set()
    this.#size = 0
    this.#droppedUpTo = position
    for (const change of stateAfter(dropped, keptTraceIds)) this.#push({ ...change, position, atMs })
    for (const entry of kept) this.#push(entry)
  }
}

/** Returns the fewest changes that lead to the same state. Of the finished requests, it keeps only the given ones. */
function stateAfter(entries: readonly LiveEntry[], traceIds: ReadonlySet<string>): readonly LiveChange[] {
  const changes = new Map<string, LiveChange>()
  let replicas: readonly ReplicaMoment[] = []
  const isDown = (storeId: number) => {
    const last = changes.get('cluster')
    const { state = 'running' } =
      (last?.kind === 'cluster' && last.cluster.nodes.find(({ nodeId }) => nodeId === storeId)) || {}
    return state !== 'running' && state !== 'paused'
  }
  for (const entry of entries) {
    if (entry.kind === 'replicas') replicas = lastStates([...replicas, ...entry.replicas])
    else if (entry.kind === 'raft') replicas = lastStates([...replicas, { ...entry.replica, event: undefined }])
    else if (entry.kind === 'unknown')
      replicas = replicas.filter(
        ({ regionId, storeId }) => (regionId !== entry.regionId || isDown(storeId)) && storeId !== entry.storeId,
      )
    else if (entry.kind === 'cluster') changes.set(entry.kind, { ...entry, fault: undefined })
    else if (entry.kind === 'row') changes.set(`row ${entry.row.regionId} ${entry.row.storeId}`, entry)
    else if (entry.kind === 'lesson') changes.set(entry.kind, entry)
    else if (entry.kind === 'request') {
      const { summary, stages } = entry.request
      const earlier = changes.get(summary.traceId)
      const earlierStages = earlier?.kind === 'request' ? earlier.request.stages : []
      changes.set(summary.traceId, { ...entry, request: { ...entry.request, stages: [...earlierStages, ...stages] } })
    }
  }
  const isNeeded = (change: LiveChange) =>
    change.kind !== 'request' || change.request.pauses.length > 0 || traceIds.has(change.request.summary.traceId)
  return [{ kind: 'replicas', replicas }, ...[...changes.values()].filter(isNeeded)]
}

const lastStates = (replicas: readonly ReplicaMoment[]): readonly ReplicaMoment[] => [
  ...new Map(replicas.map((replica) => [`${replica.regionId} ${replica.storeId}`, replica])).values(),
]
