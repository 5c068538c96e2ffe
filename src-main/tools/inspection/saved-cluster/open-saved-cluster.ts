import type { Clock, Random } from '#base/env'
import { ClusterClient } from '#database/client/cluster-client'
import { isValidWallTime } from '#database/model/keys/timestamp'
import { text } from '#locales/tools/text'
import type { LastHour } from '../last-hour/common/last-hour'
import { SavedChannels } from './saved-channels'
import { damagedSavedFileError, decodeSavedCluster } from './saved-file'
import { readSavedHour } from './saved-hour'

export interface SavedClusterEnv {
  readonly clock: Clock
  readonly random: Random
}

/** A saved cluster that is open for reading. */
export interface OpenedSavedCluster {
  /** A client that answers reads from the file. Everything else throws NOT_SAVED or CLIENT_READ_ONLY. */
  readonly client: ClusterClient
  /** The wall time at which the cluster was saved. */
  readonly savedAtMs: number
  readonly name: string
  /** The cluster's version, such as `v4.0.0`; empty if unknown. */
  readonly versionTag: string
  /** Whether the boundaries of regions were replaced by numbers. */
  readonly hidesKeys: boolean
  /** The events of the hour before the cluster was saved, if they were recorded. */
  readonly lastHour: LastHour | undefined
}

/**
 * Decodes the file of a saved cluster, and creates a read-only client for it.
 * @throws SandboxError SAVED_CLUSTER_UNKNOWN, SAVED_CLUSTER_VERSION, SAVED_CLUSTER_DAMAGED
 */
export function openSavedCluster(file: Uint8Array, { clock, random }: SavedClusterEnv): OpenedSavedCluster {
  const cluster = decodeSavedCluster(file)
  const savedAtMs = Number(cluster.savedAtMs)
  if (!isValidWallTime(savedAtMs)) throw damagedSavedFileError(text('sessionErrors.invalidSaveTime'))
  const lastHour = cluster.lastHour && readSavedHour(cluster.lastHour)
  const channels = new SavedChannels(cluster, clock)
  return {
    // Any coordinator address works, because the file answers every call.
    client: new ClusterClient({ clock, random, channels, coordinators: ['saved:1'], readOnly: true }),
    savedAtMs,
    name: cluster.name,
    versionTag: cluster.versionTag,
    hidesKeys: cluster.hidesKeys,
    lastHour,
  }
}
