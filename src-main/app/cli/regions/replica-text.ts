// The part of `region show` that compares the coordinators with the stores, as a region's Metadata tab does.

import { bytesToHex } from '#base/bytes/hex'
import { groupBy, maxOf } from '#base/collections'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import type { NodeNames } from '#database/model/node-names'
import { english } from '#locales/app/text'
import {
  compareRegionMetadata,
  type MetadataCell,
  type MetadataFormatters,
  type MetadataRow,
  type MetadataStore,
  type RegionMetadata,
} from '#tools/inspection/regions/common/region-metadata'
import type { RegionDetail, ReplicaView } from '#tools/inspection/regions/region-detail'
import { formatRangeEnds } from '#tools/inspection/regions/region-keys'
import { epochJson, textTable } from '../output/format'

function metadataOf(detail: RegionDetail, nodeNames: NodeNames): RegionMetadata {
  const { tableName } = detail.startKey
  const keysText: MetadataFormatters['keys'] = (keys, { startKey, endKey }) => {
    if (keys !== undefined && 'from' in keys && keys.areIds === true)
      return `id ${keys.from || '1'} to ${keys.to || 'the end'}`
    const bounds = keys === undefined || tableName === undefined ? [startKey, endKey] : formatRangeEnds(tableName, keys)
    return bounds.join(' to ')
  }
  return compareRegionMetadata(detail, { store: nodeNames.short, keys: keysText })
}

/** Formats the comparison of a region's replicas: a verdict, its reason, and a table of each node's metadata. */
export function replicasText(detail: RegionDetail, nodeNames: NodeNames, width: number | undefined): string {
  const metadata = metadataOf(detail, nodeNames)
  const { headline, reason, fields, stores } = metadata
  const hasDifference = fields.some(({ coordinator, stores }) => [coordinator, ...stores].some((cell) => cell?.differs))
  const errors = detail.replicas.flatMap(({ storeId, error }, replicaIndex) =>
    error !== undefined && stores[replicaIndex]?.answer !== 'missing'
      ? `${nodeNames.short(storeId)}: ${printableLine(nodeNames.messageOf(error))}`
      : [],
  )
  return [
    `${printableLine(nodeNames.english(headline))}.`,
    // The command has already said what folders cannot know.
    ...('id' in reason && reason.id === 'folders.limits' ? [] : [printableLine(nodeNames.english(reason))]),
    '',
    fieldsTable(metadata, nodeNames, width),
    ...keysLines(metadata, nodeNames),
    ...indexLines(metadata, detail, nodeNames),
    ...(hasDifference ? ['* differs'] : []),
    ...errors,
    ...sharedLines(metadata, detail.isFromFolders ? 'The same in all folders:' : 'The same on all nodes that answer:'),
    '',
    'The epoch counts changes of the peers (conf_version), then of the range (version). DingoDB leaves conf_version at 1.',
  ].join('\n')
}

const stateText = ({ state, answer }: MetadataStore): string =>
  state ?? (answer === 'missing' ? 'no replica' : answer === 'failed' ? 'error' : 'no answer')

const cellText = (cell: MetadataCell | undefined): string =>
  cell === undefined ? '-' : `${english(cell.value)}${cell.differs ? ' *' : ''}`

/** Whether a field is shown in the table. The keys and the state of an index are too long for a column. */
const isInTable = ({ field }: MetadataRow): boolean => field !== 'index' && field !== 'keys'

function fieldsTable(
  { coordinatorState, stores, fields }: RegionMetadata,
  nodeNames: NodeNames,
  width: number | undefined,
): string {
  const perNodeFields = fields.filter((row) => isInTable(row) && row.shared === undefined)
  const ofCoordinators = (cell = '') => (coordinatorState === undefined ? [] : [cell])
  return textTable(
    ['', ...ofCoordinators('COORDINATORS'), ...stores.map(({ storeId }) => nodeNames.short(storeId))],
    [
      ['State', ...ofCoordinators(coordinatorState), ...stores.map(stateText)],
      ...perNodeFields.map(({ label, coordinator, stores }) => [
        english(label),
        ...ofCoordinators(cellText(coordinator)),
        ...stores.map(cellText),
      ]),
    ],
    width,
  )
}

/** Lists the values on which all nodes agree. They are printed once, so that they do not widen the table. */
function sharedLines({ fields }: RegionMetadata, title: string): string[] {
  const rows = fields
    .filter(isInTable)
    .flatMap(({ label, shared }) => (shared === undefined ? [] : { label: english(label), value: english(shared) }))
  if (rows.length === 0) return []
  const width = maxOf(rows.map(({ label }) => label.length))
  const lines = rows.map(({ label, value }) => `  ${label.padEnd(width)}  ${printableLine(value)}`)
  return ['', title, ...lines]
}

/** Lists the key range that each node reports. Returns no lines if all nodes agree. */
function keysLines({ fields, stores }: RegionMetadata, nodeNames: NodeNames): string[] {
  const row = fields.find(({ field }) => field === 'keys')
  if (row === undefined || row.shared !== undefined) return []
  const storeRanges = stores.flatMap(({ storeId, answer }, replicaIndex) =>
    answer === 'answered' ? { storeId, keys: cellText(row.stores[replicaIndex]) } : [],
  )
  const storeLines = Array.from(
    groupBy(storeRanges, ({ keys }) => keys),
    ([keys, group]) => `Keys on ${nodeNames.list(group.map(({ storeId }) => storeId))}: ${keys}`,
  )
  const coordinatorLines = row.coordinator ? [`Keys in the coordinators: ${cellText(row.coordinator)}`] : []
  return ['', ...coordinatorLines, ...storeLines].map(printableLine)
}

/** Lists the state of the followers' vector indexes. In DingoDB, followers can have an index, too. */
function indexLines({ fields, leaderStoreId }: RegionMetadata, { replicas }: RegionDetail, names: NodeNames): string[] {
  const cells = fields.find(({ field }) => field === 'index')?.stores ?? []
  return replicas.flatMap(({ storeId, index }, replicaIndex) =>
    storeId === leaderStoreId || index === undefined || index.state === 'absent'
      ? []
      : `Index on ${names.phrase(storeId)}: ${printableLine(cellText(cells[replicaIndex]))}`,
  )
}

/** Returns the record that each store has saved. Stores with the same bytes share one block. */
export function recordsText({ replicas }: RegionDetail, nodeNames: NodeNames): string {
  const replicasByRecord = groupBy(replicas, ({ record }) => record && bytesToHex(record.bytes))
  return Array.from(replicasByRecord.values(), (group) => {
    const stores = nodeNames.list(group.map(({ storeId }) => storeId))
    const { record, recordEpoch } = group[0] ?? {}
    if (record === undefined) return `No record from ${stores}. The store must be running and have the replica.`
    const epoch = recordEpoch === undefined ? '' : `record epoch ${recordEpoch}, `
    const heading = `${record.key} on ${stores} (${epoch}${pluralize(record.bytes.length, 'byte')}):`
    return [heading, ...fieldLines(recordContent(record), '  ')].map(printableLine).join('\n')
  }).join('\n\n')
}

/** Decodes a store's region record. For a damaged record, it returns the JSON that says why it cannot be read. */
const recordContent = ({ json }: NonNullable<ReplicaView['record']>): object => JSON.parse(json) as object

/** Formats a message with one field per line. As in protobuf's text format, a repeated field appears once per item. */
function fieldLines(message: object, indent: string): string[] {
  return Object.entries(message).flatMap(([name, value]: [string, unknown]) =>
    [value]
      .flat()
      .flatMap((item) =>
        typeof item === 'object' && item !== null
          ? [`${indent}${name}:`, ...fieldLines(item, `${indent}  `)]
          : [`${indent}${name}: ${String(item)}`],
      ),
  )
}

/** Returns the fields that the stores' answers add to the JSON of a region. Documented in docs/reference/commands.md. */
export function replicasJson(detail: RegionDetail, nodeNames: NodeNames, withRecords: boolean) {
  const { agrees, stores, fields } = metadataOf(detail, nodeNames)
  const replicas = detail.replicas.map(
    ({ storeId, fields: storeFields, raft, votedFor, record, recordEpoch }, replicaIndex) => ({
      storeId: String(storeId),
      answer: stores[replicaIndex]?.answer,
      state: storeFields?.state ?? null,
      epoch: epochJson(storeFields),
      term: raft === undefined ? null : String(raft.term),
      votedFor: votedFor === undefined ? null : String(votedFor),
      firstIndex: raft === undefined ? null : String(raft.firstIndex),
      savedIndex: raft === undefined ? null : String(raft.savedIndex),
      appliedIndex: raft === undefined ? null : String(raft.appliedIndex),
      differs: fields.filter((row) => row.stores[replicaIndex]?.differs).map(({ field }) => field),
      ...(withRecords && { record: record === undefined ? null : recordJson(record, recordEpoch) }),
    }),
  )
  return { agrees, replicas }
}

const recordJson = (record: NonNullable<ReplicaView['record']>, recordEpoch: number | undefined) => ({
  key: record.key,
  epoch: recordEpoch === undefined ? null : String(recordEpoch),
  hex: bytesToHex(record.bytes),
  content: recordContent(record),
})
