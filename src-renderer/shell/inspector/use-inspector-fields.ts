import { useI18n } from 'vue-i18n'
import type { ClusterNodeInfo } from '#database/cluster/cluster-events'
import { formatEpoch } from '#database/model/epoch'
import { formatRegionBound } from '#renderer/parts/regions/region-keys-text'
import { useActualReplicas } from '#renderer/parts/tables/replica-count'
import type { Entity } from '#renderer/services/entity'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { useIndexMessages } from '#renderer/services/messages/index-messages'
import { useReportedStats } from '#renderer/services/reported-stats'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatBytes, formatCount, formatDateTime } from '#renderer/ui/format'
import type { InspectorData } from './inspected'
import type { InspectorField } from './inspector-field'

type DataOf<Kind extends InspectorData['kind']> = Extract<InspectorData, { kind: Kind }>

/** Returns a function that lists an entity's fields for the inspector. DingoDB's field names are not translated. */
export function useInspectorFields() {
  const { t, locale } = useI18n()
  const actualReplicas = useActualReplicas()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const heartbeatAge = useHeartbeatAge()
  const reportedStats = useReportedStats()
  const indexMessages = useIndexMessages()
  const placeholder = '—'
  const exact = (term: string, value: string | number | undefined): InspectorField => ({
    term,
    text: value === undefined ? placeholder : String(value),
    exact: true,
  })
  const bytes = (value: number | undefined) => (value === undefined ? placeholder : formatBytes(value, locale.value))
  const count = (value: number | undefined) => (value === undefined ? placeholder : formatCount(value, locale.value))
  const yesNo = (value: boolean) => (value ? t('inspector.yes') : t('inspector.no'))
  const answersText = ({ answers }: { answers: boolean }) =>
    session.isDisconnected ? t('cluster.state.unknown') : yesNo(answers)
  const stores = (ids: readonly number[]): readonly Entity[] => ids.map((storeId) => ({ kind: 'store', storeId }))
  const storeChipField = (term: string, id: number | undefined): InspectorField =>
    id === undefined || id === 0 ? { term, text: placeholder } : { term, entities: stores([id]) }

  function nodeFields(node: ClusterNodeInfo | undefined): readonly InspectorField[] {
    if (node === undefined) return []
    const isCausedByUser = ['stopped', 'killed', 'paused'].includes(node.state)
    const tone = node.state === 'failed' ? 'alarm' : isCausedByUser ? 'person' : undefined
    return [
      { term: t('inspector.nodeState'), text: t(`cluster.state.${node.state}`), ...(tone && { tone }) },
      exact(t('inspector.serverAddress'), node.serverAddress),
      exact(t('inspector.raftAddress'), node.raftAddress),
      { term: t('inspector.isolation'), text: node.isolation, exact: true },
      ...(node.engine === undefined ? [] : [exact(t('newCluster.engine'), node.engine)]),
      exact(t('inspector.folder'), node.directory),
      ...(node.lastError
        ? [{ term: t('inspector.lastError'), text: errorMessageOf(t, node.lastError), tone: 'alarm' as const }]
        : []),
    ]
  }

  function storeFields({ store: store, node }: DataOf<'store'>): readonly InspectorField[] {
    if (store === undefined) return nodeFields(node)
    const ageMs = overview.heartbeatAgeOf(store)
    return [
      exact(t('inspector.storeId'), store.storeId),
      ...nodeFields(node),
      ...(store.type ? [exact('store_type', store.type)] : []),
      exact('state', store.state),
      { term: t('inspector.answers'), text: answersText(store) },
      exact(t('inspector.heartbeatAge'), ageMs === undefined ? undefined : heartbeatAge(ageMs)),
      exact(t('inspector.regions'), count(store.regionCount)),
      exact(t('inspector.leaders'), count(store.leaderCount)),
      exact(t('inspector.diskFree'), reportedStats.bytes(store.freeBytes)),
      exact(t('inspector.diskTotal'), reportedStats.bytes(store.totalBytes)),
      exact(t('inspector.memory'), reportedStats.bytes(store.peakMemoryBytes)),
    ]
  }

  function coordinatorFields({ coordinator: coordinator, node }: DataOf<'coordinator'>): readonly InspectorField[] {
    if (coordinator === undefined) return nodeFields(node)
    return [
      exact(t('inspector.nodeId'), coordinator.nodeId),
      { term: t('inspector.isLeader'), text: yesNo(coordinator.isLeader) },
      ...nodeFields(node),
      { term: t('inspector.answers'), text: answersText(coordinator) },
      exact('term', coordinator.term),
      exact('committed_index', coordinator.committedIndex),
      exact('applied_index', coordinator.appliedIndex),
    ]
  }

  function regionFields({ detail }: DataOf<'region'>): readonly InspectorField[] {
    const { row, startKey, endKey } = detail
    const boundText = (bound: 'from' | 'to') => formatRegionBound({ ...row, startKey, endKey }, bound)
    return [
      exact('name', row.name),
      { term: t('inspector.table'), ...tableOf(row.tableId) },
      exact('state', row.state),
      exact('epoch', formatEpoch(row.epoch)),
      storeChipField(t('inspector.leader'), overview.leaderOf(row)),
      { term: t('inspector.replicas'), entities: stores(row.storeIds) },
      ...(row.index ? [{ term: t('indexState.title'), text: indexMessages.state(row.index) }] : []),
      { term: t('inspector.startKey'), key: { view: { ...startKey, text: boundText('from') }, end: 'start' } },
      { term: t('inspector.endKey'), key: { view: { ...endKey, text: boundText('to') }, end: 'end' } },
      exact('term', row.term),
      exact('first_index', row.raft?.firstIndex),
      exact('applied_index', row.raft?.appliedIndex),
      exact('committed_index', row.raft?.committedIndex),
      exact('last_index', row.raft?.lastIndex),
      exact(
        t('inspector.lag'),
        row.lag === undefined ? undefined : t('inspector.entries', { count: count(row.lag) }, row.lag),
      ),
      exact(t('inspector.size'), reportedStats.bytes(row.sizeBytes)),
      exact(t('inspector.keys'), reportedStats.keys(row)),
      exact(t('inspector.engines'), `${row.addedEngine ?? row.storeEngine} · ${row.rawEngine}`),
      ...(detail.differing.length === 0
        ? []
        : [{ term: t('inspector.differing'), text: detail.differing.join(', '), exact: true, tone: 'alarm' as const }]),
    ]
  }

  const tableOf = (tableId: number | undefined): Partial<InspectorField> =>
    tableId === undefined ? { text: placeholder } : { entities: [{ kind: 'table', tableId }] }

  function tableFields({ detail }: DataOf<'table'>): readonly InspectorField[] {
    const { table: table } = detail
    const regionIds = detail.partitions.flatMap(({ regionId }) => (regionId === undefined ? [] : [regionId]))
    return [
      exact(t('inspector.tableId'), table.tableId),
      exact(t('inspector.schema'), table.schema),
      exact(t('inspector.columns'), count(detail.columns.length)),
      exact(t('inspector.keyColumns'), keyColumns(detail)),
      exact(t('inspector.partitions'), count(detail.partitions.length)),
      exact(t('inspector.copies'), actualReplicas(detail) ?? count(table.replicas)),
      exact('engine', table.engine),
      { term: t('inspector.itsRegions'), entities: regionIds.map((regionId) => ({ kind: 'region', regionId })) },
      exact(t('inspector.size'), reportedStats.bytes(detail.sizeBytes)),
      exact(t('inspector.keys'), reportedStats.keys(detail)),
    ]
  }

  function keyFields({ key: view, value }: DataOf<'key'>): readonly InspectorField[] {
    return [
      exact(t('inspector.key'), view.text),
      { term: t('inspector.table'), ...tableOf(view.tableId) },
      value.regionId === undefined
        ? { term: t('inspector.region'), text: placeholder }
        : { term: t('inspector.region'), entities: [{ kind: 'region', regionId: value.regionId }] },
      exact(t('inspector.valueSize'), value.value === undefined ? t('inspector.noValue') : bytes(value.value.length)),
    ]
  }

  function entryFields({ entry: entry, regionId, storeId }: DataOf<'entry'>): readonly InspectorField[] {
    return [
      { term: t('inspector.region'), entities: [{ kind: 'region', regionId }] },
      storeChipField(t('inspector.store'), storeId),
      exact('index', entry.index),
      exact('term', entry.term),
      exact(t('inspector.entryKind'), entry.kind),
      ...entry.commands.map(({ type, summary }) => exact(type, summary)),
      exact(t('inspector.dataSize'), bytes(entry.dataBytes)),
      exact(t('inspector.segment'), entry.segment),
      exact(t('inspector.offset'), entry.offset),
    ]
  }

  const time = (atMs: number | undefined) => (atMs === undefined ? placeholder : formatDateTime(atMs, locale.value))

  function jobFields({ job }: DataOf<'job'>): readonly InspectorField[] {
    return [
      exact(t('inspector.jobId'), job.jobId),
      exact(t('inspector.jobName'), job.name),
      exact(t('inspector.jobStatus'), job.status),
      { term: t('inspector.itsRegions'), entities: job.regionIds.map((regionId) => ({ kind: 'region', regionId })) },
      exact(t('inspector.jobCreated'), time(job.createdAtMs)),
      exact(t('inspector.jobUpdated'), time(job.updatedAtMs)),
      job.isFinished
        ? exact(t('inspector.jobFinished'), time(job.finishedAtMs))
        : { term: t('inspector.jobFinished'), text: t('inspector.jobUnderWay') },
      ...(job.lastError === undefined
        ? []
        : [{ term: t('inspector.lastError'), text: job.lastError, tone: 'alarm' as const }]),
    ]
  }

  return (inspected: InspectorData): readonly InspectorField[] => {
    switch (inspected.kind) {
      case 'store':
        return storeFields(inspected)
      case 'coordinator':
        return coordinatorFields(inspected)
      case 'region':
        return regionFields(inspected)
      case 'table':
        return tableFields(inspected)
      case 'key':
        return keyFields(inspected)
      case 'entry':
        return entryFields(inspected)
      case 'job':
        return jobFields(inspected)
    }
  }
}

function keyColumns({ columns }: DataOf<'table'>['detail']): string {
  return columns
    .filter(({ keyPosition }) => keyPosition !== undefined)
    .sort((left, right) => (left.keyPosition ?? 0) - (right.keyPosition ?? 0))
    .map(({ name }) => name)
    .join(', ')
}
