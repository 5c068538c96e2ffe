import { compareBytes } from '#base/bytes/bytes'
import type { ColumnFamilyView, KeyPlace, TableFileView } from '#tools/inspection/engines/engine'
import { inSearchOrder } from './tree-layout'

/** One place that a lookup in the LSM tree checks. */
export interface SearchStep {
  /** The file that is searched, or undefined for the memtable. */
  readonly file: TableFileView | undefined
  /** The result of the check. `maybe` means that the store did not report which of several places has the key. */
  readonly outcome: 'found' | 'maybe' | 'absent' | 'only-smaller' | 'only-larger'
}

/**
 * Returns the places that a lookup checks, in order, until it finds the key: the memtable, every file of level 0, and
 * the only candidate file of each deeper level.
 * @param place The store's report, or undefined if the column family does not have the key.
 */
export function searchPath(
  { files }: Pick<ColumnFamilyView, 'files'>,
  storedKey: Uint8Array,
  place: KeyPlace | undefined,
): readonly SearchStep[] {
  const keyExists = place !== undefined && (place.value !== undefined || place.isDeletion)
  const candidates = place?.path ?? []
  const placeWithKey = candidates.length === 1 && keyExists ? candidates[0] : candidates.find(({ hasKey }) => hasKey)
  const candidateOutcome = keyExists && placeWithKey === undefined ? 'maybe' : 'absent'

  const outcomeIn = (file: TableFileView | undefined): SearchStep['outcome'] => {
    if (file !== undefined && compareBytes(storedKey, file.smallestKey) < 0) return 'only-larger'
    if (file !== undefined && compareBytes(storedKey, file.largestKey) > 0) return 'only-smaller'
    if (placeWithKey !== undefined) return placeWithKey.file === file?.name ? 'found' : 'absent'
    // Engines without files report no places.
    if (file === undefined && keyExists && candidates.length === 0) return 'found'
    return candidates.some((candidate) => candidate.file === file?.name) ? candidateOutcome : 'absent'
  }
  const steps = [undefined, ...inSearchOrder(files)]
    .map((file) => ({ file, outcome: outcomeIn(file) }))
    .filter(({ file, outcome }) => (file?.level ?? 0) === 0 || !outcome.startsWith('only'))
  const foundIndex = steps.findIndex(({ outcome }) => outcome === 'found')
  return foundIndex === -1 ? steps : steps.slice(0, foundIndex + 1)
}
