import { expect, it } from 'vitest'
import { textOfBytes } from '#base/strings/visible-text'
import { encodeValue, encodeVersionKey } from '#database/engine/mvcc/version-codec'
import { bytesDatum, jsonDatum } from '#database/tracing/stage-data'
import type { StageDatum, StageEvent } from '#database/tracing/stage-event'
import { readableJsonOf } from '#renderer/parts/debugger/variables/readable-data'
import { userKeyOf } from '#tools/stepping/common/transaction-rows'

const bytesOf = (text: string) => new TextEncoder().encode(text)
const key = Uint8Array.of(0x72, 0, 0, 0, 0, 0, 0, 3, 0xea, ...bytesOf('三体'))
const value = bytesOf('刘慈欣')
const stored = { key: encodeVersionKey(key, 7n), value: encodeValue(value, 1_000) }
const keyDatum = bytesDatum('key', 'key', stored.key)
/** Marks a value with its key, which a table with columns needs to decode it. */
const rows = { keyOf: userKeyOf, textOf: (ofKey = '', text: string) => `${userKeyOf(ofKey)}: ${text}` }

function shown(before: readonly StageDatum[], after: readonly StageDatum[] = [], family?: string): unknown[] {
  const stage = { before, after, cause: { parameters: { family } } } as unknown as StageEvent
  return [...before, ...after].map((datum): unknown =>
    JSON.parse(readableJsonOf(datum, stage, textOfBytes(key), rows) ?? 'null'),
  )
}

it('shows the key and the value that a raw engine reads or writes as text', () => {
  expect(shown([keyDatum], [bytesDatum('value', 'bytes', value)])).toEqual(['三体', '三体: 刘慈欣'])
  expect(shown([keyDatum, bytesDatum('value', 'bytes', stored.value)], [], 'default')).toEqual(['三体', '三体: 刘慈欣'])
})

it('does not show a lock as if it were the value of its row', () => {
  expect(shown([keyDatum, bytesDatum('value', 'bytes', value)], [], 'lock')).toEqual(['三体', null])
})

it.each([
  ['dingodb.pb.store.KvPutRequest', { key: textOfBytes(key), value: textOfBytes(value) }],
  ['storage-request', { key, value }],
  ['write-data', { key, value }],
  ['dingodb.pb.raft.RaftCmdRequest', { key: textOfBytes(stored.key), value: textOfBytes(stored.value) }],
  ['dingodb.pb.raft.RaftCmdRequest', { key: textOfBytes(key), value: textOfBytes(value) }],
  ['write-batch', stored],
])('shows the pairs in %s as text', (type, pair) => {
  expect(shown([jsonDatum('data', type, [pair])])).toEqual([[{ key: '三体', value: '三体: 刘慈欣' }]])
})
