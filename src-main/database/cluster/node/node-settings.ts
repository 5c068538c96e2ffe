import * as z from 'zod/mini'
import { readModes, type ReadMode } from '#database/engine/engine-context'
import { schedulerModes, type SchedulerMode } from '#database/model/scheduling'
import type { RaftTiming } from '#database/raft/node/raft-node-manager'
import { integer } from '../validation'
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

const duration = (defaultMs: number) => z.prefault(integer(1, ONE_HOUR_MS), defaultMs)
const defaults = DEFAULT_NODE_SETTINGS

/** The settings in a file. Missing ones get their defaults. */
export const nodeSettingsSchema = z.prefault(
  z.object({
    raft: z.prefault(
      z.object({
        tickMs: duration(defaults.raft.tickMs),
        electionTimeoutMs: duration(defaults.raft.electionTimeoutMs),
        heartbeatMs: duration(defaults.raft.heartbeatMs),
      }),
      {},
    ),
    readMode: z.prefault(z.enum(readModes), defaults.readMode),
    storeHeartbeatMs: duration(defaults.storeHeartbeatMs),
    storeOfflineMs: duration(defaults.storeOfflineMs),
    jobIntervalMs: duration(defaults.jobIntervalMs),
    keepVersionsMs: z.prefault(integer(0, KEEP_VERSIONS_LIMITS.max), defaults.keepVersionsMs),
    schedulers: z.prefault(z.enum(schedulerModes), defaults.schedulers),
    maxMessageBytes: z.prefault(integer(1024, ONE_GIBIBYTE), defaults.maxMessageBytes),
    stopGraceMs: duration(defaults.stopGraceMs),
    consistencyCheckMs: z.prefault(integer(0, ONE_HOUR_MS), defaults.consistencyCheckMs),
  }),
  {},
)
