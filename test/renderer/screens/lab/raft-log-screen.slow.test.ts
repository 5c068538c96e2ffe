import { flushPromises, mount } from '@vue/test-utils'
import type { Window as HappyWindow } from 'happy-dom'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { PackedRaftLog } from '../../../../src-main/tools/own-raft/log/pack-raft-log'
import { packedRaftLogOf } from '../../../../src-main/tools/own-raft/log/pack-raft-log'
import { RaftLogFile } from '../../../../src-main/tools/own-raft/log/raft-log-file'
import { readRaftLog } from '../../../../src-main/tools/own-raft/log/read-raft-log'
import RaftRunScreen from '../../../../src-renderer/screens/lab/raft/RaftRunScreen.vue'
import RunMenu from '../../../../src-renderer/screens/lab/RunMenu.vue'
import { unpackRaftLog } from '../../../../src-renderer/screens/lab/raft/unpack-raft-log'
import { FakeApi } from '../../support/fake-api'

const entries = (...terms: readonly number[]) => terms.map((term) => ({ term }))
/** A stale read in step 7, and then many commits. */
const log = [
  { node: 'a', event: 'show', log: entries(...Array<number>(500).fill(1)) },
  ...[entries(1, 2), entries(1, 3, 3)].map((shown) => ({ node: 'b', event: 'show', log: shown })),
  { node: 'a', event: 'request', id: 1, op: 'put', key: 'x', value: 'new' },
  { node: 'a', event: 'reply', id: 1 },
  { node: 'b', event: 'request', id: 2, op: 'get', key: 'x' },
  { node: 'b', event: 'reply', id: 2, value: '' },
  ...Array.from({ length: 500 }, (_, place) => ({ node: 'a', event: 'show', commitIndex: place + 1 })),
]
  .map((event, place) => JSON.stringify({ ms: 5 * place, ...event }))
  .join('\n')
const packed = JSON.stringify(packedRaftLogOf(log))

it('gets the whole log from the program, without the entries of all nodes in each moment', () => {
  expect(packed.length).toBeLessThan(400_000)
  const { moments } = unpackRaftLog(JSON.parse(packed) as PackedRaftLog).recording
  const original = readRaftLog(log).recording.moments
  expect([...moments.slice(0, 9), moments.at(-1)]).toEqual([...original.slice(0, 9), original.at(-1)])
  expect(moments.at(-1)?.nodes[0]?.show.log).toBe(moments[1]?.nodes[0]?.show.log)
})

it('opens a log at its first broken rule, with bars, and lists only the steps around the cursor', async () => {
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1440 })
  const api = new FakeApi()
  api.answers.set('files.raftFile', () => ({ fileId: 1, name: 'test.log', tests: [''], test: 1, log: packed }))
  await api.router.push('/lab/raft?file=1')
  const screen = mount(RaftRunScreen, { global: { plugins: [api.plugin('en')] } })
  onTestFinished(() => screen.unmount())
  await vi.waitFor(() => expect(api.router.currentRoute.value.query).toEqual({ file: '1', step: '7' }))
  await flushPromises()
  expect(screen.get('h2').text()).toBe('A client gets a wrong answer')
  expect(screen.text()).toContain('507 events')
  expect(screen.get('[role=option]').text()).toBe('Client 1: Impossible: read x → ""')
  expect(screen.get('.sentences').text()).not.toContain('commits entry 500')

  await screen.get('[role=slider]').trigger('keydown', { key: 'End' })
  expect(screen.get('.sentences [aria-current]').text()).toContain('a commits entry 500')
  expect(screen.findAll('.sentences li').length).toBeLessThan(200)
  await screen.get('.sentences .end button').trigger('click')
  expect(screen.get('[role=slider]').attributes('aria-valuenow')).toBe('7')
})

it('opens the test of a log that breaks a rule, and offers the others in the menu', async () => {
  const leads = (node: string) => JSON.stringify({ ms: 1, node, event: 'show', role: 'leader', term: 1 })
  const file = new RaftLogFile(['=== RUN TestOne', leads('a'), '=== RUN TestTwo', leads('a'), leads('b')].join('\n'))
  const api = new FakeApi()
  api.answers.set('files.raftFile', ({ test }: { test?: number }) => ({ fileId: 1, name: 'a.log', ...file.read(test) }))
  await api.router.push('/lab/raft?file=1')
  const screen = mount(RaftRunScreen, { global: { plugins: [api.plugin('en')] } })
  onTestFinished(() => screen.unmount())
  await vi.waitFor(() => expect(screen.text()).toContain('a.log 2/2 TestTwo'))
  expect(screen.get('h2').text()).toBe('Two nodes lead the same term')
  const { items } = screen.getComponent(RunMenu).props()
  items.find(({ label }) => label === '1. TestOne')?.run()
  await vi.waitFor(() => expect(screen.text()).toContain('a.log 1/2 TestOne'))
  expect(screen.text()).not.toContain('Two nodes lead the same term')
})
