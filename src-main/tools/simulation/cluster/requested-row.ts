// On Live, each store reads the row of the user's request through its Engine. That would change a simulated run, because
// it fills the Engine's caches and draws random delays. So the Lab reads the raw engines from outside. They are in memory,
// and a read ends within the event in which it began. A user's raw engine may use its disk or a cache, so its row stays unknown.

import type { OpenNode } from '#database/cluster/node/node-platform'
import { firstEntry } from '#database/engine/mvcc/newest-versions'
import { versionRange, visibleValue } from '#database/engine/mvcc/version-codec'
import { MAX_LOGGED_VALUE_BYTES, rangeContains } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { NodeId } from '#database/raft/core/model/node-id'
import { ModuleRawEngine } from '#database/raw-engines/module/open-module-engine'
import type { RawReader } from '#database/raw-engines/raw-engine'
import { StoreNode } from '#database/store/store-node'
import { isReplicated } from './simulated-engines'

/** A key with the beginning of its value, which is undefined if the raw engine has no such row. */
export interface RawRow {
  readonly key: Uint8Array
  readonly value: Uint8Array | undefined
}

/** Follows the row of a run's last request in the raw engine of each store. */
export class RequestedRow {
  readonly #onChange: (storeId: NodeId, regionId: number) => void
  readonly #stores = new Map<NodeId, Pick<RawReader, 'iterate'> & Pick<StoreNode, 'meta'>>()
  readonly #rows = new Map<NodeId, (RawRow & { readonly regionIds: readonly number[] }) | undefined>()
  #key: Uint8Array | undefined

  /** `onChange` is called for each replica whose result of {@link on} may have changed. */
  constructor(onChange: (storeId: NodeId, regionId: number) => void) {
    this.#onChange = onChange
  }

  /** Returns the row as a replica has it, or undefined if the key is in another region or could not be read. */
  on(storeId: NodeId, regionId: number): RawRow | undefined {
    const row = this.#rows.get(storeId)
    return row?.regionIds.includes(regionId) === true ? row : undefined
  }

  /** Adds a node that has opened. Call it before the simulation delays the reads of its raw engine. */
  opened(nodeId: NodeId, { role, rawEngine }: OpenNode): void {
    this.#rows.delete(nodeId)
    if (role instanceof StoreNode && !(rawEngine instanceof ModuleRawEngine))
      this.#stores.set(nodeId, { meta: role.meta, iterate: rawEngine.iterate.bind(rawEngine) })
  }

  /** Stops reading from a node that is about to close. It would wait for the read, which could reorder the run. */
  closing(nodeId: NodeId): void {
    this.#stores.delete(nodeId)
  }

  /** Follows this key from now on. */
  watch(key: Uint8Array | undefined): void {
    // The stores refuse a put or get of a transactional key.
    this.#key = key && !isTransactionalKey(key) ? key : undefined
    for (const storeId of this.#stores.keys()) void this.read(storeId)
  }

  /** Reads the row on a store again. Never rejects. */
  async read(storeId: NodeId): Promise<void> {
    const key = this.#key
    // The row of a raw engine that has failed is unknown.
    const row = key && (await this.#find(storeId, key).catch(() => undefined))
    if (key !== this.#key) return
    const regionIds = [this.#rows.get(storeId), row].flatMap((each) => each?.regionIds ?? [])
    for (const regionId of regionIds) this.#onChange(storeId, regionId)
    this.#rows.set(storeId, row)
  }

  async #find(storeId: NodeId, key: Uint8Array) {
    const store = this.#stores.get(storeId)
    if (store === undefined) return undefined
    // During a split or a merge, the ranges of two regions can contain the key.
    const regionIds = store.meta
      .list()
      .flatMap((region) => (isReplicated(region) && rangeContains(region.range, key) ? region.id : []))
    const version = await firstEntry(store, { range: versionRange(key, undefined) })
    // Simulated clients set no TTL, so the time does not matter.
    const value = version && visibleValue(version.value, 0)?.subarray(0, MAX_LOGGED_VALUE_BYTES)
    return { regionIds, key, value }
  }
}
