import { create } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import type { KeyRange } from '#database/model/key-range'
import { KeyLoad } from '#database/store/inspection/key-load'
import { KeyLoadsSchema, type KeyLoads } from '#proto/sandbox/inspection_pb'
import type { HeatWindow } from '#tools/inspection/heat-map/common/heat-map'
import { HeatView, type HeatRecording } from '#tools/inspection/heat-map/heat-view'
import { StoreCounts } from '#tools/inspection/heat-map/store-counts'
import { NO_TABLES } from '#tools/inspection/keys/key-view'
import type { ClusterFacts } from '#tools/inspection/regions/region-facts'

export const HEAT_STORE_ID = 20_001
const PARTITION = 'r\0\0\0\0\0\0\0\x01'

export const heatKey = (text: string): Uint8Array => new TextEncoder().encode(PARTITION + text)

/** One store's counts, recorded and reduced without a cluster. */
export class HeatWorld {
  readonly counts: StoreCounts
  readonly view: HeatView
  nowMs = 0
  ranges: readonly KeyRange[] = []
  #known: ClusterFacts | undefined
  readonly #writes = new KeyLoad()

  constructor(boundaries: readonly string[], atEndOfTurn: Clock['atEndOfTurn'] = (callback) => callback()) {
    this.counts = new StoreCounts(0, { atEndOfTurn })
    this.view = new HeatView({ atEndOfTurn, wallTimeMs: () => this.nowMs })
    this.divideAt(boundaries)
  }

  /** Replaces the regions. Their ids count from 1, and each table has `perTable`. */
  divideAt(boundaries: readonly string[], perTable = 1_000): void {
    const keys = ['', ...boundaries, '\x7f'].map(heatKey)
    this.ranges = keys.slice(1).map((end, at) => ({ start: keys[at]!, end }))
    const facts = this.ranges.map((range, at) => ({
      entry: { id: at + 1, range, state: 'REGION_NORMAL', tableId: 1, indexId: 0 },
      ownTableName: `table-${Math.floor(at / perTable)}`,
      storeIds: [HEAT_STORE_ID],
    }))
    this.#known = {
      facts,
      maps: { names: { ...NO_TABLES, table: () => undefined }, stores: [] },
    } as unknown as ClusterFacts
  }

  write(region: number, key: Uint8Array): void {
    this.#writes.add(this.ranges[region]!, key)
  }

  /** Ends a column. */
  pass(spanMs = 1_000, answers = true): Promise<void> {
    return this.record(answers ? this.take(spanMs) : undefined, spanMs)
  }

  /** The store's part of {@link pass}. */
  take(spanMs = 1_000): KeyLoads {
    const writes = this.#writes.take().map(({ range, ...load }) => {
      return { startKey: range.start, endKey: range.end, ...load }
    })
    return create(KeyLoadsSchema, { spanMs, writes })
  }

  /** The program's part of {@link pass}. */
  record(loads: KeyLoads | undefined, spanMs = 1_000): Promise<void> {
    this.nowMs += spanMs
    return this.counts.add(new Map([[HEAT_STORE_ID, loads]]), this.nowMs)
  }

  get recording(): HeatRecording {
    const { columns } = this.counts.history
    const clusterFacts = this.#known!
    return { source: 'own', measures: ['writes'], columns, clusterFacts, usualIntervalMs: 1_000 }
  }

  map(window: Partial<HeatWindow> = {}) {
    return this.view.map(this.recording, { measure: 'writes', spanMs: 60_000, rows: 90, columns: 60, ...window })
  }
}
