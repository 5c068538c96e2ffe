import { LRUCache } from 'lru-cache'
import { noBytes } from '#base/bytes/bytes'
import { formatLocation } from '#database/client/regions/region-route'
import { regionOf } from '#database/rpc/messages/region'
import { RegionState } from '#proto/dingodb/common_pb'
import type { ClusterReader } from '../cluster-reader'
import type { Catalogue } from '../tables/catalogue'
import { alignRanges, type KnownRanges, type RangesResponse } from './known-ranges'
import { tracedChangeOf, type ChangeStage, type TracedChange } from './traced-change'

const CALL_OPTIONS = { timeoutMs: 1_000 }
const MAX_CACHED_TRACES = 16

interface QueriedNode {
  readonly nodeId: number
  readonly serverAddress: string
  readonly state: string
}

interface CachedTrace {
  /** The catalogue at the first read. It is kept because the table may be deleted later, and the coordinators may fail. */
  readonly catalogue: Catalogue
  /** The last response of each store, by its id. The coordinators' response has the key undefined. */
  readonly responses: Map<number | undefined, RangesResponse>
}

/**
 * Asks each node what it knows about the keys of a traced split, merge or move. The stages of the trace cannot say that: a
 * store that restarts applies the change without them.
 */
export class KnownRangesReader {
  readonly #reader: ClusterReader
  readonly #traceCache = new LRUCache<string, CachedTrace>({ max: MAX_CACHED_TRACES })

  constructor(reader: ClusterReader) {
    this.#reader = reader
  }

  /**
   * Returns each node's view of the affected ranges, or undefined until the change has reached the coordinators. For a
   * node that does not respond, it uses the last response.
   * @throws the errors of the client, if the tables cannot be read at the first call for a trace
   */
  async read(
    traceId: string,
    stages: readonly ChangeStage[],
    nodes: readonly QueriedNode[],
  ): Promise<KnownRanges | undefined> {
    const change = tracedChangeOf(stages)
    if (change === undefined) return undefined
    const cachedTrace: CachedTrace = this.#traceCache.get(traceId) ?? {
      catalogue: await this.#reader.catalogue(),
      responses: new Map(),
    }
    this.#traceCache.set(traceId, cachedTrace)
    const queries = [undefined, ...change.storeIds].map(async (storeId) => {
      const store = nodes.find(({ nodeId, state }) => nodeId === storeId && state === 'running')
      const query =
        storeId === undefined ? this.#queryCoordinators(change, nodes) : store && this.#queryStore(store, change)
      const response = await query?.catch(() => undefined)
      if (response !== undefined) cachedTrace.responses.set(storeId, response)
      return { storeId, isCurrent: response !== undefined, answer: cachedTrace.responses.get(storeId) }
    })
    return alignRanges(change, await Promise.all(queries), cachedTrace.catalogue)
  }

  async #queryCoordinators({ regions }: TracedChange, nodes: readonly QueriedNode[]): Promise<RangesResponse> {
    const affectedRange = { start: regions[0].range.start, end: (regions.at(-1) ?? regions[0]).range.end }
    const scannedRegions = await this.#reader.client.inspection.scanRegions(affectedRange, CALL_OPTIONS)
    return {
      keys: [],
      regions: scannedRegions.map(({ regionId, range, regionEpoch: epoch, status, voters, learners }) => {
        const addresses = [...voters, ...learners].map((location) => formatLocation(location))
        return {
          id: Number(regionId),
          range: { start: range?.startKey ?? noBytes, end: range?.endKey ?? noBytes },
          epoch: { confVersion: Number(epoch?.confVersion), version: Number(epoch?.version) },
          state: RegionState[status?.state ?? RegionState.REGION_NEW].replace('REGION_', ''),
          storeIds: nodes.filter(({ serverAddress }) => addresses.includes(serverAddress)).map(({ nodeId }) => nodeId),
        }
      }),
    }
  }

  async #queryStore({ serverAddress }: QueriedNode, { regions, parts }: TracedChange): Promise<RangesResponse> {
    const regionIds = regions.map(({ id }) => id)
    const replicas = await this.#reader.client.inspection.node(serverAddress).heldRanges(parts, regionIds, CALL_OPTIONS)
    return {
      keys: replicas.flatMap(({ keys }) => keys),
      regions: replicas.flatMap(({ definition, state, isLeader, isJoining, lacksVote, savedIndex: index, ...log }) => {
        if (definition === undefined) return []
        const { id, range, epoch } = regionOf(definition)
        const pending = index > log.appliedIndex ? { index, isCommitted: index <= log.committedIndex } : undefined
        return { id, range, epoch, state, isLeader, isJoining, lacksVote, pending }
      }),
    }
  }
}
