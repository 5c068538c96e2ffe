import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { defineComponent, h, KeepAlive, ref } from 'vue'
import type { TracingState, TraceView } from '#database/tracing/tracing-views'
import { text } from '#renderer/locales/text'
import LiveScreen from '#renderer/screens/live/LiveScreen.vue'
import { findCommand } from '#renderer/services/commands/command-registry'
import { runCommand } from '#renderer/services/commands/run-command'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import KeptScreen from '#renderer/shell/KeptScreen.vue'
import StepAnnouncer from '#renderer/shell/stepping/StepAnnouncer.vue'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { FakeLiveLog } from '#test/renderer/support/fake-live-log'
import {
  FOLLOWERS,
  LEADER,
  replicatedPut,
  someHold,
  someSummary,
  someTracing,
  TRACE_ID,
  type SomeTrace,
} from '#test/renderer/support/some-trace'

let door: FakeApi
let log: FakeLiveLog
let scene: SomeTrace
let view: TraceView

beforeEach(() => {
  door = new FakeApi()
  scene = replicatedPut()
  view = scene.view({ summary: someSummary() })
  log = new FakeLiveLog(door)
  door.answers.set('lessons.list', () => [])
  door.answers.set('tracing.stage', ({ stageId }: { stageId: string }) =>
    scene.stages.find(({ nodeId, sequence }) => `${nodeId}.${sequence}` === stageId),
  )
  for (const name of ['step', 'release', 'addBreakpoint', 'removeBreakpoint', 'continueAll', 'setMode', 'setRule']) {
    door.answers.set(`tracing.${name}`, () => undefined)
  }
})

const shell = defineComponent({ render: () => h('div', [h(StepAnnouncer), h(LiveScreen)]) })

/** Sends the debugger's state to the page, and logs the request with these pauses. */
function report(state: TracingState): void {
  useTracingStore().receive(state)
  log.add({ kind: 'request', request: { ...view, pauses: state.pauses, isMoving: false, choices: undefined } })
}

async function open(query: string, state: TracingState): Promise<VueWrapper> {
  await door.router.push(`/live?view=stages&${query}`)
  const screen = mount(shell, {
    global: { plugins: [door.plugin()] },
    attachTo: document.body,
  })
  useSessionStore().receive(someSession())
  useOverviewStore().receive(someOverview([someTile(80_001, { leaderStoreId: LEADER })]))
  report(state)
  await flushPromises()
  // The right column is closed in narrow windows. Other tests of this process may have widened this one.
  const closed = screen.find('header > [aria-expanded=false]')
  if (closed.exists()) await closed.trigger('click')
  return screen
}
const query = () => door.router.currentRoute.value.query
const callsOf = (procedure: string) =>
  door.calls.filter((call) => call.procedure === procedure).map(({ input }) => input)
const variables = (screen: VueWrapper) => screen.get('.stage-facts').text()

function heldAt(stageName: string, isMessage = false): TracingState {
  const event = scene.stages.findLast(({ stage }) => stage === stageName)
  if (event === undefined) throw new Error(`The scene has no ${stageName}.`)
  return someTracing({ isFrozen: true, pauses: [someHold(event, isMessage)], traces: [someSummary()] })
}

/** Opens a put that has its answer, and whose second follower was too late for it. */
async function openAnswered(): Promise<VueWrapper> {
  const [, far] = FOLLOWERS
  scene.pass('service.respond', LEADER)
  scene.pass('raft.receive', far, { peerId: LEADER, messageId: 'm2' })
  scene.pass('log.append', far)
  scene.pass('client.result', 0, { cause: text('causes.client.answered') })
  const summary = someSummary({ state: 'done', durationMs: 15 })
  view = scene.view({ summary })
  const screen = await open(`trace=${TRACE_ID}`, someTracing({ traces: [summary] }))
  await expect.poll(() => rowsOf(screen)).not.toEqual([])
  return screen
}

/** The node and the sentence of each row, indented as on the screen. */
const rowsOf = (screen: VueWrapper) =>
  screen.findAll('[role=treeitem]').map((row) => {
    const says = row.get('.says').text().replace(/\s+/g, ' ').replace(' · the answer waited for it', '')
    return `${'  '.repeat(Number(row.attributes('aria-level')) - 1)}${row.get('.node').text()} ${says}`
  })

describe('Stages', () => {
  it('ticks no phases of a request that has failed in an unknown one', async () => {
    const error = { code: 'DINGODB_ERROR', message: 'Refused.', details: {} } as const
    view = scene.view({ summary: someSummary({ state: 'failed', error }) })
    const screen = await open(`trace=${TRACE_ID}`, someTracing({ traces: [view.summary] }))
    await expect.poll(() => screen.text()).toContain('The request failed')
    expect(screen.findAll('.phases .done')).toHaveLength(0)
  })

  it('explains how to see a request if there is none', async () => {
    const screen = await open('', someTracing())
    expect(screen.get('.stages').text()).toContain('No request selected')
  })

  it('shows the stage of the moment, and why it happens', async () => {
    const screen = await open('', heldAt('raftNode.commit'))
    expect(variables(screen)).toContain('StageraftNode.commit')
    expect(screen.findAll('.stage-facts p').map((paragraph) => paragraph.text())).toEqual([
      'A majority of the stores has the entry on disk, so every later leader will have it, too.',
    ])
    expect(screen.get('[aria-live=polite].unseen').text()).toBe(
      'S2 is paused at raftNode.commit. The log takes the entry at index 10. Until the next sync, a crash may lose it.',
    )
  })

  it('shows the code of the stage, widens it to the function, and goes to the stage that has called it', async () => {
    const screen = await open('', heldAt('raftNode.commit'))
    const tab = screen.findAll('.aside [role=tab]').find((each) => each.text() === 'Code')
    await tab?.trigger('mousedown')
    await tab?.trigger('click')
    await expect.poll(() => screen.find('.code-panel [aria-current]').exists()).toBe(true)
    expect(screen.get('.code-panel [aria-current]').text()).toContain('log.commitUpTo(')
    expect(screen.get('.code-panel').text()).not.toContain('Open in editor')
    await screen.get('.code-panel .link').trigger('click')
    await expect
      .poll(() => document.querySelector('[role=dialog]')?.textContent)
      .toContain('#advanceCommitIndex(): void')
    const caller = screen.get('.code-tab dd button')
    const name = caller.text()
    await caller.trigger('click')
    await expect.poll(() => screen.get('.code-tab dd').text()).toBe(name)
  })

  it('shows the stage on which the user clicks, until the next step', async () => {
    const screen = await open(`trace=${TRACE_ID}`, heldAt('raft.ack'))
    await screen.get('[role=treeitem]').trigger('click')
    await flushPromises()
    expect(variables(screen)).toContain('client.kvPut')
    report(heldAt('raftNode.commit'))
    await expect.poll(() => query()['stage']).toBeUndefined()
    expect(variables(screen)).toContain('StageraftNode.commit')
  })

  it('does not return to Live when the request continues while another screen is visible', async () => {
    const [{ nodeId, sequence }] = scene.stages as [TraceView['stages'][number]]
    await door.router.push(`/live?view=stages&trace=${TRACE_ID}&stage=${nodeId}.${sequence}`)
    const route = door.router.currentRoute.value
    const isShown = ref(true)
    const live = () => h(KeptScreen, { route }, () => h(LiveScreen))
    mount(() => h(KeepAlive, () => (isShown.value ? live() : undefined)), { global: { plugins: [door.plugin()] } })
    useSessionStore().receive(someSession())
    useOverviewStore().receive(someOverview([someTile(80_001, { leaderStoreId: LEADER })]))
    report(heldAt('raft.ack'))
    await flushPromises()
    isShown.value = false
    await door.router.push('/metrics')
    report(heldAt('raftNode.commit'))
    await flushPromises()
    expect(door.router.currentRoute.value.fullPath).toBe('/metrics')
    isShown.value = true
    await expect.poll(() => useLiveStore().shown?.request?.stage?.stage).toBe('raftNode.commit')
  })

  it('indents each stage below its cause, and folds what the answer did not wait for', async () => {
    const screen = await openAnswered()
    expect(rowsOf(screen)).toEqual([
      'You Finds the store and calls KvPut',
      '  S2 Checks the request',
      '  S2 Proposes a new log entry',
      '    S2 Sends the entry to S1',
      '      S1 Receives the entry from S2',
      '      S1 Appends the entry to its log',
      '      S1 Confirms the entry to S2',
      '    S2 Sends the entry to S3 · 2 more stages',
      '    S2 Appends the entry to its log · 1 more stage',
      '  S2 Commits the entry',
      '  S2 Sends the answer',
      'You Gets the answer',
    ])
    const outlined = screen.findAll('[role=treeitem].beside').map((row) => row.get('.says').text())
    expect(outlined).toEqual([expect.stringContaining('to S3'), expect.stringContaining('Appends')])
  })

  it('unfolds a branch by a click, and folds it by a key without going to another moment', async () => {
    const screen = await openAnswered()
    const branch = screen.get('[role=treeitem][aria-expanded=false]')
    await branch.get('.fold').trigger('click')
    expect(rowsOf(screen)).toContain('      S3 Receives the entry from S2')
    expect(query()['stage']).toBeUndefined()
    await branch.trigger('keydown', { key: 'ArrowLeft' })
    expect(rowsOf(screen)).not.toContain('      S3 Receives the entry from S2')
    expect(useLiveStore().isNow).toBe(true)
  })

  it('filters by node, sentence and name, also in folded branches', async () => {
    const screen = await openAnswered()
    await screen.get('.stages input').setValue('s3 log.append')
    expect(rowsOf(screen)).toEqual(['S3 Appends the entry to its log'])
    await screen.get('.stages input').setValue('nothing like it')
    expect(screen.get('.stages').text()).toContain('No stage matches the filter.')
  })

  it('does not say what the answer waited for before there is one', async () => {
    const screen = await open('', heldAt('raftNode.commit'))
    expect(screen.get('.stages').text()).not.toContain('waited')
    expect(screen.get('[role=treeitem][aria-selected=true]').text()).toMatch(/Commits the entry +· paused/)
  })

  it('leads from the explanation to the breakpoints and back', async () => {
    const screen = await open('', heldAt('raftNode.commit'))
    await screen.get('aside footer button').trigger('click')
    await expect.poll(() => screen.get('aside').text()).toContain('No breakpoints yet')
    await screen.get('aside button').trigger('click')
    await expect.poll(() => screen.get('aside [role=tablist]').text()).toBe('WhyDataCode')
  })

  it('shows the request at a breakpoint, and resumes everything with one button or its key', async () => {
    const screen = await open('trace=earlier', someTracing())
    const state = heldAt('raftNode.commit')
    report({ ...state, pauses: state.pauses.map((each) => ({ ...each, breakpointId: 'g1' })) })
    await expect.poll(() => query()['trace']).toBe(TRACE_ID)
    await flushPromises()
    expect(screen.get('.live > header').text()).toContain('Breakpoint: S2 is paused at raftNode.commit')
    const buttons = screen.findAll('.live > header button.primary')
    expect(buttons.map((button) => button.text())).toEqual([expect.stringMatching(/^Resume.*F5$/)])
    await buttons[0]?.trigger('click')
    await runCommand('tracing.run')
    await flushPromises()
    expect(callsOf('tracing.continueAll')).toHaveLength(2)
  })

  it('explains why stepping is disabled', async () => {
    await open('', someTracing())
    expect(findCommand('tracing.into')?.unavailable?.()).toContain('No request is paused')
    expect(await runCommand('tracing.into')).toBe(false)
    expect(callsOf('tracing.step')).toEqual([])
  })

  it('offers to drop, delay or duplicate only messages', async () => {
    await open('', heldAt('raftNode.commit'))
    expect(findCommand('tracing.message.drop')?.unavailable?.()).toContain('not paused at a message')
    report(heldAt('raft.send', true))
    expect(await runCommand('tracing.message.drop')).toBe(true)
    expect(callsOf('tracing.release')).toMatchObject([{ action: { kind: 'drop' } }])
  })

  it('marks a dropped message in its details and in its row', async () => {
    const [near] = FOLLOWERS
    const dropped = scene.pass('raft.receive', near, { peerId: LEADER, messageId: 'm9', fate: 'dropped' })
    view = scene.view({ summary: someSummary() })
    const screen = await open(`trace=${TRACE_ID}&stage=${near}.${dropped.sequence}`, someTracing())
    await expect.poll(() => variables(screen)).toContain('Messagelost')
    const rows = screen.findAll('[role=treeitem]').map((row) => row.text())
    expect(rows.filter((row) => row.includes('lost'))).toHaveLength(1)
  })

  it('sets and removes a breakpoint at the selected stage', async () => {
    const screen = await open('', heldAt('raftNode.commit'))
    await runCommand('tracing.breakpoint')
    const [breakpoint] = callsOf('tracing.addBreakpoint')
    expect(breakpoint).toMatchObject({ stage: 'raftNode.commit', nodeId: LEADER, isEnabled: true })
    const added = { ...(breakpoint as TracingState['breakpoints'][number]), breakpointId: 'g1', hits: 0 }
    report({ ...heldAt('raftNode.commit'), breakpoints: [added] })
    await flushPromises()
    expect(screen.get('.stage-facts [aria-pressed]').attributes('aria-pressed')).toBe('true')
    await runCommand('tracing.breakpoint')
    expect(callsOf('tracing.removeBreakpoint')).toEqual([{ breakpointId: 'g1' }])
  })

  it('records the requests of other clients, and shows the one that the user selects', async () => {
    const screen = await open('side=requests', someTracing({ traces: [someSummary({ state: 'done' })] }))
    await screen.get('.traces input').trigger('change')
    expect(callsOf('tracing.setRule')).toMatchObject([{ oneIn: 1 }])
    await screen.get('.traces [role=row][aria-selected]').trigger('click')
    await flushPromises()
    expect(query()).toEqual({ view: 'stages', trace: TRACE_ID })
  })
})
