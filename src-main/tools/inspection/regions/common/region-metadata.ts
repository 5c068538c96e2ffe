// Compares what the coordinators and the stores report about one region, for the tab Metadata and for `region show`.

import { maxOf } from '#base/collections'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { formatEpoch } from '#database/model/epoch'
import { describeIndexSummary, type IndexSummary } from '#database/model/index-summary'
import { engineNameOf } from '#database/model/region'
import { engineTitle } from '#database/tracing/common/request-engine'
import type { TableRegionKeys } from '#database/tracing/common/table-stages'
import type { Sentences, Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/text'

/** A region as one node reports it. Its values are numbers and texts, so `===` works. */
export interface ReplicaFields {
  /** A `RegionState` in the coordinators, a `StoreRegionState` in a store. */
  readonly state: string
  readonly leaderStoreId: number | undefined
  readonly name: string
  /** The part of the epoch that counts membership changes. `version` counts splits and merges. */
  readonly confVersion: number
  readonly version: number
  readonly startKey: string
  readonly endKey: string
  /** The store ids of the peers, such as `1001, 1002, 1003 (learner)`. */
  readonly peers: string
  readonly storeEngine: string
  /** The name of the user's own Engine, if one serves the region. */
  readonly addedEngine?: string | undefined
  readonly rawEngine: string
  /** The id of the region's table, or 0 if it has none. */
  readonly tableId: number
  readonly partitionId: number
}

/** The part of a `RegionDetail` that is compared. */
export interface ComparedRegion {
  readonly row: {
    readonly hasRaft: boolean
    readonly leaderStoreId: number | undefined
    readonly keys: TableRegionKeys | undefined
  }
  readonly coordinator: ReplicaFields
  readonly isFromStores?: boolean
  readonly isFromFolders?: boolean
  readonly replicas: readonly ReplicaReport[]
}

interface ReplicaReport {
  readonly storeId: number
  readonly role: 'learner' | 'voter'
  readonly fields: ReplicaFields | undefined
  readonly keys?: TableRegionKeys | undefined
  readonly hasMoreKeys?: boolean
  readonly hasNoKeys?: boolean
  readonly error: SerializedSandboxError | undefined
  readonly index?: IndexSummary | undefined
  readonly raft: RaftReport | undefined
  readonly votedFor?: number | undefined
}

type ReportedRange = Pick<ReplicaReport, 'keys' | 'hasNoKeys'>

interface RaftReport {
  readonly state: string
  readonly term: number
  readonly firstIndex: number
  readonly savedIndex: number
  readonly appliedIndex: number
  readonly followers: ReadonlyArray<{ readonly storeId: number | undefined; readonly isReached: boolean }>
}

/** The formatters for stores, key ranges and engines, which differ between the window and the terminal. */
export interface MetadataFormatters {
  readonly store: (storeId: number) => string
  /** Formats a key range, given in terms of the table, if that is known, and as its two decoded ends. */
  readonly keys: (keys: TableRegionKeys | undefined, ends: Pick<ReplicaFields, 'startKey' | 'endKey'>) => string
  /** The raw engine that the stores really run, such as `LevelDB`; undefined if it is unknown. */
  readonly rawEngine?: string | undefined
}

/** The comparison of a region's metadata across nodes, as the Metadata tab shows it. */
export interface RegionMetadata extends MetadataVerdict {
  /** The state in the coordinators' map, without `REGION_`; undefined if only the stores were read. */
  readonly coordinatorState: string | undefined
  readonly leaderStoreId: number | undefined
  readonly stores: readonly MetadataStore[]
  /** The compared fields. Omits those that no node reports, and the name and the table unless they differ. */
  readonly fields: readonly MetadataRow[]
}

/** The most important finding about a region. */
export interface MetadataVerdict {
  /** Whether all nodes respond and agree, and the region's state is NORMAL on each. */
  readonly agrees: boolean
  readonly headline: Text
  readonly reason: Sentences
  /** The stores that the headline names. */
  readonly concernedStoreIds: readonly number[]
}

/** A store that should have a replica. */
export interface MetadataStore {
  readonly storeId: number
  readonly role: 'learner' | 'voter'
  /** The outcome of asking the store. `missing` means that it answers, but has no replica; `failed` that it answers with another error. */
  readonly answer: 'answered' | 'missing' | 'failed' | 'silent'
  /** The replica's `StoreRegionState`, if the store has reported the replica. */
  readonly state: string | undefined
}

/** One field, with the value of each node. */
export interface MetadataRow {
  readonly field: MetadataField
  readonly label: Text
  /** The common value, set if the coordinators and all stores that answer agree. */
  readonly shared: TextValue | undefined
  /** The coordinators' value, or undefined for a field that only stores have. */
  readonly coordinator: MetadataCell | undefined
  /** The stores' values, in the order of `stores`; undefined for a store that does not report the field. */
  readonly stores: ReadonlyArray<MetadataCell | undefined>
}

/** The value of a field on one node. */
export interface MetadataCell {
  readonly value: TextValue
  /** Whether the value is outdated or wrong. A follower that is a few entries behind under load does not count. */
  readonly differs: boolean
}

type DefinitionField = 'keys' | 'epoch' | 'peers' | 'engine' | 'name' | 'table'
export type MetadataField =
  | DefinitionField
  | 'leader'
  | 'term'
  | 'log'
  | 'index'
  | 'source'
  | 'vote'
  | 'entries'
  | 'applied'

/** The number of missing log entries from which a follower is lagging, as in DingoDB's QueryRegionPeers. */
export const LAG_THRESHOLD_ENTRIES = 1_000

/** Returns whether the store answers, but does not have the replica. */
export const isReplicaMissing = ({ error }: Pick<ReplicaReport, 'error'>): boolean =>
  error?.details['name'] === 'EREGION_NOT_FOUND'

/** Returns whether the store has not answered at all, not even with an error. */
export const isReplicaSilent = ({ fields, error }: Pick<ReplicaReport, 'fields' | 'error'>): boolean =>
  fields === undefined && error?.code !== 'DINGODB_ERROR'

type ReportedReplica = ReplicaReport & { readonly fields: ReplicaFields }

interface Comparison {
  readonly reports: ComparedRegion
  readonly names: MetadataFormatters
  readonly answered: readonly ReportedReplica[]
  /** The definition with the newest epoch. The coordinators' definition wins a tie. */
  readonly newest: ReplicaFields
  readonly leader: ReportedReplica | undefined
}

/** Compares the coordinators' entry of a region with its replicas, and reports which nodes differ and why. */
export function compareRegionMetadata(reports: ComparedRegion, formatters: MetadataFormatters): RegionMetadata {
  const { coordinator, replicas, isFromStores = false } = reports
  const answered = replicas.filter((replica): replica is ReportedReplica => replica.fields !== undefined)
  const newest = answered.reduce((best, { fields }) => (epochSum(fields) > epochSum(best) ? fields : best), coordinator)
  const leader = leaderOf(reports, answered)
  const comparison = { reports, names: formatters, answered, newest, leader }
  const fields = rowsOf(comparison)
  return {
    ...verdictOf(comparison, fields),
    coordinatorState: isFromStores ? undefined : shortState(coordinator),
    leaderStoreId: leader?.storeId,
    stores: replicas.map((replica) => ({
      storeId: replica.storeId,
      role: replica.role,
      answer: answerOf(replica),
      state: replica.fields?.state,
    })),
    fields: isFromStores ? fields.map((row) => ({ ...row, coordinator: undefined })) : fields,
  }
}

const epochSum = ({ version, confVersion }: ReplicaFields): number => version + confVersion
const shortState = ({ state }: ReplicaFields): string => state.replace(/^REGION_/, '')

function answerOf(replica: ReplicaReport): MetadataStore['answer'] {
  if (replica.fields !== undefined) return 'answered'
  if (isReplicaMissing(replica)) return 'missing'
  return isReplicaSilent(replica) ? 'silent' : 'failed'
}

/** Returns the leader with the highest term. A partitioned leader still claims to lead, in an older term. */
function leaderOf(
  { row, isFromFolders }: ComparedRegion,
  answered: readonly ReportedReplica[],
): ReportedReplica | undefined {
  if (row.leaderStoreId === undefined || isFromFolders === true) return undefined
  const claiming = answered.filter(({ raft }) => raft?.state === 'STATE_LEADER')
  const term = maxOf(claiming.map(({ raft }) => raft?.term ?? 0))
  return (
    claiming.find(({ raft }) => raft?.term === term) ?? answered.find(({ storeId }) => storeId === row.leaderStoreId)
  )
}

/**
 * Formats a replica's engines. Definitions name RocksDB even if a store of this program runs another raw engine, so
 * `formatters` supplies the real one.
 */
function formatEngines(
  { storeEngine, addedEngine, rawEngine }: ReplicaFields,
  formatters: MetadataFormatters,
): TextValue {
  const engine = engineTitle(engineNameOf({ storeEngine, addedEngine }))
  const actualRawEngine = rawEngine === 'RAW_ENG_ROCKSDB' ? formatters.rawEngine : rawEngine.replace(/^RAW_ENG_/, '')
  // MemEngine has its own raw engine.
  if (actualRawEngine === undefined || storeEngine === 'STORE_ENG_MEMORY') return engine
  return text('regionMetadata.engine', { engine, rawEngine: actualRawEngine })
}

function formatPeers({ peers }: ReplicaFields, formatters: MetadataFormatters): TextValue {
  return Array.from(peers.matchAll(/(\d+)( \(learner\))?/g), ([, id, learner]) => {
    const store = formatters.store(Number(id))
    return learner === undefined ? store : text('regionMetadata.learner', { store: text.node(store) })
  })
}

const comparedFields: Readonly<Record<DefinitionField, ReadonlyArray<keyof ReplicaFields>>> = {
  keys: ['startKey', 'endKey'],
  epoch: ['confVersion', 'version'],
  peers: ['peers'],
  engine: ['storeEngine', 'addedEngine', 'rawEngine'],
  name: ['name'],
  table: ['tableId', 'partitionId'],
}

/** Builds one row for each field, and marks the values that differ from the newest definition or from the leader. */
function rowsOf(comparison: Comparison): readonly MetadataRow[] {
  const { reports, names, newest, leader } = comparison
  const { coordinator, replicas, row } = reports

  function rowOf(
    field: MetadataField,
    coordinatorCell: MetadataCell | undefined,
    cellOf: (replica: ReplicaReport) => MetadataCell | undefined,
  ): MetadataRow {
    const stores = replicas.map(cellOf)
    const isSame = (cell: MetadataCell | undefined) =>
      cell === undefined || (!cell.differs && JSON.stringify(cell.value) === JSON.stringify(coordinatorCell?.value))
    const shared = isSame(coordinatorCell) && stores.every(isSame) ? coordinatorCell?.value : undefined
    return { field, label: text(`regionMetadata.field.${field}`), shared, coordinator: coordinatorCell, stores }
  }

  function definitionRow(
    field: DefinitionField,
    valueOf: (fields: ReplicaFields, range: ReportedRange) => TextValue,
  ): MetadataRow {
    const cellOf = (fields: ReplicaFields, range: ReportedRange) => ({
      value: valueOf(fields, range),
      differs: comparedFields[field].some((name) => fields[name] !== newest[name]),
    })
    return rowOf(field, cellOf(coordinator, row), (replica) => replica.fields && cellOf(replica.fields, replica))
  }

  // Followers of DingoDB sometimes name no leader, although they follow.
  const leaderCell = ({ leaderStoreId }: ReplicaFields): MetadataCell => ({
    value: leaderStoreId === undefined ? text('regionMetadata.noLeader') : names.store(leaderStoreId),
    differs: leaderStoreId !== undefined && leader !== undefined && leaderStoreId !== leader.storeId,
  })
  const leaderTerm = leader?.raft?.term
  const definitionRows = [
    definitionRow('keys', (fields, { keys, hasNoKeys = false }) =>
      hasNoKeys ? text('regionMetadata.noKeys') : names.keys(keys, fields),
    ),
    definitionRow('epoch', formatEpoch),
    definitionRow('peers', (fields) => formatPeers(fields, names)),
    definitionRow('engine', (fields) => formatEngines(fields, names)),
  ]
  const raftRows = [
    rowOf('leader', leaderCell(coordinator), ({ fields }) => fields && leaderCell(fields)),
    rowOf(
      'term',
      undefined,
      ({ raft }) => raft && { value: String(raft.term), differs: raft.term !== (leaderTerm ?? raft.term) },
    ),
    rowOf('log', undefined, (replica) => {
      const { raft } = replica
      const differs = isBehind(replica, comparison)
      return raft && { value: `${raft.savedIndex} · ${raft.appliedIndex}`, differs }
    }),
  ]
  /** Builds a row that marks the values below the highest. */
  const progressRow = (
    field: MetadataField,
    numberOf: (raft: RaftReport) => number,
    format = (raft: RaftReport): TextValue => String(numberOf(raft)),
  ) => {
    const highest = maxOf(replicas.flatMap(({ raft }) => (raft ? numberOf(raft) : [])))
    return rowOf(field, undefined, ({ raft }) => raft && { value: format(raft), differs: numberOf(raft) < highest })
  }
  const plainCell = (value: TextValue): MetadataCell => ({ value, differs: false })
  const storedRaftRows = () => [
    progressRow('term', ({ term }) => term),
    rowOf(
      'vote',
      undefined,
      ({ raft, votedFor }) =>
        raft && plainCell(votedFor === undefined ? text('regionMetadata.noLeader') : names.store(votedFor)),
    ),
    progressRow(
      'entries',
      ({ savedIndex }) => savedIndex,
      ({ firstIndex: first, savedIndex: last }) =>
        text(first > last ? 'regionMetadata.noEntries' : 'regionMetadata.entries', {
          first: String(first),
          last: String(last),
        }),
    ),
    rowOf('applied', undefined, ({ raft }) => raft && plainCell(String(raft.appliedIndex))),
  ]
  const sourceRow = rowOf('source', undefined, ({ storeId }) =>
    plainCell(text(storeId === row.leaderStoreId ? 'regionMetadata.isSource' : 'regionMetadata.isNoSource')),
  )
  const indexRow = rowOf(
    'index',
    undefined,
    ({ index }) => index && { value: describeIndexSummary(index), differs: false },
  )
  const identityRows = [
    definitionRow('name', ({ name }) => name),
    definitionRow('table', ({ tableId, partitionId }) => `${tableId} · ${partitionId}`),
  ]
  return [
    ...definitionRows,
    ...(row.hasRaft ? (reports.isFromFolders === true ? storedRaftRows() : raftRows) : []),
    ...(reports.isFromFolders === true ? [sourceRow] : []),
    indexRow,
    ...identityRows.filter(({ shared }) => shared === undefined),
  ].filter((each) => each.coordinator !== undefined || each.stores.some((cell) => cell !== undefined))
}

const isUnreachableFromLeader = ({ storeId }: ReplicaReport, { leader }: Comparison): boolean =>
  leader?.raft?.followers.some((follower) => follower.storeId === storeId && !follower.isReached) === true

function isBehind(replica: ReplicaReport, comparison: Comparison): boolean {
  const { leader, newest } = comparison
  if (replica.raft === undefined || replica.fields === undefined || leader?.raft === undefined) return false
  const lag = leader.raft.appliedIndex - replica.raft.appliedIndex
  const hasCause = isUnreachableFromLeader(replica, comparison) || epochSum(replica.fields) < epochSum(newest)
  return lag >= (hasCause ? 1 : LAG_THRESHOLD_ENTRIES)
}

/** Says whether the leader reaches a store, and how far each of the two has applied the log. */
function describeLogPosition(replica: ReplicaReport, comparison: Comparison): readonly Text[] {
  const { leader } = comparison
  if (leader?.raft === undefined || replica.raft === undefined || leader.storeId === replica.storeId) return []
  const store = text.node(replica.storeId)
  const positions = text('regionMetadata.reason.positions', {
    store,
    applied: String(replica.raft.appliedIndex),
    leaderApplied: String(leader.raft.appliedIndex),
  })
  if (!isUnreachableFromLeader(replica, comparison)) return [positions]
  return [text('regionMetadata.reason.cutOff', { leader: text.node(leader.storeId), store }), positions]
}

interface NamedStores {
  readonly stores: ReturnType<typeof text.node>
  readonly count: number
}

const disagreement = (
  headline: Text,
  reason: Sentences,
  concernedStoreIds: readonly number[] = [],
): MetadataVerdict => ({
  agrees: false,
  headline,
  reason,
  concernedStoreIds,
})

/** Builds a verdict that names the given stores and explains the first. Returns undefined if there are none. */
function verdictForStores<Replica extends ReplicaReport>(
  affectedReplicas: readonly Replica[],
  headline: (namedStores: NamedStores, firstReplica: Replica) => Text,
  reason: (firstReplica: Replica) => Sentences,
): MetadataVerdict | undefined {
  const [firstReplica] = affectedReplicas
  if (firstReplica === undefined) return undefined
  const storeIds = affectedReplicas.map(({ storeId }) => storeId)
  const stores = text.node(storeIds)
  return disagreement(headline({ stores, count: storeIds.length }, firstReplica), reason(firstReplica), storeIds)
}

/** Picks the most important finding: a missing replica, then no leader, a mismatch, and a store that does not respond. */
function verdictOf(comparison: Comparison, rows: readonly MetadataRow[]): MetadataVerdict {
  const { reports } = comparison
  const { replicas } = reports
  const mismatchVerdict =
    findDefinitionMismatch(comparison, rows) ?? findStateMismatch(comparison) ?? findRaftMismatch(comparison)
  const missingVerdict = verdictForStores(
    replicas.filter(isReplicaMissing),
    (namedStores) => text('regionMetadata.headline.missing', namedStores),
    ({ storeId }) => text('regionMetadata.reason.missing', { store: text.node(storeId) }),
  )
  const silentVerdict = verdictForStores(
    replicas.filter((replica) => answerOf(replica) === 'silent'),
    (namedStores) => text('regionMetadata.headline.silent', namedStores),
    ({ storeId }) =>
      comparison.answered.length > 0
        ? text('regionMetadata.reason.othersAgree')
        : text('regionMetadata.reason.silent', { store: text.node(storeId) }),
  )
  const failedVerdict = verdictForStores(
    replicas.filter((replica) => answerOf(replica) === 'failed'),
    (namedStores) => text('regionMetadata.headline.failed', namedStores),
    ({ error }) => text('regionMetadata.reason.failed', { error: error?.text ?? error?.message ?? '' }),
  )
  const unreadVerdict = silentVerdict ?? failedVerdict
  const agreement = {
    agrees: true,
    headline: text(`regionMetadata.headline.${reports.isFromStores === true ? 'storesAgree' : 'agree'}`, {
      count: replicas.length,
    }),
    reason: text('regionMetadata.reason.agree'),
    concernedStoreIds: [],
  }
  if (reports.isFromFolders === true) return missingVerdict ?? mismatchVerdict ?? verdictOnFolders(comparison, rows)
  return missingVerdict ?? findMissingLeader(comparison, unreadVerdict) ?? mismatchVerdict ?? unreadVerdict ?? agreement
}

/** Judges folders whose records agree. Their logs can still differ, because the stores have stopped at different moments. */
function verdictOnFolders(comparison: Comparison, rows: readonly MetadataRow[]): MetadataVerdict {
  const { replicas } = comparison.reports
  const reason = text('folders.limits')
  if (replicas.length === 0)
    return disagreement(text('regionMetadata.headline.noFolder'), text('folders.absent.advice'))
  const entries = rows.find(({ field }) => field === 'entries')?.stores ?? []
  const headline = text(`regionMetadata.headline.${replicas.length === 1 ? 'oneFolder' : 'foldersAgree'}`)
  return (
    verdictForStores(
      replicas.filter(({ raft }) => raft === undefined && comparison.reports.row.hasRaft),
      (namedStores) => text('regionMetadata.headline.noLog', namedStores),
      () => text('folders.runDoctor'),
    ) ??
    verdictForStores(
      replicas.filter((_, replicaIndex) => entries[replicaIndex]?.differs),
      (namedStores) => text('regionMetadata.headline.shorterLog', namedStores),
      () => text('folders.shorterLog'),
    ) ?? { agrees: true, headline, reason, concernedStoreIds: [] }
  )
}

function findMissingLeader({ reports }: Comparison, silent: MetadataVerdict | undefined): MetadataVerdict | undefined {
  if (reports.row.leaderStoreId !== undefined) return undefined
  const voters = reports.replicas.filter(({ role }) => role === 'voter').length
  const reason =
    voters > 1
      ? text('regionMetadata.reason.noLeader', { majority: Math.floor(voters / 2) + 1, voters })
      : text('regionMetadata.reason.noStore')
  return disagreement(text('regionMetadata.headline.noLeader'), reason, silent?.concernedStoreIds)
}

function findDefinitionMismatch(comparison: Comparison, rows: readonly MetadataRow[]): MetadataVerdict | undefined {
  const { reports, answered, newest } = comparison
  const explainNotApplied = (firstReplica: ReportedReplica) => [
    text('regionMetadata.reason.notApplied'),
    ...describeLogPosition(firstReplica, comparison),
  ]
  const olderRange = verdictForStores(
    answered.filter(({ fields }) => fields.version < newest.version),
    (named, { hasMoreKeys = false }) =>
      text(hasMoreKeys ? 'regionMetadata.headline.splitNotApplied' : 'regionMetadata.headline.rangeNotApplied', named),
    explainNotApplied,
  )
  const olderPeers = verdictForStores(
    answered.filter(({ fields }) => fields.confVersion < newest.confVersion),
    (namedStores) => text('regionMetadata.headline.peersNotApplied', namedStores),
    explainNotApplied,
  )
  const olderMap =
    newest === reports.coordinator || reports.isFromStores === true
      ? undefined
      : disagreement(
          text('regionMetadata.headline.coordinatorsBehind'),
          text('regionMetadata.reason.coordinatorsBehind'),
        )
  const differingRow = rows.find(({ field, stores }) => field in comparedFields && stores.some((cell) => cell?.differs))
  const otherValue = verdictForStores(
    reports.replicas.filter((_, replicaIndex) => differingRow?.stores[replicaIndex]?.differs),
    (namedStores) =>
      text(`regionMetadata.headline.${reports.isFromStores === true ? 'otherRecord' : 'otherValue'}`, namedStores),
    () => text('regionMetadata.reason.otherValue', { field: differingRow?.label ?? '' }),
  )
  return olderRange ?? olderPeers ?? olderMap ?? otherValue
}

function findStateMismatch(comparison: Comparison): MetadataVerdict | undefined {
  const { answered, reports } = comparison
  const abnormalState = answered.find(({ fields }) => fields.state !== 'NORMAL')?.fields.state
  const storesVerdict = verdictForStores(
    answered.filter(({ fields }) => fields.state === abnormalState),
    (namedStores, { fields }) => text('regionMetadata.headline.otherState', { ...namedStores, state: fields.state }),
    () => text('regionMetadata.reason.otherState'),
  )
  const state = shortState(reports.coordinator)
  if (storesVerdict !== undefined || state === 'NORMAL' || reports.isFromStores === true) return storesVerdict
  return disagreement(
    text('regionMetadata.headline.coordinatorsState', { state }),
    text('regionMetadata.reason.coordinatorsState'),
  )
}

function findRaftMismatch(comparison: Comparison): MetadataVerdict | undefined {
  const { reports, answered, leader } = comparison
  if (leader?.raft === undefined) return undefined
  const { term } = leader.raft
  const leaderName = text.node(leader.storeId)
  const namesOtherLeader = ({ leaderStoreId = leader.storeId }: ReplicaFields) => leaderStoreId !== leader.storeId
  const unreachableVerdict = verdictForStores(
    answered.filter((replica) => isUnreachableFromLeader(replica, comparison)),
    (namedStores) => text('regionMetadata.headline.cutOff', namedStores),
    (firstReplica) => describeLogPosition(firstReplica, comparison),
  )
  const laggingVerdict = verdictForStores(
    answered.filter((replica) => isBehind(replica, comparison)),
    (namedStores) => text('regionMetadata.headline.behind', namedStores),
    (firstReplica) => describeLogPosition(firstReplica, comparison),
  )
  const otherLeader = verdictForStores(
    answered.filter(({ fields, raft }) => namesOtherLeader(fields) || (raft?.term ?? term) !== term),
    (namedStores) => text('regionMetadata.headline.otherLeader', namedStores),
    () => text('regionMetadata.reason.otherLeader', { leader: leaderName, term: String(term) }),
  )
  const olderMap =
    reports.isFromStores !== true && namesOtherLeader(reports.coordinator)
      ? disagreement(
          text('regionMetadata.headline.coordinatorsLeader'),
          text('regionMetadata.reason.coordinatorsLeader', { leader: leaderName }),
        )
      : undefined
  return unreachableVerdict ?? laggingVerdict ?? otherLeader ?? olderMap
}
