import type { History, TrueRun } from '../true-run'

/** In the raw engine of a store. */
export interface TrueRow {
  /** A new value that is too long for its lock. */
  readonly longValue?: string | undefined
  /** The newest committed one. */
  readonly value?: string | undefined
  /** Wall time of its commit, if a transaction wrote it. */
  readonly committedAtMs?: number | undefined
  readonly lock?: { readonly primary: string; readonly value: string } | undefined
}

/** From a client to a store, for a traced request. */
export interface TrueCall {
  readonly at: number
  readonly traceId: string
  /** Such as `KvPut`. */
  readonly method: string
  /** Each client has its own number. */
  readonly client: number
  readonly storeId: number
  /** Of the region, as the client knows it. */
  readonly version: number
  /** The rows that it names, with the values that it writes. */
  readonly rows: Readonly<Record<string, string | undefined>>
  /** The error code with which the store has answered, even if the answer was lost. */
  storeRefusal?: string
  /** `refusal` is DingoDB's error code, or `conflict`. */
  end?: { readonly at: number; readonly isAnswered: boolean; readonly refusal?: string; readonly value?: string }
}

/** The last traced request, as its client has it. */
export interface TrueRequest {
  readonly traceId: string
  readonly operation: string | undefined
  /** Undefined until the client has its result. */
  readonly durationMs: number | undefined
  readonly error: string | undefined
}

/** Of a replica, from its store's own records. */
export interface TrueRegion {
  readonly state: string
  /** A `StorageEngine`, or the name of an added Engine. */
  readonly engine: string
  readonly version: number
  /** As `conf_version-version`. */
  readonly epoch: string
  readonly recordEpoch: number
  /** In hex. */
  readonly range: string
}

interface TrueMapEntry extends Pick<TrueRegion, 'state' | 'epoch' | 'range'> {
  readonly storeIds: readonly number[]
}

export interface TruePause {
  readonly stage: string
  readonly nodeId: number
}

/** What has really happened behind Live. Its events are microseconds of the simulation. */
export interface TrueProgram extends TrueRun {
  /** Wall time of event 0. */
  readonly epochMs: number
  /** The wall times between which a test has kept the events of a node from the log, in the order of their beginnings. */
  delays: ReadonlyArray<{ readonly fromMs: number; readonly toMs: number }>
  /** By store. */
  readonly rows: Map<number, History<Readonly<Record<string, TrueRow>>>>
  /** By region, because a store can have rows of the same name on each engine. */
  readonly rowsWithoutRaft: Map<number, History<Readonly<Record<string, TrueRow>>>>
  /** By store, and then by region. */
  readonly regions: Map<number, History<Readonly<Record<number, TrueRegion>>>>
  /** The coordinators' map, by region. */
  readonly map: History<Readonly<Record<number, TrueMapEntry>>>
  readonly calls: TrueCall[]
  /** The calls to stores that belong to no traced request, such as the scans of Search. */
  readonly otherCalls: Array<{ readonly at: number }>
  /** Clients have asked the coordinators for regions. */
  readonly lookUps: Array<{ readonly at: number; readonly client: number }>
  readonly heartbeats: Array<{ readonly at: number; readonly regionId: number }>
  readonly request: History<TrueRequest | undefined>
  /** Each of the user's requests by its trace id, also after the next one has begun. */
  readonly requests: Map<string, History<TrueRequest | undefined>>
  /** The stages that each of these requests ever reaches. */
  readonly stages: Map<string, readonly TruePause[]>
  readonly pauses: History<readonly TruePause[]>
  /** Whether the clocks of the nodes are stopped. */
  readonly isFrozen: History<boolean>
  /** Calls of the page that change something. */
  readonly commands: Array<{ readonly at: number; readonly path: string; readonly input: unknown }>
}
