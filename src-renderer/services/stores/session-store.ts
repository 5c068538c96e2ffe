import { defineStore, storeToRefs } from 'pinia'
import { computed } from 'vue'
import { clusterKeyOf } from '#app/api/common/cluster-key'
import type { SessionView } from '#app/session/session-view'
import { supportedEngines } from '#database/model/rows/table-description'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { useClusterGeneration } from '../connection/cluster-generation'
import { useApiQuery } from '../connection/queries'

const NO_CLUSTER = { ...capabilitiesOf({ kind: 'local' }), control: false, write: false, inspect: false }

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
  /** Whether a lesson's cluster is closing. The program then starts the next lesson as soon as it has closed. */
  const isLessonEnding = computed(() => isLesson.value && view.value?.phase === 'closing')
  /** Whether the screens belong to a test, whose cluster they cannot close or replace. */
  const isOfTest = computed(() => view.value?.test !== undefined)
  const remote = computed(() => view.value?.remote)
  /** Whether the connection to a remote cluster is lost, so that nothing is known about its present state. */
  const isDisconnected = computed(() => remote.value?.state === 'reconnecting')
  /** The event at which a simulated cluster is being inspected, or undefined for other clusters. */
  const labEvent = computed(() => remote.value?.lab?.event)
  /** The paths of the stopped nodes' folders that the screens show, or undefined for other clusters. */
  const folders = computed(() => remote.value?.folders)
  /** What the shown cluster offers. Before the first view, that is what a local cluster offers while it is closed. */
  const capabilities = computed(() => view.value?.capabilities ?? NO_CLUSTER)
  /** The engines that new tables can have. */
  const engines = computed(() => supportedEngines(capabilities.value.ownNodes))
  /** The key of the shown cluster, if changes can be meant for it. */
  const changeableCluster = computed(() => (capabilities.value.live ? clusterKeyOf(view.value) : undefined))
  /** A counter that increases with each cluster start, which invalidates older data. */
  const { generation, hasClosed } = storeToRefs(useClusterGeneration())

  /** Whether any store uses a raw engine other than the cluster's. */
  const hasMixedEngines = computed(() => view.value?.nodes.some(({ engine }) => engine !== undefined) === true)
  /** Returns the title of a node's raw engine; undefined in a remote cluster. */
  const engineOf = (nodeId: number | undefined): string | undefined =>
    view.value?.nodes.find((node) => node.nodeId === nodeId)?.engine ?? view.value?.engine

  function receive(newView: SessionView): void {
    // This comes first, because watchers of the generation start reads at once.
    hasClosed.value = generation.value > 0 && (newView.phase === 'closed' || newView.phase === 'starting')
    if (newView.phase === 'running' && clusterKeyOf(view.value) !== clusterKeyOf(newView)) generation.value += 1
    view.value = newView
  }

  return {
    view,
    error,
    isRunning,
    isLesson,
    isLessonEnding,
    isOfTest,
    remote,
    isDisconnected,
    capabilities,
    changeableCluster,
    folders,
    labEvent,
    engines,
    engineOf,
    hasMixedEngines,
    generation,
    receive,
    load,
  }
})
