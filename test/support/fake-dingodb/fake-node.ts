import { create, isMessage, type DescMethodUnary, type DescService, type MessageInitShape } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import { formatHostPort } from '#base/strings/host-port'
import type { CallContext, ServiceHandlers, UnaryHandler } from '#database/rpc/call'
import { dingoError, toErrorMessage } from '#database/rpc/errors/dingo-error'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { RaftNodeState, type ClusterRole, type LocationSchema } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { brpcMetricsOf, type FakePage } from './brpc-metrics-page'
import { FakeSwitches } from './fake-switches'
import { hasMethod, type Release } from './releases'

type Handler = UnaryHandler<DescMethodUnary>
type Location = MessageInitShape<typeof LocationSchema>

const RAFT_PORT_DISTANCE = 100

/** A process of the fake cluster. Its fields can be changed at any time. */
export class FakeNode {
  readonly id: number
  readonly role: ClusterRole
  /** Where it listens. */
  host: string
  port: number
  /** The host that it announces; undefined for `host`. */
  announcedHost: string | undefined
  release: Release
  /** `silent`: never answers. `empty-answers`: messages of 0 bytes, as after internal errors. */
  behaviour: 'normal' | 'silent' | 'empty-answers' = 'normal'
  delayMs = 0
  /** Wall time; undefined while it runs. */
  stoppedAtMs: number | undefined
  /** Whether its Raft messages arrive. Leaders report those of their followers that they cannot reach. */
  reachesPeers = true
  /** Refuses as many calls with EREQUEST_FULL. */
  refusals = 0
  /** Its answer to `GET /brpc_metrics` over gRPC's port; `crash`: it closes the connection. */
  metricsPage: () => FakePage | 'crash' = () => ({ status: 200, text: brpcMetricsOf(this) })
  /** What GetNodeInfo returns, as if another node answered here. */
  identity: { readonly id: number; readonly role: ClusterRole }
  /** Answers instead of its own, by the name of the method, such as `TxnScan`. */
  readonly answers: Record<string, Handler> = {}
  readonly switches: FakeSwitches = new FakeSwitches(this)
  /** Methods, such as `dingodb.pb.store.StoreService/TxnScan`, in the order of the calls. */
  readonly calls: string[] = []
  callsInFlight = 0
  mostCallsInFlight = 0
  readonly registry = new ServiceRegistry()
  readonly #clock: Clock

  constructor(clock: Clock, fields: Pick<FakeNode, 'id' | 'role' | 'host' | 'port' | 'announcedHost' | 'release'>) {
    this.#clock = clock
    this.id = fields.id
    this.role = fields.role
    this.host = fields.host
    this.port = fields.port
    this.announcedHost = fields.announcedHost
    this.release = fields.release
    this.identity = { id: fields.id, role: fields.role }
  }

  /** Where it can be reached, `host:port`. */
  get address(): string {
    return formatHostPort(this)
  }

  get location(): Location & { readonly port: number } {
    return { host: this.announcedHost ?? this.host, port: this.port }
  }

  get raftLocation(): Location & { readonly port: number } {
    return { ...this.location, port: this.port + RAFT_PORT_DISTANCE }
  }

  /** @param more handlers besides GetNodeInfo */
  protected serveNodeService(more: ServiceHandlers<typeof NodeService> = {}): void {
    this.serve(NodeService, {
      getNodeInfo: () => ({
        nodeInfo: {
          id: BigInt(this.identity.id),
          role: this.identity.role,
          serverLocation: this.location,
          raftLocation: { host: '0.0.0.0', port: this.raftLocation.port },
        },
      }),
      ...more,
    })
  }

  /** Methods without a handler, and those of later releases, are unknown to the node. */
  protected serve<Service extends DescService>(service: Service, handlers: ServiceHandlers<Service>): void {
    const byName = handlers as Readonly<Record<string, Handler | undefined>>
    const methods = service.methods.filter(
      ({ name, localName }) => byName[localName] !== undefined && hasMethod(this.release, name),
    )
    const served = methods.map((method) => [method.localName, this.#behaving(method as DescMethodUnary, byName)])
    this.registry.add({ ...service, methods }, Object.fromEntries(served) as ServiceHandlers<Service>)
  }

  #behaving(method: DescMethodUnary, handlers: Readonly<Record<string, Handler | undefined>>): Handler {
    return async (request, call: CallContext) => {
      this.calls.push(`${method.parent.typeName}/${method.name}`)
      this.callsInFlight += 1
      this.mostCallsInFlight = Math.max(this.mostCallsInFlight, this.callsInFlight)
      try {
        const startMs = this.#clock.monotonicMs()
        if (this.delayMs > 0) await this.#clock.sleep(this.delayMs)
        // The caller gives up.
        if (this.behaviour === 'silent') await new Promise(() => undefined)
        if (this.behaviour === 'empty-answers') return {}
        if (this.release === '0.7.0') return oldMessage(method)
        if (this.refusals > 0) {
          this.refusals -= 1
          throw dingoError(Errno.EREQUEST_FULL, 'Too many requests.')
        }
        const answer = await (this.answers[method.name] ?? handlers[method.localName])?.(request, call)
        const responseInfo = responseInfoOf(method, this.#clock.monotonicMs() - startMs)
        return isMessage(answer) ? answer : { responseInfo, ...answer }
      } catch (thrown) {
        return { responseInfo: {}, error: toErrorMessage(thrown) }
      } finally {
        this.callsInFlight -= 1
      }
    }
  }
}

/** In the recordings, a read reports its total and about 35 µs in the queue. Only the times of stores are shown. */
function responseInfoOf({ parent }: DescMethodUnary, tookMs: number) {
  if (parent.name !== 'StoreService' && parent.name !== 'IndexService') return {}
  const totalNs = Math.round(tookMs * 1e6)
  const queueNs = Math.min(35_000, Math.floor(totalNs / 4))
  return { timeInfo: { totalRpcTimeNs: BigInt(totalNs), serviceQueueWaitTimeNs: BigInt(queueNs) } }
}

/** Up to 0.7, fields had other numbers: the second one was a number. */
function oldMessage(method: DescMethodUnary) {
  const message = create(method.output)
  message.$unknown = [{ no: 2, wireType: 0, data: Uint8Array.of(1) }]
  return message
}

export const APPLIED_INDEX = 1_000n
export const TERM = 3n

/** The leader also reports its followers. */
export function raftStatusOf(
  node: FakeNode,
  leader: FakeNode | undefined,
  members: readonly FakeNode[],
  failing: readonly FakeNode[] = [],
  { index = APPLIED_INDEX, sentMs = 1 } = {},
) {
  const followers = leader === node ? members.filter((member) => member !== node) : []
  const follower = { valid: true, nextIndex: index + 1n, lastRpcSendTimestamp: BigInt(sentMs) }
  return {
    raftState: leader === node ? RaftNodeState.STATE_LEADER : RaftNodeState.STATE_FOLLOWER,
    peerId: peerId(node),
    leaderPeerId: leader === undefined ? '0.0.0.0:0:0:0' : peerId(leader),
    term: TERM,
    committedIndex: index,
    knownAppliedIndex: index,
    firstIndex: 1n,
    lastIndex: index,
    diskIndex: index,
    stableFollowers: Object.fromEntries(
      followers.map((member) => [
        peerId(member),
        { ...follower, consecutiveErrorTimes: failing.includes(member) ? 12 : 0 },
      ]),
    ),
  }
}

/** With index and role. */
const peerId = ({ raftLocation }: FakeNode): string => `${raftLocation.host ?? ''}:${raftLocation.port}:0:0`
