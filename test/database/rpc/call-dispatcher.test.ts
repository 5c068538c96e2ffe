import { describe, expect, it } from 'vitest'
import type { Clock } from '#base/env'
import { PauseGate } from '#base/env/time/pause-gate'
import type { CallContext } from '#database/rpc/call'
import { CallDispatcher } from '#database/rpc/grpc/call-dispatcher'
import { UnaryMethod } from '#database/rpc/unary-method'
import { StoreService } from '#proto/dingodb/store_pb'
import { Turns } from '#test/support/turns'

function dispatcherUnderTest() {
  const turns = new Turns()
  const gate = new PauseGate()
  const dispatcher = new CallDispatcher(turns as unknown as Clock, gate, 1_000)
  const started: Array<string | undefined> = []
  const method = new UnaryMethod(StoreService.method.kvGet, (_request, { traceId }) => {
    started.push(traceId)
    return {}
  })
  const dispatch = (traceId: string) => {
    const call = { traceId, aborted: false }
    dispatcher.dispatch(method, new Uint8Array(), call as CallContext, () => undefined)
    return call
  }
  return { turns, gate, dispatcher, started, dispatch }
}

describe('CallDispatcher', () => {
  it('starts the calls of one event-loop turn together and in order', async () => {
    const { turns, started, dispatch } = dispatcherUnderTest()
    dispatch('first')
    await Promise.resolve()
    dispatch('second')
    expect(started).toEqual([])
    turns.end()
    expect(started).toEqual(['first', 'second'])
  })

  it('does not start a call that was cancelled in the same turn', () => {
    const { turns, started, dispatch } = dispatcherUnderTest()
    dispatch('cancelled').aborted = true
    dispatch('wanted')
    turns.end()
    expect(started).toEqual(['wanted'])
  })

  it('does not start a call if the server shuts down in the same turn', () => {
    const { turns, dispatcher, started, dispatch } = dispatcherUnderTest()
    dispatch('late')
    dispatcher.shutDown()
    turns.end()
    expect(started).toEqual([])
  })

  it('keeps a call waiting if the node is paused in the same turn', () => {
    const { turns, gate, started, dispatch } = dispatcherUnderTest()
    dispatch('waiting')
    gate.close()
    turns.end()
    expect(started).toEqual([])
    gate.open()
    expect(started).toEqual(['waiting'])
  })
})
