import type { ClientCommand, ShownState } from './node-interface'

/**
 * One node of a Raft. The module's default export is a class that implements this. At each start, also after a power cut,
 * the program calls its constructor with a {@link RaftContext}. Methods must not be async, read a clock or use `setTimeout`.
 */
export interface RaftImplementation<Message = unknown> {
  /** Handles a copy of a message that the node `from` has sent. */
  message(from: string, message: Message): void
  /** Handles the expiry of a timer of {@link RaftContext.setTimer}. */
  timer(name: string): void
  /** Handles a client's request. Answer it now or later, with {@link RaftContext.reply} or {@link RaftContext.refuse}. */
  request(command: ClientCommand): void
  /** Returns the state that the program checks and draws after each input. */
  show?(): ShownState
}

/** A node's network, disk and timers. The power can fail between any two calls, and then only what was saved remains. */
export interface RaftContext<Message = unknown, Saved = Record<string, unknown>> {
  /** The name of this node, such as `S1`. */
  readonly name: string
  /** The names of the other nodes. */
  readonly peers: readonly string[]
  /** The fields that were on the disk at this start. At the first start, there are none. */
  readonly saved: Partial<Saved>
  /** A different number at each start. `Math.random` is already seeded with it. */
  readonly seed: number
  /** Sends a message as JSON. It may be lost, delayed or duplicated. Its field `type` is its label in pictures. */
  send(to: string, message: Message): void
  /** Atomically replaces these fields on the disk, as JSON. Later calls take effect after it. */
  save(values: Partial<Saved>): void
  /** Starts a timer, or replaces the one with the same name. It expires once, between `minMs` and `maxMs` (default: `minMs`). */
  setTimer(name: string, minMs: number, maxMs?: number): void
  /** Stops a timer if it is running. */
  stopTimer(name: string): void
  /** Reports that a request has taken effect. For a `get`, `value` is the key's value, or `''` if it has none. */
  reply(id: number, value?: string): void
  /** Reports that a request will never take effect. `leader` is the node to ask instead, if it is known. */
  refuse(id: number, leader?: string | null): void
}
