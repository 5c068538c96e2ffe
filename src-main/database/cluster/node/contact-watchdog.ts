// Raft only requires a leader to reach its followers. But a store also needs the coordinators' timestamps to write, and the
// leading coordinator needs the stores to reach it. A leader without that contact would lead forever, while writes fail.
//
// So a node that misses its contact asks its followers to test theirs, and then tests its own again. It hands over only
// to a follower with a better result. If all coordinators are down, or a store is, no follower is better off and nothing changes.

import { markCovered } from '#base/coverage-points'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import { nodeOfMember } from '#database/model/member-id'
import type { NodeFault } from '#database/model/node-fault'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { ServiceHandlers } from '#database/rpc/call'
import type { RpcChannel } from '#database/rpc/rpc-channel'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { MetaService, TsoOpType } from '#proto/dingodb/meta_pb'
import { ContactService } from '#proto/sandbox/contact_pb'
import type { NodeConfig } from './node-config'
import type { NodeNetwork } from './node-network'
import type { RoleNode } from './role-node'
import { transferLeaderships } from './transfer-leaderships'

/** The time in which a node must get an answer from one of the other role. */
const CONTACT_TIMEOUT_MS = 2_000
/** The time for a test that another node makes, with the way there and back. */
const TEST_TIMEOUT_MS = CONTACT_TIMEOUT_MS + 1_000
const TRANSFER_TIMEOUT_MS = 2_000
/** The time for which slow links are still reported. A group without requests sends no heartbeats that could show them. */
const SLOW_REPORT_MS = 30_000
/** The pause between two comparisons. A coordinator's is longer, because it compares for as long as any store is down. */
const PAUSE_MS = { store: 1_000, coordinator: 5_000 }

interface ContactParts {
  readonly clock: Clock
  readonly config: NodeConfig
  readonly network: NodeNetwork
  readonly raftManager: RaftNodeManager
  readonly role: Pick<RoleNode, 'missesContact'>
  readonly onWarning: (error: SandboxError) => void
}

/** Hands over the leadership of a node that has lost its contact with the nodes of the other role. */
export class ContactWatchdog {
  readonly #parts: ContactParts
  /** The monotonic time of the next comparison, or Infinity during one. */
  #nextComparisonAtMs = 0
  #hasFailedTest = false

  constructor(parts: ContactParts) {
    this.#parts = parts
  }

  /** The handlers with which this node answers the tests of others. */
  readonly handlers: ServiceHandlers<typeof ContactService> = {
    // A follower gets less time than its leader, so that slow coordinators do not let chance decide.
    countContacts: async () => ({ count: await this.#countContacts(CONTACT_TIMEOUT_MS / 4) }),
    callBack: async ({ coordinatorId }) => {
      const { config, network } = this.#parts
      const coordinator = config.coordinators.find(({ nodeId }) => nodeId === coordinatorId)
      const channel = coordinator && network.channels.to(formatHostPort(coordinator.server))
      const call = channel?.unary(CoordinatorService.method.getCoordinatorMap, {}, { timeoutMs: CONTACT_TIMEOUT_MS })
      return { isReached: (await call?.catch(noAnswer)) !== undefined }
    },
  }

  /** The fault of a store that gets no timestamps, or of a leader with slow links to its followers. */
  get fault(): NodeFault | undefined {
    const { clock, config, raftManager } = this.#parts
    if (config.role === 'store' && this.#hasFailedTest) return { kind: 'node-cut-off', reason: '' }
    const sinceMs = clock.monotonicMs() - SLOW_REPORT_MS
    const isSlow = [...raftManager.nodes].some(({ hadSlowMajorityAtMs }) => hadSlowMajorityAtMs > sinceMs)
    return isSlow ? { kind: 'node-links-slow', reason: '' } : undefined
  }

  /** Begins a comparison if the node misses its contact. Call it at each of Raft's ticks. */
  tick(): void {
    const { clock, config, role, onWarning } = this.#parts
    if (!role.missesContact(2 * config.settings.storeHeartbeatMs + 1_000)) this.#hasFailedTest = false
    else if (clock.monotonicMs() >= this.#nextComparisonAtMs) {
      this.#nextComparisonAtMs = Infinity
      void this.#handOverIfOthersAreBetter()
        .catch((thrown: unknown) => onWarning(SandboxError.from(thrown)))
        .finally(() => (this.#nextComparisonAtMs = clock.monotonicMs() + PAUSE_MS[config.role]))
    }
  }

  async #handOverIfOthersAreBetter(): Promise<void> {
    const { clock, config, raftManager } = this.#parts
    const ledGroups = [...raftManager.nodes].filter(({ isLeader }) => isLeader)
    const followerIds = new Set(ledGroups.flatMap(({ membership }) => membership.voters.map(nodeOfMember)))
    followerIds.delete(config.nodeId)
    const counts = new Map(
      await Promise.all([...followerIds].map(async (id) => [id, await this.#askForCount(id)] as const)),
    )
    // This test comes last. Otherwise the followers would seem better off whenever the missing node has just returned.
    const ownCount = await this.#countContacts()
    this.#hasFailedTest = ownCount === 0
    const isBetter = (nodeId: NodeId) => (counts.get(nodeId) ?? 0) > ownCount
    if (![...followerIds].some(isBetter)) return
    markCovered('a leader hands over to a follower that is better connected')
    await transferLeaderships(ledGroups, clock, TRANSFER_TIMEOUT_MS, isBetter)
  }

  async #askForCount(nodeId: NodeId): Promise<number> {
    const options = { timeoutMs: TEST_TIMEOUT_MS + 1_000 }
    const call = this.#channelTo(nodeId)?.unary(ContactService.method.countContacts, {}, options)
    return (await call?.catch(noAnswer))?.count ?? 0
  }

  /** Returns how many stores reach this coordinator. A store returns 1 if it gets a timestamp, and otherwise 0. */
  async #countContacts(timestampTimeoutMs = CONTACT_TIMEOUT_MS): Promise<number> {
    const { config, network } = this.#parts
    if (config.role === 'store') {
      const request = { opType: TsoOpType.OP_GEN_TSO, count: 1n }
      const call = network.coordinators.call(MetaService.method.tsoService, request, { timeoutMs: timestampTimeoutMs })
      return (await call.catch(noAnswer)) === undefined ? 0 : 1
    }
    // The stores call back, because a firewall may block only the connections that they open.
    const request = { coordinatorId: config.nodeId }
    const askToCall = async (storeId: NodeId) =>
      this.#channelTo(storeId)
        ?.unary(ContactService.method.callBack, request, { timeoutMs: TEST_TIMEOUT_MS })
        .catch(noAnswer)
    const responses = await Promise.all([...(network.addresses.learned?.stores.keys() ?? [])].map(askToCall))
    return responses.filter((response) => response?.isReached).length
  }

  #channelTo(nodeId: NodeId): RpcChannel | undefined {
    const { addresses, channels } = this.#parts.network
    const address = addresses.raftAddressOf(nodeId)
    return address === undefined ? undefined : channels.to(address)
  }
}

/** A failed call is a result of the test. Its reason does not matter. */
const noAnswer = (): undefined => undefined
