import { ChartLine, FlaskConical, GraduationCap, Grid3x3, LayoutDashboard, Server, Table2, Wrench } from '@lucide/vue'
import type { Component } from 'vue'
import type { RouteRecordRaw } from 'vue-router'
import { DOCUMENT_INDEX } from '#app/session/common/documents'
import type { SessionView } from '#app/session/session-view'
import { onWebsite } from '../services/commands/platform'
import ClusterIcon from '../ui/ClusterIcon.vue'

/** A top-level screen, with its sidebar entry and the clusters that it supports. */
export interface Screen {
  /** The screen's name, which is also the first part of its address. */
  readonly name:
    | 'overview'
    | 'learn'
    | 'live'
    | 'data'
    | 'regions'
    | 'stores'
    | 'metrics'
    | 'workbench'
    | 'lab'
    | 'system'
    | 'connect'
    | 'docs'
  /** The icon in the sidebar, or undefined if the screen is reached only through links. */
  readonly icon: Component | undefined
  readonly needsCluster: boolean
  /** Whether the sidebar lists the screen under "Tools". */
  readonly isTool?: boolean
  /** The digit of the screen's Ctrl shortcut, unless an earlier available screen has the same one. */
  readonly digit?: number
  /** Whether the screen can show the open cluster, and is therefore offered. By default, it always can. */
  readonly isAvailable?: (view: SessionView | undefined) => boolean
}

const isLocal = (view: SessionView | undefined): boolean => view?.remote === undefined
const isLab = (view: SessionView | undefined): boolean => view?.remote?.lab !== undefined

/** The screens, in the order of the sidebar. */
export const screens: readonly Screen[] = [
  { name: 'learn', icon: GraduationCap, needsCluster: false, digit: 1, isAvailable: isLocal },
  { name: 'live', icon: ClusterIcon, needsCluster: true, digit: 2, isAvailable: isLocal },
  { name: 'overview', icon: LayoutDashboard, needsCluster: true, digit: 1, isAvailable: (view) => !isLab(view) },
  { name: 'data', icon: Table2, needsCluster: true, digit: 3 },
  { name: 'regions', icon: Grid3x3, needsCluster: true, digit: 4 },
  { name: 'stores', icon: Server, needsCluster: true, digit: 5 },
  {
    name: 'metrics',
    icon: ChartLine,
    needsCluster: true,
    digit: 6,
    isAvailable: (view) => !isLab(view) && view?.remote?.folders === undefined,
  },
  { name: 'workbench', icon: Wrench, needsCluster: false, isTool: true, digit: 7 },
  { name: 'lab', icon: FlaskConical, needsCluster: false, isTool: true, digit: 8 },
  { name: 'system', icon: undefined, needsCluster: false },
  { name: 'connect', icon: undefined, needsCluster: false, isAvailable: () => !onWebsite() },
  { name: 'docs', icon: undefined, needsCluster: false },
]

/** Whether a screen can show the open cluster. */
export const isScreenAvailable = ({ isAvailable }: Screen, view: SessionView | undefined): boolean =>
  isAvailable?.(view) ?? true

/** Returns the screen if it can show the open cluster, or else the first one that can. */
export const screenOrFallback = (screen: Screen, view: SessionView | undefined): Screen =>
  isScreenAvailable(screen, view) ? screen : (screens.find((each) => isScreenAvailable(each, view)) ?? screen)

/** Returns the screen that a route such as `/regions/80001?inspect=…` belongs to. */
export function screenOf(path: string): Screen | undefined {
  const [, firstSegment] = path.split(/[/?]/)
  return screens.find(({ name }) => name === firstSegment)
}

/** The routes of the documents, which are their paths in the repository. The build turns each into a component. */
const documentRoutes = Object.entries(import.meta.glob<Component>('../../docs/**/*.md')).map(([file, component]) => ({
  path: file.replace('../..', ''),
  component,
}))

/** All routes. Selections go in the query (`tab`, `store`, `key`, `inspect` …), so history and links restore them. */
export const routes: RouteRecordRaw[] = [
  { path: '/', redirect: '/learn' },
  { path: '/overview', name: 'overview', component: () => import('../screens/overview/OverviewScreen.vue') },
  { path: '/learn', name: 'learn', component: () => import('../screens/learn/LearnScreen.vue') },
  { path: '/live', name: 'live', component: () => import('../screens/live/LiveScreen.vue') },
  // The parameter is a table's id, `all` for the keys of all tables, or `new` for the creation form.
  { path: '/data/:table(\\d+|all|new)?', name: 'data', component: () => import('../screens/data/DataScreen.vue') },
  { path: '/regions', name: 'regions', component: () => import('../screens/regions/RegionsScreen.vue') },
  {
    path: '/regions/:regionId(\\d+)',
    name: 'region',
    component: () => import('../screens/regions/RegionsScreen.vue'),
  },
  { path: '/stores', name: 'stores', component: () => import('../screens/stores/StoresScreen.vue') },
  { path: '/metrics', name: 'metrics', component: () => import('../screens/metrics/MetricsScreen.vue') },
  { path: '/workbench', name: 'workbench', component: () => import('../screens/workbench/WorkbenchScreen.vue') },
  // `?run=…&event=830` selects a run and an event. See tools/lab/common/links.ts.
  { path: '/lab', name: 'lab', component: () => import('../screens/lab/LabScreen.vue') },
  { path: '/system', name: 'system', component: () => import('../screens/welcome/WelcomeScreen.vue') },
  // `?connection=` edits a saved connection.
  { path: '/connect', name: 'connect', component: () => import('../screens/connect/ConnectScreen.vue') },
  {
    path: '/docs',
    name: 'docs',
    component: () => import('../screens/docs/DocsScreen.vue'),
    redirect: `/${DOCUMENT_INDEX}`,
    children: [...documentRoutes, { path: ':unknown(.+)', redirect: `/${DOCUMENT_INDEX}` }],
  },
  { path: '/:rest(.*)*', redirect: '/learn' },
]
