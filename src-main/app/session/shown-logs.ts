import type { ClusterReader } from '#tools/inspection/cluster-reader'
import type { TableNames } from '#tools/inspection/keys/key-view'
import type { ClusterHistory } from './cluster-history'
import type { LiveLog } from './live-log'
import type { Session } from './session'

/** The records of one cluster's events, as pages read them. */
export interface ClusterLogs {
  readonly history: Pick<ClusterHistory, 'list' | 'onEvent'>
  readonly liveLog: Pick<LiveLog, 'read' | 'openRequest' | 'subscribe' | 'onEntries'>
}

/** Gives pages the lesson's logs during a lesson, and otherwise the user's logs, which keep recording meanwhile. */
export function shownLogs(
  session: Pick<Session, 'view' | 'onChange'>,
  userLogs: ClusterLogs,
  lessonLogs: ClusterLogs,
): ClusterLogs {
  const shown = () => (session.view.isLesson ? lessonLogs : userLogs)

  /** Keeps a subscription on the logs that are shown, until the returned function is called. */
  function follow(subscribe: (logs: ClusterLogs) => () => void): () => void {
    let logs = shown()
    let unsubscribe = subscribe(logs)
    const stopFollowing = session.onChange(() => {
      if (logs === shown()) return
      unsubscribe()
      logs = shown()
      unsubscribe = subscribe(logs)
    })
    return () => {
      stopFollowing()
      unsubscribe()
    }
  }

  return {
    history: {
      list: (filter) => shown().history.list(filter),
      onEvent: (listener) => follow(({ history }) => history.onEvent(listener)),
    },
    liveLog: {
      read: (known) => shown().liveLog.read(known),
      openRequest: (traceId, isChosen) => shown().liveLog.openRequest(traceId, isChosen),
      subscribe: (regionId) => follow(({ liveLog }) => liveLog.subscribe(regionId)),
      onEntries: (listener) => follow(({ liveLog }) => liveLog.onEntries(listener)),
    },
  }
}

/** Returns the names of the user's tables, and keeps them apart from a lesson's tables, which have the same ids. */
export function keepUserTableNames(session: Pick<Session, 'onChange'>, reader: ClusterReader): TableNames {
  let keptNames: ReturnType<ClusterReader['setNamesAside']> | undefined
  session.onChange(({ isLesson }) => {
    if (isLesson) keptNames ??= reader.setNamesAside()
    else {
      keptNames?.restore()
      keptNames = undefined
    }
  })
  return {
    tableOfPartition: (id) => (keptNames ?? reader.lastNames).tableOfPartition(id),
    vectorTableOfPartition: (id) => (keptNames ?? reader.lastNames).vectorTableOfPartition?.(id),
  }
}
