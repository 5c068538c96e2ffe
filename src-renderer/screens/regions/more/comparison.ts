import type { RegionDetail, ReplicaFields } from '../../../../src-main/inspection/region-detail'

export interface ComparisonCell {
  readonly text: string
  readonly differs: boolean
}

/** Undefined if a replica did not answer. */
export interface ComparisonRow {
  readonly field: keyof ReplicaFields
  /** DingoDB's name. */
  readonly fieldName: string
  readonly coordinator: ComparisonCell
  readonly replicas: ReadonlyArray<ComparisonCell | undefined>
}

const fieldNames = {
  state: 'state',
  name: 'name',
  confVersion: 'epoch.conf_version',
  version: 'epoch.version',
  startKey: 'range.start_key',
  endKey: 'range.end_key',
  peers: 'peers',
  leaderStoreId: 'leader_store_id',
  storeEngine: 'store_engine',
  rawEngine: 'raw_engine',
  tableId: 'table_id',
  partitionId: 'part_id',
} as const satisfies Record<keyof ReplicaFields, string>

/** Coordinators have their own values for these. */
const ofStoresOnly: ReadonlyArray<keyof ReplicaFields> = ['state']

/** Marks values that differ from the coordinators, or from most stores. */
export function compareReplicas(detail: RegionDetail): readonly ComparisonRow[] {
  return (Object.keys(fieldNames) as Array<keyof ReplicaFields>).map((field) => {
    const coordinator = textOf(field, detail.coordinator)
    const texts = detail.replicas.map(({ fields }) => fields && textOf(field, fields))
    const reference = ofStoresOnly.includes(field) ? mostCommon(texts) : coordinator
    const isDisputed = detail.differing.includes(field)
    return {
      field,
      fieldName: fieldNames[field],
      coordinator: { text: coordinator, differs: false },
      replicas: texts.map((text) =>
        text === undefined ? undefined : { text, differs: isDisputed && text !== reference },
      ),
    }
  })
}

function textOf(field: keyof ReplicaFields, fields: ReplicaFields): string {
  const value = fields[field]
  if (value === '') return field === 'startKey' ? '−∞' : field === 'endKey' ? '+∞' : '–'
  return value === undefined ? '–' : String(value)
}

/** The most frequent text. Of equally frequent ones, the first wins. */
function mostCommon(texts: ReadonlyArray<string | undefined>): string | undefined {
  const counts = new Map<string, number>()
  for (const text of texts) if (text !== undefined) counts.set(text, (counts.get(text) ?? 0) + 1)
  return [...counts].sort(([, one], [, other]) => other - one)[0]?.[0]
}
