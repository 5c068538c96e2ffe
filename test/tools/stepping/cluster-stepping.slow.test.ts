import { fromBinary } from '@bufbuild/protobuf'
import { beforeEach, describe, expect, it } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { getStages, putStages, type OperationName } from '#database/tracing/common/stages'
import { partStages } from '#database/tracing/common/trace-order'
import { KvPutRequestSchema } from '#proto/dingodb/store_pb'
import { expectKnownStages } from '#test/database/tracing/known-stages'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { getJson, keyOf, putJson } from '#test/support/raft-region'
import { keyspaceCalls, tableCalls } from '#test/support/screen-calls'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { deleteRequest, putRequest } from '#tools/stepping/common/composed-request'

let cluster: SteppedCluster
beforeEach(async () => {
  cluster = await SteppedCluster.withRegion()
})

const isPart = (stage: string) => partStages.some((part) => part === stage)
const summaryOf = (traceId: string) => cluster.controller.trace(traceId).summary
/** Traces a request to its end. */
async function trace(operation: OperationName, json: string): Promise<string> {
  const { traceId } = await cluster.stepping.run({ operation, json }, { step: false })
  await cluster.isOver(traceId)
  return traceId
}

describe('a traced put', () => {
  it('traces every stage of a put on all participating nodes, first and last on the client', async () => {
    const traceId = await cluster.tracePut('a', '1')
    const { stages } = await cluster.traceWith(traceId, 'rawEngine.write', 3)
    const { leaderId, followers } = cluster
    const names = (nodeId: number) => stages.filter((each) => each.nodeId === nodeId).map(({ stage }) => stage)
    expect(names(0)).toEqual(['client.kvPut', 'client.result'])
    expect(new Set(stages.map(({ stage }) => stage).filter((stage) => !isPart(stage)))).toEqual(new Set(putStages))
    expect(names(leaderId).filter((stage) => stage === 'raft.send')).toHaveLength(2)
    for (const follower of followers) {
      expect(names(follower).filter((stage) => !isPart(stage))).toEqual([
        'raft.receive',
        'log.append',
        'log.sync',
        'raft.ack',
        'stateMachine.onApply',
        'rawEngine.write',
      ])
    }
    expectKnownStages(stages)
    expect(summaryOf(traceId)).toMatchObject({ state: 'done', regionId: cluster.regionId, key: 'r-test--a' })
  })

  it('shows whether the client knows the region from the coordinators or its cache, and the bytes of the request', async () => {
    const first = await cluster.tracePut('a', 'one')
    await cluster.isOver(first)
    const second = await cluster.tracePut('a', 'two')
    await cluster.isOver(second)
    const routed = (traceId: string) =>
      cluster.controller.trace(traceId).stages.find(({ stage }) => stage === 'client.kvPut')
    expect(routed(first)?.cause.id).toBe('causes.client.routed.coordinators')
    expect(routed(second)?.cause.id).toBe('causes.client.routed.cache')
    const [request] = routed(second)?.before ?? []
    expect(request?.type).toBe('dingodb.pb.store.KvPutRequest')
    const { kv } = fromBinary(KvPutRequestSchema, request?.bytes ?? new Uint8Array())
    expect(kv).toMatchObject({ key: keyOf('a'), value: new TextEncoder().encode('two') })
  })

  it('keeps the time of expiry, however long it is paused at each stage', async () => {
    // A breakpoint pauses the append from which the checks learn of the leader's commit.
    cluster.stopChecks()
    const { clock } = cluster.env
    const expiresAtMs = clock.wallTimeMs() + 3_600_000
    const request = putRequest({ key: keyOf('a'), value: Uint8Array.of(1), timeToLiveMs: 3_600_000 })
    const { traceId } = await cluster.run(cluster.stepping.run({ ...request, expiresAtMs }, { step: true }))
    for (let pause = await cluster.nextStage(traceId); pause !== undefined; pause = await cluster.nextStage(traceId)) {
      await cluster.run(clock.sleep(2_000))
      await cluster.step(pause, 'over')
    }
    expect(await cluster.run(cluster.client.kv.versions(keyOf('a'), 1))).toMatchObject([{ expiresAtMs }])
  })

  it('steps through all stages of a put until it is done', async () => {
    const traceId = await cluster.tracePut('walked', '1', true)
    const walked: string[] = []
    for (let pause; (pause = await cluster.nextStage(traceId)) !== undefined; await cluster.step(pause, 'over')) {
      walked.push(pause.stage)
      expect(cluster.controller.state.isFrozen).toBe(true)
    }
    expect(walked.slice(0, 6)).toEqual(putStages.slice(0, 6))
    expect(walked.at(-1)).toBe('client.result')
    expect(walked).toContain('raftNode.commit')
    expect(walked.filter(isPart)).toEqual([])
    expect(cluster.controller.state.isFrozen).toBe(false)
    expect(await cluster.get('walked')).toBe('1')
  })

  it('steps from the response to the client, even if a follower applies the entry before the client has its answer', async () => {
    const { leaderId, leaderChannel, followers } = cluster
    for (const follower of followers) await cluster.host.faults.delayLink(leaderId, follower, 100, 'one-way')
    cluster.simulated.network.setLink(leaderChannel.address, 'host', { delayMs: 1_000 })
    const traceId = await cluster.tracePut('late', '1', true)
    await cluster.step(await cluster.nextPause(traceId), 'to-response')
    await cluster.step(await cluster.nextPause(traceId), 'over')
    expect(await cluster.nextPause(traceId)).toMatchObject({ stage: 'client.result', nodeId: 0 })
  })

  it('reports an unknown outcome when the leader is killed while a put is paused', async () => {
    const { leaderId } = cluster
    const traceId = await cluster.tracePut('lost', '1', true)
    await cluster.step(await cluster.nextPause(traceId), 'to-commit')
    expect(await cluster.nextPause(traceId)).toMatchObject({ stage: 'raftNode.commit', nodeId: leaderId })
    await cluster.host.killNode(leaderId)
    await cluster.isOver(traceId)
    expect(summaryOf(traceId)).toMatchObject({ state: 'unknown', error: { code: 'CLIENT_OUTCOME_UNKNOWN' } })
    expect(cluster.controller.state).toMatchObject({ pauses: [], isFrozen: false })
    const result = cluster.controller.trace(traceId).stages.find(({ stage }) => stage === 'client.result')
    expect(result?.cause.id).toBe('causes.client.unknown')
  })
})

describe('a traced get', () => {
  it('traces the stages of a get', async () => {
    await cluster.put('a', '1')
    const traceId = await trace('KvGet', getJson('a'))
    const { stages } = await cluster.traceWith(traceId, 'service.respond', 1)
    expect(stages.map(({ stage }) => stage)).toEqual([...getStages])
    expectKnownStages(stages)
  })
})

describe('composed requests', () => {
  it('retries a composed request with the right epoch after the region has rejected another one', async () => {
    const put = JSON.parse(putJson('stale', '1')) as object
    const json = JSON.stringify({ ...put, context: { regionEpoch: { confVersion: '1', version: '99' } } })
    const traceId = await trace('KvPut', json)
    expect(summaryOf(traceId).state).toBe('done')
    const { stages } = await cluster.traceWith(traceId, 'service.validate', 2)
    const routed = stages.filter(({ stage }) => stage === 'client.kvPut')
    expect(routed.map(({ cause }) => cause.id)).toEqual([
      'causes.client.routed.coordinators',
      'causes.client.routed.again',
    ])
    const [refused, taken] = stages.filter(({ stage }) => stage === 'service.validate')
    expect([refused?.error?.message, taken?.error]).toEqual([expect.stringContaining('epoch'), undefined])
  })

  it.each([
    ['invalid JSON', 'KvPut', '{', 'Invalid JSON for KvPutRequest'],
    ['another message', 'KvPut', '{"key":"YQ=="}', 'Invalid JSON for KvPutRequest'],
    ['no key', 'KvPut', '{}', 'needs at least one key'],
    ['an empty key', 'KvBatchGet', '{"keys":["YQ==",""]}', 'needs at least one key'],
    ['a method that is not for regions', 'CreateRegion', '{}', 'cannot be called this way'],
  ] as const)('rejects an invalid composed request with a message: %s', async (_what, operation, json, sentence) => {
    await expect(cluster.stepping.run({ operation, json }, { step: false })).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringContaining(sentence) as string,
    })
    expect(cluster.controller.state.traces).toEqual([])
  })

  it('rejects a composed request for keys of several regions before it is sent', async () => {
    const keys = [keyOf('a'), Uint8Array.of(0x72, 0xff, 1, 1, 1, 1, 1, 1)]
    const json = JSON.stringify({ keys: keys.map((key) => Buffer.from(key).toString('base64')) })
    const traceId = await trace('KvBatchDelete', json)
    expect(summaryOf(traceId)).toMatchObject({ state: 'failed', error: { code: 'INVALID_ARGUMENT' } })
  })
})

describe('requests with values of the user', () => {
  const encode = (text: string) => new TextEncoder().encode(text)
  async function bank() {
    const { client } = cluster
    await cluster.run(client.tables.create({ name: 'bank', namespace: 'x' }))
    const keys = client.tables.keys(await cluster.run(client.tables.get('bank')))
    const key = (name: string) => keys.encode(encode(name))
    for (const [name, value] of Object.entries({ anna: '100', ben: '50', cleo: 'blue' })) {
      await cluster.run(client.transactions.run((each) => each.put(key(name), encode(value))))
    }
    return {
      key,
      async read(name: string) {
        const value = await cluster.run(client.transactions.run((each) => each.get(key(name))))
        return value && new TextDecoder().decode(value)
      },
      async transfer(from: string, to: string) {
        const { traceId } = await cluster.run(cluster.stepping.transfer({ amount: 30, from: key(from), to: key(to) }))
        await cluster.nextPause(traceId)
        await cluster.run(cluster.controller.continueAll())
        await cluster.isOver(traceId)
        return summaryOf(traceId)
      },
    }
  }

  it('transfers only between two rows that hold numbers', async () => {
    const accounts = await bank()
    expect(await accounts.transfer('anna', 'ben')).toMatchObject({
      state: 'done',
      regionId: expect.any(Number) as number,
    })
    for (const to of ['cleo', 'missing']) {
      expect((await accounts.transfer('anna', to)).error?.message).toContain(`The row ${to} is missing, or its value`)
    }
    await expect(accounts.transfer('anna', 'anna')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    const plain = { amount: 1, from: accounts.key('anna'), to: keyOf('a') }
    await expect(cluster.stepping.transfer(plain)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect([await accounts.read('anna'), await accounts.read('ben')]).toEqual(['70', '80'])
  })

  it('deletes a row of a table with or without transactions', async () => {
    const accounts = await bank()
    await cluster.run(cluster.client.kv.put(keyOf('a'), encode('1')))
    for (const { operation, json } of [keyOf('a'), accounts.key('anna')].map(deleteRequest))
      await trace(operation, json)
    expect([await cluster.run(cluster.client.kv.get(keyOf('a'))), await accounts.read('anna')]).toEqual([
      undefined,
      undefined,
    ])
  })
})

describe('traced changes of tables', () => {
  it('creates and drops a table under trace, however long it is paused', async () => {
    await cluster.controller.addBreakpoint(
      newBreakpoint({ stage: 'coordinator.pushRegionCmd', operation: 'CreateTable' }),
    )
    const create = { operation: 'CreateTable' as const, json: '{"name":"traced","partitions":2}' }
    const { traceId } = await cluster.stepping.run(create, { step: false })
    for (let pause; (pause = await cluster.nextStage(traceId)) !== undefined; await cluster.step(pause, 'continue')) {
      expect(pause.stage).toBe('coordinator.pushRegionCmd')
    }
    expect(summaryOf(traceId)).toMatchObject({ operation: 'CreateTable', key: 'traced', state: 'done' })
    expectKnownStages((await cluster.traceWith(traceId, 'region.reportLeader', 2)).stages)
    const dropId = await trace('DropTable', '{"name":"traced"}')
    expectKnownStages((await cluster.traceWith(dropId, 'raft.closePeer', 6)).stages)
    await expect(cluster.run(cluster.client.tables.get('traced'))).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
  })

  it.each([
    ['{"name":""}', 'The field "name" of CreateTable is ""'],
    ['{"name":"t","partitions":0}', 'The field "partitions" of CreateTable is 0'],
  ])('rejects the invalid change of a table: %s', async (json, sentence) => {
    await expect(cluster.stepping.run({ operation: 'CreateTable', json }, { step: false })).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringContaining(sentence) as string,
    })
  })
})

describe('breakpoints', () => {
  it('does not let a put from the key screen time out while it is paused', async () => {
    await cluster.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    const reader = new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock)
    const keyspace = keyspaceCalls(reader, cluster.stepping)
    const key = { kind: 'raw', hex: bytesToHex(keyOf('a')) } as const
    const put = keyspace.put(key, Uint8Array.of(49), undefined)
    const paused = await cluster.nextPause()
    await cluster.simulated.simulation.clock.advance(60_000)
    await cluster.step(paused, 'continue')
    await cluster.run(put)
    expect(await cluster.get('a')).toBe('1')
  })

  it('does not let the creation or drop of a table time out while the nodes are paused', async () => {
    const { controller, env, stepping } = cluster
    const tables = tableCalls(new ClusterReader({ kind: 'local', client: cluster.client }, env.clock), stepping)
    const description = { name: 'people' }
    const lastJob = () => tables.jobs()[0]
    for (const stage of ['coordinator.validateTable', 'coordinator.validateDrop'] as const) {
      await controller.addBreakpoint(newBreakpoint({ stage }))
      if (stage === 'coordinator.validateTable') await cluster.run(tables.create(description))
      else await cluster.run(tables.drop((await cluster.run(cluster.client.tables.get('people'))).tableId))
      const paused = await cluster.nextPause()
      await cluster.simulated.simulation.clock.advance(60_000)
      await cluster.step(paused, 'continue')
      await cluster.until(() => lastJob()?.state !== 'running')
      expect(lastJob()).toMatchObject({ state: 'done', error: undefined })
    }
  })

  it('reports metrics in real time while the nodes are paused, so that rates stay true', async () => {
    await cluster.nextPause(await cluster.tracePut('a', '1', true))
    const store = cluster.host.nodes().find(({ nodeId }) => nodeId === cluster.leaderId)
    const readAtMs = async () =>
      (await cluster.run(cluster.client.inspection.node(store?.serverAddress ?? '').metrics())).readAtMs
    const before = await readAtMs()
    await cluster.simulated.simulation.clock.advance(2_000)
    expect((await readAtMs()) - before).toBeGreaterThanOrEqual(2_000)
  })

  it('lets time continue for its clients if it closes while the nodes are paused', async () => {
    const { stepping } = cluster
    await cluster.nextPause(await cluster.tracePut('a', '1', true))
    expect(stepping.nodeClock.isFrozen).toBe(true)
    await cluster.run(stepping.close())
    expect(stepping.nodeClock.isFrozen).toBe(false)
  })

  it('pauses requests only while a debugger is attached, and resumes them soon after it has left', async () => {
    await cluster.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    const traceId = await cluster.tracePut('a', '1')
    await cluster.nextPause(traceId)
    cluster.stopWatching()
    await cluster.isOver(traceId)
    expect(summaryOf(traceId).state).toBe('done')
    const unwatched = await cluster.tracePut('a', '2')
    await cluster.isOver(unwatched)
    expect(cluster.controller.trace(unwatched).stages.every(({ heldMs }) => heldMs === 0)).toBe(true)
  })
})

describe('memory of traces', () => {
  it('keeps the latest 200 traces', async () => {
    const traceIds: string[] = []
    for (let put = 0; put < 220; put++) traceIds.unshift(await trace('KvPut', putJson(String(put), '1')))
    expect(cluster.controller.state.traces.map(({ traceId }) => traceId)).toEqual(traceIds.slice(0, 200))
    expect(cluster.controller.state.traces.every(({ state }) => state === 'done')).toBe(true)
  })
})
