import { crc32c } from '#base/bytes/crc32c'
import type { Clock } from '#base/env'
import { defaultColumnFamily } from '../column-family'
import type { EngineOperation } from '../operations/operation'
import { bytesLiteral, formatOperation, formatOperations } from '../operations/operation-text'
import type { EngineCall, RawEngine } from '../raw-engine'
import type { RawWriteOperation } from '../raw-write-batch'

/** The size in bytes up to which a written value is recorded in full. A longer one keeps only its length and a checksum. */
const MAX_RECORDED_VALUE_LENGTH = 4096
/** The size in bytes up to which a returned value is recorded in full. A longer one keeps only its length. */
const MAX_RECORDED_RESULT_LENGTH = 100

export interface CallFormatterOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly engine: Pick<RawEngine, 'name' | 'columnFamilies'>
  /** The name of the node, such as `store-1`. */
  readonly nodeName: string
  /** Whether to record only the lengths and checksums of values. */
  readonly hidesValues: boolean
}

/** Formats engine calls for `dingo-sandbox engine replay`: {@link CallFormatter.head}, then one line per call. */
export class CallFormatter {
  readonly head: string
  readonly #startedAtMs: number
  readonly #hidesValues: boolean

  constructor({ clock, engine, nodeName, hidesValues }: CallFormatterOptions) {
    const columnFamilies = engine.columnFamilies.filter((name) => name !== defaultColumnFamily)
    this.head = formatOperations({ columnFamilies, operations: [] }, [
      `calls of ${nodeName} to its raw engine, ${engine.name}`,
    ])
    this.#startedAtMs = clock.monotonicMs()
    this.#hidesValues = hidesValues
  }

  /** Returns the line of a call in a recording, without a line break. */
  formatCall({ operation, beganMs, endedMs, result }: EngineCall): string {
    const offsetMs = String(Math.round(beganMs - this.#startedAtMs))
    const durationUs = String(Math.round((endedMs - beganMs) * 1000))
    const resultText = this.formatResult(result)
    return `${formatOperation(this.#redactValues(operation))}  # at ${offsetMs} ms, ${durationUs} us${resultText === '' ? '' : `: ${resultText}`}`
  }

  /** Formats the result of a call on one line, which is empty if the call returned nothing. */
  formatResult(result: EngineCall['result']): string {
    if (result === undefined) return ''
    if (typeof result === 'number') return `${result} ${result === 1 ? 'entry' : 'entries'}`
    if (result instanceof Error) return result.message.replaceAll('\n', ' ')
    return result.map((value) => this.#formatValue(value)).join(' ')
  }

  #formatValue(value: Uint8Array | undefined): string {
    if (value === undefined) return 'nothing'
    return this.#hidesValues || value.length > MAX_RECORDED_RESULT_LENGTH
      ? `${value.length} bytes`
      : bytesLiteral(value)
  }

  #redactValues(operation: EngineOperation): EngineOperation {
    if (operation.kind !== 'write') return operation
    const maxLength = this.#hidesValues ? 0 : MAX_RECORDED_VALUE_LENGTH
    return { ...operation, changes: operation.changes.map((change) => redactLongValue(change, maxLength)) }
  }
}

/**
 * Replaces a long value with a filler of the same length, derived from its checksum. A replay then writes as much, and
 * the file stays small.
 */
const redactLongValue = (change: RawWriteOperation, maxLength: number): RawWriteOperation =>
  change.kind === 'put' && change.value.length > maxLength
    ? { ...change, value: new Uint8Array(change.value.length).fill(crc32c(change.value)) }
    : change
