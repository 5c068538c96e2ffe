import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { create, toBinary, type DescMessage, type DescMethod, type DescService } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import type { GuardContext } from '#database/rpc/read-conditions'
import { methodsByService } from '#database/rpc/reading-methods'
import { guardRequest } from '#database/rpc/request-guard'
import { ClusterRole } from '#proto/dingodb/common_pb'
import { DebugType } from '#proto/dingodb/debug_pb'
import { TsoOpType } from '#proto/dingodb/meta_pb'
import { IsolationLevel } from '#proto/dingodb/store_pb'
import { projectDirectory } from '#test/support/capabilities'

/** All methods of DingoDB as of April 2026, and whether they only read. */
const rows = readFileSync(join(import.meta.dirname, 'support', 'dingodb-methods.tsv'), 'utf8')
  .trimEnd()
  .split('\n')
  .slice(1)
  .map((line) => {
    const [method = '', kind = '', note = ''] = line.split('\t')
    return { method, kind: kind === 'costly' && note.startsWith('on request') ? 'on request' : kind }
  })

async function generatedMethods(): Promise<DescMethod[]> {
  const methods: DescMethod[] = []
  const directory = join(projectDirectory, 'src-main', 'database', 'rpc', 'generated')
  for (const name of readdirSync(directory, { encoding: 'utf8', recursive: true })) {
    if (!name.endsWith('_pb.js')) continue
    const file = (await import(pathToFileURL(join(directory, name)).href)) as Record<string, DescMessage | DescService>
    for (const each of Object.values(file)) if (each.kind === 'service') methods.push(...each.methods)
  }
  return methods
}
const described = await generatedMethods()
const nameOf = ({ parent, name }: DescMethod) => `${parent.typeName}.${name}`

const entryOf = (method: string) => {
  const dot = method.lastIndexOf('.')
  return { methods: methodsByService.get(method.slice(0, dot)), name: method.slice(dot + 1) }
}

describe('the request guard', () => {
  it('treats each method as its class demands', () => {
    for (const { method, kind } of rows) {
      const { methods, name } = entryOf(method)
      const isAllowed = (context?: GuardContext) => guardRequest(method, {}, context).isAllowed
      switch (kind) {
        case 'reads':
          expect(isAllowed(), method).toBe(true)
          break
        case 'reads-if':
          expect(methods?.readsIf?.[name], method).toBeTypeOf('function')
          break
        case 'on request':
          expect(methods?.onRequest?.[name], method).toBeTypeOf('function')
          expect(isAllowed(), method).toBe(false)
          break
        default:
          expect(isAllowed({ isRequested: true }), method).toBe(false)
      }
    }
  })

  it('allows nothing else that the protocol has, except watching replicas and engines', () => {
    expect(described.length).toBeGreaterThan(230)
    const known = new Set(rows.map(({ method }) => method))
    const others = described.filter((method) => !known.has(nameOf(method)))
    const allowed = others.filter((method) => {
      return guardRequest(nameOf(method), create(method.input), { isRequested: true }).isAllowed
    })
    expect(allowed.map(({ name }) => name)).toEqual(['WatchEngineCalls', 'GetReadPoint', 'GetScheduling'])
  })

  it('sends or refuses an empty request of each method, as its class demands', () => {
    for (const method of described) {
      const name = nameOf(method)
      const kind = rows.find((row) => row.method === name)?.kind
      const request = create(method.input)
      const decision = guardRequest(name, request)
      if (kind === 'reads') expect(decision, name).toEqual({ isAllowed: true, request })
      else if (kind === 'changes' || kind === 'costly') expect(decision.isAllowed, name).toBe(false)
    }
  })

  it('never sends calls that can crash a node, even after the user has allowed changes', () => {
    const context = { mayChange: true, isRequested: true, nodeRole: ClusterRole.STORE }
    const sent = described
      .filter(({ parent }) => ['NodeService', 'DebugService'].includes(parent.name))
      .filter((method) => !rows.some((row) => row.method === nameOf(method) && row.kind.startsWith('reads')))
      .filter((method) => guardRequest(nameOf(method), create(method.input), context).isAllowed)
    expect(sent.map(({ name }) => name)).toEqual(['Snapshot', 'TransferLeader', 'TriggerRebuildVectorIndex'])
  })

  it('rebuilds an index only after the user has allowed changes, and never sends that to a coordinator', () => {
    const isAllowed = (mayChange: boolean, nodeRole: ClusterRole | undefined) =>
      guardRequest('dingodb.pb.debug.DebugService.TriggerRebuildVectorIndex', {}, { mayChange, nodeRole }).isAllowed
    expect(isAllowed(true, ClusterRole.INDEX)).toBe(true)
    expect(isAllowed(false, ClusterRole.INDEX)).toBe(false)
    expect(isAllowed(true, ClusterRole.COORDINATOR)).toBe(false)
    expect(isAllowed(true, undefined)).toBe(false)
  })

  it('lets transactions take timestamps, but not change them, after the user has allowed changes', () => {
    const isAllowed = (opType: TsoOpType, mayChange: boolean) =>
      guardRequest('dingodb.pb.meta.MetaService.TsoService', { opType }, { mayChange }).isAllowed
    expect([isAllowed(TsoOpType.OP_GEN_TSO, true), isAllowed(TsoOpType.OP_GEN_TSO, false)]).toEqual([true, false])
    expect([TsoOpType.OP_RESET_TSO, TsoOpType.OP_UPDATE_TSO].some((type) => isAllowed(type, true))).toBe(false)
  })

  it('refuses methods and services of later versions', () => {
    for (const name of ['dingodb.pb.store.StoreService.KvGetV2', 'dingodb.pb.new.NewService.Get', 'constructor']) {
      expect(guardRequest(name, {}, { isRequested: true })).toMatchObject({
        isAllowed: false,
        reason: { parameters: { reason: { id: 'requestErrors.mayChange' } } },
      })
    }
  })
})

/** Undefined for messages of which our definitions only have the field that all requests share. */
const requestOf = (method: string): DescMessage | undefined => {
  const message = described.find((each) => nameOf(each) === `dingodb.pb.${method}`)?.input
  return message !== undefined && message.fields.length > 1 ? message : undefined
}

const newest = { context: { isolationLevel: IsolationLevel.ReadCommitted }, startTs: 1n }
const snapshot = (startTs: bigint) => ({ context: { isolationLevel: IsolationLevel.SnapshotIsolation }, startTs })
const MAX_TIMESTAMP = 9_223_372_036_854_775_807n
const store = { nodeRole: ClusterRole.STORE }
const bytes = (...values: number[]) => Uint8Array.from(values)

interface Case {
  readonly method: string
  readonly request: Record<string, unknown>
  readonly context?: GuardContext
  /** The request that is sent instead; undefined if the request is refused. */
  readonly sent: Record<string, unknown> | undefined
}

const allowed = (method: string, request: Record<string, unknown>, context?: GuardContext): Case => {
  return { method, request, ...(context && { context }), sent: request }
}
const refused = (method: string, request: Record<string, unknown>, context?: GuardContext): Case => {
  return { method, request, ...(context && { context }), sent: undefined }
}

const searchWith = (efSearch: number) => ({ parameter: { search: { case: 'hnsw', value: { efSearch } } } })

const transactions = ['store.StoreService', 'index.IndexService', 'document.DocumentService'].flatMap((service) => [
  ...['TxnGet', 'TxnBatchGet'].flatMap((name) => [
    allowed(`${service}.${name}`, newest),
    allowed(`${service}.${name}`, snapshot(100n), { currentTimestamp: 100n }),
    refused(`${service}.${name}`, snapshot(101n), { currentTimestamp: 100n }),
    refused(`${service}.${name}`, snapshot(1n)),
    refused(`${service}.${name}`, { ...newest, startTs: MAX_TIMESTAMP }),
    refused(`${service}.${name}`, { ...newest, startTs: -1n }, { currentTimestamp: 100n }),
    refused(`${service}.${name}`, {}),
  ]),
  {
    method: `${service}.TxnScan`,
    request: { ...newest, limit: 200, streamMeta: { limit: 5 } },
    sent: { ...newest, limit: 200, streamMeta: { limit: 5, close: true } },
  },
  // Locks count towards the limit as rows do, and collecting them resolves none.
  {
    method: `${service}.TxnScan`,
    request: { ...newest, limit: 200, enableLockCollection: true },
    sent: { ...newest, limit: 200, enableLockCollection: true, streamMeta: { close: true } },
  },
  refused(`${service}.TxnScan`, { ...newest, coprocessor: {} }),
  refused(`${service}.TxnScan`, snapshot(101n), { currentTimestamp: 100n }),
  {
    method: `${service}.TxnScanLock`,
    request: { limit: 10, maxTs: 5n },
    sent: { limit: 10, maxTs: MAX_TIMESTAMP, streamMeta: { close: true } },
  },
  refused(`${service}.TxnScanLock`, { limit: 0 }),
  allowed(`${service}.TxnDump`, { startKey: bytes(1), endKey: bytes(1, 0) }, { isRequested: true }),
  refused(`${service}.TxnDump`, { startKey: bytes(1), endKey: bytes(1, 0) }),
  refused(`${service}.TxnDump`, { startKey: bytes(1), endKey: bytes(2) }, { isRequested: true }),
  refused(`${service}.TxnDump`, { startKey: bytes(), endKey: bytes(0) }, { isRequested: true }),
])

const cases: readonly Case[] = [
  ...transactions,
  ...['KvScanBegin', 'KvScanBeginV2'].flatMap((name) => [
    allowed(`store.StoreService.${name}`, { maxFetchCnt: 10n }),
    refused(`store.StoreService.${name}`, { coprocessor: {} }),
  ]),
  ...['coordinator.CoordinatorService.Hello', 'version.VersionService.Hello'].flatMap((method) => [
    allowed(method, {}),
    refused(method, { getMemoryInfo: true }),
  ]),
  allowed('coordinator.CoordinatorService.GetJobList', { includeArchive: false }),
  allowed('coordinator.CoordinatorService.GetJobList', { includeArchive: true, archiveLimit: 10 }),
  refused('coordinator.CoordinatorService.GetJobList', { includeArchive: true }),
  allowed('meta.MetaService.TsoService', { opType: TsoOpType.OP_QUERY_TSO_INFO }),
  refused('meta.MetaService.TsoService', { opType: TsoOpType.OP_GEN_TSO, count: 1n }),
  refused('meta.MetaService.TsoService', {}),
  allowed('version.VersionService.KvRange', { limit: 1n }),
  refused('version.VersionService.KvRange', {}),
  ...[ClusterRole.STORE, ClusterRole.INDEX, ClusterRole.DOCUMENT].flatMap((nodeRole) => [
    allowed('node.NodeService.GetRegionInfo', { regionIds: [80_001n] }, { nodeRole }),
    allowed('node.NodeService.CheckVectorIndex', { vectorIndexId: 1n }, { nodeRole }),
    refused('node.NodeService.CheckVectorIndex', { needHoldIfAbsent: true }, { nodeRole }),
  ]),
  ...[ClusterRole.COORDINATOR, ClusterRole.ILLEGAL, undefined].flatMap((nodeRole) => [
    refused('node.NodeService.GetRegionInfo', { regionIds: [80_001n] }, { nodeRole }),
    refused('node.NodeService.CheckVectorIndex', { vectorIndexId: 1n }, { nodeRole }),
    refused('debug.DebugService.DumpRegion', { regionId: 1n, limit: 10n }, { nodeRole }),
  ]),
  allowed('debug.DebugService.Debug', { type: DebugType.STORE_REGION_METRICS }),
  refused('debug.DebugService.Debug', { type: DebugType.STORE_REGION_ACTUAL_METRICS }),
  allowed('debug.DebugService.Debug', { type: DebugType.STORE_REGION_ACTUAL_METRICS }, { isRequested: true }),
  refused('debug.DebugService.Snapshot', { regionId: 1n }, store),
  refused('debug.DebugService.Debug', { type: 999 }),
  allowed('debug.DebugService.DumpRegion', { regionId: 1n, offset: 10n, limit: 1_000n }, store),
  { method: 'debug.DebugService.DumpRegion', request: { limit: 5_000n }, context: store, sent: { limit: 1_000n } },
  refused('debug.DebugService.DumpRegion', { offset: 100_000n, limit: 10n }, store),
  refused('debug.DebugService.DumpRegion', { limit: 10n }, { nodeRole: ClusterRole.INDEX }),
  allowed('index.IndexService.VectorScanQuery', { maxScanCount: 10n }),
  refused('index.IndexService.VectorScanQuery', { useScalarFilter: true }),
  allowed('index.IndexService.VectorSearch', searchWith(0), { isRequested: true }),
  refused('index.IndexService.VectorSearch', searchWith(50), { isRequested: true }),
  allowed('index.IndexService.VectorSearch', searchWith(50), { isRequested: true, mayChange: true }),
]

describe('conditions of the request guard', () => {
  it.each(cases)('$method with $request and $context', ({ method, request, context, sent }) => {
    const decision = guardRequest(`dingodb.pb.${method}`, request, context)
    if (sent === undefined)
      expect(decision).toMatchObject({ isAllowed: false, reason: { id: 'requestErrors.notSent' } })
    else expect(decision).toEqual({ isAllowed: true, request: sent })
  })

  it('change requests so that they can still be encoded', () => {
    const changes = cases.filter(({ request, sent }) => sent !== undefined && sent !== request)
    for (const { method, request, context, sent } of changes) {
      const schema = requestOf(method)
      if (schema === undefined) continue
      const decision = guardRequest(`dingodb.pb.${method}`, create(schema, request), context)
      const encoded = decision.isAllowed && toBinary(schema, create(schema, decision.request))
      expect(encoded).toEqual(toBinary(schema, create(schema, sent)))
    }
    expect(changes.length).toBeGreaterThan(6)
  })

  it('are tried for every method that has one', () => {
    const tried = new Set(cases.map(({ method }) => `dingodb.pb.${method}`))
    const missing = rows.filter(({ method, kind }) => kind === 'reads-if' && !tried.has(method))
    expect(missing).toEqual([])
  })

  it('name the fields as the protocol does', () => {
    const unknown = cases.flatMap(({ method, request }) => {
      const fields = requestOf(method)?.fields
      if (fields === undefined) return []
      return Object.keys(request).filter((name) => !fields.some(({ localName }) => localName === name))
    })
    expect(unknown).toEqual([])
  })
})
