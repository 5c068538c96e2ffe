import type { LocalNodes } from '#app/session/local-nodes'
import type { Sandbox } from '#app/session/open-sandbox'
import { entriesForPage, tracingStateForPage } from '../stage-shape'
import type { EventHub } from './event-hub'
import type { ApiEvent, Topic, TopicData } from './topics'

/**
 * Publishes the events of the sandbox and of the shown cluster on the hub, and returns a function that stops publishing.
 *
 * Some topics have an effect while a page subscribes to them: `overview` reads overviews, `fastMetrics` samples metrics
 * more often, and `tracing` lets breakpoints pause requests.
 */
export function publishSandbox(sandbox: Sandbox, hub: EventHub): () => void {
  const { session } = sandbox
  const publisher =
    <T extends Topic>(topic: T) =>
    (data: TopicData[T]) =>
      hub.publish({ topic, data } as ApiEvent)

  /** Runs a task while a topic has subscribers, until the returned function is called. `start` returns the task's end. */
  function onDemand(topic: Topic, start: () => () => void): () => void {
    let stop: (() => void) | undefined
    const setRunning = (shouldRun: boolean) => {
      if (!shouldRun) stop?.()
      stop = shouldRun ? (stop ?? start()) : undefined
    }
    setRunning(hub.hasSubscribers(topic))
    const unsubscribe = hub.onSubscriptionChange(() => setRunning(hub.hasSubscribers(topic)))
    return () => {
      unsubscribe()
      setRunning(false)
    }
  }

  const publishLocal = ({ reader, stepping, liveLog, metrics, engineCalls }: LocalNodes) => [
    metrics.onSample(publisher('metrics')),
    metrics.onSample(publisher('fastMetrics')),
    onDemand('fastMetrics', () => metrics.watch()),
    liveLog.onEntries((entries) => publisher('live')(entriesForPage(entries, reader.lastNames))),
    stepping.controller.onState((state) => publisher('tracing')(tracingStateForPage(state, reader.lastNames))),
    onDemand('tracing', () => stepping.controller.watch()),
    engineCalls.onCalls(publisher('engineCalls')),
  ]
  const unsubscribers = [
    sandbox.preferences.onChange(publisher('preferences')),
    session.onChange(publisher('session')),
    sandbox.files.onItem(publisher('openedItem')),
    sandbox.lessons.onProgress(publisher('lesson')),
    sandbox.workbench.onChange(publisher('workbench')),
    sandbox.lab.onChange(publisher('lab')),
    sandbox.callRecorder.onChange(publisher('callRecording')),
    // This comes after the topic `session`, so that a page knows a cluster before it gets its events.
    session.follow((cluster) => [
      onDemand('overview', () => cluster.poller.onOverview(publisher('overview'))),
      cluster.timeline.onChange(() => publisher('timeline')({ lastHour: cluster.timeline.lastHour() })),
      cluster.tableJobs.onJob(publisher('tableJob')),
      ...(cluster.local ? publishLocal(cluster.local) : []),
    ]),
  ]
  return () => {
    for (const unsubscribe of unsubscribers) unsubscribe()
  }
}
