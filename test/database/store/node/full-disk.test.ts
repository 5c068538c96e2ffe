import { afterEach, expect, test } from 'vitest'
import type { ActiveDiskFault } from '#base/env/simulated'
import type { EngineContext } from '#database/engine/engine-context'
import type { ShortageCode } from '#database/raw-engines/native-errors'
import { dingoErrorHints, errnoOf } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { regionsInLog } from '#test/database/raft/log/support/regions-in-log'
import { createCommand, definition, deleteCommand, rangeOf } from '../support/region-messages'
import { newRaftStores, type RaftStore } from './support/raft-stores'

let stores = newRaftStores()

afterEach(() => {
  for (const node of stores.simulation.nodes) node.kill()
  stores = newRaftStores()
})

const bytes = (text: string) => new TextEncoder().encode(text)
const context: EngineContext = { regionId: 1, epoch: { confVersion: 1, version: 1 } }
const keyOf = (name: string) => new Uint8Array([...rangeOf(1).startKey, ...bytes(name)])

/** The result of a put: OK or an error code. */
async function put({ engine }: RaftStore, name: string): Promise<Errno> {
  const entries = [{ key: keyOf(name), value: bytes(name) }]
  return stores.settle(
    engine.asyncWrite(context, { kind: 'put', entries }).then(
      () => Errno.OK,
      (thrown: unknown) => errnoOf(thrown) ?? Errno.EINTERNAL,
    ),
  )
}

async function localValue({ engine }: RaftStore, name: string): Promise<Uint8Array | undefined> {
  return (await engine.newReader({ ...context, readMode: 'local' })).kvGet(keyOf(name))
}

const leads = ({ node, storeId }: RaftStore): boolean => node.regions.find(1)?.leaderStoreId === storeId
const stateOf = ({ engine }: RaftStore) => engine.status(1)?.raftState

/** Makes the store's disk full. */
function fillDisk({ storeId }: RaftStore, path = '/', code: ShortageCode = 'DISK_FULL'): ActiveDiskFault {
  const { faults } = stores.simulation.node(String(storeId)).disk
  return faults.add({ fault: { kind: 'fail', code }, operations: ['write'], path })
}

test('a leader with a full disk reports it, redirects to its successor, and it recovers when there is space', async () => {
  const { all, startOne, stopOne, until } = stores
  const running = await all((storeId) => startOne(storeId))
  const [first, second, third] = running as [RaftStore, RaftStore, RaftStore]
  for (const { node } of running) await node.controller.submit([createCommand(1)])
  await until(() => leads(first))
  expect(await put(first, 'before')).toBe(Errno.OK)

  const full = fillDisk(first)
  // The followers may have the entry, so the outcome is unknown.
  expect(await put(first, 'at the edge')).toBe(Errno.ERAFT_COMMITLOG)
  expect(await put(first, 'refused')).toBe(Errno.ESYSTEM_DISK_CAPACITY_FULL)
  await until(() => leads(second) || leads(third))
  const next = leads(second) ? second : third
  expect(await put(next, 'meanwhile')).toBe(Errno.OK)
  await stores.simulation.clock.advance(10_000)
  const redirected = first.engine.asyncWrite(context, {
    kind: 'put',
    entries: [{ key: keyOf('refused'), value: bytes('x') }],
  })
  const refusals = [redirected, first.engine.newReader(context)].map((call) => call.catch((thrown: unknown) => thrown))
  for (const refusal of await stores.settle(Promise.all(refusals)))
    expect([errnoOf(refusal), dingoErrorHints(refusal).storeId]).toEqual([Errno.ERAFT_NOTLEADER, next.storeId])

  full.remove()
  await until(() => first.engine.status(1)?.appliedIndex === next.engine.status(1)?.lastIndex && leads(next))
  for (const name of ['before', 'meanwhile']) expect(await localValue(first, name)).toEqual(bytes(name))
  expect(await localValue(first, 'refused')).toBeUndefined()
  expect(await localValue(first, 'at the edge')).toEqual(await localValue(next, 'at the edge'))
  expect(running.flatMap(({ failures }) => failures)).toEqual([])
  // Only one warning, despite many attempts.
  expect(first.warnings).toMatchObject([{ code: 'RAFT_LOG_FAILED', cause: { code: 'DISK_FULL' } }])
  for (const store of running) await stopOne(store)
})

test.each([
  ['DISK_FULL', Errno.ESYSTEM_DISK_CAPACITY_FULL],
  ['DISK_OPEN_FILE_LIMIT', Errno.EREGION_UNAVAILABLE],
] as const)('the only replica of a region leads again when %s is over', async (code, errno) => {
  const { startOne, stopOne, until } = stores
  const store = await startOne(20001)
  await store.node.controller.submit([createCommand(1, definition(1, { peers: [20001] }))])
  await until(() => leads(store))
  expect(await put(store, 'before')).toBe(Errno.OK)
  const full = fillDisk(store, '/', code)
  expect(await put(store, 'at the edge')).toBe(Errno.ERAFT_COMMITLOG)
  await stores.simulation.clock.advance(100_000)
  expect(await put(store, 'refused')).toBe(errno)
  full.remove()
  await until(() => leads(store))
  expect(await put(store, 'after')).toBe(Errno.OK)
  for (const name of ['before', 'after']) expect(await localValue(store, name)).toEqual(bytes(name))
  expect(store.failures).toEqual([])
  await stopOne(store)
})

test('a region that cannot start because the disk is full starts later', async () => {
  const { simulation, startOne, stopOne, until } = stores
  const before = await startOne(20001)
  await before.node.controller.submit([createCommand(1, definition(1, { peers: [20001] }))])
  await until(() => leads(before))
  expect(await put(before, 'before')).toBe(Errno.OK)
  // After an orderly end, it would only read.
  simulation.node('20001').kill()
  simulation.node('20001').start()
  const { faults } = simulation.node('20001').disk
  const full = faults.add({
    fault: { kind: 'fail', code: 'DISK_FULL' },
    operations: ['write', 'create'],
    path: '/store/raft',
  })
  const store = await startOne(20001)
  expect(stateOf(store)).toBeUndefined()
  full.remove()
  await until(() => leads(store))
  expect(await localValue(store, 'before')).toEqual(bytes('before'))
  expect(store.failures).toEqual([])
  await stopOne(store)
})

test('a region whose replica waits for disk space can be deleted', async () => {
  const { simulation, startOne, stopOne, until } = stores
  const store = await startOne(20001)
  await store.node.controller.submit([createCommand(1, definition(1, { peers: [20001] }))])
  await until(() => leads(store))
  // Only the data's disk is full; otherwise the command could not be stored and would be refused.
  const full = fillDisk(store, '/store')
  expect(await put(store, 'at the edge')).toBe(Errno.ERAFT_COMMITLOG)
  await simulation.clock.advance(5_000)
  await store.node.controller.submit([deleteCommand(1)])
  await simulation.clock.advance(60_000)
  expect(store.node.controller.pending).toHaveLength(1)
  full.remove()
  await until(() => store.node.controller.pending.length === 0)
  expect(store.node.regions.list()).toEqual([])
  expect([...store.manager.nodes]).toEqual([])
  expect(await regionsInLog(simulation.node('20001').disk)).toEqual([])
  expect(store.failures).toEqual([])
  await stopOne(store)
  expect(simulation.clock.pendingCount).toBe(0)
})

test('a store refuses to create a region when its process is about to run out of descriptors', async () => {
  const openFiles = { count: 250, limit: 256 }
  const env = { ...stores.simulation.node('20001').env, openFiles: () => openFiles }
  const store = await stores.startOne(20001, { env })
  const answers = await store.node.controller.submit([createCommand(1)])
  expect(answers).toMatchObject([{ refusal: { details: { count: 250, limit: 256 } } }])
  expect(store.node.regions.list()).toEqual([])
  openFiles.limit = 4096
  await store.node.controller.submit([createCommand(1)])
  await stores.until(() => store.node.regions.list().length === 1)
  await stores.stopOne(store)
})
