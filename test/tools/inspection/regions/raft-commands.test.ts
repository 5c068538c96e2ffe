import { create, toBinary } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { endOfPrefix } from '#base/bytes/bytes'
import { encodeCommand } from '#database/engine/command/command-codec'
import { encodeVersionKey, TIMESTAMP_BYTES } from '#database/engine/mvcc/version-codec'
import { CmdType, RaftCmdRequestSchema } from '#proto/dingodb/raft_pb'
import { NO_TABLES } from '#tools/inspection/keys/key-view'
import { decodeCommands } from '#tools/inspection/regions/raft-log'

it('describes the removal of old versions by the first key and the number of others', () => {
  const key = new TextEncoder().encode('wuser')
  const versions = [3n, 2n, 1n].map((ts) => encodeVersionKey(key, ts))
  const commands = [versions, []].flatMap((keys) => {
    const datum = { kind: 'delete-versions' as const, safePoint: 4n, keys, ranges: [] }
    const data = encodeCommand({ regionId: 1, epoch: { confVersion: 1, version: 1 }, ts: 9n, datum })
    return decodeCommands(data, NO_TABLES).commands
  })
  expect(commands).toEqual([
    { type: 'TXN', summary: expect.stringMatching(/^default: delete .*wuser.* \+2$/) as string },
    { type: 'TXN', summary: '' },
  ])
})

it("describes the ranges with which DingoDB removes a deleted row's versions", () => {
  const ranges = ['tann', 'tbob'].map((key) => {
    const startKey = encodeVersionKey(new TextEncoder().encode(key), 7n)
    return { startKey, endKey: endOfPrefix(startKey.subarray(0, -TIMESTAMP_BYTES)) ?? startKey }
  })
  const changes = {
    deleteRangesWithCf: [{ cfName: new TextEncoder().encode('write'), ranges }],
    deletesWithCf: [{ cfName: new TextEncoder().encode('data'), keys: [ranges[0]!.startKey] }],
  }
  const value = { cmdBody: { case: 'multiCfPutAndDelete', value: changes } } as const
  const request = create(RaftCmdRequestSchema, {
    requests: [{ cmdType: CmdType.TXN, cmdBody: { case: 'txnRaftReq', value } }],
  })
  const { commands, json } = decodeCommands(toBinary(RaftCmdRequestSchema, request), NO_TABLES, { withJson: true })
  expect(commands[0]?.summary).toMatch(/^write: delete from .*tann.* \+1, data: delete .*tann/)
  expect(json).toMatch(/delete_ranges_with_cf.*tann.*tbob/s)
})
