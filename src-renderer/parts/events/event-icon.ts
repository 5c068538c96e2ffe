import {
  ArrowRightLeft,
  Cable,
  CircleDot,
  Crown,
  Gauge,
  Merge,
  Minus,
  Pause,
  Play,
  Plus,
  Power,
  Split,
  TriangleAlert,
  Vote,
} from '@lucide/vue'
import type { Component } from 'vue'
import type { HistoryEventKind } from '#app/session/cluster-history'
import type { ListedEvent } from '#app/session/list-events'
import type { RegionHistoryEvent } from '#tools/inspection/regions/region-history'

const iconByKind: Readonly<Record<HistoryEventKind | RegionHistoryEvent['kind'], Component>> = {
  'node-killed': Power,
  'node-stopped': Power,
  'node-added': Play,
  'node-started': Play,
  'node-paused': Pause,
  'node-resumed': Play,
  'node-failed': TriangleAlert,
  'links-cut': Cable,
  'links-slowed': Gauge,
  'links-repaired': Cable,
  'disk-slowed': Gauge,
  'disk-repaired': Gauge,
  warning: TriangleAlert,
  'election-started': Vote,
  'leader-elected': Crown,
  'leader-lost': TriangleAlert,
  create: Plus,
  delete: Minus,
  split: Split,
  merge: Merge,
  move: ArrowRightLeft,
  add: Plus,
  remove: Minus,
  leader: Crown,
}

/** Returns the icon for the kind of an event. */
export function eventIcon(event: ListedEvent): Component {
  if (event.source === 'history') return iconByKind[event.history.kind]
  if (event.source === 'change') return iconByKind[event.change.kind]
  return event.tone === 'alarm' ? TriangleAlert : CircleDot
}
