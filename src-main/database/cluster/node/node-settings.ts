import { readModes, type ReadMode } from '#database/engine/engine-context'
import { schedulerModes, type SchedulerMode } from '#database/model/scheduling'
import type { RaftTiming } from '#database/raft/node/raft-node-manager'
import type { PlainData } from '../plain-data'
import { KEEP_VERSIONS_LIMITS } from './keep-versions'

/** The settings that all nodes of a cluster share. Times are in ms, sizes in bytes. */
export interface NodeSettings {
  readonly raft: RaftTiming
  /** The read mode for requests that name none. */
  readonly readMode: ReadMode
  readonly storeHeartbeatMs: number
  /** The time without heartbeats after which a store is OFFLINE. */
  readonly storeOfflineMs: number
  /** The interval at which the coordinators check their jobs, in addition to checking after changes. */
  readonly jobIntervalMs: number
  /** The time for which old versions of keys are kept. With 0, they are kept forever. */
  readonly keepVersionsMs: number
  /** Whether regions are split, merged and moved automatically, unless the cluster's own settings say otherwise. */
  readonly schedulers: SchedulerMode
  /** The size limit of both requests and responses. */
  readonly maxMessageBytes: number
  /** The time that a stopping node waits for calls in flight. */
  readonly stopGraceMs: number
  /** The interval of consistency checks of a store's changed regions. With 0, only stores with their own engine are checked. */
  readonly consistencyCheckMs: number
}

/**
 * The default settings. They are faster than DingoDB's (election timeout 15 s, store heartbeats 10 s), because a user
 * is waiting. Shorter heartbeats would cost an idle cluster too much processor time.
 */
export const DEFAULT_NODE_SETTINGS: NodeSettings = {
  raft: { tickMs: 250, electionTimeoutMs: 2_000, heartbeatMs: 750 },
  readMode: 'lease',
  storeHeartbeatMs: 2_000,
  storeOfflineMs: 10_000,
  jobIntervalMs: 1_000,
  keepVersionsMs: 600_000,
  schedulers: 'off',
  maxMessageBytes: 64 * 1024 * 1024,
  stopGraceMs: 2_000,
  consistencyCheckMs: 0,
}

const ONE_HOUR_MS = 60 * 60 * 1000
const ONE_GIBIBYTE = 1024 * 1024 * 1024

/**
 * Reads the settings; missing ones get their defaults.
 * @throws SandboxError with the code of `data`
 */
export function readNodeSettings(data: PlainData): NodeSettings {
  if (!data.exists) return DEFAULT_NODE_SETTINGS
  const readMs = (field: PlainData, defaultMs: number) => (field.exists ? field.integer(1, ONE_HOUR_MS) : defaultMs)
  const { raft, ...defaults } = DEFAULT_NODE_SETTINGS
  const raftData = data.field('raft')
  const readRaftTime = (name: keyof RaftTiming) =>
    raftData.exists ? readMs(raftData.field(name), raft[name]) : raft[name]
  const readTime = (name: 'storeHeartbeatMs' | 'storeOfflineMs' | 'jobIntervalMs' | 'stopGraceMs') =>
    readMs(data.field(name), defaults[name])
  return {
    raft: {
      tickMs: readRaftTime('tickMs'),
      electionTimeoutMs: readRaftTime('electionTimeoutMs'),
      heartbeatMs: readRaftTime('heartbeatMs'),
    },
    readMode: data.optional('readMode')?.oneOf(readModes) ?? defaults.readMode,
    storeHeartbeatMs: readTime('storeHeartbeatMs'),
    storeOfflineMs: readTime('storeOfflineMs'),
    jobIntervalMs: readTime('jobIntervalMs'),
    keepVersionsMs: data.optional('keepVersionsMs')?.integer(0, KEEP_VERSIONS_LIMITS.max) ?? defaults.keepVersionsMs,
    schedulers: data.optional('schedulers')?.oneOf(schedulerModes) ?? defaults.schedulers,
    maxMessageBytes: data.optional('maxMessageBytes')?.integer(1024, ONE_GIBIBYTE) ?? defaults.maxMessageBytes,
    stopGraceMs: readTime('stopGraceMs'),
    consistencyCheckMs: data.optional('consistencyCheckMs')?.integer(0, ONE_HOUR_MS) ?? defaults.consistencyCheckMs,
  }
}
