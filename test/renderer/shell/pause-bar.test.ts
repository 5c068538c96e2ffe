import { flushPromises, mount } from '@vue/test-utils'
import { expect, it, onTestFinished } from 'vitest'
import { h } from 'vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import PauseBar from '#renderer/shell/stepping/PauseBar.vue'
import StepAnnouncer from '#renderer/shell/stepping/StepAnnouncer.vue'
import { someSession } from '../support/cluster-scene'
import { FakeApi } from '../support/fake-api'
import { FakeLiveLog } from '../support/fake-live-log'
import { FOLLOWERS, LEADER, someHold, someSummary, SomeTrace, someTracing, TRACE_ID } from '../support/some-trace'

/** Shows Overview while a write is paused on three stores. */
async function pausedWrite() {
  const api = new FakeApi()
  const trace = new SomeTrace()
  const stages = [trace.pass('log.append', LEADER), ...FOLLOWERS.map((id) => trace.pass('raft.receive', id))]
  const replicas = { leaderId: LEADER }
  for (const name of ['advance', 'continueAll', 'step']) api.answers.set(`tracing.${name}`, () => undefined)
  await api.router.push('/overview')
  const page = mount(() => h('div', [h(StepAnnouncer), h(PauseBar)]), { global: { plugins: [api.plugin()] } })
  onTestFinished(() => page.unmount())
  useSessionStore(api.pinia).receive(someSession())
  const tracing = useTracingStore(api.pinia)
  tracing.receive(
    someTracing({ isFrozen: true, pauses: stages.map((each) => someHold(each)), traces: [someSummary()] }),
  )
  const request = {
    summary: someSummary(),
    stages,
    replicas,
    pauses: tracing.pauses,
    isMoving: false,
    choices: undefined,
  }
  new FakeLiveLog(api).add({ kind: 'request', request })
  await flushPromises()
  const sent = () => api.calls.map(({ procedure }) => procedure).filter((name) => /advance|continueAll|step/.test(name))
  return { api, page, tracing, sent }
}

it('names the paused request and its step, until the request has ended', async () => {
  const { page, tracing } = await pausedWrite()
  expect(page.get('.pause-bar').text()).toMatch(/Write ada.*Time is paused.*Next: S2 appends the entry to its log/)
  tracing.receive(someTracing({ traces: [someSummary({ state: 'done' })] }))
  await flushPromises()
  expect(page.find('.pause-bar').exists()).toBe(false)
})

it('takes the same step with F10 as with its button, and finishes with one F5', async () => {
  const { page, sent } = await pausedWrite()
  for (const button of page.findAll('button')) await button.trigger('click')
  await flushPromises()
  await runCommand('tracing.over')
  await runCommand('tracing.run')
  expect(sent()).toEqual(['tracing.advance', 'tracing.continueAll', 'tracing.advance', 'tracing.continueAll'])
})

it('appears on Live only for another request', async () => {
  const { api, page } = await pausedWrite()
  await api.router.push('/live?trace=earlier')
  await flushPromises()
  expect(page.find('.pause-bar').exists()).toBe(true)
  await api.router.push(`/live?trace=${TRACE_ID}`)
  await flushPromises()
  expect(page.find('.pause-bar').exists()).toBe(false)
})
