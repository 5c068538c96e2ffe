import type { RawEngine } from '../raw-engines/raw-engine'

/** The column families that hold the data of regions. An engine may have only some of them. */
export const DATA_FAMILIES: readonly string[] = ['default', 'data', 'lock', 'write']

/** Returns the engine's column families in which regions can have keys. */
export const dataFamilies = ({ columnFamilies }: RawEngine): readonly string[] =>
  DATA_FAMILIES.filter((family) => columnFamilies.includes(family))
