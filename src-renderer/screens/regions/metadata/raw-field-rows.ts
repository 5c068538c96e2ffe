import type { StoreStatus } from '#tools/inspection/overview/overview'
import type { RegionDetail, ReplicaFields, ReplicaView } from '#tools/inspection/regions/region-detail'
import type { FieldRow } from '../field-row'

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
  addedEngine: 'sandbox',
  rawEngine: 'raw_engine',
  tableId: 'table_id',
  partitionId: 'part_id',
} as const satisfies Record<keyof ReplicaFields, string>

/** Returns all fields by DingoDB's names. Values that differ from the coordinators are marked, and states that differ from most stores. */
export function rawFieldRows(detail: RegionDetail, stores: ReadonlyMap<number, StoreStatus>): readonly FieldRow[] {
  const shownFields = (Object.keys(fieldNames) as Array<keyof ReplicaFields>).filter(
    (field) => field !== 'addedEngine' || detail.coordinator.addedEngine !== undefined,
  )
  const regionRows = shownFields.map((field): FieldRow => {
    const text = textOf(field, detail.coordinator)
    const storeTexts = detail.replicas.map(({ fields }) => fields && textOf(field, fields))
    // Coordinators and stores use different sets of states, so compare a store's state with that of most stores.
    const referenceText = field === 'state' ? mostCommon(storeTexts) : text
    const isDisputed = detail.differing.includes(field)
    return {
      label: fieldNames[field],
      shared: storeTexts.every((storeText) => storeText === text) ? { text } : undefined,
      coordinator: detail.isFromStores === true ? undefined : { text },
      stores: storeTexts.map((storeText) =>
        storeText === undefined ? undefined : { text: storeText, differs: isDisputed && storeText !== referenceText },
      ),
    }
  })
  const peerRow = (label: string, read: (replica: ReplicaView) => string | undefined): FieldRow => ({
    label,
    stores: detail.replicas.map(read).map((text) => (text === undefined ? undefined : { text })),
  })
  return [
    ...regionRows,
    peerRow('peer.store_id', ({ storeId }) => String(storeId)),
    peerRow('peer.role', ({ role }) => role.toUpperCase()),
    peerRow('peer.server_location', ({ storeId }) => stores.get(storeId)?.serverAddress),
    peerRow('peer.raft_location', ({ storeId }) => stores.get(storeId)?.raftAddress),
  ]
}

function textOf(field: keyof ReplicaFields, fields: ReplicaFields): string {
  const value = fields[field]
  if (value === '') return field === 'startKey' ? '−∞' : field === 'endKey' ? '+∞' : '–'
  return value === undefined ? '–' : String(value)
}

/** Returns the most frequent text, or the first one in a tie. */
function mostCommon(storeTexts: ReadonlyArray<string | undefined>): string | undefined {
  const counts = new Map<string, number>()
  for (const text of storeTexts) if (text !== undefined) counts.set(text, (counts.get(text) ?? 0) + 1)
  return [...counts].sort(([, one], [, other]) => other - one)[0]?.[0]
}
