import type { ClassicLevel } from 'classic-level'
import { maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'

// LevelDB has no column families, so the first byte of each key is the number of its family, 1 to 254. Byte 0 is used for
// the catalog, 255 never.
//
//   0 "marker"        -> empty
//   0 "family/" name  -> number u8

/** A LevelDB database whose keys and values are bytes. */
export type ByteLevel = ClassicLevel<Uint8Array, Uint8Array>

/** The options that make classic-level use bytes instead of its default, text. */
export const byteEncodings = { keyEncoding: 'view', valueEncoding: 'view' } as const

const MAX_FAMILY_NUMBER = 254
const markerKey = catalogKey('marker')
const familyPrefix = catalogKey('family/')
const familiesEnd = catalogKey('family0')

/** The keys that hold the numbers of the column families. */
export const catalogRange = { start: familyPrefix, end: familiesEnd }

/**
 * Reads the catalog and adds the missing column families. Returns the numbers of all families, including those not
 * asked for.
 * @throws SandboxError ENGINE_OPEN_FAILED for a foreign database
 */
export async function openCatalog(database: ByteLevel, wanted: readonly string[]): Promise<Map<string, number>> {
  await claimDatabase(database)
  const familyNumbers = new Map<string, number>()
  for await (const [key, value] of database.iterator({ gte: familyPrefix, lt: familiesEnd })) {
    familyNumbers.set(new TextDecoder().decode(key.subarray(familyPrefix.length)), value[0] as number)
  }
  const missingFamilies = wanted.filter((name) => !familyNumbers.has(name))
  let highestNumber = maxOf(familyNumbers.values(), 0)
  const puts = missingFamilies.map((name) => {
    highestNumber += 1
    familyNumbers.set(name, highestNumber)
    return { type: 'put' as const, key: catalogKey(`family/${name}`), value: new Uint8Array([highestNumber]) }
  })
  if (highestNumber > MAX_FAMILY_NUMBER) {
    const errorText = text('engineErrors.manyFamilies', { limit: MAX_FAMILY_NUMBER, count: highestNumber })
    throw new SandboxError('ENGINE_OPEN_FAILED', errorText, { details: { directory: database.location } })
  }
  if (puts.length > 0) await database.batch(puts, { sync: true })
  return familyNumbers
}

async function claimDatabase(database: ByteLevel): Promise<void> {
  if ((await database.get(markerKey)) !== undefined) return
  const directory = database.location
  const [foreignKey] = await database.keys({ limit: 1 }).all()
  if (foreignKey !== undefined) {
    const textValues = { name: 'LevelDB', path: directory, reason: text('engineErrors.foreignData') }
    throw new SandboxError('ENGINE_OPEN_FAILED', text('engineErrors.notOpened', textValues), { details: { directory } })
  }
  await writeMarker(database)
}

/** Marks the database as one of this engine, with a synced write. */
export async function writeMarker(database: ByteLevel): Promise<void> {
  await database.put(markerKey, new Uint8Array(), { sync: true })
}

function catalogKey(name: string): Uint8Array {
  return new Uint8Array([0, ...new TextEncoder().encode(name)])
}
