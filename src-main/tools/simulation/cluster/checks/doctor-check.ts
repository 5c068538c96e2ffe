import { SandboxError } from '#base/errors/sandbox-error'
import type { AdviceStep } from '#database/client/common/advice-steps'
import { describeOutage, outageOf } from '#database/client/common/coordinator-outage'
import { rowLockedError } from '#database/client/transactions/transaction-errors'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { MAX_TSO_LEAD_MS } from '#tools/inspection/diagnosis/checks/timestamps'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson, type DoctorFinding } from '#tools/inspection/diagnosis/findings'
import type { RunParts } from '../run-parts'
import { advisedNodeIds, performSteps } from './perform-advice'

type Problem = DoctorFinding['problem']

/**
 * A run's expectation for the kinds of problems:
 * - `ends`: following all advice ends it
 * - `stays`: it can be true, and no step ends it within a run
 *
 * No fault of a run causes the other kinds.
 */
const expectations: Readonly<Partial<Record<Problem, 'ends' | 'stays'>>> = {
  'coordinator-outage': 'ends',
  'no-coordinator': 'ends',
  'coordinator-offline': 'ends',
  'coordinator-cut-off': 'ends',
  'store-offline': 'ends',
  'store-stopped': 'ends',
  'node-damaged': 'ends',
  'node-failed': 'ends',
  'node-refuses-cluster': 'ends',
  'node-outdated': 'ends',
  'node-disk-hangs': 'ends',
  'node-disk-slow': 'ends',
  'node-links-slow': 'ends',
  'node-cut-off': 'ends',
  'timestamps-stalled': 'ends',
  'job-stuck': 'ends',
  'no-leader': 'ends',
  'region-on-no-store': 'ends',
  'region-replaced': 'ends',
  degraded: 'ends',
  'missing-replica': 'ends',
  'extra-replica': 'ends',
  'under-replicated': 'ends',
  'unknown-region': 'ends',
  'apply-lag': 'ends',
  'replication-lag': 'ends',
  'other-state': 'ends',
  'other-epoch': 'ends',
  'other-leader': 'ends',
  'index-not-ready': 'ends',
  deadlock: 'ends',
  'old-locks': 'ends',
  'blocking-locks': 'ends',
  'locks-hold-gc': 'ends',
  'store-not-compared': 'ends',
  'leaders-unconfirmed': 'ends',
  'tables-unreadable': 'ends',
  'not-checked': 'ends',

  'node-errors': 'stays',
  'node-restored': 'stays',
  'node-was-outdated': 'stays',
  'node-recovered': 'stays',
  'node-unchecked': 'stays',
  'node-lost-writes': 'stays',
}

/** One fault can hide another, so a user may have to ask `doctor` several times. */
const MAX_ADVICE_ROUNDS = 8

/** Compares the findings of one `doctor` with the faults that the run has injected. */
export class DoctorCheck {
  readonly #parts: RunParts
  readonly #findings: readonly DoctorFinding[]
  /** All that `doctor` has printed: its findings, or the error with which it has ended. */
  readonly #output: string
  readonly #steps: readonly AdviceStep[]
  /** The nodes that were down when `doctor` began or ended. A timed pause can end in between. */
  readonly #downIds: readonly NodeId[]

  private constructor(
    parts: RunParts,
    earlierDownIds: readonly NodeId[],
    answer: readonly DoctorFinding[] | SandboxError,
  ) {
    this.#parts = parts
    this.#downIds = [...earlierDownIds, ...downNodes(parts)]
    this.#findings = SandboxError.is(answer) ? [] : answer
    // If no coordinator answers, there is only an error.
    const outage = SandboxError.is(answer) ? outageOf(answer) : undefined
    this.#steps = outage ? describeOutage(outage).steps : this.#findings.flatMap(({ steps }) => steps)
    this.#output = SandboxError.is(answer) ? answer.message : answer.map(textOf).join(' ')
  }

  /** Runs `doctor` with a new client, as the command does. */
  static async ask(parts: RunParts): Promise<DoctorCheck> {
    const { client } = parts.workload.clients.create('doctor')
    const downIds = downNodes(parts)
    try {
      // After a jump of a clock, this warning is true long after all repairs, and explains no outage.
      const hasJumped = parts.runner.maxClockAheadMs > MAX_TSO_LEAD_MS / 2
      const { findings } = verdictJson(await diagnoseCluster(client))
      // A run ends its slow links before it asks, and their warning lasts longer.
      const isOver = (problem: string) => problem === 'node-links-slow' || (hasJumped && problem === 'timestamps-ahead')
      return new DoctorCheck(
        parts,
        downIds,
        findings.filter(({ problem }) => !isOver(problem)),
      )
    } catch (thrown) {
      if (!SandboxError.is(thrown) || thrown.code === 'INTERNAL') throw thrown
      return new DoctorCheck(parts, downIds, thrown)
    } finally {
      await client.close()
    }
  }

  /** Requires that `doctor` has reported nothing. */
  checkHealthy(): void {
    if (this.#output !== '') this.#report(text('violations.falseAlarm', { output: this.#output }))
  }

  /** Requires that `doctor` has named the cause of the error with which writes of a key have failed for `outageMs`. */
  checkOutage(path: string, error: SandboxError, outageMs: number): void {
    const { workload, cluster } = this.#parts
    const outage = { key: path, seconds: outageMs / 1000 }
    const meetsLock = error.code === 'CLIENT_CONFLICT' || error.message.includes(rowLockedError().message)
    const isLockAlive = workload.transactions.holdsLocksUntilMs > cluster.env.clock.monotonicMs()
    // A write that waits for a lock can also time out in the middle of a call.
    const mayMeetLock = meetsLock || (isLockAlive && workload.transactions.uses(path))
    if (mayMeetLock && this.#steps.some(({ action }) => action === 'resolve-lock')) return
    if (!(meetsLock && isLockAlive) && this.#steps.some((step) => this.#namesCause(step))) return
    if (this.#output === '') this.#report(text('violations.missedOutage', outage))
    else this.#report(text('violations.missedCause', { ...outage, output: this.#output }))
  }

  /** Requires that each finding can be true, and that each step of its advice fits the faults. */
  checkAdvice(): void {
    for (const finding of this.#findings) {
      if (this.#canBeTrue(finding.problem) && finding.steps.every((step) => this.#fits(step))) continue
      this.#report(text('violations.wrongAdvice', { output: textOf(finding) }))
    }
  }

  /** Does what `doctor` advises and nothing else, and requires that this ends the problems. The final checks read the rows. */
  async followAdvice(round = 1): Promise<void> {
    const hasOnlyLasting =
      this.#findings.length > 0 && this.#findings.every(({ problem }) => expectations[problem] === 'stays')
    // No step repairs lost data, or its effects.
    const needsBackup = this.#steps.some((step) => step.action === 'restore-backup' && this.#fits(step))
    if (this.#output === '' || hasOnlyLasting || needsBackup) return
    if (round > MAX_ADVICE_ROUNDS) {
      this.#report(text('violations.uselessAdvice', { output: this.#output }))
      return
    }
    await performSteps(this.#parts, this.#steps)
    await (await DoctorCheck.ask(this.#parts)).followAdvice(round + 1)
  }

  #canBeTrue(problem: Problem): boolean {
    const { hasMetOtherCluster, restoredNodes } = this.#parts.runner.accidents
    if (problem === 'node-refuses-cluster') return hasMetOtherCluster
    if (problem === 'node-outdated' || problem === 'node-was-outdated') return restoredNodes.size > 0
    return expectations[problem] !== undefined
  }

  #namesCause(step: AdviceStep): boolean {
    return 'nodes' in step && step.action !== 'wait' && step.action !== 'delete-old-files' && this.#fits(step)
  }

  #fits(step: AdviceStep): boolean {
    const { runner, cluster } = this.#parts
    const nodeIds = advisedNodeIds(this.#parts, step)
    switch (step.action) {
      case 'start-node':
        return nodeIds.every((nodeId) => this.#downIds.includes(nodeId))
      case 'repair-disk':
      case 'restart-node':
        return nodeIds.every((nodeId) => runner.faultyDisks.has(nodeId) || runner.damagedLogs.has(nodeId))
      case 'repair-network':
        return cluster.host.faults.cutLinks.some(({ from, to }) => nodeIds.includes(from) || nodeIds.includes(to))
      // A run never loses the data of a majority.
      case 'restore-backup':
        return false
      // The clients of a run reach every node, and its nodes are not those of DingoDB.
      case 'give-address':
      case 'allow-writes':
      case 'start-gc':
      case 'drop-region':
        return false
      // Only their effect shows whether these fit.
      case 'wait':
      case 'delete-old-files':
      case 'add-replica':
      case 'remove-replica':
      case 'add-store':
      case 'remove-store':
      case 'resolve-lock':
      case 'cancel-job':
      case 'rebuild-index':
        return true
    }
  }

  #report(description: Text): void {
    this.#parts.monitor.report('doctor', description, 0)
  }
}

const textOf = ({ message, details, advice }: DoctorFinding): string => [message, ...details, advice].join(' ')

const downNodes = ({ cluster }: RunParts): readonly NodeId[] =>
  cluster.host.nodes().flatMap(({ nodeId, state }) => (state === 'running' ? [] : nodeId))
