import { shallowReactive, watch, onScopeDispose } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import type { SessionView } from '#app/session/session-view'
import { useSessionStore } from '../services/stores/session-store'
import { screenOrFallback, screenOf, type Screen } from './screens'
import { useWithoutEnded } from './without-ended'

/** The last address of each screen, which includes its selection. */
const addressesByScreen = shallowReactive(new Map<Screen['name'], string>())

/** Returns a key that identifies the open cluster, or undefined if none is open. All Lab events share one key. */
function openClusterKey(view: SessionView | undefined): string | number | undefined {
  if (view?.phase !== 'running') return undefined
  const { clusterId, remote } = view
  if (remote === undefined) return clusterId
  return remote.lab === undefined ? `${remote.connectionId} ${remote.savedAtMs ?? ''}` : 'lab'
}

/**
 * Remembers where the user was on each screen, until another cluster opens. It also keeps Back and Forward from leading
 * to something that has ended. A link still leads there, and its screen says so.
 */
export function useLastAddresses(): void {
  const route = useRoute()
  const router = useRouter()
  const session = useSessionStore()
  const withoutEnded = useWithoutEnded()
  let lastClusterKey: string | number | undefined
  /** The cluster in which each address was last shown. Another cluster uses the same ids for other things. */
  const clusterKeysByAddress = new Map<string, typeof lastClusterKey>()
  let addressFromHistory: string | undefined
  onScopeDispose(router.options.history.listen((to, _from, { delta }) => (addressFromHistory = delta ? to : undefined)))
  onScopeDispose(
    router.beforeEach(({ fullPath }) => {
      const isReturn = fullPath === addressFromHistory
      addressFromHistory = undefined
      if (!isReturn) return true
      const screen = screenOf(fullPath)
      const isOfOtherCluster = (clusterKeysByAddress.get(fullPath) ?? lastClusterKey) !== lastClusterKey
      const address = isOfOtherCluster && screen?.needsCluster === true ? `/${screen.name}` : withoutEnded(fullPath)
      const { path, query } = router.resolve(address)
      return address === fullPath || { path, query, replace: true }
    }),
  )
  watch(
    () => route.fullPath,
    (address) => {
      clusterKeysByAddress.set(address, lastClusterKey)
      const screen = screenOf(route.path)
      // Do not remember a lesson link, which should open only once, or the Lab's query, which would replace a newer run.
      if (screen === undefined || route.query['lesson'] !== undefined) return
      // The tour only shows this form, and the user has not begun it.
      if (route.query['view'] === 'own-engine') return
      addressesByScreen.set(screen.name, screen.name === 'lab' ? route.path : address)
    },
    { immediate: true },
  )
  // Traces end when their cluster closes, even if the same one opens again.
  watch(
    () => session.view?.phase === 'closed',
    (isClosed) => {
      if (!isClosed) return
      addressesByScreen.delete('live')
      for (const address of clusterKeysByAddress.keys())
        if (address.includes('trace=')) clusterKeysByAddress.set(address, 'closed')
      if (route.name === 'live' && route.query['trace'] !== undefined) void router.replace('/live')
    },
  )
  watch(
    () => openClusterKey(session.view),
    (clusterKey) => {
      if (clusterKey === undefined) return
      const hasClusterChanged = lastClusterKey !== undefined && lastClusterKey !== clusterKey
      lastClusterKey = clusterKey
      if (!hasClusterChanged) return void clusterKeysByAddress.set(route.fullPath, clusterKey)
      addressesByScreen.clear()
      // The Lab goes to a store of its cluster before it opens that cluster.
      if (clusterKey === 'lab' && route.path === '/stores')
        return void clusterKeysByAddress.set(route.fullPath, clusterKey)
      // This address names nothing of the former cluster, and the Workbench leads to it while the new one starts.
      if (route.fullPath === '/data/new') return
      const screen = screenOf(route.path)
      if (screen?.needsCluster === true) void router.replace(`/${screenOrFallback(screen, session.view).name}`)
      else if (route.query['inspect'] !== undefined)
        void router.replace({ query: { ...route.query, inspect: undefined } })
    },
  )
}

/** Returns where the user last was on a screen. */
export function lastAddressOf(name: Screen['name']): string {
  return addressesByScreen.get(name) ?? `/${name}`
}
