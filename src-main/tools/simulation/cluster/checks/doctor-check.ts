import { SandboxError } from '#base/errors/sandbox-error'
import { rowLockedError } from '#database/client/transactions/transaction-errors'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { runDoctor } from '#tools/inspection/doctor/examine'
import type { DoctorFinding } from '#tools/inspection/doctor/findings'
import { MAX_TSO_LEAD_MS } from '#tools/inspection/health/read-conditions'
import type { RunParts } from '../run-parts'

type Problem = DoctorFinding['problem']

const lockProblems: readonly Problem[] = ['blocking-locks', 'old-locks', 'locks-hold-gc', 'deadlock']

/** Compares the findings of one `doctor` with the faults that the run has injected. */
export class DoctorCheck {
  readonly #parts: RunParts
  readonly #findings: readonly DoctorFinding[]
  /** All that `doctor` has printed: its findings, or the error with which it has ended. */
  readonly #output: string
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
    this.#output = SandboxError.is(answer) ? answer.message : answer.map(textOf).join(' ')
  }

  /** Runs `doctor` with a new client, as the command does. */
  static async ask(parts: RunParts): Promise<DoctorCheck> {
    const { client } = parts.workload.clients.create('doctor')
    const downIds = downNodes(parts)
    try {
      // After a jump of a clock, this warning is true long after all repairs, and explains no outage.
      const hasJumped = parts.runner.maxClockAheadMs > MAX_TSO_LEAD_MS / 2
      const findings = await runDoctor(client, client.clock)
      return new DoctorCheck(
        parts,
        downIds,
        findings.filter(({ problem }) => !hasJumped || problem !== 'timestamps-ahead'),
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
    const { runner, workload, cluster } = this.#parts
    const outage = { key: path, seconds: outageMs / 1000 }
    const meetsLock = error.code === 'CLIENT_CONFLICT' || error.message.includes(rowLockedError().message)
    const isLockAlive = workload.transactions.holdsLocksUntilMs > cluster.env.clock.monotonicMs()
    // A write that waits for a lock can also time out in the middle of a call.
    const mayMeetLock = meetsLock || (isLockAlive && workload.transactions.uses(path))
    if (mayMeetLock && this.#findings.some(({ problem }) => lockProblems.includes(problem))) return
    if (!(meetsLock && isLockAlive) && runner.faultyNodes().some((nodeId) => this.#blames(nodeId))) return
    if (this.#output === '') this.#report(text('violations.missedOutage', outage))
    else this.#report(text('violations.missedCause', { ...outage, output: this.#output }))
  }

  /** Requires that each finding about a node, and so its advice, fits the fault of that node. */
  checkAdvice(): void {
    for (const finding of this.#findings) {
      for (const { nodeId, name } of this.#parts.cluster.host.nodes()) {
        if (!this.#names(finding.message, nodeId) || this.#fits(finding.problem, nodeId)) continue
        this.#report(text('violations.wrongAdvice', { node: name, output: textOf(finding) }), nodeId)
      }
    }
  }

  /** Whether a finding names a node, with advice for the fault that it has. Being listed among others is not enough. */
  #blames(nodeId: NodeId): boolean {
    // If no coordinator answers, there is only an error.
    if (this.#findings.length === 0) return this.#isDown(nodeId) && this.#names(this.#output, nodeId)
    return this.#findings.some(
      (finding) =>
        this.#names(textOf(finding), nodeId) &&
        ((this.#isDown(nodeId) && /start|resume|process/i.test(finding.advice)) ||
          (this.#hasCutLink(nodeId) && /network|reach each other|firewall/.test(finding.advice)) ||
          (this.#parts.runner.faultyDisks.has(nodeId) && finding.advice.includes('disk'))),
    )
  }

  #isDown(nodeId: NodeId): boolean {
    return this.#downIds.includes(nodeId)
  }

  #hasCutLink(nodeId: NodeId): boolean {
    return this.#parts.cluster.host.faults.cutLinks.some(({ from, to }) => from === nodeId || to === nodeId)
  }

  #fits(problem: Problem, nodeId: NodeId): boolean {
    const { runner } = this.#parts
    const isDown = this.#isDown(nodeId)
    const fits: Partial<Record<Problem, boolean>> = {
      // These advise another address, but the clients of a run reach every node.
      'store-not-reached': false,
      'coordinator-not-reached': false,
      'other-node': false,
      // These advise starting the node.
      'store-offline': isDown,
      'store-stopped': isDown,
      'coordinator-offline': isDown,
      'node-disk-hangs': runner.faultyDisks.has(nodeId),
      'node-disk-slow': runner.faultyDisks.has(nodeId),
      'node-cut-off': this.#hasCutLink(nodeId),
      'coordinator-cut-off': this.#hasCutLink(nodeId),
    }
    return fits[problem] ?? true
  }

  #names(output: string, nodeId: NodeId): boolean {
    const node = this.#parts.cluster.host.nodes().find((each) => each.nodeId === nodeId)
    return (
      node !== undefined && (output.includes(node.serverAddress) || new RegExp(`(?<![:\\d])${nodeId}\\b`).test(output))
    )
  }

  #report(description: Text, nodeId = 0): void {
    this.#parts.monitor.report('doctor', description, nodeId)
  }
}

const textOf = ({ message, details, advice }: DoctorFinding): string => [message, ...details, advice].join(' ')

const downNodes = ({ cluster }: RunParts): readonly NodeId[] =>
  cluster.host.nodes().flatMap(({ nodeId, state }) => (state === 'running' ? [] : nodeId))
