// When DingoDB's garbage collection can take a version from a snapshot.
//
// Since dingo-store c5147a10, a compaction filter collects the regions on RocksDB. It keeps the newest version at or below the
// safe point (TxnGcCompactionFilter::DoFilterV2), and the store refuses each page of a read that the safe point has passed
// (CheckSafePointForRead). So every page from such a store is exact, and there is nothing to watch.
//
// Older builds, and regions on Berkeley DB, remove that version, too, once its row has a newer one (DoGcCoreTxn, D13). They
// make a pass every minute, so any row that is written during a read can be missing from it. Older builds also answer a read
// that the safe point has passed.

import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { CoordinatorService, type GetGCSafePointResponse } from '#proto/dingodb/coordinator_pb'
import type { Region } from '../model/region'
import { isNotServed } from '../rpc/errors/dingo-error'
import type { OperationOptions } from './calls/deadline'
import type { ClientCore } from './client-core'
import { InspectionClient } from './inspection-client'
import { findMappedRegion } from './regions/find-mapped-region'
import { TransactionalReads } from './transactional-reads'

/** A region that a snapshot has read. */
interface WatchedRegion {
  readonly key: Uint8Array
  /** It is looked up only if some tenant has a safe point. */
  region?: Region | undefined
  canLoseVersions: boolean
}

/** Watches the collection in the regions that one snapshot reads. Its methods throw the errors of `TransactionalReads`. */
export class CollectionWatch {
  readonly #core: ClientCore
  readonly #regions: WatchedRegion[] = []
  #stateAtStart: Promise<GetGCSafePointResponse | undefined> | undefined

  constructor(core: ClientCore) {
    this.#core = core
  }

  /** Whether {@link watch} has returned true for any region. */
  get canLoseVersions(): boolean {
    return this.#regions.some(({ canLoseVersions }) => canLoseVersions)
  }

  /** Notes that the region of a key will be read, and returns whether a row that is written meanwhile can lose its version. */
  async watch(key: Uint8Array, { signal, timeoutMs }: OperationOptions): Promise<boolean> {
    const state = await (this.#stateAtStart ??= this.#readState({ signal, timeoutMs }))
    if (state === undefined) return false
    const watched: WatchedRegion = { key, canLoseVersions: false }
    this.#regions.push(watched)
    watched.canLoseVersions =
      !state.gcStop && (await this.#unguardedSafePoint(watched, state, { signal, timeoutMs })) > 0n
    return watched.canLoseVersions
  }

  /** @throws SandboxError CLIENT_INCOMPLETE_READ if a collection has begun, or has passed the timestamp, where stores do not say so */
  async verify(timestamp: bigint, options: OperationOptions): Promise<void> {
    const state = this.#regions.length === 0 ? undefined : await this.#readState(options)
    if (state === undefined) return
    for (const watched of this.#regions) {
      const safePoint = await this.#unguardedSafePoint(watched, state, options)
      if (safePoint > timestamp) throw versionsCollectedError('versionsCollected')
      if (safePoint > 0n && !state.gcStop && !watched.canLoseVersions) throw versionsCollectedError('collectionBegan')
    }
  }

  /** Returns the safe point of a region's tenant, or 0 if its store guards reads by itself. */
  async #unguardedSafePoint(
    watched: WatchedRegion,
    { safePoint, tenantSafePoints }: GetGCSafePointResponse,
    options: OperationOptions,
  ): Promise<bigint> {
    const greatest = Object.values(tenantSafePoints).reduce((one, other) => (one > other ? one : other), safePoint)
    if (greatest === 0n) return 0n
    const core = this.#core
    const deadline = core.deadline(options)
    watched.region ??= (await findMappedRegion(core, (await core.routeOf(watched.key, deadline)).id, deadline))?.entry
    if (watched.region === undefined) return greatest
    const { tenantId, rawEngine } = watched.region
    const ofTenant = tenantId === 0 ? safePoint : (tenantSafePoints[tenantId] ?? 0n)
    if (ofTenant === 0n || rawEngine !== 'RAW_ENG_ROCKSDB') return ofTenant
    return (await new TransactionalReads(core).refusesOldReads(watched.key, options)) ? 0n : ofTenant
  }

  /**
   * Reads the safe points, and whether the collection is stopped. A sandbox cluster is not asked: its stores refuse a read
   * whose versions are gone, and the request would advance its safe point.
   */
  async #readState(options: OperationOptions): Promise<GetGCSafePointResponse | undefined> {
    const core = this.#core
    if (await new InspectionClient(core).isSandbox(options)) return undefined
    try {
      const { getGCSafePoint } = CoordinatorService.method
      return await core.callCoordinator(getGCSafePoint, { getAllTenant: true }, core.deadline(options))
    } catch (thrown) {
      if (isNotServed(thrown)) return undefined
      throw thrown
    }
  }
}

/** Creates the error for a read whose versions garbage collection may have removed. */
export const versionsCollectedError = (how: 'versionsCollected' | 'collectionBegan', cause?: unknown): SandboxError =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text(`requestErrors.${how}`), {
    details: { reason: 'versionsCollected' },
    cause,
  })
