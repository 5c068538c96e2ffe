import { describe, expect, it } from 'vitest'
import type { Breakpoint } from '#database/tracing/breakpoint'
import { BreakpointMatcher, type StageOccurrence } from '#database/tracing/breakpoint-matcher'
import { newBreakpoint } from './tracing-harness'

const bytes = (text: string) => new TextEncoder().encode(text)
const moment: StageOccurrence = {
  stage: 'raft.send',
  nodeName: 'store-1',
  regionId: 80001,
  operation: 'KvPut',
  key: bytes('user-42'),
  index: 7,
  term: 2,
  messageType: 'AppendEntries',
  peerName: 'store-2',
}
const begin = (...prefixes: string[]) => ({ prefixes: prefixes.map(bytes), table: undefined })
const armed = (fields: Partial<Breakpoint>) => {
  const matcher = new BreakpointMatcher(1)
  matcher.set([{ ...newBreakpoint(fields), breakpointId: 'g' }])
  return matcher
}

describe('BreakpointMatcher', () => {
  it.each<[Partial<Breakpoint>, Partial<Breakpoint>]>([
    [{ nodeId: 1 }, { nodeId: 2 }],
    [{ isEnabled: true }, { isEnabled: false }],
    [{ stage: 'raft.send' }, { stage: 'raft.ack' }],
    [{ regionId: 80001 }, { regionId: 80002 }],
    [{ operation: 'KvPut' }, { operation: 'KvGet' }],
    [{ messageType: 'AppendEntries' }, { messageType: 'AppendEntriesReply' }],
    [{ keys: begin('user-') }, { keys: begin('users') }],
    [{ keys: begin('x', 'user-') }, { keys: begin('x', 'users', 'user-1-and-more-than-there-is') }],
    [{ condition: 'index > 6' }, { condition: 'index > 7' }],
  ])('a breakpoint with %j pauses a stage that one with %j does not', (stopping, passing) => {
    expect(armed(stopping).match(moment)?.breakpointId).toBe('g')
    expect(armed(passing).match(moment)).toBeUndefined()
  })

  it('an unchanged breakpoint keeps its count and reports each hit once', () => {
    const matcher = armed({ stage: 'raft.send', keys: begin('user-'), hitCount: 2 })
    expect(matcher.match(moment)).toBeUndefined()
    expect(matcher.takeHits()).toEqual([['g', 1]])
    expect(matcher.takeHits()).toEqual([])
    matcher.set([{ ...newBreakpoint({ stage: 'raft.send', keys: begin('user-'), hitCount: 2 }), breakpointId: 'g' }])
    expect(matcher.match(moment)?.breakpointId).toBe('g')
  })

  it('a disabled breakpoint keeps its count and matches nothing', () => {
    const counted = {
      ...newBreakpoint({ stage: 'raft.send', messageType: 'AppendEntries', hitCount: 2 }),
      breakpointId: 'g',
    }
    const matcher = new BreakpointMatcher(1)
    matcher.set([counted])
    expect(matcher.match(moment)).toBeUndefined()
    matcher.set([{ ...counted, isEnabled: false }])
    expect(matcher.match(moment)).toBeUndefined()
    expect(matcher.takeHits()).toEqual([['g', 1]])
    expect(matcher.isArmed).toBe(false)
    expect(matcher.mayStop('KvPut', 80001, undefined)).toBe(false)
    expect(matcher.mayStopMessage('AppendEntries')).toBe(false)
    matcher.set([counted])
    expect(matcher.match(moment)?.breakpointId).toBe('g')
  })

  it.each<Partial<Breakpoint>>([
    { condition: 'index > 1' },
    { stage: undefined },
    { nodeId: 1 },
    { regionId: 80001 },
    { operation: 'KvPut' },
    { messageType: 'AppendEntries' },
    { keys: begin('user-4') },
    { keys: undefined },
  ])('a breakpoint restarts its count when it matches other stages: %j', (fields) => {
    const before = { ...newBreakpoint({ stage: 'raft.send', keys: begin('user-'), hitCount: 2 }), breakpointId: 'g' }
    const matcher = new BreakpointMatcher(1)
    matcher.set([before])
    expect(matcher.match(moment)).toBeUndefined()
    matcher.set([{ ...before, ...fields }])
    expect(matcher.match(moment)).toBeUndefined()
    expect(matcher.match(moment)?.breakpointId).toBe('g')
  })

  it('a breakpoint traces only operations on its keys', () => {
    const matcher = armed({ keys: begin('users', 'user-') })
    expect(matcher.mayStop('KvPut', undefined, bytes('user-42'))).toBe(true)
    expect(matcher.mayStop('KvPut', undefined, bytes('use'))).toBe(false)
    expect(matcher.mayStop('KvPut', undefined, undefined)).toBe(false)
  })

  it('a breakpoint for a message type matches untraced messages, unless it is for an operation', () => {
    expect(armed({ messageType: 'Heartbeat' }).mayStopMessage('Heartbeat')).toBe(true)
    expect(armed({ messageType: 'Heartbeat', operation: 'KvPut' }).mayStopMessage('Heartbeat')).toBe(false)
  })
})
