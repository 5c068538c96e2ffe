import type { VersionBounds } from '../model/replica'
import type { RawReader } from '../raw-engines/raw-engine'
import { readRaftRecord } from './apply/raft-record'

/**
 * Reads the bounds of a region from its raw engine. They are written in one batch with the rows, so they cover every write
 * that a read can see.
 * @throws SandboxError the errors of the raw engine
 */
export const readStoredBounds = (rawEngine: RawReader, regionId: number): Promise<VersionBounds> =>
  readRaftRecord(rawEngine, regionId)
