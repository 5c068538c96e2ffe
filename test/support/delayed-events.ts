import type { Clock, Random } from '#base/env'
import type { ClusterHost } from '#database/cluster/cluster-host'

/** The longest delay of a node's events. */
export const MAX_EVENT_DELAY_MS = 5_000

/** Delays the events of each node on their way into the log, as a busy machine does. They keep their order. */
export class DelayedEvents {
  /** Returns the delay of the next batch of a node's events. */
  delayMs: (nodeId: number) => number = () => 0
  /** Whether the events that are still on their way are lost when their node ends. */
  isLossy = false
  /** The wall times between which events were on their way, in the order of their beginnings. */
  readonly spans: Array<{ readonly fromMs: number; readonly toMs: number }> = []

  /** It affects the nodes that start from now on. */
  constructor({ log }: Pick<ClusterHost, 'log'>, clock: Clock) {
    const openChannel = log.openChannel.bind(log)
    log.openChannel = (after) => {
      const channel = openChannel(after)
      const waiting: Array<() => void> = []
      const later = (deliver: () => void) => {
        if (waiting.length > 0) return void waiting.push(deliver)
        const ms = this.delayMs(after.nodeId)
        if (ms === 0) return deliver()
        waiting.push(deliver)
        this.spans.push({ fromMs: clock.wallTimeMs(), toMs: clock.wallTimeMs() + ms + 1 })
        clock.setTimer(ms, () => {
          for (; waiting.length > 0; waiting.shift()) waiting[0]?.()
        })
      }
      return {
        receive: (events) => later(() => channel.receive(events)),
        setAnswering: (isAnswering) => {
          // Only the node's confirmation of a pause travels behind its events.
          if (isAnswering) channel.setAnswering(true)
          later(() => channel.setAnswering(isAnswering))
        },
        close: () => (this.isLossy ? channel.close() : later(() => channel.close())),
      }
    }
  }

  /** Delays this share of the batches, by 1 ms to five seconds. Each order of magnitude is equally likely. */
  drawDelays(random: Random, share: number): void {
    this.delayMs = () => (random.chance(share) ? Math.ceil(MAX_EVENT_DELAY_MS ** random.fraction()) : 0)
  }
}
