import type { Message } from '../core/model/message'

/** Passes a message on. It returns a promise if a debugger has paused the message. */
type PassMessage = () => Promise<void> | undefined

/** The limit for one link. Further messages are dropped, as on a congested link, and Raft sends them again. */
const MAX_WAITING_MESSAGES = 1024

const linkKeyOf = ({ from, to, term }: Message) => `${from} ${to} ${term}`

/**
 * Keeps entries and their acknowledgements in order while a debugger pauses one of them, as a connection does.
 *
 * A request that overtook a paused one would fail the consistency check, and the leader would send the entry again.
 * Heartbeats and votes do not wait, so the region can still be read.
 */
export class OrderedLinks {
  /** The messages that wait for a paused one, by link and term. */
  readonly #queuesByLink = new Map<string, PassMessage[]>()

  /** Calls `pass` at once, or after the earlier messages of the same link have passed. */
  enqueue(message: Message, pass: PassMessage): void {
    if (message.type !== 'AppendEntries' && message.type !== 'AppendEntriesReply') {
      void pass()
      return
    }
    // Every write passes here, so the key is built only while a message is paused.
    const queue = this.#queuesByLink.size === 0 ? undefined : this.#queuesByLink.get(linkKeyOf(message))
    if (queue === undefined) this.#drain(message, [pass])
    else if (queue.length < MAX_WAITING_MESSAGES) queue.push(pass)
  }

  /** Drops the waiting messages. */
  clear(): void {
    for (const queue of this.#queuesByLink.values()) queue.length = 0
  }

  #drain(first: Message, queue: PassMessage[]): void {
    for (let pass = queue.shift(); pass !== undefined; pass = queue.shift()) {
      const resumePromise = pass()
      if (resumePromise === undefined) continue
      this.#queuesByLink.set(linkKeyOf(first), queue)
      void resumePromise.then(() => this.#drain(first, queue))
      return
    }
    if (this.#queuesByLink.size > 0) this.#queuesByLink.delete(linkKeyOf(first))
  }
}
