import type { Random } from '#base/env'
import { drawExponential } from '#base/env/simulated'
import { action, MAX_VECTORS, type Action } from '../actions'
import type { DrawnAction } from './draw-load'

const TABLE = 'vectors'
/** The upper bound of the number that positions a vector. It is large enough that distances rarely tie. */
const MAX_POINT = 2_000

/** Generates random requests for a vector table. */
export class VectorLoadGenerator {
  readonly createTableAction: Action
  readonly #random: Random
  /** The number of vector ids. With few, requests conflict. With many, an index is built in several parts. */
  readonly #idCount: number
  readonly #meanIntervalMs: number

  constructor(random: Random) {
    this.#random = random
    this.#idCount = random.pick([8, 30, 30, 400])
    this.#meanIntervalMs = random.pick([100, 200, 500])
    this.createTableAction = action('vector-table NAME REGIONS?', TABLE, random.pick(['1', '1', '2']))
  }

  /** Draws the time of the next burst. */
  nextMs(afterMs: number): number {
    return afterMs + drawExponential(this.#meanIntervalMs, this.#random)
  }

  /** Draws the path of a vector. */
  key(): string {
    return `${TABLE}/${this.#random.integer(1, this.#idCount)}`
  }

  /** Draws a few searches, writes and deletions that start within 5 ms. */
  burst(atMs: number): readonly DrawnAction[] {
    const random = this.#random
    return Array.from({ length: random.pick([1, 1, 2, 4]) }, () => {
      const choice = random.integer(1, 10)
      const countArgument = random.chance(0.3) ? [String(random.integer(2, this.#idCount))] : []
      const request =
        choice <= 4
          ? this.#drawSearch()
          : choice <= 8
            ? action('put-vector KEY at POINT VECTORS?', this.key(), this.#drawPoint(), ...countArgument)
            : action('delete-vector KEY VECTORS?', this.key(), ...countArgument)
      return { atMs: atMs + random.fraction() * 5, action: request }
    })
  }

  /** Turns a `get` or `put` of a vector's key, as faults plan them, into a search or a write of a vector. */
  adapt(planned: Action): Action {
    const [key = ''] = planned.values
    if (!key.startsWith(`${TABLE}/`)) return planned
    if (planned.form === 'put KEY VALUE') return action('put-vector KEY at POINT VECTORS?', key, this.#drawPoint())
    return planned.form === 'get KEY' ? this.#drawSearch() : planned
  }

  #drawSearch(): Action {
    const k = this.#random.pick([1, 5, MAX_VECTORS, MAX_VECTORS])
    const form = this.#random.chance(0.4)
      ? 'search NAME for VECTORS odd near POINT'
      : 'search NAME for VECTORS near POINT'
    return action(form, TABLE, String(k), this.#drawPoint())
  }

  #drawPoint(): string {
    return String(this.#random.integer(1, MAX_POINT))
  }
}
