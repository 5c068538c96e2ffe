import type { SeededRandom } from '#base/env'

/** Files by their paths, with `/` between the parts. */
export type Files = Map<string, Uint8Array>

/** Flips a bit, overwrites or zeroes some bytes, or removes a file. Only a table also loses its end. */
export function damageOne(files: Files, names: readonly string[], random: SeededRandom): Files {
  const name = random.pick(names)
  const bytes = new Uint8Array(files.get(name)!)
  const at = Math.max(0, bytes.length - random.integer(1, random.pick([60, 2_000, bytes.length + 1])))
  const copy = new Map(files).set(name, bytes)
  const kind = random.integer(0, 9)
  if (kind === 0) copy.delete(name)
  else if (kind === 1 && /\.(?:sst|ldb)$/.test(name)) copy.set(name, bytes.subarray(0, at))
  else if (kind < 4) bytes.set(random.bytes(Math.min(bytes.length - at, random.integer(1, 600))), at)
  else if (kind < 5) bytes.fill(0, at, Math.min(at + 4_096, bytes.length - 1))
  else if (at < bytes.length) bytes[at]! ^= 1 << random.integer(0, 7)
  return copy
}
