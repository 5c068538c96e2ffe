import { commandOf, type CommandStep } from '#database/client/common/advice-steps'
import { SqlVariables } from '#database/client/sql-variables'
import { timestampWallMs } from '#database/model/keys/timestamp'
import { text } from '#locales/tools/problem-text'
import { readBackupState } from '../../nodes/read-switches'
import { SAFE_POINT_STUCK_MS } from '../../transactions/old-locks'
import type { Check, ProbeContext } from '../check'
import { createProblem, standardText, type Problem } from '../common/problem'

/** Finds garbage collection that is switched off, or whose safe point does not move. */
export const garbageCollectionCheck: Check = {
  name: 'gc',
  createProbe() {
    let last: { readonly safePoint: bigint; readonly sinceMs: number } | undefined
    return async (context) => {
      const { client, options, atMs, clusterTimeMs } = context
      const { gcStop, safePoint } = await client.inspection.safePoint(options)
      if (gcStop || safePoint === 0n) {
        last = undefined
        return { problems: gcStop ? [await stopped(context)] : [] }
      }
      if (last?.safePoint !== safePoint) last = { safePoint, sinceMs: atMs }
      const hasStayed = atMs - last.sinceMs > SAFE_POINT_STUCK_MS
      // A single reading shows a stuck safe point only if the SQL layer says how far it should lag.
      const safePointMs = timestampWallMs(safePoint)
      const excessLagMs = clusterTimeMs - safePointMs - SAFE_POINT_STUCK_MS
      const keptMs = excessLagMs > 0 ? await client.open(SqlVariables).historyMs(options) : undefined
      if (!hasStayed && excessLagMs <= (keptMs ?? Infinity)) return { problems: [] }
      const effect = [
        standardText('safe-point-stuck', 'effect', { time: text.time(safePointMs) }),
        standardText('gc-stopped', 'effect'),
      ]
      return { problems: [createProblem('safe-point-stuck', atMs, { severity: 'warning', effect })] }
    }
  },
}

async function stopped({ client, maps, options, ownNodes, atMs }: ProbeContext): Promise<Problem> {
  const backup = await readBackupState(client, maps, options.signal)
  const problem = createProblem('gc-stopped', atMs, { severity: 'warning' })
  if (typeof backup === 'object') {
    const { kind, name } = backup
    const title = text(`problem.gc-stopped.during.${kind}`, { name })
    return { ...problem, title, advice: [text(`repairs.backup.wait.${kind}`, { name })] }
  }
  if (ownNodes) return { ...problem, advice: [text('repairs.undoInClient', { method: 'UpdateGCSafePoint' })] }
  const step: CommandStep = { action: 'start-gc' }
  const advice = text(`problem.gc-stopped.${backup === 'none' ? 'startNow' : 'advice'}`, { command: commandOf(step) })
  return { ...problem, advice: [advice], steps: [step] }
}
