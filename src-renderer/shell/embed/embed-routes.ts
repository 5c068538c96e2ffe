import type { RouteRecordRaw } from 'vue-router'

/** The routes that can be embedded. They have the same names as on the website. */
export const embedRoutes: RouteRecordRaw[] = [
  { path: '/lab', name: 'lab', component: () => import('./EmbedRun.vue') },
  { path: '/learn', name: 'learn', component: () => import('./EmbedLesson.vue') },
  { path: '/data/colours/watch', name: 'watch-colours', component: () => import('./EmbedSearch.vue') },
  { path: '/:rest(.*)*', component: () => import('./EmbedUnknown.vue') },
]
