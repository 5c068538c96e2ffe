import { shallowReactive, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import type { SessionView } from '#app/session/session-view'
import { useSessionStore } from '../services/stores/session-store'
import { screenOrFallback, screenOf, type Screen } from './screens'

/** The last address of each screen, which includes its selection. */
const addressesByScreen = shallowReactive(new Map<Screen['name'], string>())

/** Returns a key that identifies the open cluster, or undefined if none is open. All Lab events share one key. */
function openClusterKey(view: SessionView | undefined): string | number | undefined {
  if (view?.phase !== 'running') return undefined
  const { clusterId, remote } = view
  if (remote === undefined) return clusterId
  return remote.lab === undefined ? `${remote.connectionId} ${remote.savedAtMs ?? ''}` : 'lab'
}

/** Remembers where the user was on each screen, until another cluster opens. */
export function useLastAddresses(): void {
  const route = useRoute()
  const router = useRouter()
  const session = useSessionStore()
  let lastClusterKey: string | number | undefined
  watch(
    () => route.fullPath,
    (address) => {
      const screen = screenOf(route.path)
      // Do not remember a lesson link, which should open only once, or the Lab's query, which would replace a newer run.
      if (screen === undefined || route.query['lesson'] !== undefined) return
      addressesByScreen.set(screen.name, screen.name === 'lab' ? route.path : address)
    },
    { immediate: true },
  )
  watch(
    () => openClusterKey(session.view),
    (clusterKey) => {
      if (clusterKey === undefined) return
      const hasClusterChanged = lastClusterKey !== undefined && lastClusterKey !== clusterKey
      lastClusterKey = clusterKey
      if (!hasClusterChanged) return
      addressesByScreen.clear()
      // This address names nothing of the former cluster, and the Workbench leads to it while the new one starts.
      if (route.fullPath === '/data/new') return
      const screen = screenOf(route.path)
      if (screen?.needsCluster === true) void router.replace(`/${screenOrFallback(screen, session.view).name}`)
    },
  )
}

/** Returns the route that a screen's link in the sidebar leads to. */
export function lastAddressOf(name: Screen['name']): string {
  return addressesByScreen.get(name) ?? `/${name}`
}
