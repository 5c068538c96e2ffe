import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createApi, type Api } from '#app/api/api'
import { transformer } from '#app/api/common/transformer'
import { MAX_SHOWN_DATUM_BYTES } from '#app/api/stage-shape'
import type { LocalNodes } from '#app/session/local-nodes'
import type { StageEvent } from '#database/tracing/stage-event'
import type { TraceView } from '#database/tracing/tracing-views'
import { stageEvent } from '#test/database/tracing/stage-event'
import { datum } from '#test/database/tracing/tracing-harness'
import { absentPart } from '#test/support/absent-part'
import { absentCluster, sessionShowing } from '#test/support/screen-calls'
import { openTestSandbox } from '#test/support/test-sandbox'
import type { ClusterStepping } from '#tools/stepping/cluster-stepping'

let api: Api
let calls: unknown[][]

const stage = stageEvent({
  sequence: 17,
  nodeId: 20001,
  entry: { regionId: 80001, term: 1, index: 7 },
  before: [datum(MAX_SHOWN_DATUM_BYTES + 1), datum(10)],
})

beforeEach(async () => {
  calls = []
  const heard =
    (name: string) =>
    (...given: unknown[]) => {
      calls.push([name, ...given])
      return Promise.resolve()
    }
  const names = [
    'setMode',
    'setRule',
    'addBreakpoint',
    'changeBreakpoint',
    'removeBreakpoint',
    'step',
    'release',
    'pause',
    'continueAll',
  ]
  const world = await openTestSandbox()
  const controller = {
    ...Object.fromEntries(names.map((name) => [name, heard(name)])),
    trace: () => ({ summary: {}, stages: [stage] }),
    stage: () => stage,
  }
  const stepping = { run: heard('run'), controller: absentPart(controller) } as unknown as ClusterStepping
  const local = absentPart<LocalNodes>({
    stepping,
    metrics: absentPart(),
    liveLog: absentPart(),
    engineCalls: absentPart(),
  })
  const session = sessionShowing(absentCluster({ local, requireLocal: () => local }))
  api = createApi({
    sandbox: { ...world.sandbox, session },
    assets: () => Promise.resolve(undefined),
    report: () => undefined,
  })
})
afterEach(() => {
  api.close()
})

async function call(procedure: string, input?: unknown) {
  const body = input === undefined ? {} : { body: JSON.stringify(transformer.serialize(input)) }
  const headers = { 'content-type': 'application/json' }
  const response = await api.handle(
    new Request(`app://sandbox/api/tracing.${procedure}`, { method: 'POST', headers, ...body }),
  )
  const answer = (await response.json()) as { result?: { data: string }; error?: string }
  return {
    data: answer.result && transformer.deserialize(answer.result.data),
    error: answer.error && (transformer.deserialize(answer.error) as { data: { error: unknown } }).data.error,
  }
}

const breakpoint = { isEnabled: true, condition: '', hitCount: 1 }
const ofTable = {
  prefixes: [Uint8Array.of(1), Uint8Array.of(2)],
  table: { tableId: 80001, name: 'users', prefix: Uint8Array.of(107) },
}
const wholeBreakpoint = {
  ...breakpoint,
  stage: undefined,
  nodeId: undefined,
  regionId: undefined,
  operation: undefined,
  keys: undefined,
  messageType: undefined,
}

describe('procedures of stepping', () => {
  it.each([
    ['run', { operation: 'KvPut', json: '{}', step: true }, [{ operation: 'KvPut', json: '{}' }, { step: true }]],
    ['setMode', { mode: 'non-stop' }, ['non-stop']],
    [
      'setRule',
      { oneIn: 3, keys: { prefixes: [Uint8Array.of(1)] } },
      [
        {
          oneIn: 3,
          keys: { prefixes: [Uint8Array.of(1)], table: undefined },
          regionId: undefined,
          operation: undefined,
        },
      ],
    ],
    ['addBreakpoint', { ...breakpoint, stage: 'log.sync' }, [{ ...wholeBreakpoint, stage: 'log.sync' }]],
    ['addBreakpoint', { ...breakpoint, keys: ofTable }, [{ ...wholeBreakpoint, keys: ofTable }]],
    [
      'changeBreakpoint',
      { ...breakpoint, breakpointId: 'breakpoint-1' },
      [{ ...wholeBreakpoint, breakpointId: 'breakpoint-1' }],
    ],
    ['removeBreakpoint', { breakpointId: 'breakpoint-1' }, ['breakpoint-1']],
    ['step', { pauseId: '20001.17', kind: 'into' }, ['20001.17', 'into']],
    ['release', { pauseId: '1.2', action: { kind: 'delay', delayMs: 5 } }, ['1.2', { kind: 'delay', delayMs: 5 }]],
    ['pause', undefined, []],
    ['continueAll', undefined, []],
  ])('passes the input of %s on', async (procedure, input, given) => {
    expect((await call(procedure, input)).error).toBeUndefined()
    expect(calls).toEqual([[procedure, ...given]])
  })

  it.each([
    ['run', { operation: 'KvPuts', json: '{}', step: true }],
    ['addBreakpoint', { ...breakpoint, stage: 'no.stage' }],
    ['addBreakpoint', { ...breakpoint, hitCount: 0 }],
    ['addBreakpoint', { ...breakpoint, more: 1 }],
    ['setMode', { mode: 'stop' }],
    ['setRule', { oneIn: -1 }],
    ['addBreakpoint', { ...breakpoint, keys: { prefixes: [] } }],
    ['step', { pauseId: '../etc', kind: 'over' }],
    ['step', { pauseId: '1.2', kind: 'under' }],
    ['release', { pauseId: '1.2', action: { kind: 'delay', delayMs: -5 } }],
    ['trace', { traceId: 'Not hex' }],
  ])('rejects invalid input of %s: %j', async (procedure, input) => {
    expect((await call(procedure, input)).error).toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect(calls).toEqual([])
  })

  it('sends cut data with a trace, and uncut data with a single stage', async () => {
    const { stages } = (await call('trace', { traceId: 'a1' })).data as TraceView
    expect(stages[0]?.before.map(({ bytes, length }) => [bytes.length, length])).toEqual([
      [MAX_SHOWN_DATUM_BYTES, MAX_SHOWN_DATUM_BYTES + 1],
      [10, 10],
    ])
    const whole = (await call('stage', { traceId: 'a1', stageId: '20001.17' })).data as StageEvent
    expect(whole.before[0]?.bytes).toHaveLength(MAX_SHOWN_DATUM_BYTES + 1)
  })

  it('refuses to step without a cluster', async () => {
    const world = await openTestSandbox()
    api = createApi({ sandbox: world.sandbox, assets: () => Promise.resolve(undefined), report: () => undefined })
    expect((await call('pause')).error).toMatchObject({ code: 'CLUSTER_NOT_RUNNING' })
  })
})
