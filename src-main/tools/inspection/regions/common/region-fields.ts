import type { MappedRegion } from '#database/model/mapped-region'

/** A field that is shown as the coordinators report it. */
export interface RegionField {
  /** DingoDB's name of the field, which heads its column and its line in `region show`. */
  readonly heading: string
  /** An `id` is a string in `--json`. A `time` is wall time in ms. */
  readonly kind: 'id' | 'time'
  /** Returns the value, or undefined if the cluster does not report it. */
  readonly read: (region: MappedRegion) => number | undefined
}

/**
 * The plain fields of a region, by their names in `RegionRow` and in `--json`. Each is a column of Regions, and a line of
 * `region show`. Its tooltip has the same name under `hint` in src-renderer/locales/regions.
 */
export const regionFields = {
  schemaId: { heading: 'SCHEMA_ID', kind: 'id', read: ({ entry }) => entry.schemaId },
  partitionId: { heading: 'PART_ID', kind: 'id', read: ({ entry }) => entry.partitionId },
  createdAtMs: { heading: 'CREATE_TIME', kind: 'time', read: ({ entry }) => entry.createdAtMs || undefined },
  updatedAtMs: { heading: 'UPDATE_TIME', kind: 'time', read: ({ status }) => status.updatedAtMs },
} as const satisfies Record<string, RegionField>

export type RegionFieldName = keyof typeof regionFields
export type RegionFieldValues = Readonly<Partial<Record<RegionFieldName, number | undefined>>>

export const regionFieldNames = Object.keys(regionFields) as readonly RegionFieldName[]

/** Returns the plain fields of a region, each as `convert` makes it. */
export const mapRegionFields = <Value>(
  region: MappedRegion,
  convert: (value: number | undefined, field: RegionField) => Value,
): Readonly<Record<RegionFieldName, Value>> =>
  Object.fromEntries(
    regionFieldNames.map((name) => [name, convert(regionFields[name].read(region), regionFields[name])]),
  ) as Record<RegionFieldName, Value>
