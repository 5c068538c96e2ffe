import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { partitionKey } from '../database/coordinator/support/requests'
import { checkRecording } from './cli'
import { replayCoordinatorCalls } from './coordinator-replay'
import { readCalls } from './recorded-calls'
import { defaultDirectory } from './recorded-tables'
import { Report } from './report'

const base64 = (bytes: Uint8Array | string) => Buffer.from(bytes).toString('base64')

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dingo-recording-'))
})
afterEach(() => rm(directory, { recursive: true }))

/** Calls of StoreService, unless the method has a service. */
async function checkCalls(...calls: ReadonlyArray<readonly [method: string, request: object, answer: object | null]>) {
  const lines = calls.map(([name, request, answer], index) => {
    const [method, service = 'store.StoreService'] = name.split(' of ')
    return JSON.stringify({ statement: 'SELECT', no: index + 1, service, method, request, answer })
  })
  await writeFile(join(directory, 'calls.jsonl'), lines.join('\n'))
  return checkRecording(directory)
}

it('finds the expected values and answers in everything that the SQL layer wrote and called', async () => {
  const { differences, checked, notReplayed } = await checkRecording(defaultDirectory)
  expect(differences).toEqual(new Map())
  expect([...checked.keys()]).toHaveLength(6)
  // The client was killed.
  expect(notReplayed).toEqual(new Map([['TxnCommit without an answer', 2]]))
})

it('answers the recorded calls to coordinators also when the leader changes in the middle', async () => {
  const report = new Report()
  await replayCoordinatorCalls(readCalls(defaultDirectory, report), report, { changesLeader: true })
  expect(report.differences).toEqual(new Map())
})

const PREFIX = partitionKey(1523, 't')
const [first, second, third] = [1, 2, 3].map((id) => ({
  key: base64(Uint8Array.of(...PREFIX, id)),
  value: base64(`row ${id}`),
}))
const range = { range: { start_key: base64(PREFIX), end_key: base64(PREFIX) }, with_start: true, with_end: true }
const context = { isolation_level: 'SnapshotIsolation' }
const insert = (row: object, startTs: number) => {
  const request = { mutations: [{ op: 'Put', ...row }], start_ts: startTs, lock_ttl: 9, txn_size: 1, try_one_pc: true }
  return ['TxnPrewrite', { ...request, primary_lock: first?.key }, { one_pc_commit_ts: startTs + 1 }] as const
}

it('loads rows that a recorded call reads but none writes', async () => {
  const scan = { context, range, limit: 40_960, start_ts: 20 }
  const report = await checkCalls(insert(first ?? {}, 10), [
    'TxnScan',
    { ...scan, unknown_field: 1 },
    { kvs: [first, second], unknown_field: 1 },
  ])
  expect(report).toMatchObject({ passed: 2, differences: new Map() })
})

it('counts the calls that it cannot replay', async () => {
  const report = await checkCalls(
    ['TxnCommit', { context, start_ts: 10, keys: [first?.key] }, null],
    ['TxnCommit', { context, start_ts: 10, keys: [first?.key] }, { error: { errcode: 'ERAFT_NOTLEADER' } }],
    ['TxnCommit', { context, start_ts: 10, commit_ts: 12, keys: [first?.key] }, { commit_ts: 12 }],
    ['VectorSearch of index.IndexService', {}, {}],
  )
  expect([...report.notReplayed.keys()]).toEqual([
    'TxnCommit without an answer',
    'TxnCommit refused with ERAFT_NOTLEADER',
    'VectorSearch',
    'TxnCommit after calls that were left out',
  ])
})

it('counts the calls that the sandbox refuses as not replayed, and never as passed', async () => {
  const report = await checkCalls(
    ['TxnScan', { context, range, limit: 9, start_ts: 40, coprocessor: { rel_expr: base64('t') } }, { kvs: [third] }],
    ['LeaseGrant of version.VersionService', { TTL: 5 }, { ID: 1, TTL: 5 }],
    ['ExecutorHeartbeat of coordinator.CoordinatorService', {}, {}],
  )
  expect(report).toMatchObject({ passed: 0, differences: new Map() })
  expect([...report.notReplayed.keys()]).toEqual(['LeaseGrant', 'ExecutorHeartbeat', 'TxnScan with a coprocessor'])
})

it('replays the calls for tables without transactions', async () => {
  const key = base64('r\0\0\0\0\0\0\0\u0009a')
  const prefix = base64('r\0\0\0\0\0\0\0\u0009')
  const both = { range: { start_key: prefix, end_key: prefix }, with_start: true, with_end: true }
  const other = { key: base64('r\0\0\0\0\0\0\0\u0009b'), value: base64('other') }
  const report = await checkCalls(
    ['KvPutIfAbsent', { kv: { key, value: base64('old') } }, { key_state: true }],
    [
      'KvBatchCompareAndSet',
      { kvs: [{ key, value: base64('new') }], expect_values: [base64('old')] },
      { key_states: [true] },
    ],
    ['KvScanBegin', { range: both }, { scan_id: base64('recorded') }],
    [
      'KvScanContinue',
      { scan_id: base64('recorded'), max_fetch_cnt: 9 },
      { kvs: [{ key, value: base64('new') }, other] },
    ],
    ['KvScanRelease', { scan_id: base64('recorded') }, {}],
    ['KvBatchDelete', { keys: [key] }, { key_states: [true] }],
    ['KvGet', { key }, {}],
  )
  expect(report).toMatchObject({ passed: 7, differences: new Map() })
})

it('replays calls for regions and auto-increment columns', async () => {
  const coordinator = 'coordinator.CoordinatorService'
  const meta = 'meta.MetaService'
  const table = { table_id: { entity_id: 1200 } }
  const keys = { start_key: base64(partitionKey(1523)), end_key: base64(partitionKey(1524)) }
  const report = await checkCalls(
    [
      `ScanRegions of ${coordinator}`,
      { key: keys.start_key, range_end: keys.end_key },
      { regions: [{ region_id: 1071, range: keys, voters: [{}, {}, {}] }] },
    ],
    [`DropRegion of ${coordinator}`, { region_id: 1071 }, {}],
    [`CreateAutoIncrement of ${meta}`, { ...table, start_id: 1 }, {}],
    [
      `GenerateAutoIncrement of ${meta}`,
      { ...table, count: 10_000, auto_increment_increment: 1, auto_increment_offset: 1 },
      { start_id: 1, end_id: 10_001 },
    ],
    [
      `GenerateAutoIncrement of ${meta}`,
      { ...table, count: 10_000, auto_increment_increment: 1, auto_increment_offset: 1 },
      { start_id: 20_001, end_id: 30_001 },
    ],
    [`DeleteAutoIncrement of ${meta}`, table, {}],
    [`GetRegionMap of ${coordinator}`, {}, {}],
  )
  expect(report).toMatchObject({ passed: 6, differences: new Map(), notReplayed: new Map([['GetRegionMap', 1]]) })
})

it('names the first difference of each statement', async () => {
  const read = { context, keys: [first?.key], start_ts: 20 }
  const report = await checkCalls(insert(first ?? {}, 10), [
    'TxnBatchGet',
    read,
    { kvs: [{ ...first, value: 'AAAA' }] },
  ])
  const difference = `2 TxnBatchGet: kvs.0.value: expected "AAAA", found "${first?.value ?? ''}"`
  expect(report).toMatchObject({ passed: 1, differences: new Map([['SELECT', [difference]]]) })
})

it('reports damaged and missing files', async () => {
  await writeFile(join(directory, 'calls.jsonl'), '{"statement":\n')
  await writeFile(join(directory, 'rows.tsv'), 'table\tkey\tvalue\trow\nT\t74\t00\t[1]\n')
  const { differences } = await checkRecording(directory)
  expect(differences).toEqual(
    new Map([
      ['tables.json', ['The file is missing. It describes the columns of all rows.']],
      ['calls.jsonl', [expect.stringMatching(/^line 1: /)]],
    ]),
  )
})
