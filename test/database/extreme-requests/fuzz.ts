import { SandboxError } from '#base/errors/sandbox-error'
import { DEFAULT_NODE_SETTINGS } from '#database/cluster/node/node-settings'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { TestCluster } from '../../support/test-cluster'
import { mutationsOf } from './extreme-values'
import { FuzzedCluster } from './fuzzed-cluster'
import type { ValidRequest } from './valid-requests'

/** A valid request with one extreme field. */
export interface FuzzCase {
  readonly valid: ValidRequest
  readonly field: string
  readonly value: string
}

/** Sends the request as it is, to prove that it is valid, and lists its cases. */
export async function casesOf(cluster: FuzzedCluster, valid: ValidRequest): Promise<readonly FuzzCase[]> {
  const { request, to } = await valid.prepare(cluster)
  await cluster.send(valid.method, request, to)
  return mutationsOf(valid.method.input, request).map(({ field, value }) => ({ valid, field, value }))
}

/** Sends the request of a case, and returns its error if it is refused. @throws if it gets no answer */
export async function sendCase(cluster: FuzzedCluster, { valid, field, value }: FuzzCase) {
  const { request, to } = await valid.prepare(cluster)
  const mutation = mutationsOf(valid.method.input, request).find((each) => each.field === field && each.value === value)
  if (mutation === undefined) throw new Error(`${valid.name} has no case ${field} = ${value}.`)
  mutation.apply()
  try {
    await cluster.send(valid.method, request, to)
  } catch (thrown) {
    if (SandboxError.is(thrown, 'DINGODB_ERROR') || SandboxError.is(thrown, 'RPC_FAILED')) return thrown
    throw thrown
  }
  // Stopping all writes is the purpose of this field.
  if (field === '.isForceReadOnly')
    await cluster.call(CoordinatorService.method.configCoordinator, { setForceReadOnly: true })
  // The next true heartbeat corrects a false one.
  if (valid.name.endsWith('Heartbeat')) await cluster.clock.sleep(1.5 * DEFAULT_NODE_SETTINGS.storeHeartbeatMs)
  return undefined
}

/** LMDB's limit for keys, and one for values that is lower than that of any known engine. */
const LOW_LIMITS = { maxKeyBytes: 511, maxValueBytes: 8_192 }

/** Runs work on a new simulated cluster. The engines of the nodes whose folders match `limitedNodes` have low limits. */
export async function simulate<Result>(work: (cluster: FuzzedCluster) => Promise<Result>, limitedNodes?: RegExp) {
  const open = RawMemEngine.open.bind(RawMemEngine)
  RawMemEngine.open = async (options) => {
    const engine = await open(options)
    if (limitedNodes?.test(options?.storage?.directory ?? '') !== true) return engine
    return Object.assign(engine, { limits: LOW_LIMITS, supports: { ...engine.supports, limits: LOW_LIMITS } })
  }
  try {
    const { simulated, client } = await TestCluster.start(undefined, { keepVersionsMs: 20_000 })
    const { host, env } = simulated
    // Each store learns the limits of the others with its next heartbeat.
    await simulated.run(env.clock.sleep(1.5 * DEFAULT_NODE_SETTINGS.storeHeartbeatMs))
    return await simulated.run(work(new FuzzedCluster(host, client, simulated.createChannels(), env.clock)))
  } finally {
    RawMemEngine.open = open
  }
}
