import type { Message } from '../model/message'
import type { NodeId } from '../model/node-id'

export interface WaitingRead {
  readonly request: Message
  /** The commit index at the time of the request, which the read must include. */
  readonly index: number
  readonly acks: Map<NodeId, boolean>
}

/** Waiting reads by token, in order. Confirming one confirms all earlier ones, because the leader still led later. */
export class ReadQueue {
  readonly #waiting = new Map<string, WaitingRead>()

  get size(): number {
    return this.#waiting.size
  }

  /** The token of the newest read, if any. Heartbeats carry it on behalf of all earlier reads. */
  get newestContext(): Uint8Array | undefined {
    let newest: WaitingRead | undefined
    for (const read of this.#waiting.values()) newest = read
    return newest?.request.context
  }

  /** Adds a read. Ignores a token that is already waiting. */
  add(request: Message, index: number): void {
    const key = keyOf(request.context)
    if (!this.#waiting.has(key)) this.#waiting.set(key, { request, index, acks: new Map() })
  }

  /** Records a member's confirmation. Returns all confirmations, or undefined if the read no longer waits. */
  acknowledge(from: NodeId, context: Uint8Array): ReadonlyMap<NodeId, boolean> | undefined {
    const read = this.#waiting.get(keyOf(context))
    read?.acks.set(from, true)
    return read?.acks
  }

  /** Removes and returns a confirmed read and all earlier ones, oldest first. */
  release(context: Uint8Array): readonly WaitingRead[] {
    const last = keyOf(context)
    const released: WaitingRead[] = []
    if (!this.#waiting.has(last)) return released
    for (const [key, read] of this.#waiting) {
      released.push(read)
      this.#waiting.delete(key)
      if (key === last) break
    }
    return released
  }

  clear(): void {
    this.#waiting.clear()
  }
}

/** Converts a token to a string, because maps compare byte arrays by identity. */
function keyOf(context: Uint8Array): string {
  let key = ''
  for (const byte of context) key += String.fromCharCode(byte)
  return key
}
