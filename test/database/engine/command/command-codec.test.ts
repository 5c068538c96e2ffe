import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { KeyValue } from '#base/bytes/bytes'
import { decodeCommand, encodeCommand } from '#database/engine/command/command-codec'
import { encodeKey, encodeValue, encodeVersionKey } from '#database/engine/mvcc/version-codec'
import type { WriteDatum } from '#database/engine/write-data'
import { timestampAt } from '#database/model/keys/timestamp'
import { CmdType, RaftCmdRequestSchema } from '#proto/dingodb/raft_pb'

const bytes = fc.uint8Array({ maxLength: 200 })
const entries = fc.array(fc.record({ key: bytes, value: bytes }), { maxLength: 4 })
const expiresAtMs = fc.option(fc.integer({ min: 1, max: 2 ** 50 }), { nil: undefined })
const safePoint = fc.bigInt({ min: 1n, max: 2n ** 63n - 1n })
const datum: fc.Arbitrary<WriteDatum> = fc.oneof(
  fc.record({ kind: fc.constant('put' as const), entries, expiresAtMs }),
  fc.record({ kind: fc.constant('put-if-absent' as const), entries, isAtomic: fc.boolean(), expiresAtMs }),
  fc
    .record({ entries: fc.array(fc.tuple(bytes, bytes, bytes), { maxLength: 4 }), isAtomic: fc.boolean(), expiresAtMs })
    .map(({ entries: triples, ...rest }) => ({
      kind: 'compare-and-set' as const,
      entries: triples.map(([key, value]) => ({ key, value })),
      expectedValues: triples.map(([, , expected]) => expected),
      ...rest,
    })),
  fc.record({ kind: fc.constant('delete-batch' as const), keys: fc.array(bytes, { maxLength: 4 }) }),
  fc.record({
    kind: fc.constant('delete-range' as const),
    ranges: fc.array(fc.record({ start: bytes, end: bytes }), { maxLength: 3 }),
  }),
  fc.record({
    kind: fc.constant('delete-versions' as const),
    keys: fc.array(bytes, { maxLength: 4 }),
    safePoint,
    ranges: fc.array(fc.record({ start: bytes, end: bytes }), { maxLength: 3 }),
  }),
)
const source = fc.record({
  regionId: fc.integer({ min: 0, max: 2 ** 53 - 1 }),
  epoch: fc.record({ confVersion: fc.nat(), version: fc.nat() }),
  ts: fc.bigInt({ min: 0n, max: 2n ** 63n - 1n }),
  datum,
})

/** Returns the request of a write, or its two requests. */
function toRequests(one: WriteDatum, ts: bigint) {
  const cfName = 'default'
  const ttl = BigInt('expiresAtMs' in one ? (one.expiresAtMs ?? 0) : 0)
  const plain = (pairs: readonly KeyValue[]) => pairs.map(({ key, value }) => ({ key, value }))
  switch (one.kind) {
    case 'put': {
      const kvs = one.entries.map(({ key, value }) => ({
        key: encodeVersionKey(key, ts),
        value: encodeValue(value, one.expiresAtMs),
      }))
      return { cmdType: CmdType.PUT, ts, ttl, cmdBody: { case: 'put' as const, value: { cfName, kvs } } }
    }
    case 'put-if-absent': {
      const value = { cfName, kvs: plain(one.entries), isAtomic: one.isAtomic }
      return { cmdType: CmdType.PUTIFABSENT, ts, ttl, cmdBody: { case: 'putIfAbsent' as const, value } }
    }
    case 'compare-and-set': {
      const expectValues = [...one.expectedValues]
      const value = { cfName, kvs: plain(one.entries), expectValues, isAtomic: one.isAtomic }
      return { cmdType: CmdType.COMPAREANDSET, ts, ttl, cmdBody: { case: 'compareAndSet' as const, value } }
    }
    case 'delete-batch': {
      const value = { cfName, keys: [...one.keys] }
      return { cmdType: CmdType.DELETEBATCH, ts, ttl, cmdBody: { case: 'deleteBatch' as const, value } }
    }
    case 'delete-range': {
      const ranges = one.ranges.map((range) => ({
        startKey: encodeKey(range.start),
        endKey: encodeKey(range.end),
      }))
      return {
        cmdType: CmdType.DELETERANGE,
        ts,
        ttl,
        cmdBody: { case: 'deleteRange' as const, value: { cfName, ranges } },
      }
    }
    case 'delete-versions': {
      const multiCf = { deletesWithCf: [{ cfName: new TextEncoder().encode(cfName), keys: [...one.keys] }] }
      const value = { cmdBody: { case: 'multiCfPutAndDelete' as const, value: multiCf } }
      const ofKeys = { cmdType: CmdType.TXN, ts: one.safePoint, ttl, cmdBody: { case: 'txnRaftReq' as const, value } }
      const ranges = one.ranges.map(({ start, end }) => ({ startKey: start, endKey: end }))
      const cmdBody = { case: 'deleteRange' as const, value: { cfName, ranges } }
      return ranges.length === 0 ? ofKeys : [ofKeys, { ...ofKeys, cmdType: CmdType.DELETERANGE, cmdBody }]
    }
  }
}

describe('commands', () => {
  it('encodes and decodes commands like the generated code for RaftCmdRequest', () => {
    fc.assert(
      fc.property(source, ({ regionId, epoch, ts, datum: given }) => {
        const { confVersion, version } = epoch
        const message = create(RaftCmdRequestSchema, {
          header: {
            regionId: BigInt(regionId),
            epoch: { confVersion: BigInt(confVersion), version: BigInt(version) },
          },
          requests: [toRequests(given, ts)].flat(),
        })
        const encoded = encodeCommand({ regionId, epoch, ts, datum: given })
        expect(fromBinary(RaftCmdRequestSchema, encoded)).toEqual(message)
        const decoded = decodeCommand(encoded)
        expect(decoded).toEqual(decodeCommand(toBinary(RaftCmdRequestSchema, message)))
        expect(decoded).toMatchObject({ regionId, epoch })
        const [request, ...others] = decoded.requests
        expect(request).toMatchObject({ kind: given.kind, ts: 'safePoint' in given ? given.safePoint : ts })
        if (given.kind === 'compare-and-set' || given.kind === 'put-if-absent') expect(request).toMatchObject(given)
        if ('keys' in given) expect(request).toMatchObject({ keys: given.keys })
        const hasRanges = given.kind === 'delete-versions' && given.ranges.length > 0
        expect(others).toMatchObject(
          hasRanges ? [{ kind: 'delete-range', ts: given.safePoint, ranges: given.ranges }] : [],
        )
      }),
      { numRuns: 500 },
    )
  })

  it('decodes the decision time of a command, by default the time of its timestamp', () => {
    const keys = [Uint8Array.of(1)]
    const decode = (decidedAtMs?: number) =>
      decodeCommand(
        encodeCommand({
          regionId: 1,
          epoch: { confVersion: 1, version: 1 },
          ts: timestampAt(1_700_000_000_000),
          datum: { kind: 'delete-batch', keys, decidedAtMs },
        }),
      ).requests
    expect(decode(1_700_000_004_000)).toMatchObject([{ keys, decidedAtMs: 1_700_000_004_000 }])
    expect(decode()).toMatchObject([{ keys, decidedAtMs: 1_700_000_000_000 }])
  })

  it('refuses an unknown command and names it', () => {
    const message = create(RaftCmdRequestSchema, {
      requests: [{ cmdType: CmdType.DOCUMENT_ADD, cmdBody: { case: 'documentAdd', value: {} } }],
    })
    const decode = () => decodeCommand(toBinary(RaftCmdRequestSchema, message))
    expect(decode).toThrow(expect.objectContaining({ code: 'RAFT_STATE_MACHINE_FAILED' }))
    expect(decode).toThrow('DOCUMENT_ADD')
  })

  it('refuses a truncated command', () => {
    const encoded = encodeCommand({
      regionId: 1,
      epoch: { confVersion: 1, version: 1 },
      ts: 1n,
      datum: { kind: 'delete-batch', keys: [Uint8Array.of(1)] },
    })
    expect(() => decodeCommand(encoded.subarray(0, encoded.length - 1))).toThrow(
      expect.objectContaining({ code: 'RAFT_STATE_MACHINE_FAILED' }),
    )
  })
})
