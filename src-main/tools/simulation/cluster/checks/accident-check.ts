// Some accidents cost rows or a majority in any cluster. They would break most other checks, so one of them comes
// after the end of a run. The only rule then is that no row is lost in silence.

import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/lab-text'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson, type DoctorFinding } from '#tools/inspection/diagnosis/findings'
import type { FinalAccident } from '../actions'
import type { RunParts } from '../run-parts'
import { timeLimitsOf } from '../time-limits'

/** The problems with which `doctor` may explain each accident. */
const explanations: Readonly<Record<FinalAccident, ReadonlyArray<DoctorFinding['problem']>>> = {
  'restore-all': ['node-was-outdated'],
  'restore-most': ['node-outdated'],
  'wipe-most': ['missing-replica'],
  'restore-unnoticed': ['node-diverged'],
}

/** The number of writes that the accident can lose. It exceeds the entries that new leaders append, so that a proof remains. */
const WRITE_COUNT = 20

/** Writes a row after a backup, lets an accident happen, and requires that the row survives or `doctor` names the cause. It needs three stores. */
export async function checkFinalAccident(
  { cluster, monitor, workload, nodeSettings }: RunParts,
  accident: FinalAccident,
): Promise<void> {
  const { host } = cluster
  const stores = host.nodes().filter(({ role }) => role === 'store')
  const [newest, restored, behind, ...others] = stores
  if (newest === undefined || restored === undefined || behind === undefined || others.length > 0) return
  const { client } = workload.clients.create('accident')
  const patient = { timeoutMs: timeLimitsOf(nodeSettings).progressMs }
  const settle = () => client.clock.sleep(4 * nodeSettings.raft.electionTimeoutMs)
  const startExcept = async (downId?: number) => {
    await Promise.all(host.nodes().flatMap(({ nodeId }) => (nodeId === downId ? [] : host.startNode(nodeId))))
    await settle()
  }
  const table = await client.tables.create({ name: 'accident', replicas: 3 }, patient)
  const key = client.tables.keys(table).encode(Uint8Array.of(1))
  await settle()
  await host.stop()
  monitor.isWatching = false
  const backups = new Map(stores.map(({ nodeId }) => [nodeId, cluster.backUp(nodeId)]))

  await startExcept(behind.nodeId)
  for (let count = 0; count < WRITE_COUNT;) {
    try {
      await client.kv.put(key, key, patient)
      count += 1
    } catch (thrown) {
      // A scheduler may have moved the leader.
      if (!SandboxError.is(thrown, 'CLIENT_OUTCOME_UNKNOWN')) throw thrown
    }
  }
  if (accident !== 'restore-unnoticed') await startExcept()
  await host.stop()

  const affected =
    accident === 'restore-all' ? stores : accident === 'restore-unnoticed' ? [restored] : [restored, behind]
  for (const { nodeId } of affected)
    await cluster.loseDisk(nodeId, accident === 'wipe-most' ? undefined : backups.get(nodeId))
  if (accident === 'restore-unnoticed') await cluster.hideRestore(restored.nodeId)
  await startExcept(newest.nodeId)
  await startExcept()

  // A row that cannot be read needs an explanation, too.
  if ((await client.kv.get(key).catch(() => undefined)) !== undefined) return
  const { findings } = verdictJson(await diagnoseCluster(client))
  if (findings.some(({ problem }) => explanations[accident].includes(problem))) return
  monitor.report(
    'doctor',
    text('violations.silentLoss', { accident, output: findings.map(({ message }) => message).join(' ') }),
  )
}
