import { describe, expect, it } from 'vitest'
import { readRaftLog } from '../../../src-main/tools/own-raft/log/read-raft-log'
import { english } from '../../../src-main/words/tools/text'

const line = (ms: number, node: string | number, event: string, fields = {}) =>
  JSON.stringify({ ms, node, event, ...fields })
const show = (ms: number, node: string | number, fields: object) => line(ms, node, 'show', fields)
const send = (ms: number, node: string | number, to: string | number, message: object = { type: 'beat' }) =>
  line(ms, node, 'send', { to, message })
const receive = (ms: number, node: string, from: string, message: object = { type: 'beat' }) =>
  line(ms, node, 'receive', { from, message })
const put = (ms: number, node: string, id: number | string, value: string) =>
  line(ms, node, 'request', { id, op: 'put', key: 'x', value })
const get = (ms: number, node: string, id: number) => line(ms, node, 'request', { id, op: 'Get', key: 'x' })
const reply = (ms: number, node: string, id: number | string, value?: string) => line(ms, node, 'reply', { id, value })
const entries = (...terms: readonly number[]) => terms.map((term) => ({ term }))

const read = (...lines: readonly string[]) => readRaftLog(lines.join('\n'))
const sentences = (...lines: readonly string[]) => read(...lines).recording.moments.map(({ text }) => english(text))
const broken = (...lines: readonly string[]) => read(...lines).recording.violation?.check
const empty = ['a', 'b', 'c'].map((node) => show(0, node, { role: 'follower', term: 1, log: null, commitIndex: 0 }))

describe('reading a log', () => {
  it('skips other lines and prefixes, sorts the files of several nodes, and joins what a node does at once', () => {
    const lines = [
      '=== RUN TestElection {1 2}',
      `12:00:01 raft.go:88 {peer 10} ${show(1_000, 'n10', { show: { role: 'Candidate', term: 1, votedFor: 'n10' } })}\r`,
      send(1_000, 'n10', 'n2', { type: 'vote' }),
      show(1_020, 'n10', { role: 'leader' }),
      '',
      '{"event":"compaction","level":"info"}',
      receive(1_005, 'n2', 'n10', { type: 'vote' }),
      show(1_005.5, 'n2', { term: 1, votedFor: 'n10' }),
      line(1_030, 'n2', 'stop'),
      '{"ms":1040,"node":"n2","event":"start","ha',
    ]
    const { recording, events, otherLines, notes } = read(...lines)
    expect(english(notes)).toContain(`Line ${String(lines.length)} was skipped`)
    expect(() => read(...lines, '')).toThrow(`Line ${String(lines.length)} of the log`)
    expect([recording.names, events, otherLines]).toEqual([['n2', 'n10'], 6, 2])
    expect(recording.moments.map(({ ms, text }) => [ms, english(text)])).toEqual([
      [1_000, 'The log of 2 nodes begins'],
      [1_000, 'n10 asks for votes in term 1'],
      [1_005, 'n2 votes for n10 in term 1'],
      [1_020, 'n10 leads term 1'],
      [1_030, 'n2 stops'],
    ])
    expect(recording.moments[2]?.line).toBe('line 7: receive n10 -> n2 vote {}')
    expect(recording.messages).toMatchObject([{ from: 'n10', to: 'n2', sentAt: 1, arrivedAt: [2] }])
  })

  it('names numbered nodes, and takes -1 for no vote', () => {
    expect(sentences(show(0, 0, { term: 1, votedFor: -1 }), show(9, 1, { term: 1, votedFor: 0 })).slice(1)).toEqual([
      'S0 enters term 1',
      'S1 votes for S0 in term 1',
    ])
  })

  it('distinguishes lost, repeated and differently printed messages', () => {
    const { messages } = read(
      ...[send(0, 'a', 'b'), send(10, 'a', 'b'), receive(20, 'b', 'a')],
      ...[send(30, 'a', 'b', { type: 'vote', term: 2 }), receive(40, 'b', 'a', { type: 'vote' })],
      ...[send(50, 'b', 'a'), receive(60, 'a', 'b'), receive(70, 'a', 'b')],
    ).recording
    expect(messages.map(({ sentAt, arrivedAt }) => [sentAt, ...arrivedAt])).toEqual([[1], [2, 3], [4, 5], [6, 7, 8]])
  })

  it.each([
    [line(5, 'a', 'recieve'), 'there is no event “recieve”'],
    [line(5, 'a', 'send', { message: {} }), '“to” is missing or not valid. The line must look like {"ms":12'],
    ['{"node":"a","event":"stop"}', '“ms” is missing'],
    [show(5, 'a', { role: 'boss' }), 'show.role is "boss"'],
    [show(5, 'a', { log: [{ term: 1, index: 40 }] }), 'the first entry has the index 40'],
    ['{"ms":5,"node":"a","event":"stop" oops}', 'it names an event, but is not valid JSON'],
    [send(5, 'a', 'b').slice(0, -1), 'is not valid JSON'],
    ['{"ms":5,"node":"a","eve', 'is not valid JSON'],
    [line(5, 'a', 'stop') + line(5, 'b', 'stop'), 'is not valid JSON'],
    [line(-5_000, 'a', 'start'), 'the time of a is much earlier than in line 1'],
    [put(5, 'b', 1, 'other'), 'line 1 has another request with the same id'],
  ])('says in which line an event is not valid (%#)', (bad, problem) => {
    const attempt = () => read(put(0, 'a', 1, 'one'), bad, 'PASS')
    expect(attempt).toThrow(/^Line 2 of the log: /)
    expect(attempt).toThrow(problem)
  })
})

describe('the rules in a log', () => {
  it('marks the first broken rule, and reads the rest, too', () => {
    const leads = (ms: number, node: string) => show(ms, node, { role: 'leader', term: 2 })
    const { violation, moments } = read(leads(0, 'a'), leads(10, 'b'), leads(20, 'c')).recording
    expect([violation?.at, english(violation?.text ?? ''), moments.length]).toEqual([2, 'a and b both lead term 2.', 4])
  })

  it('finds a second vote after a restart, also without a start event', () => {
    const votes = (ms: number, to: string) => [show(ms, 'c', { term: 2, votedFor: to }), send(ms, 'c', to)]
    expect(broken(...votes(0, 'a'), show(10, 'c', { term: 0 }), ...votes(20, 'b'))).toBe('one-vote')
  })

  it('accepts a commit that others show later, but not one that they never show', () => {
    const commits = [...empty, show(10, 'a', { role: 'leader', log: entries(1), commitIndex: 1 })]
    const later = ['b', 'c'].map((node) => show(5_000, node, { term: 1 }))
    expect(broken(...commits)).toBeUndefined()
    expect(broken(...commits, show(900, 'b', { log: entries(1) }), ...later)).toBeUndefined()
    expect(broken(...commits, ...later)).toBe('committed-on-quorum')
  })

  it('judges a leader by the commits of earlier terms, not by clocks', () => {
    const commits = (term: number) =>
      ['a', 'b'].map((node) => show(50, node, { term, log: entries(1), commitIndex: 1 }))
    expect(broken(...empty, ...commits(3), show(90, 'c', { role: 'leader', term: 2 }))).toBeUndefined()
    expect(broken(...empty, ...commits(1), show(10, 'c', { role: 'leader', term: 2 }))).toBe('leader-completeness')
  })

  it('does not judge a state of which a node has shown only a part', () => {
    const old = [
      show(0, 'a', { role: 'leader', term: 1, log: entries(1), commitIndex: 0 }),
      show(10, 'b', { role: 'leader', term: 2, log: entries(2), commitIndex: 1 }),
    ]
    expect(
      broken(...old, show(20, 'a', { term: 2 }), show(30, 'a', { commitIndex: 1 }), show(30, 'a', { log: entries(2) })),
    ).toBeUndefined()
  })

  it('lets a restart lose entries that were not committed', () => {
    const leads = show(0, 'a', { role: 'leader', term: 1, log: entries(1, 1), commitIndex: 0 })
    expect(
      broken(leads, line(10, 'a', 'start'), show(20, 'a', { term: 1 }), show(30, 'a', { log: entries(1) })),
    ).toBeUndefined()
    expect(broken(leads, show(30, 'a', { log: entries(1) }))).toBe('leader-append-only')
  })

  const written = [put(0, 'a', 'c1-1', 'new'), reply(10, 'a', 'c1-1')]

  it('finds a stale read, and the write that it has missed', () => {
    const { violation, requests } = read(...written, get(15, 'b', 7), reply(20, 'b', 7, '')).recording
    expect(violation).toMatchObject({
      at: 4,
      wrongRequest: requests[1]?.command.id,
      missedRequest: requests[0]?.command.id,
    })
    expect(english(violation?.text ?? '')).toMatch(/^b answers that x is "", but .* the clocks of the nodes agree\.$/)
  })

  it('accepts that read if it may have begun earlier: in the same millisecond, or by a clock that is ahead', () => {
    expect(broken(...written, get(10, 'b', 7), reply(20, 'b', 7, ''))).toBeUndefined()
    const { recording, notes } = read(
      ...written,
      get(15, 'b', 7),
      reply(20, 'b', 7, ''),
      send(48, 'b', 'a'),
      receive(40, 'a', 'b'),
    )
    expect(recording.violation).toBeUndefined()
    expect(english(notes)).toContain('The clocks differ by at least 8 ms')
    expect(recording.messages).toMatchObject([{ sentAt: 5, arrivedAt: [5] }])
  })

  it('keeps characters that control a terminal out of what it says about a key', () => {
    const lines = [line(0, 'a', 'request', { id: 1, op: 'get', key: '\u001b[2J' }), reply(1, 'a', 1, 'q')]
    const said = [...sentences(...lines), english(read(...lines).recording.violation!.text)]
    expect(said.join()).not.toContain('\u001b')
  })

  it('takes a request that comes again for a retry', () => {
    const retried = [put(0, 'b', 1, 'new'), line(1, 'b', 'refuse', { id: 1 }), put(5, 'a', 1, 'new')]
    const { requests, violation } = read(...retried, get(15, 'a', 7), reply(20, 'a', 7, 'new')).recording
    expect(violation).toBeUndefined()
    expect(requests).toMatchObject([
      { client: 1, answer: undefined },
      { client: 2, answer: { value: 'new' } },
    ])
  })
})
