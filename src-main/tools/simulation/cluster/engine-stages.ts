import { bytesToHex } from '#base/bytes/hex'
import { pushAll } from '#base/collections'
import { formatSourceLine } from '#base/user-source'
import { PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import type { OpenNode } from '#database/cluster/node/node-platform'
import type { LoadedEngine } from '#database/engine/added/guarded-engine'
import type { EngineHost } from '#database/engine/added/upper-engine-module'
import type { EngineContext } from '#database/engine/engine-context'
import { StoreNode } from '#database/store/store-node'
import type { LoggedRequest } from './clients/request-log'
import type { SimulatedEngines } from './simulated-engines'

/** One RPC to a region of an added Engine. */
interface EngineCall {
  readonly storeId: number
  readonly event: number
  readonly isWrite: boolean
  /** Its keys without their partition's prefix, in hex. */
  readonly keys: string[]
  readonly stages: string[]
}

const encoder = new TextEncoder()

/**
 * Records the `stage` calls of added Engines for each request. Tracing the requests would do that, too, but it changes their
 * messages, and so the run. This never waits and sends nothing.
 */
export class EngineStages {
  /** The calls by their RPC, which is the same object in each copy that an Engine makes of a context. */
  readonly #calls = new Map<object, EngineCall>()
  readonly #eventCount: () => number

  constructor(eventCount: () => number) {
    this.#eventCount = eventCount
  }

  /** Returns the same engines, whose stages are recorded. */
  wrap(engines: SimulatedEngines | undefined): SimulatedEngines | undefined {
    return engines && { ...engines, added: engines.added?.map((loaded) => this.#withRecordedStages(loaded)) }
  }

  /** Notes the store and the keys of each call to a node. */
  watch({ role }: OpenNode): void {
    if (!(role instanceof StoreNode)) return
    const { storage } = role
    const begin = ({ rpc }: EngineContext, isWrite: boolean) => {
      const call: EngineCall = {
        storeId: role.options.storeId,
        event: this.#eventCount(),
        isWrite,
        keys: [],
        stages: [],
      }
      if (rpc !== undefined) this.#calls.set(rpc, call)
      return (keys: readonly Uint8Array[]) =>
        pushAll(
          call.keys,
          keys.map((key) => bytesToHex(key.subarray(PARTITION_PREFIX_LENGTH))),
        )
    }
    const write = storage.write.bind(storage)
    storage.write = (context, datum) => {
      if (context.region.addedEngine === undefined) return write(context, datum)
      const noteKeys = begin(context, true)
      if ('entries' in datum) noteKeys(datum.entries.map(({ key }) => key))
      if (datum.kind === 'delete-batch') noteKeys(datum.keys)
      return write(context, datum)
    }
    const newReader = storage.newReader.bind(storage)
    storage.newReader = (context) => {
      if (context.region.addedEngine === undefined) return newReader(context)
      const noteKeys = begin(context, false)
      const opening = newReader(context)
      opening.then(
        (reader) => {
          const { kvGet, kvBatchGet } = { ...reader }
          reader.kvGet = (key, ts) => (noteKeys([key]), kvGet(key, ts))
          reader.kvBatchGet = (keys, ts) => (noteKeys(keys), kvBatchGet(keys, ts))
        },
        // The caller gets the error.
        () => undefined,
      )
      return opening
    }
  }

  /**
   * Returns the stages of a request for one row on the store that answered it, such as `cache.lookup (cached.ts:44)`. The list
   * is empty if another request for that row overlapped it there and took other stages, because either list could be its own.
   */
  stagesOf({ storeId, key, kind, askedAt, endedAt = Infinity }: LoggedRequest): readonly string[] {
    const hexKey = bytesToHex(encoder.encode(key))
    const [first, ...others] = [...this.#calls.values()]
      .filter((call) => call.storeId === storeId && call.event >= askedAt && call.event <= endedAt)
      .filter((call) => call.isWrite !== kind.startsWith('get') && call.keys.includes(hexKey))
      .map(({ stages }) => stages)
    return first !== undefined && others.every((stages) => String(stages) === String(first)) ? first : []
  }

  #withRecordedStages({ module, source }: LoadedEngine): LoadedEngine {
    const recording = (host: EngineHost): EngineHost => ({
      ...host,
      stage: (context, name, data, work) => {
        const line = source.lineOf(new Error())
        const call = context?.rpc && this.#calls.get(context.rpc)
        call?.stages.push(line === undefined ? String(name) : `${name} (${formatSourceLine(line)})`)
        return host.stage(context, name, data, work)
      },
    })
    return { source, module: { ...module, createEngine: (host) => module.createEngine(recording(host)) } }
  }
}
