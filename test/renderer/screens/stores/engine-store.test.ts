import { flushPromises } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { createApp } from 'vue'
import { useEngineStore } from '#renderer/screens/stores/files/engine-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someEngine, someFamily, someFile } from '#test/renderer/support/engine-views'
import { closedSession, apiError, FakeApi } from '#test/renderer/support/fake-api'
import type { EngineView } from '#tools/inspection/engines/engine'

let door: FakeApi
let engines: ReturnType<typeof useEngineStore>
let session: ReturnType<typeof useSessionStore>

beforeEach(() => {
  door = new FakeApi()
  const app = createApp({ render: () => null })
  app.use(door.plugin())
  engines = app.runWithContext(useEngineStore)
  session = app.runWithContext(useSessionStore)
})

const unflushed = someEngine([someFamily('default', [])])
const flushed = someEngine([someFamily('default', [someFile('1.sst', 0, 'a', 'z')])])
const running = { ...closedSession, phase: 'running' as const }

/** An answer that the test sends later. */
function heldAnswer<T>() {
  let give!: (value: T) => void
  const promise = new Promise<T>((resolve) => (give = resolve))
  return { promise, give }
}

describe('engine data', () => {
  it('keeps old engine data next to the error when a node does not answer', async () => {
    door.answers.set('inspection.engine', () => unflushed)
    await engines.load(20001)
    const gone = { code: 'CLIENT_NOT_FOUND' as const, message: 'gone', details: {} }
    door.answers.set('inspection.engine', () => Promise.reject(apiError(gone)))
    await engines.load(20001)
    expect(engines.engineOf(20001)).toEqual({ view: unflushed, error: gone })
    expect(engines.engineOf(20002)).toEqual({ view: undefined, error: undefined })
  })

  it('sends only one request to a silent node', async () => {
    const held = heldAnswer<EngineView>()
    door.answers.set('inspection.engine', () => held.promise)
    void engines.load(20001)
    void engines.load(20001)
    await flushPromises()
    expect(door.calls).toHaveLength(1)
    held.give(unflushed)
    await flushPromises()
    expect(engines.engineOf(20001).view).toEqual(unflushed)
  })

  it('ignores an answer that arrives after another cluster was opened', async () => {
    const held = heldAnswer<EngineView>()
    door.answers.set('inspection.engine', () => held.promise)
    void engines.load(20001)
    session.receive(running)
    await flushPromises()
    held.give(unflushed)
    await flushPromises()
    expect(engines.engineOf(20001).view).toBeUndefined()
  })
})

describe('flush', () => {
  it('reads the engine after a flush, even if an earlier answer is on its way', async () => {
    const early = heldAnswer<EngineView>()
    const answers = [early.promise, flushed]
    door.answers.set('inspection.engine', () => answers.shift())
    door.answers.set('inspection.flush', () => undefined)
    void engines.load(20001)
    const done = engines.flush(20001)
    await flushPromises()
    early.give(unflushed)
    await done
    expect(engines.engineOf(20001).view).toEqual(flushed)
  })

  it('runs one flush or compaction at a time', async () => {
    const held = heldAnswer<undefined>()
    door.answers.set('inspection.engine', () => unflushed)
    door.answers.set('inspection.flush', () => held.promise)
    const done = engines.flush(20001)
    await engines.compact(20001, 'default')
    expect(engines.work).toBe('flush')
    expect(door.calls.map(({ procedure }) => procedure)).toEqual(['inspection.flush'])
    held.give(undefined)
    await done
    expect(engines.work).toBeUndefined()
  })

  it('throws the reason why a compaction failed', async () => {
    const refused = { code: 'ENGINE_IO' as const, message: 'no space', details: {} }
    door.answers.set('inspection.engine', () => unflushed)
    door.answers.set('inspection.compact', () => Promise.reject(apiError(refused)))
    await expect(engines.compact(20001, 'meta')).rejects.toThrow('no space')
    expect(engines.work).toBeUndefined()
  })
})

describe('key lookup', () => {
  it('shows the answer for the latest key', async () => {
    const first = heldAnswer<unknown>()
    const second = heldAnswer<unknown>()
    const answers = [first.promise, second.promise]
    door.answers.set('inspection.locate', () => answers.shift())
    void engines.locate(20001, { kind: 'raw', hex: '61' })
    void engines.locate(20001, { kind: 'raw', hex: '62' })
    await flushPromises()
    second.give({ nodeId: 20001, key: 'second', places: [] })
    first.give({ nodeId: 20001, key: 'first', places: [] })
    await flushPromises()
    expect(engines.lookup?.location).toMatchObject({ key: 'second' })
  })
})
