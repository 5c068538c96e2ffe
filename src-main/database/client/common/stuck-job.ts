import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { commandOf, stepsFor, type CommandStep } from './advice-steps'

/** A job of the coordinators that keeps failing, or does not end. */
export interface StuckJob {
  readonly jobId: number
  /** The kind of the job, such as `SplitRegion`. */
  readonly name: string
  readonly regionId: number
  readonly ageMs: number
  /** The stores that the job waits for and that are down. */
  readonly missingStoreIds: readonly number[]
  /** Set if the first of these stores was drained or removed, so that it may never start again. */
  readonly hasStoreLeft?: boolean
  /** Set if the coordinators would refuse to cancel the job. */
  readonly mustFinish?: boolean
  /** The job's error, or undefined if the job only waits. `reason` is the store's message, which can quote keys. */
  readonly failure: { readonly storeId: number; readonly reason: string } | undefined
}

/** The oldest stuck job, and how many there are. */
export interface StuckJobCondition extends StuckJob {
  readonly kind: 'job-stuck'
  readonly count: number
}

/** Describes the job without quoting its error, and says what to do. `cancelAdvice` replaces the command that cancels it. */
export function describeStuckJob(condition: StuckJobCondition, cancelAdvice?: Text) {
  const {
    jobId,
    name,
    regionId,
    ageMs,
    missingStoreIds: [missingStoreId],
    failure,
    count,
    hasStoreLeft = false,
    mustFinish = false,
  } = condition
  const jobParameters = { job: String(jobId), name, region: String(regionId) }
  const effect: Text[] = [text('conditions.job.effect')]
  if (count > 1) effect.push({ id: 'conditions.job.others', parameters: { count: count - 1 } })
  const cancel: CommandStep = { action: 'cancel-job', jobId }
  const steps = mustFinish ? [] : [cancel]
  const lastAdvice = mustFinish
    ? text('conditions.job.noCancel')
    : (cancelAdvice ?? text('conditions.job.cancel', { command: commandOf(cancel) }))
  if (failure !== undefined) {
    const advice = [text('conditions.job.removeCause', { store: text.node(failure.storeId) }), lastAdvice]
    return { title: text('conditions.job.failing', jobParameters), effect, advice, steps }
  }
  const title = text('conditions.job.overdue', { ...jobParameters, minutes: Math.floor(ageMs / 60_000) })
  if (missingStoreId === undefined)
    return { title, effect, advice: [text('conditions.job.readLogs'), lastAdvice], steps }
  const store = text.node(missingStoreId)
  const advice = [text(hasStoreLeft ? 'conditions.job.leftStore' : 'conditions.job.startStore', { store }), lastAdvice]
  return { title, effect, advice, steps: hasStoreLeft ? steps : stepsFor('start-node', [missingStoreId]) }
}

/** Quotes the job's error, if it has one. A saved cluster with hidden keys has none. */
export const stuckJobReasons = ({ failure }: StuckJob): readonly Text[] =>
  failure?.reason ? [text('conditions.reason', { store: text.node(failure.storeId), reason: failure.reason })] : []
