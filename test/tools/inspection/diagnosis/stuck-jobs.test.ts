import { create } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { jobOf } from '#database/rpc/messages/job'
import { storeOf } from '#database/rpc/messages/store'
import { StoreSchema, StoreState } from '#proto/dingodb/common_pb'
import { JobSchema, RegionCmdStatus, RegionCmdType } from '#proto/dingodb/coordinator_pb'
import { findStuckJobs } from '#tools/inspection/diagnosis/open-jobs'

const nowMs = Date.UTC(2027, 0, 5)
const { CMD_SPLIT, CMD_CHANGE_PEER, CMD_HOLD_VECTOR_INDEX, CMD_DELETE } = RegionCmdType
const newSplit = {
  type: CMD_SPLIT,
  minutes: 0,
  retryCount: 0,
  isSuccess: false,
  nextStep: 0n,
  isStoreDown: false,
  hasOwnNodes: false,
}

it.each<[string, 'failing' | 'overdue' | 'fine', Partial<typeof newSplit>]>([
  ['fails during an election', 'fine', { retryCount: 12 }],
  ['has failed 30 times', 'failing', { retryCount: 30 }],
  ['fails each time after the store has accepted it', 'failing', { retryCount: 30, isSuccess: true }],
  ['has got past its failures', 'fine', { retryCount: 30, isSuccess: true, nextStep: 1n }],
  ['has had one error for a minute on our nodes', 'failing', { retryCount: 1, minutes: 1, hasOwnNodes: true }],
  ['copies a replica for half an hour', 'fine', { type: CMD_CHANGE_PEER, minutes: 30 }],
  ['loads an index for half an hour', 'fine', { type: CMD_HOLD_VECTOR_INDEX, minutes: 30 }],
  ['copies a replica for an hour', 'overdue', { type: CMD_CHANGE_PEER, minutes: 60 }],
  ['is paused at a breakpoint for hours', 'fine', { minutes: 300, hasOwnNodes: true }],
  ['waits for a dead store', 'overdue', { type: CMD_CHANGE_PEER, minutes: 10, isStoreDown: true, hasOwnNodes: true }],
  ['fails because its store has just died', 'fine', { retryCount: 30, isStoreDown: true }],
  ['has no readable times', 'fine', { minutes: nowMs / 60_000 }],
  ['only deletes a replica on a dead store', 'fine', { type: CMD_DELETE, minutes: 300, isStoreDown: true }],
])('a job that %s is %s', (_what, expected, differences) => {
  const { type, minutes, retryCount, isSuccess, nextStep, isStoreDown, hasOwnNodes } = { ...newSplit, ...differences }
  const status = retryCount > 0 ? RegionCmdStatus.STATUS_FAIL : RegionCmdStatus.STATUS_NONE
  const operation = { storeId: 1n, retryCount, isSuccess, regionCmds: [{ regionId: 7n, regionCmdType: type, status }] }
  const job = jobOf(create(JobSchema, { nextStep, tasks: [{ storeOperations: [operation] }, {}] }))
  const atMs = nowMs - minutes * 60_000
  const state = isStoreDown ? StoreState.STORE_OFFLINE : StoreState.STORE_NORMAL
  const stores = [storeOf(create(StoreSchema, { id: 1n, state }))]
  const [stuck] = findStuckJobs([{ ...job, createdAtMs: atMs, updatedAtMs: atMs }], { stores, nowMs, hasOwnNodes })
  expect(stuck === undefined ? 'fine' : stuck.failure ? 'failing' : 'overdue').toBe(expected)
})
