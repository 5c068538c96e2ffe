import {
  ArrowDownToLine,
  ArrowRightLeft,
  Cable,
  CircleDot,
  Crown,
  Gauge,
  Hourglass,
  Layers,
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
import { isFailure, type EventKind, type TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'

const iconByKind: Readonly<Partial<Record<EventKind, Component>>> = {
  'node-killed': Power,
  'node-stopped': Power,
  joined: Play,
  restarted: Play,
  'node-paused': Pause,
  'node-resumed': Play,
  'node-failed': TriangleAlert,
  stalled: Hourglass,
  'links-cut': Cable,
  'links-slowed': Gauge,
  'links-repaired': Cable,
  'disk-slowed': Gauge,
  'disk-repaired': Gauge,
  warning: TriangleAlert,
  'election-started': Vote,
  'coordinator-elected': Crown,
  'leader-lost': TriangleAlert,
  flushed: ArrowDownToLine,
  compacted: Layers,
  created: Plus,
  'region-created': Plus,
  deleted: Minus,
  'region-deleted': Minus,
  split: Split,
  merged: Merge,
  moved: ArrowRightLeft,
  'replica-added': Plus,
  'replica-removed': Minus,
  led: Crown,
}

/** Returns the icon for the kind of an event. */
export const eventIcon = (event: TimelineEvent): Component =>
  iconByKind[event.kind] ?? (isFailure(event) ? TriangleAlert : CircleDot)
