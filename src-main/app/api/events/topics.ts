import type { OpenedItem } from '#app/session/file-opener'
import type { LabView } from '#app/session/lab/lab-state'
import type { LiveEntries } from '#app/session/live-entry'
import type { Preferences } from '#app/session/preferences'
import type { SessionView } from '#app/session/session-view'
import type { RecordingView } from '#app/session/workbench/call-recorder'
import type { EngineCallBatch } from '#app/session/workbench/engine-calls'
import type { WorkbenchView } from '#app/session/workbench/workbench-view'
import type { TracingState } from '#database/tracing/tracing-views'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import type { MetricsSample } from '#tools/inspection/metrics/metrics'
import type { TableJob } from '#tools/inspection/tables/tables'
import type { LastHour } from '#tools/inspection/timeline/common/last-hour'
import type { LessonProgress } from '#tools/lessons/lesson'

/** The payload of each topic of the event stream. A new topic must also be listed in {@link topics}. */
export interface TopicData {
  /** The notice that the user has quit the program. */
  readonly host: { readonly state: 'stopping' }
  /** The preferences after a change in any window. */
  readonly preferences: Preferences
  /** A file or link that the user has opened outside of the page. */
  readonly openedItem: OpenedItem
  readonly session: SessionView
  /** The cluster overview with its verdict, sent when it changes. It is read only while this topic has subscribers. */
  readonly overview: JudgedOverview
  /** The notice that the timeline has changed, so that `inspection.events` has news. Each poll of a remote cluster sends one. */
  readonly timeline: { readonly lastHour: LastHour | undefined }
  /** A new entry of Live's log. A page that lacks earlier ones reads them with `inspection.liveLog`. */
  readonly live: LiveEntries
  /** A sample of the open cluster's metrics, sent every 2 s, or every 10 s while the stores are idle. */
  readonly metrics: MetricsSample
  /** The samples of `metrics`, taken every 250 ms. Sampling costs time, so only pages that draw them subscribe. */
  readonly fastMetrics: MetricsSample
  readonly tableJob: TableJob
  /** The state of the debugger. Breakpoints pause requests only while this topic has subscribers. */
  readonly tracing: TracingState
  /** The progress of the current lesson, or undefined when the lesson has ended. */
  readonly lesson: LessonProgress | undefined
  /** The state of the engine workbench, sent at each percent of a run's progress. */
  readonly workbench: WorkbenchView
  /** The engine calls of the nodes that pages follow with `callsNodeId`. */
  readonly engineCalls: EngineCallBatch
  readonly callRecording: RecordingView
  /** The state of the Lab, sent ten times a second while a run is recorded. */
  readonly lab: LabView
}

export type Topic = keyof TopicData

export const topics = [
  'host',
  'preferences',
  'openedItem',
  'session',
  'overview',
  'timeline',
  'live',
  'metrics',
  'fastMetrics',
  'tableJob',
  'tracing',
  'lesson',
  'workbench',
  'engineCalls',
  'callRecording',
  'lab',
] as const satisfies readonly Topic[]

/** An event for the pages: a topic with its payload. */
export type ApiEvent = { readonly [T in Topic]: { readonly topic: T; readonly data: TopicData[T] } }[Topic]

/** A message of the event stream. */
export interface EventBatch {
  readonly events: readonly ApiEvent[]
  /** Whether earlier events were lost, in which case the page must reload its state. */
  readonly missed: boolean
}
