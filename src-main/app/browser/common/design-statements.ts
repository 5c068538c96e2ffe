/**
 * The statements of DingoDB's design document, in its order, with their code and their places in the window. The tour
 * on Learn and the table in the guide both come from this list, and from its texts in `src-renderer/locales/tour`.
 */

/** The parts of the design document. */
export const designSections = ['goal', 'architecture', 'flows', 'metadata'] as const

/**
 * A place in the window. The tour points at the element whose `data-place` is `target`, or else at the box `part` or
 * the box of the request's step. A table's creation, split or deletion runs until it reaches one of `steps`.
 */
export type StatementPlace = { readonly target?: string } & (
  | { readonly kind: 'ownEngine' | 'region' | 'record' | 'put' | 'get' }
  | { readonly kind: 'inside'; readonly part: string }
  | { readonly kind: 'create' | 'drop' | 'split'; readonly steps: readonly string[] }
)

/** One statement of the design document. */
export interface DesignStatement {
  readonly number: number
  /** The key of its texts. */
  readonly id: string
  readonly section: (typeof designSections)[number]
  /** The declarations that implement it, such as `Storage.write`, each with its file in {@link CODE_DIRECTORY}. */
  readonly code: Readonly<Record<string, string>>
  /** The place that shows it, unless only its code does. */
  readonly place?: StatementPlace
}

/** The folder of the repository that has the code of all statements. */
export const CODE_DIRECTORY = 'src-main/database'

const statements: ReadonlyArray<Omit<DesignStatement, 'number'>> = [
  {
    id: 'components',
    section: 'goal',
    code: { createStore: 'cluster/node/role-node.ts' },
    place: { kind: 'ownEngine', target: 'engines' },
  },
  {
    id: 'storage',
    section: 'architecture',
    code: { Storage: 'store/storage.ts', Engine: 'engine/engine.ts', RawEngine: 'raw-engines/raw-engine.ts' },
    place: { kind: 'inside', part: 'storage' },
  },
  {
    id: 'raftKvEngine',
    section: 'architecture',
    code: { RaftKvEngine: 'engine/raft-kv/raft-kv-engine.ts' },
    place: { kind: 'inside', part: 'raft' },
  },
  {
    id: 'rocksEngine',
    section: 'architecture',
    code: { RocksEngine: 'engine/single-replica/single-replica-engine.ts' },
    place: { kind: 'inside', part: 'rocks' },
  },
  {
    id: 'memEngine',
    section: 'architecture',
    code: { MemEngine: 'engine/single-replica/single-replica-engine.ts' },
    place: { kind: 'inside', part: 'memory' },
  },
  {
    id: 'rawRocksEngine',
    section: 'architecture',
    code: { RawRocksEngine: 'raw-engines/rocks/raw-rocks-engine.ts' },
    place: { kind: 'inside', part: 'raw' },
  },
  {
    id: 'regions',
    section: 'architecture',
    code: { decideChange: 'engine/apply/decide-change.ts' },
    place: { kind: 'split', target: 'key-ranges', steps: ['split'] },
  },
  {
    id: 'raftGroups',
    section: 'architecture',
    code: { RaftNodeManager: 'raft/node/raft-node-manager.ts' },
    place: { kind: 'inside', part: 'raftNodes' },
  },
  {
    id: 'sharedRocksDb',
    section: 'architecture',
    code: { openNodeEngine: 'cluster/node/open-node-engine.ts' },
    place: { kind: 'inside', part: 'raw', target: 'region-ranges' },
  },
  {
    id: 'bytes',
    section: 'architecture',
    code: {
      decodeCommand: 'engine/command/command-codec.ts',
      readBytesPair: 'engine/command/command-codec.ts',
      RawWriteBatch: 'raw-engines/raw-write-batch.ts',
    },
  },
  {
    id: 'put',
    section: 'flows',
    code: { 'Storage.write': 'store/storage.ts', RegionStateMachine: 'engine/raft-kv/region-state-machine.ts' },
    place: { kind: 'put' },
  },
  {
    id: 'get',
    section: 'flows',
    code: { 'Storage.newReader': 'store/storage.ts', MvccReader: 'engine/mvcc/mvcc-reader.ts' },
    place: { kind: 'get' },
  },
  {
    id: 'states',
    section: 'flows',
    code: { RegionEntry: 'model/region.ts', Replica: 'model/replica.ts' },
    place: { kind: 'region', target: 'replica-states' },
  },
  {
    id: 'createRegion',
    section: 'flows',
    code: { createRegion: 'store/controller/replica-commands.ts' },
    place: { kind: 'create', target: 'job-stores', steps: ['check-create'] },
  },
  {
    id: 'checks',
    section: 'flows',
    code: { validateCreate: 'store/controller/replica-commands.ts' },
    place: { kind: 'create', target: 'job-checks', steps: ['check-create'] },
  },
  {
    id: 'deleteRegion',
    section: 'flows',
    code: { destroyRegion: 'store/controller/replica-commands.ts' },
    place: { kind: 'drop', target: 'job-stores', steps: ['check-drop'] },
  },
  {
    id: 'majority',
    section: 'flows',
    code: {
      'ReplicaDeletions.settle': 'coordinator/model/replica-deletions.ts',
      awaitDeletion: 'client/regions/region-deletions.ts',
    },
    place: { kind: 'drop', target: 'job-coordinator', steps: ['count-deletion', 'count-majority'] },
  },
  {
    id: 'serverMeta',
    section: 'metadata',
    code: { StoreServerMeta: 'store/meta/store-meta-manager.ts' },
    place: { kind: 'inside', part: 'serverMeta' },
  },
  {
    id: 'regionMeta',
    section: 'metadata',
    code: { StoreRegionMeta: 'store/meta/store-region-meta.ts', StoreHeartbeat: 'store/heartbeat/store-heartbeat.ts' },
    place: { kind: 'inside', part: 'regionMeta' },
  },
  {
    id: 'savedRecord',
    section: 'metadata',
    code: {
      'StoreRegionMeta.updateState': 'store/meta/store-region-meta.ts',
      storeMetaKey: 'store/meta/meta-storage.ts',
      replicaMessage: 'store/meta/replica-record.ts',
    },
    place: { kind: 'record', target: 'saved-record' },
  },
  {
    id: 'recordEpoch',
    section: 'metadata',
    code: { withState: 'store/meta/changed-replica.ts' },
    place: { kind: 'record', target: 'record-epochs' },
  },
  {
    id: 'metaManager',
    section: 'metadata',
    code: { StoreMetaManager: 'store/meta/store-meta-manager.ts' },
    place: { kind: 'inside', part: 'meta' },
  },
]

/** All statements, numbered from 1. */
export const designStatements: readonly DesignStatement[] = statements.map((statement, index) => ({
  ...statement,
  number: index + 1,
}))
