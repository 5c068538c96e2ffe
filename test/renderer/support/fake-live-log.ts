import { onTestFinished } from 'vitest'
import { BoundedLog } from '#app/session/bounded-log'
import type { ClusterScene, LiveChange, LiveEntries } from '#app/session/live-entry'
import type { StageEvent } from '#database/tracing/stage-event'
import type { RequestProgress } from '#database/tracing/tracing-views'
import { useLiveStore } from '#renderer/services/live/live-store'
import { stageEvent } from '#test/database/tracing/stage-event'
import { someFault } from '#test/support/timeline-events'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import { someSession } from './cluster-scene'
import type { FakeApi } from './fake-api'
import { someHold, someSummary } from './some-trace'

/** Live's log in a fake program. It answers `inspection.liveLog`, and sends each new entry to the page. */
export class FakeLiveLog {
  /** The program's copy. The page misses an entry that is appended here. */
  readonly stored: BoundedLog

  constructor(api: FakeApi, logId = 'log') {
    this.stored = new BoundedLog(logId)
    api.answers.set('inspection.liveLog', ({ known }: { known?: LiveEntries }) => this.stored.read(known))
    // The next test has a log with the same id, and must not begin at this one's position.
    onTestFinished(() => sessionStorage.clear())
  }

  add(change: LiveChange, atMs = 1): void {
    useLiveStore().receive(this.stored.append(change, atMs))
  }

  /** Logs the state of a replica, with its Raft event if it has one. */
  replica(given: object): void {
    const replica = {
      regionId: 80_001,
      atMs: 1,
      event: undefined,
      entries: [],
      followers: [],
      ...given,
    } as unknown as ReplicaMoment
    this.add(replica.event ? { kind: 'raft', replica } : { kind: 'replicas', replicas: [replica] }, replica.atMs)
  }

  cluster({ nodes, cutLinks, delayedLinks, slowDisks }: ClusterScene, fault?: TimelineEvent): void {
    this.add({ kind: 'cluster', cluster: { nodes, cutLinks, delayedLinks, slowDisks }, fault }, fault?.atMs)
  }

  /** Logs that the user has killed a store, and that all others run. */
  kill(nodeId: number, atMs = 1): void {
    const fault = someFault('node-killed', atMs, { nodeIds: [nodeId] })
    this.cluster(someSession({ [nodeId]: 'killed' }), { ...fault, id: this.stored.lastPosition })
  }

  request(...parts: Parameters<typeof someProgress>): void {
    this.add({ kind: 'request', request: someProgress(...parts) })
  }
}

/** Returns a stage at which the request of {@link someProgress} is paused. */
export const pausedAt = (stage: string, nodeId = 20_001, given: Partial<StageEvent> = {}) => ({
  ...given,
  stage,
  nodeId,
  isPaused: true,
})

/** Returns a request to S1 that has reached the given stages, in their order. */
export function someProgress(
  givenSummary: object,
  givenStages: readonly object[] = [],
  given: Partial<RequestProgress> = {},
): RequestProgress {
  const summary = someSummary(givenSummary)
  const { traceId, operation } = summary
  const stages = givenStages.map((stage, at) =>
    stageEvent({ traceId, operation, sequence: at + 1, logicalTime: at + 1, ...stage }),
  )
  const pauses = stages.filter((stage) => 'isPaused' in stage).map((stage) => someHold(stage))
  const replicas = { leaderId: 20_001 }
  return { summary, stages, pauses, replicas, isMoving: false, choices: undefined, ...given }
}
