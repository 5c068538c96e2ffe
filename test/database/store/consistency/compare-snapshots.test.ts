import { create } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { messageOf } from '#database/rpc/messages/plain'
import { compareSnapshots, differsOnOneEngine } from '#database/store/consistency/compare-snapshots'
import { ComputeChecksumResponseSchema, RowDifferenceSchema } from '#proto/sandbox/consistency_pb'

it('stops reading when only one replica is left to compare', async () => {
  const readFamilies = new Set<string>()
  const outcome = await compareSnapshots([1, 2], ['data', 'lock', 'write'], async (storeId, { columnFamily }) => {
    readFamilies.add(columnFamily)
    if (storeId === 2) throw new Error('The disk is gone.')
    return create(ComputeChecksumResponseSchema)
  })
  expect(outcome).toMatchObject({ comparedStoreIds: [1], skipped: [{ storeId: 2 }], difference: undefined })
  expect([...readFamilies]).toEqual(['data'])
})

it.each([
  [['level', 'level', 'memory'], true],
  [['memory', 'level', 'level'], false],
])('suspects a restore if the first of %j differs: %s', (engines, expected) => {
  const replicas = engines.map((engine, position) => ({
    engine,
    ...(position > 0 && { version: { key: Uint8Array.of(1) } }),
  }))
  expect(differsOnOneEngine(messageOf(RowDifferenceSchema, { replicas }))).toBe(expected)
})
