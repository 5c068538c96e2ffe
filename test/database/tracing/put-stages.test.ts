import { fromBinary } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { encodeKey } from '#database/engine/mvcc/version-codec'
import type { RequestCheckResult } from '#database/store/service/service-trace'
import { putStages, type OperationName } from '#database/tracing/common/stages'
import { Errno } from '#proto/dingodb/error_pb'
import { RaftCmdRequestSchema } from '#proto/dingodb/raft_pb'
import { KvPutRequestSchema, KvPutResponseSchema, StoreService } from '#proto/dingodb/store_pb'
import { keyOf } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { expectKnownStages, stageOf, stagesOf } from './known-stages'

const cluster = await SteppedCluster.withRegion()

describe('stages of operations in a cluster of three stores', () => {
  it('a put has all its stages in order, with their data, on the leader and the followers', async () => {
    const traceId = cluster.newTraceId()
    await cluster.run(cluster.putAtLeader(traceId, 'put'))
    const trace = await cluster.traceWith(traceId, 'rawEngine.write', 3)
    const { leaderId, followers } = cluster
    const onLeader = stagesOf(trace, leaderId).filter((stage) => stage !== 'raft.send')
    expect(onLeader).toEqual([
      'service.validate',
      'storage.kvPut',
      'engine.asyncWrite',
      'raftManager.route',
      'raftNode.propose',
      'log.append',
      'log.sync',
      'raftNode.commit',
      'raft.announceCommit',
      'raft.announceCommit',
      'stateMachine.onApply',
      'rawEngine.write',
      'closure.run',
      'storage.writeCallback',
      'service.respond',
    ])
    expect(followers).toHaveLength(2)
    for (const nodeId of followers) {
      expect(stagesOf(trace, nodeId)).toEqual([
        'raft.receive',
        'log.append',
        'log.sync',
        'raft.ack',
        'stateMachine.onApply',
        'rawEngine.write',
      ])
      expect(trace.stages.filter(({ stage, peerId }) => stage === 'raft.send' && peerId === nodeId)).toHaveLength(1)
    }
    expect(trace.stages.every(({ operation }) => operation === 'KvPut')).toBe(true)

    const validate = stageOf(trace, 'service.validate', leaderId)
    expect(fromBinary(KvPutRequestSchema, validate.before[0]!.bytes).kv?.key).toEqual(keyOf('put'))
    expect(JSON.parse(validate.after[0]!.json!)).toContainEqual(
      expect.objectContaining({ name: 'checkEpoch', result: 'passed' }),
    )
    const command = stageOf(trace, 'engine.asyncWrite', leaderId).after[0]!
    expect(command.type).toBe('dingodb.pb.raft.RaftCmdRequest')
    expect(fromBinary(RaftCmdRequestSchema, command.bytes).header?.regionId).toBe(BigInt(cluster.regionId))
    const response = stageOf(trace, 'service.respond', leaderId).after[0]!
    expect(fromBinary(KvPutResponseSchema, response.bytes).ts).toBeGreaterThan(0n)
    for (const nodeId of [leaderId, ...followers]) {
      const families = trace.stages.filter((each) => each.stage === 'rawEngine.columnFamily' && each.nodeId === nodeId)
      expect(families.map(({ cause }) => cause.parameters['family'])).toEqual(['default', 'meta'])
      const [key, value] = families[0]!.before
      const encoded = encodeKey(keyOf('put'))
      expect(key!.bytes.subarray(0, encoded.length)).toEqual(encoded)
      expect(new TextDecoder().decode(value!.bytes)).toContain('value of put')
    }
  })

  it('a get has all its stages and shows how the read was proven', async () => {
    const traceId = cluster.newTraceId()
    await cluster.put('first', 'value')
    const request = { context: await cluster.run(cluster.context()), key: keyOf('first') }
    const { value } = await cluster.run(cluster.leaderChannel.unary(StoreService.method.kvGet, request, { traceId }))
    expect(new TextDecoder().decode(value)).toBe('value')
    const trace = await cluster.traceWith(traceId, 'service.respond', 1)
    expect(stagesOf(trace, cluster.leaderId)).toEqual([
      'service.validate',
      'storage.kvGet',
      'engine.newReader',
      'rawEngine.get',
      'service.respond',
    ])
    const proof = stageOf(trace, 'engine.newReader', cluster.leaderId)
    expect(proof.cause.id).toBe('causes.engine.newReader.lease')
    // The leader has a lease only while its followers answer.
    expect(['"lease"', '"quorum"']).toContain(proof.after[0]?.json)
    expect(new TextDecoder().decode(stageOf(trace, 'rawEngine.get', cluster.leaderId).after[0]!.bytes)).toBe('value')
  })

  it('every other write has the stages of a put', async () => {
    const { method } = StoreService
    const context = await cluster.run(cluster.context())
    const kv = { key: keyOf('write'), value: new Uint8Array([1]) }
    const range = { range: { startKey: keyOf('a'), endKey: keyOf('b') }, withStart: true, withEnd: false }
    const calls: Array<readonly [OperationName, (traceId: string) => Promise<unknown>]> = [
      ['KvBatchPut', (traceId) => cluster.leaderChannel.unary(method.kvBatchPut, { context, kvs: [kv] }, { traceId })],
      ['KvPutIfAbsent', (traceId) => cluster.leaderChannel.unary(method.kvPutIfAbsent, { context, kv }, { traceId })],
      [
        'KvBatchPutIfAbsent',
        (traceId) => cluster.leaderChannel.unary(method.kvBatchPutIfAbsent, { context, kvs: [kv] }, { traceId }),
      ],
      [
        'KvCompareAndSet',
        (traceId) =>
          cluster.leaderChannel.unary(method.kvCompareAndSet, { context, kv, expectValue: kv.value }, { traceId }),
      ],
      [
        'KvBatchCompareAndSet',
        (traceId) =>
          cluster.leaderChannel.unary(
            method.kvBatchCompareAndSet,
            { context, kvs: [kv], expectValues: [kv.value] },
            { traceId },
          ),
      ],
      [
        'KvBatchDelete',
        (traceId) => cluster.leaderChannel.unary(method.kvBatchDelete, { context, keys: [kv.key] }, { traceId }),
      ],
      [
        'KvDeleteRange',
        (traceId) => cluster.leaderChannel.unary(method.kvDeleteRange, { context, range }, { traceId }),
      ],
    ]
    for (const [operation, call] of calls) {
      const traceId = cluster.newTraceId()
      await cluster.run(call(traceId))
      const trace = await cluster.traceWith(traceId, 'rawEngine.write', 3)
      expect(trace.summary.operation).toBe(operation)
      expectKnownStages(trace.stages)
      const stages = new Set(trace.stages.map(({ stage }) => stage))
      const onTheWay = putStages.filter((stage) => !stage.startsWith('client.'))
      expect(
        onTheWay.filter((stage) => !stages.has(stage)),
        operation,
      ).toEqual([])
    }
  })

  it('a trace shows which check refused a request', async () => {
    const traceId = cluster.newTraceId()
    const request = {
      context: await cluster.run(cluster.context()),
      kv: { key: new TextEncoder().encode('x'), value: new Uint8Array(0) },
    }
    const { error } = await cluster.run(cluster.leaderChannel.unary(StoreService.method.kvPut, request, { traceId }))
    expect(error?.errcode).toBe(Errno.EKEY_OUT_OF_RANGE)
    const trace = await cluster.traceWith(traceId, 'service.respond', 1)
    const validate = stageOf(trace, 'service.validate', cluster.leaderId)
    const checks = JSON.parse(validate.after[0]!.json!) as RequestCheckResult[]
    expect(checks.find(({ result }) => result === 'refused')?.name).toBe('checkKeyInRange')
    expect(checks.at(-1)).toMatchObject({ name: 'checkWritable', result: 'not reached' })
    expect(validate.error?.message).toMatch(/\bx is not in region/)
    expect(stagesOf(trace, cluster.leaderId)).toEqual(['service.validate', 'service.respond'])
    expect(stageOf(trace, 'service.respond', cluster.leaderId).error).toEqual(validate.error)
    expect(trace.summary).toMatchObject({ state: 'failed', error: validate.error })
  })

  it('untraced requests have no stages', async () => {
    const before = cluster.controller.state.traces.length
    await cluster.put('untraced', 'x')
    const traceId = cluster.newTraceId()
    await cluster.run(cluster.putAtLeader(traceId, 'traced'))
    await cluster.traceWith(traceId, 'rawEngine.write', 3)
    expect(cluster.controller.state.traces).toHaveLength(before + 1)
  })
})
