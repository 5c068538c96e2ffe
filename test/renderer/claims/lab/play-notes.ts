import { flushPromises } from '@vue/test-utils'
import { SandboxError } from '#base/errors/sandbox-error'
import { en } from '#renderer/locales/en'
import type { LinkAnchor } from '#tools/lab/common/links'
import type { LabBranch, LabSearch } from '#tools/lab/lab-view'
import { checkNames, ruleNames } from '#tools/simulation/common/rules'
import type { Said } from '../claim'
import { idOf } from '../truth'
import type { LabPlayer } from './lab-player'
import type { SimulatedRun } from './simulate-runs'

/** Shows a run during a search, while it is simulated, and after links of other versions. */
export async function playNotes(player: LabPlayer, run: SimulatedRun): Promise<void> {
  await player.open(run)
  const { lab } = player
  const runId = lab.view!.runId
  const checkNotes = async (place: Said = {}) => {
    await flushPromises()
    for (const note of player.all('.note[role=status]')) player.check(note, player.truth, place)
  }
  const follow = async (sight: LinkAnchor | undefined) => {
    lab.setLinkTarget({ runId, position: { branch: 'main', event: 500, sight } })
    await checkNotes({ sight: sight?.what })
    lab.missedLink = undefined
  }

  const storeIds = [...player.truth.run.nodes.keys(), idOf('S9')]
  for (const kind of Object.keys(en.lab.sight)) {
    const subjects = /action|answer/.test(kind)
      ? ['other']
      : storeIds.map((id) => `${id}${kind === 'sent' ? '.snapshot' : ''}_1`)
    for (const subject of subjects) await follow({ what: `${kind}.${subject}`, atMs: 5_000, after: 0 })
  }
  for (const rule of ruleNames) await follow({ what: `violation.${rule}`, atMs: 5_000, after: 0 })

  for (const search of searches()) {
    await player.open(run, { runId, search })
    await checkNotes()
  }

  const changed = (change: Partial<LabBranch>, pausedAfter?: number) => {
    const branches = run.view.branches.map((each) => ({ ...each, ...change }))
    return player.open(run, { runId, run: { ...run.view, branches, pausedAfter }, previous: { en: 'Mine', zh: '' } })
  }
  for (const pausedAfter of [undefined, 2_000_000]) {
    await changed({ state: 'running' }, pausedAfter)
    await checkNotes()
    player.check(player.all('h2')[0], player.truth)
    player.check((await player.openTab('branches')).querySelector('.branches small'), player.truth)
  }
  const search = { ...[...searches()][0]!, broken: 'linearizability', actions: 7, opened: 'shortest' } as const
  const violation = { event: 500, check: search.broken, text: '', message: '', nodeId: 0, regionId: undefined }
  const long = run.view.branches.map((each) => ({ ...each, violation, story: [{ event: 500, step: 31, text: '' }] }))
  await player.open(run, { runId, search, run: { ...run.view, branches: long } })
  player.check((await player.openTab('story')).querySelector('.long'), player.truth)
  await changed({ isDifferent: true })
  await follow(undefined)
  await checkNotes()

  lab.linkError = new SandboxError('INVALID_ARGUMENT', 'No run.').serialize()
  player.api.answers.set('lab.address', () => '/lab?long=1')
  await player.api.router.push('/lab')
  await flushPromises()
  await checkNotes({ isRefused: true, address: player.api.router.currentRoute.value.fullPath })
}

function* searches(): Iterable<LabSearch> {
  const start = { bug: undefined, runs: 1_200, events: 34_000, broken: undefined, actions: undefined, isDone: false }
  yield start
  for (const broken of checkNames) yield { ...start, broken }
  for (const isDone of [false, true]) {
    yield { ...start, broken: 'linearizability', isDone }
    for (const opened of [undefined, 'shortest', 'earlier'] as const) {
      yield { ...start, broken: 'linearizability', actions: 7, isDone, opened }
    }
  }
}

/** Runs the items of menus, and checks their labels against what they ask the program to do. */
export async function playMenus(player: LabPlayer): Promise<void> {
  const { api, page } = player
  const [link] = page.stage.links
  api.answers.set('lab.act', () => 'main')
  for (const item of link!.actions) {
    item.run()
    await flushPromises()
    const { actions } = api.calls.findLast(({ procedure }) => procedure === 'lab.act')!.input as { actions: string[] }
    player.check(item.label, player.truth, { delaysMs: actions.map((text) => Number(text.split(' ').at(-1))) })
  }
  api.answers.set('lab.search', () => undefined)
  page.menus.clear()
  await player.showPanels(false)
  await player.openTab('branches')
  for (const item of [...page.menus.values()].flat()) {
    const [{ id } = { id: '' }] = player.sentences.in(item.label)
    if (id === 'lab.searchPlanted') item.run()
    await flushPromises()
    const asked = api.calls.findLast(({ procedure }) => procedure === 'lab.search')?.input as Said | undefined
    player.check(item.label, player.truth, { searchedFor: asked?.['bug'] })
  }
}
