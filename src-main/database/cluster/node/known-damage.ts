import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyRange } from '#database/model/key-range'
import { text } from '#locales/database/text'
import { joinDiskPath } from '../workspace/disk-path'

/** The name of the file in a node's folder that holds its {@link KnownDamage}. */
export const KNOWN_DAMAGE_FILE_NAME = 'known-damage.json'

/** Damage in the files of a raw engine that the node still uses. */
export interface KnownDamage {
  /** The first damage that was found, in English. */
  readonly reason: string
  /** The ranges of LevelDB's own keys that damaged blocks covered. */
  readonly lostRanges: readonly KeyRange[]
}

/**
 * Returns the damage that a node has recorded, if any.
 * @throws SandboxError ENGINE_CORRUPTION if the record is unreadable, because any key may then be lost; DISK_*
 */
export async function readKnownDamage(disk: Disk, directory: string): Promise<KnownDamage | undefined> {
  const path = joinDiskPath(directory, KNOWN_DAMAGE_FILE_NAME)
  if ((await disk.status(path)) === undefined) return undefined
  const bytes = await disk.readFile(path)
  try {
    return parseKnownDamage(bytes)
  } catch (cause) {
    throw new SandboxError('ENGINE_CORRUPTION', text('dataErrors.fileDamaged', { path, offset: 0 }), {
      advice: text('advice.rebuild'),
      details: { directory },
      cause,
    })
  }
}

/** Parses the file of a node's known damage. @throws SyntaxError, TypeError if it is damaged itself */
export function parseKnownDamage(bytes: Uint8Array): KnownDamage {
  const json = new TextDecoder().decode(bytes)
  const { reason, lostRanges } = JSON.parse(json) as { reason: string; lostRanges: Array<[string, string]> }
  return {
    reason: reason.trim(),
    lostRanges: lostRanges.map(([start, end]) => ({ start: parseKey(start), end: parseKey(end) })),
  }
}

/** Adds damage to the record of a node, durably. Calls must not overlap. @throws as {@link readKnownDamage} */
export async function addKnownDamage(disk: Disk, directory: string, damage: KnownDamage): Promise<void> {
  const known = await readKnownDamage(disk, directory)
  if (known !== undefined && damage.lostRanges.length === 0) return
  const ranges = [...(known?.lostRanges ?? []), ...damage.lostRanges]
  const lostRanges = ranges.map(({ start, end }) => [bytesToHex(start), bytesToHex(end)])
  const json = `${JSON.stringify({ reason: (known ?? damage).reason, lostRanges }, null, 2)}\n`
  await disk.replaceFile(joinDiskPath(directory, KNOWN_DAMAGE_FILE_NAME), new TextEncoder().encode(json))
}

function parseKey(hex: string): Uint8Array {
  const key = hexToBytes(hex)
  if (key === undefined) throw new SyntaxError(`${hex} is not hex.`)
  return key
}
