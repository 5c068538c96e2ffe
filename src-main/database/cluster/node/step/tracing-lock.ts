import { SandboxError } from '#base/errors/sandbox-error'
import { isTracingEvent, isUnanswered, type AgentCommand } from '#database/tracing/agent-messages'
import type { TraceAgent } from '#database/tracing/trace-agent'
import { text } from '#locales/database/text'
import type { NodeCommand, NodeReport } from '../node-events'

type Configuration = Extract<AgentCommand, { readonly kind: 'configure' }>

/** A remote client that traces the node. */
export interface RemoteTracer {
  command(command: NodeCommand): void
  /** Releases the tracing lock and resumes paused requests. It is safe to call twice. */
  release(): void
}

interface TracingLockParts {
  readonly agent: TraceAgent
  /** Carries out a command on the node. */
  readonly execute: (command: NodeCommand) => void
  readonly reportToHost: (report: NodeReport) => void
}

/**
 * Decides who traces a node: the program that runs it, or one remote client at a time. A client may take over only
 * while the program itself cannot pause anything. If the program records requests, that continues.
 */
export class TracingLock {
  readonly #parts: TracingLockParts
  #reportToClient: ((report: NodeReport) => void) | undefined
  #hostConfiguration: Configuration | undefined
  #clientConfiguration: Configuration | undefined
  #isFrozenByHost = false

  constructor(parts: TracingLockParts) {
    this.#parts = parts
  }

  /** Passes on a report. The host's log needs every event as a cause, so it gets marks in place of what it does not record. */
  report(report: NodeReport): void {
    const { reportToHost } = this.#parts
    if (this.#reportToClient === undefined) return reportToHost(report)
    this.#reportToClient(report)
    if (report.kind !== 'events') return
    const isRecording = (this.#hostConfiguration?.rule.oneIn ?? 0) > 0
    const events = report.events.map((event) => {
      const isForHost = !isTracingEvent(event.body) || (isRecording && event.body.kind === 'stage')
      return isForHost ? event : { ...event, body: { kind: 'mark' } as const }
    })
    reportToHost({ ...report, events })
  }

  /** Takes a command from the program that runs the node. */
  command(command: NodeCommand): void {
    if (command.kind === 'configure') this.#hostConfiguration = command
    if (command.kind === 'freeze') this.#isFrozenByHost = command.isFrozen
    const needsLock = command.kind !== 'mark' && command.kind !== 'watch'
    if (this.#reportToClient === undefined || !needsLock) this.#parts.execute(command)
    else if (command.kind === 'configure') this.#configureForClient()
  }

  /** Applies the client's configuration, with the host's recording unless the client has its own. */
  #configureForClient(): void {
    const client = this.#clientConfiguration
    if (client === undefined) return
    const { rule } = client.rule.oneIn > 0 ? client : (this.#hostConfiguration ?? client)
    this.#parts.execute({ ...client, rule })
  }

  /**
   * Gives a remote client control of tracing.
   * @throws SandboxError TRACING_BUSY if another client is tracing, or the host is stepping or has breakpoints.
   */
  acquire(report: (report: NodeReport) => void): RemoteTracer {
    if (this.#reportToClient !== undefined) {
      throw new SandboxError('TRACING_BUSY', text('clusterErrors.alreadyTracing'), {
        advice: text('advice.waitUntilFinished'),
        details: { by: 'guest' },
      })
    }
    if (this.#isHostStepping) {
      throw new SandboxError('TRACING_BUSY', text('clusterErrors.hostIsTracing'), {
        advice: text('advice.traceThere'),
        details: { by: 'host' },
      })
    }
    this.#reportToClient = report
    // The first event shows the client where its part of the log begins.
    this.#parts.execute({ kind: 'mark', causes: [] })
    return {
      command: (command) => {
        if (this.#reportToClient !== report) return
        if (command.kind !== 'configure') return this.#parts.execute(command)
        this.#clientConfiguration = command
        this.#configureForClient()
      },
      release: () => {
        if (this.#reportToClient !== report) return
        this.#parts.agent.detach()
        this.#reportToClient = undefined
        this.#clientConfiguration = undefined
        if (this.#hostConfiguration !== undefined) this.#parts.execute(this.#hostConfiguration)
        if (this.#isFrozenByHost) this.#parts.execute({ kind: 'freeze', isFrozen: true })
      },
    }
  }

  get #isHostStepping(): boolean {
    if (this.#isFrozenByHost || this.#parts.agent.hasPauses) return true
    if (this.#hostConfiguration === undefined) return false
    const { breakpoints, stops, stopsAll } = this.#hostConfiguration
    return breakpoints.some(({ isEnabled }) => isEnabled) || stops.some(isUnanswered) || stopsAll
  }
}
