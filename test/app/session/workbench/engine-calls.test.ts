import { beforeEach, describe, expect, it } from 'vitest'
import type { SessionView } from '#app/session/session-view'
import { CallRecorder } from '#app/session/workbench/call-recorder'
import { EngineCalls } from '#app/session/workbench/engine-calls'
import type { WorkbenchView } from '#app/session/workbench/workbench-view'
import type { EngineOperation } from '#database/raw-engines/operations/operation'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { InspectionService } from '#proto/sandbox/inspection_pb'
import { TestCluster } from '#test/support/test-cluster'
import type { EngineCallView } from '#tools/inspection/engines/engine-call'
import type { RunResult } from '#tools/workbench/run-events'

let cluster: TestCluster
let storeId: number
let engineCalls: EngineCalls
let recorder: CallRecorder
let seen: EngineCallView[]
/** By the engine of the workbench. */
let replayed: string[]

const passed: RunResult = { findings: [], checks: 1, notes: [], skipped: undefined, tookMs: 1 }

beforeEach(async () => {
  cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  await cluster.createRegion()
  const { host, network, env } = cluster.simulated
  const viewOf = () => ({ phase: 'running', nodes: host.nodes() }) as unknown as SessionView
  const session = {
    get view() {
      return viewOf()
    },
  }
  const transport = network.transport('host')
  const openStream = (address: string) =>
    Promise.resolve(transport.openStream(address, InspectionService.method.watchEngineCalls, 1024 * 1024))
  storeId = host.nodes().find(({ role }) => role === 'store')?.nodeId ?? 0
  seen = []
  replayed = []
  engineCalls = new EngineCalls({
    reader: { clock: env.clock, catalogue: () => Promise.reject(new Error('none')) },
    host,
    openStream,
  })
  engineCalls.onCalls(({ calls }) => seen.push(...calls))
  recorder = new CallRecorder({
    session,
    openStream,
    workbench: {
      view: { engine: { title: 'mine.mjs' } } as WorkbenchView,
      replayFile: (text) => {
        replayed.push(text)
        return Promise.resolve(passed)
      },
    },
  })
})

const isPut = ({ kind, keys }: EngineCallView) =>
  kind === 'write' && keys.some(({ columnFamily }) => columnFamily === 'default')
const writesAda = (operation: EngineOperation) =>
  operation.kind === 'write' &&
  operation.changes.some((change) => 'value' in change && change.columnFamily === 'default')

describe('calls of a store to its raw engine', () => {
  it('shows the keys, sizes and answers of a put and a get', async () => {
    const unfollow = engineCalls.subscribe(storeId)
    await cluster.simulated.simulation.clock.advance(100)
    await cluster.put('ada', 'lovelace')
    expect(await cluster.get('ada')).toBe('lovelace')
    await cluster.until(() => seen.some(({ kind, valueBytes }) => kind === 'get' && valueBytes > 0))
    const put = seen.find(isPut)
    expect(put?.keys[0]).toMatchObject({ kind: 'put', key: expect.stringContaining('ada') as string })
    expect(put).toMatchObject({
      answer: '',
      hasFailed: false,
      line: expect.stringMatching(/^put default 0x/) as string,
    })
    unfollow()
  })

  it('watches only while a page follows the store, and again after a restart of the store', async () => {
    await cluster.put('ada', '1')
    const unfollow = engineCalls.subscribe(storeId)
    await cluster.run(cluster.host.killNode(storeId))
    await cluster.run(cluster.host.startNode(storeId))
    await cluster.simulated.simulation.clock.advance(2_000)
    await cluster.put('ada', '2')
    await cluster.until(() => seen.some(isPut))
    unfollow()
    await cluster.simulated.simulation.clock.advance(11_000)
    seen = []
    await cluster.put('ada', '3')
    await cluster.simulated.simulation.clock.advance(1_000)
    expect(seen).toEqual([])
  })

  it('records a file that can be replayed on the engine of the workbench', async () => {
    recorder.start(storeId)
    await cluster.simulated.simulation.clock.advance(100)
    await cluster.put('ada', 'lovelace')
    await cluster.until(() => (recorder.view?.calls ?? 0) > 0)
    recorder.stop()
    const { calls } = recorder.view ?? {}
    await cluster.put('ada', 'not recorded')
    const { fileName, text } = recorder.file()
    const { columnFamilies, operations } = parseOperations(text)
    expect([fileName, columnFamilies]).toEqual(['store-1.ops', ['data', 'lock', 'meta', 'write']])
    expect(operations).toHaveLength(calls ?? 0)
    expect(operations.filter(writesAda)).toHaveLength(1)
    recorder.replay()
    await cluster.until(() => recorder.view?.replay?.result !== undefined)
    expect(replayed).toEqual([text])
    expect(recorder.view?.replay).toMatchObject({ title: 'mine.mjs', result: passed })
  })

  it('ends the recording when the store stops, and keeps what it has', async () => {
    recorder.start(storeId)
    await cluster.simulated.simulation.clock.advance(100)
    await cluster.put('ada', '1')
    await cluster.until(() => (recorder.view?.calls ?? 0) > 0)
    await cluster.run(cluster.host.killNode(storeId))
    await cluster.until(() => recorder.view?.isRunning === false)
    expect(parseOperations(recorder.file().text).operations.some(writesAda)).toBe(true)
  })
})
