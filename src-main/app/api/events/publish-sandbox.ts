import type { Sandbox } from '#app/session/open-sandbox'
import { entriesForPage, tracingStateForPage } from '../stage-shape'
import type { EventHub } from './event-hub'
import type { Topic } from './topics'

/**
 * Publishes the events of the sandbox's services on the hub, and returns a function that stops publishing.
 *
 * Some topics have an effect while a page subscribes to them: `overview` reads overviews, `fastMetrics` samples metrics
 * more often, and `tracing` lets breakpoints pause requests.
 */
export function publishSandbox(sandbox: Sandbox, hub: EventHub): () => void {
  const { preferences, session, stepping, lessons, reader } = sandbox
  const onDemandTasks: ReadonlyArray<readonly [Topic, OnDemandTask]> = [
    [
      'overview',
      new OnDemandTask(() => sandbox.overviewWatch.onOverview((data) => hub.publish({ topic: 'overview', data }))),
    ],
    ['fastMetrics', new OnDemandTask(() => sandbox.metrics.watch())],
    ['tracing', new OnDemandTask(() => stepping.watch())],
  ]
  for (const [topic, task] of onDemandTasks) task.setRunning(hub.hasSubscribers(topic))
  const unsubscribers = [
    preferences.onChange((data) => hub.publish({ topic: 'preferences', data })),
    session.onChange((data) => hub.publish({ topic: 'session', data })),
    sandbox.files.onItem((data) => hub.publish({ topic: 'openedItem', data })),
    sandbox.metrics.onSample((data) => {
      hub.publish({ topic: 'metrics', data })
      hub.publish({ topic: 'fastMetrics', data })
    }),
    sandbox.lastHour.onHour((data) => hub.publish({ topic: 'lastHour', data })),
    sandbox.liveLog.onEntries((entries) =>
      hub.publish({ topic: 'live', data: entriesForPage(entries, reader.lastNames) }),
    ),
    sandbox.history.onEvent((data) => hub.publish({ topic: 'history', data })),
    sandbox.tables.onJob((data) => {
      // A job of the user's cluster continues during a lesson, whose table may have the same id.
      const { isLesson, phase } = session.view
      if (!isLesson || (phase === 'running' && sandbox.tables.jobs().some(({ jobId }) => jobId === data.jobId)))
        hub.publish({ topic: 'tableJob', data })
    }),
    stepping.onState((state) => hub.publish({ topic: 'tracing', data: tracingStateForPage(state, reader.lastNames) })),
    lessons.onProgress((data) => hub.publish({ topic: 'lesson', data })),
    sandbox.workbench.onChange((data) => hub.publish({ topic: 'workbench', data })),
    sandbox.engineCalls.onCalls((data) => hub.publish({ topic: 'engineCalls', data })),
    sandbox.lab.onChange((data) => hub.publish({ topic: 'lab', data })),
    sandbox.callRecorder.onChange((data) => hub.publish({ topic: 'callRecording', data })),
    hub.onSubscriptionChange(({ topic, hasSubscribers }) => {
      for (const [taskTopic, task] of onDemandTasks) if (taskTopic === topic) task.setRunning(hasSubscribers)
    }),
    () => {
      for (const [, task] of onDemandTasks) task.setRunning(false)
    },
  ]
  return () => {
    for (const unsubscribe of unsubscribers) unsubscribe()
  }
}

class OnDemandTask {
  readonly #start: () => () => void
  #stop: (() => void) | undefined

  /** Takes a function that starts the task and returns a function that stops it. */
  constructor(start: () => () => void) {
    this.#start = start
  }

  setRunning(shouldRun: boolean): void {
    if (shouldRun) this.#stop ??= this.#start()
    else {
      this.#stop?.()
      this.#stop = undefined
    }
  }
}
