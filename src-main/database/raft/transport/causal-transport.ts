import type { CauseCarrier } from '#database/rpc/rpc-channel'
import type { NodeId } from '../core/model/node-id'
import type { RaftTransport } from './raft-transport'

/**
 * Wraps a transport so that its messages carry their causes; see docs/contributing/event-log.md. A peer gets the same
 * causes again only while `isWatched` is true, because the first message with them may have been lost.
 */
export function causalTransport(
  transport: RaftTransport,
  events: CauseCarrier & { readonly version: number },
  isWatched: () => boolean,
): RaftTransport {
  const sentVersions = new Map<NodeId, number>()
  return {
    nodeId: transport.nodeId,
    maxCommandBytes: transport.maxCommandBytes,
    send(to, message) {
      if (sentVersions.get(to) === events.version && !isWatched()) return transport.send(to, message)
      sentVersions.set(to, events.version)
      transport.send(to, { ...message, causes: events.causes() })
    },
    listen(handler) {
      transport.listen((from, message) => {
        if (message.causes !== undefined) events.observe(message.causes)
        handler(from, message)
      })
    },
    close: () => transport.close(),
  }
}
