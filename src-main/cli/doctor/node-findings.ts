import type { ClusterClient } from '../../client/cluster-client'
import { addressOf } from '../../client/cluster-client'
import type { ClusterReader } from '../../inspection/cluster-reader'
import type { FaultsOfNode } from '../../inspection/node-faults'
import { faultConditions } from '../../inspection/node-faults'
import type { Silence } from '../../inspection/node-silence'
import { areAllDown } from '../../inspection/node-silence'
import { COORDINATOR_GROUP } from '../../inspection/overview'
import { unanswered } from '../../inspection/read-conditions'
import { HEARTBEAT_LATE_MS, heartbeatAgeMs, readStores } from '../../inspection/read-stores'
import { groupBy } from '../../shared/collections'
import { counted } from '../../shared/counted'
import type { NodeProblem } from '../../shared/words/problems'
import { english, text } from '../../shared/words/text'
import type { Store } from '../../shared/model/store'
import { checkCoordinator, checkStore } from '../node-checks'
import type { DoctorFinding } from './findings'
import { conditionFinding, finding, listOf } from './findings'

/** The most nodes that the first sentence names. */
const MOST_NAMED = 3

interface FoundNode extends FaultsOfNode {
  /** The id of a store, or the address of a coordinator. */
  readonly name: string
  readonly detail: string
  readonly problem: NodeProblem | undefined
  /** Only of a store that sends no heartbeats. */
  readonly silence?: Silence | undefined
  readonly version: string | undefined
  /** Of a coordinator: a sentence about their leader. */
  readonly leads?: string
}

/** Asks all nodes. Takes ten seconds longer if a store has just stopped answering. @throws the errors of the client */
export async function findNodeProblems(
  client: ClusterClient,
  reader: ClusterReader,
  signal: AbortSignal,
): Promise<readonly DoctorFinding[]> {
  const nodes = [...(await checkCoordinators(client, signal)), ...(await checkStores(client, reader, signal))]
  const findings = [...groupBy(nodes, ({ problem }) => problem)].flatMap(([problem, found]) =>
    problem === undefined ? [] : findingOf(problem, found),
  )
  for (const condition of faultConditions(nodes)) findings.push(conditionFinding(condition, reader.nowMs))
  const versions = groupBy(
    nodes.filter(({ version }) => version !== undefined),
    ({ version }) => version,
  )
  if (versions.size <= 1) return findings
  const details = [...versions].map(
    ([version, same]) => `${version ?? ''}: ${same.map(({ detail }) => detail).join(', ')}`,
  )
  return [...findings, finding('versions-differ', 'warning', versions.size, { details })]
}

function findingOf(problem: NodeProblem, nodes: readonly FoundNode[]): DoctorFinding {
  const storeIds = nodes.flatMap(({ storeId }) => storeId ?? [])
  const silence = nodes.length === 1 ? nodes[0]?.silence : undefined
  const how = silence === undefined ? '' : ` (${english(text(`overview.silent.${silence}`, {}))})`
  const found = finding(problem, storeIds.length > 0 ? 'error' : 'warning', nodes.length, {
    named: nodes.length > MOST_NAMED ? undefined : listOf(nodes.map(({ name }) => name)) + how,
    details: [...nodes.map(({ detail }) => detail), ...new Set(nodes.flatMap(({ leads }) => leads ?? []))],
    storeIds,
  })
  return silence === 'timeout' ? { ...found, advice: english(text('overview.silent.timeoutAdvice', {})) } : found
}

async function checkCoordinators(client: ClusterClient, signal: AbortSignal): Promise<readonly FoundNode[]> {
  const { coordinatorLocations, leaderLocation } = await client.inspection.coordinatorMap({ signal })
  const checked = await Promise.all(
    coordinatorLocations.map(async (location) => {
      const address = addressOf(location) ?? ''
      return { address, ...(await checkCoordinator(client, address, signal)) }
    }),
  )
  const silentCount = checked.filter(({ away }) => away).length
  const leader = client.inspection.node(addressOf(leaderLocation) ?? '')
  const statuses = silentCount === 0 ? [] : await leader.raftStatus([COORDINATOR_GROUP], { signal }).catch(unanswered)
  const counts = { answering: checked.length - silentCount, count: checked.length }
  const leads = english(text('overview.silent.leader', { address: leader.address, ...counts }))
  const problem = areAllDown([statuses?.[0]?.raftStatus], silentCount)
    ? 'coordinator-offline'
    : 'coordinator-not-reached'
  return checked.map(({ address, away, version, faults }) => {
    return {
      name: address,
      address,
      faults,
      detail: address,
      storeId: undefined,
      problem: away ? problem : undefined,
      version,
      leads,
    }
  })
}

async function checkStores(
  client: ClusterClient,
  reader: ClusterReader,
  signal: AbortSignal,
): Promise<readonly FoundNode[]> {
  const look = async () => {
    const stores = await readStores(client, reader.nowMs, { signal })
    return Promise.all(
      stores.map(async (store) => ({ store, ...(await checkStore(client, store, stores.length, signal)) })),
    )
  }
  let checked = await look()
  const mayHaveDied = checked.some(({ store, away }) => away && store.state === 'STORE_NORMAL')
  if (mayHaveDied && !reader.isSaved) {
    // Until the next heartbeat is late, a dead store looks like one that cannot be reached from here.
    await reader.clock.sleep(HEARTBEAT_LATE_MS, signal)
    checked = await look()
  }
  return checked.map(({ store, away, silence, otherNode, version, faults }) => {
    const isOffline = store.state !== 'STORE_NORMAL'
    const problem = isOffline ? 'store-offline' : otherNode ? 'other-node' : away ? 'store-not-reached' : undefined
    const heartbeat = problem === undefined ? '' : `: ${heartbeatText(store, reader.nowMs)}`
    const name = String(store.id)
    const address = addressOf(store.serverLocation) ?? 'no address'
    const detail = `${name} at ${address}${heartbeat}`
    return {
      name,
      address,
      faults,
      detail,
      storeId: store.id,
      problem,
      silence: isOffline ? silence : undefined,
      version,
    }
  })
}

function heartbeatText(store: Store, nowMs: number): string {
  const ageMs = heartbeatAgeMs(store, nowMs)
  return ageMs === undefined
    ? 'never sent a heartbeat'
    : `last heartbeat ${counted(Math.round(ageMs / 1_000), 'second')} ago`
}
