import * as z from 'zod/mini'
import { MEBIBYTE } from '#base/budget'
import { readModes } from '#database/engine/engine-context'
import { schedulerModes } from '#database/model/scheduling'
import { integer } from '../validation'
import { KEEP_VERSIONS_LIMITS } from './keep-versions'

const ONE_HOUR_MS = 60 * 60 * 1000

const duration = (defaultMs: number) => z.prefault(integer(1, ONE_HOUR_MS), defaultMs)

/**
 * The settings in a file, each with its default. The defaults are faster than DingoDB's (election timeout 15 s, store
 * heartbeats 10 s), because a user is waiting. Shorter heartbeats would cost an idle cluster too much processor time.
 */
export const nodeSettingsSchema = z.prefault(
  z.object({
    raft: z.prefault(
      z.object({ tickMs: duration(250), electionTimeoutMs: duration(2_000), heartbeatMs: duration(750) }),
      {},
    ),
    /** The read mode for requests that name none. */
    readMode: z.prefault(z.enum(readModes), 'lease'),
    storeHeartbeatMs: duration(2_000),
    /** The time without heartbeats after which a store is OFFLINE. */
    storeOfflineMs: duration(10_000),
    /** The interval at which the coordinators check their jobs, in addition to checking after changes. */
    jobIntervalMs: duration(1_000),
    /** The time for which old versions of keys are kept. With 0, they are kept forever. */
    keepVersionsMs: z.prefault(integer(0, KEEP_VERSIONS_LIMITS.max), 600_000),
    /** Whether regions are split, merged and moved automatically, unless the cluster's own settings say otherwise. */
    schedulers: z.prefault(z.enum(schedulerModes), 'off'),
    /** The size limit of both requests and responses. */
    maxMessageBytes: z.prefault(integer(1024, 1024 * MEBIBYTE), 64 * MEBIBYTE),
    /** The time that a stopping node waits for calls in flight. */
    stopGraceMs: duration(2_000),
    /** The interval of consistency checks of a store's changed regions. With 0, only stores with their own engine are checked. */
    consistencyCheckMs: z.prefault(integer(0, ONE_HOUR_MS), 0),
  }),
  {},
)

/** The settings that all nodes of a cluster share. Times are in ms, sizes in bytes. */
export type NodeSettings = Readonly<z.output<typeof nodeSettingsSchema>>

export const DEFAULT_NODE_SETTINGS: NodeSettings = nodeSettingsSchema.parse({})
