import type { MessageInitShape } from '@bufbuild/protobuf'
import { areSameBytes, noBytes } from '#base/bytes/bytes'
import { omitUndefined } from '#base/collections'
import type { Clock } from '#base/env'
import type { RawEngine, TracedLookup } from '#database/raw-engines/raw-engine'
import type { GetReadPathResponseSchema } from '#proto/sandbox/inspection_pb'

const MAX_KEPT_LOOKUPS = 200

type PathMessage = MessageInitShape<typeof GetReadPathResponseSchema>

interface KeptLookup extends TracedLookup {
  readonly atMs: number
  /** The first answer, which later flushes must not change. */
  message?: PathMessage
}

/** Keeps the last lookups of traced gets. It explains one only on request, because that costs many times the get. */
export class TracedLookups {
  readonly #engine: RawEngine
  readonly #lookups: KeptLookup[] = []
  /** The wall time of the last flush or compaction of the rows. */
  #lastJobAtMs = 0

  constructor(engine: RawEngine, clock: Pick<Clock, 'wallTimeMs'>) {
    this.#engine = engine
    engine.calls.onTracedLookup((lookup) => {
      if (this.#lookups.push({ ...lookup, atMs: clock.wallTimeMs() }) > MAX_KEPT_LOOKUPS) this.#lookups.shift()
    })
    engine.onJob(({ columnFamily, endedAtMs }) => {
      if (columnFamily === 'default') this.#lastJobAtMs = endedAtMs
    })
  }

  /** Serves InspectionService.GetReadPath. @throws SandboxError ENGINE_* */
  async explain(traceId: string): Promise<PathMessage> {
    const { name: engine } = this.#engine
    const lookup = this.#lookups.findLast(({ traceIds }) => traceIds.includes(traceId))
    if (lookup === undefined) return { engine }
    if (lookup.message !== undefined) return lookup.message
    const path = await this.#engine.explainRead(lookup.range)
    if (path === undefined) return { engine, way: lookup.way }
    const { key = noBytes, places, pointReadBlocks, seekBlocks } = path
    return (lookup.message ??= {
      engine,
      way: lookup.way,
      places: [...places],
      ...omitUndefined({ pointReadBlocks, seekBlocks }),
      hasChanged: this.#lastJobAtMs > lookup.atMs || !areSameBytes(key, lookup.key ?? noBytes),
    })
  }
}
