import type { Clock, Random } from '#base/env'
import { isValidWallTime } from '#database/model/keys/timestamp'
import { text } from '#locales/tools/text'
import { PastClient, type PastSource } from '../cluster-source'
import { parseVersionTag } from '../nodes/node-versions'
import type { LastHour } from '../timeline/common/last-hour'
import { SavedChannels } from './saved-channels'
import { damagedSavedFileError, decodeSavedCluster } from './saved-file'
import { readSavedHour } from './saved-hour'

export interface SavedClusterEnv {
  readonly clock: Clock
  readonly random: Random
}

/** A saved cluster that is open. Its client answers reads from the file; all else throws NOT_SAVED or CLIENT_READ_ONLY. */
export interface OpenedSavedCluster extends PastSource {
  readonly name: string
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
    kind: 'saved',
    // Any coordinator address works, because the file answers every call.
    client: new PastClient({ clock, random, channels, coordinators: ['saved:1'] }),
    savedAtMs,
    name: cluster.name,
    version: parseVersionTag(cluster.versionTag),
    hidesKeys: cluster.hidesKeys,
    lastHour,
  }
}
