import { defineStore, storeToRefs } from 'pinia'
import { computed } from 'vue'
import type { SessionView } from '#app/session/session-view'
import { supportedEngines } from '#database/model/rows/table-description'
import { useClusterGeneration } from '../connection/cluster-generation'
import { useApiQuery } from '../connection/queries'

/** Whether two views show the same run of a cluster. It compares the start too, in case a restart was missed. */
const isSameCluster = (oldView: SessionView | undefined, newView: SessionView): boolean =>
  oldView?.phase === 'running' &&
  oldView.clusterId === newView.clusterId &&
  oldView.readyMs === newView.readyMs &&
  oldView.remote?.connectionId === newView.remote?.connectionId &&
  oldView.remote?.savedAtMs === newView.remote?.savedAtMs

/** A copy of the server's session: which cluster is open, and the state of its nodes and links. */
export const useSessionStore = defineStore('session', () => {
  const {
    data: view,
    error,
    load,
  } = useApiQuery('session.get', { isManual: true, outlastsCluster: true, onData: receive })
  const isRunning = computed(() => view.value?.phase === 'running')
  /** Whether the screens show a lesson's temporary cluster instead of the user's cluster. */
  const isLesson = computed(() => view.value?.isLesson === true)
  const remote = computed(() => view.value?.remote)
  /** Whether the connection to a remote cluster is lost, so that nothing is known about its present state. */
  const isDisconnected = computed(() => remote.value?.state === 'reconnecting')
  /** The event at which a simulated cluster is being inspected, or undefined for other clusters. */
  const labEvent = computed(() => remote.value?.lab?.event)
  /** Whether the cluster is a fixed snapshot: a saved file, or one event of a run in the Lab. */
  const neverChanges = computed(() => remote.value?.savedAtMs !== undefined)
  const isSaved = computed(() => neverChanges.value && labEvent.value === undefined)
  /** The engines that new tables can have. The `inspect` capability shows whether the nodes are this program's own. */
  const engines = computed(() => supportedEngines(view.value?.capabilities.inspect === true))
  /** A counter that increases with each cluster start, which invalidates older data. */
  const { generation } = storeToRefs(useClusterGeneration())

  /** Whether any store uses a raw engine other than the cluster's. */
  const hasMixedEngines = computed(() => view.value?.nodes.some(({ engine }) => engine !== undefined) === true)
  /** Returns the title of a node's raw engine; undefined in a remote cluster. */
  const engineOf = (nodeId: number | undefined): string | undefined =>
    view.value?.nodes.find((node) => node.nodeId === nodeId)?.engine ?? view.value?.engine

  function receive(newView: SessionView): void {
    if (newView.phase === 'running' && !isSameCluster(view.value, newView)) generation.value += 1
    view.value = newView
  }

  return {
    view,
    error,
    isRunning,
    isLesson,
    remote,
    isDisconnected,
    neverChanges,
    isSaved,
    labEvent,
    engines,
    engineOf,
    hasMixedEngines,
    generation,
    receive,
    load,
  }
})
