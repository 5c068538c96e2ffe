import type { InjectionKey } from 'vue'
import {
  createRouter,
  type RouteLocationNormalized,
  type Router,
  type RouteRecordRaw,
  type RouterHistory,
} from 'vue-router'
import { screenOf } from './screens'

/**
 * Creates a router that ignores `replace` on the current screen while the user is navigating away from it.
 *
 * Screens save their state in the URL even without a click: the Lab while it plays, Live when a request pauses. Vue
 * Router would then cancel loading the screen that the user asked for.
 */
export function createPageRouter(history: RouterHistory, routes: readonly RouteRecordRaw[]): Router {
  const router = createRouter({ history, routes })
  const staysOnScreen = (path: string) => screenOf(path) === screenOf(router.currentRoute.value.path)
  let leavingTo: RouteLocationNormalized | undefined
  const endNavigation = (to: RouteLocationNormalized) => {
    if (to === leavingTo) leavingTo = undefined
  }
  router.beforeEach((to) => {
    leavingTo = staysOnScreen(to.path) ? undefined : to
  })
  router.afterEach(endNavigation)
  router.onError((_thrown, to) => endNavigation(to))

  const replace = router.replace.bind(router)
  router.replace = async (to) =>
    leavingTo !== undefined && staysOnScreen(router.resolve(to).path) ? undefined : replace(to)
  return router
}

/** The hash of the page's address before the router has changed it. */
export const startHashKey: InjectionKey<string> = Symbol('start hash')
