import { flushPromises } from '@vue/test-utils'
import { expect } from 'vitest'
import { nextTick } from 'vue'
import BranchList from '#renderer/screens/lab/tabs/BranchList.vue'
import TimeBar from '#renderer/screens/lab/TimeBar.vue'
import type { BranchDifference } from '#renderer/screens/lab/use-comparison'
import type { TrueRun } from '../true-run'
import { idOf } from '../truth'
import type { LabPlayer } from './lab-player'
import type { LabTruth } from './lab-truth'
import { textsOf, type CardTexts } from './light-lab'
import type { SimulatedRun } from './simulate-runs'
import type { TrueBranch } from './true-branch'

/** Shows each region of each branch at each event that changes it, all tabs, and the comparisons of branches. */
export async function playLab(player: LabPlayer, run: SimulatedRun): Promise<void> {
  await player.open(run)
  for (const [name, { regions, recording, truth: branch }] of run.branches) {
    for (const regionId of regions.keys()) {
      await player.show(name, regionId)
      const header = player.all('.lab > header')[0]!
      player.check(player.all('.controls')[0], player.truth)
      const from = Math.max(
        recording.firstEvent,
        branch.fromEvent,
        branch.statements[run.plan.shownFrom ?? -1]?.at ?? 0,
      )
      for (const event of momentsOf(branch, regionId).filter((each) => each >= from)) {
        const truth = await player.goTo(event)
        // Without the name of the branch.
        player.check(header.textContent.replace(header.querySelector('strong')?.textContent ?? '', ''), truth)
        await checkStage(player, truth)
      }
    }
    await checkPanels(player)
  }
  if (run.branches.size > 1) await checkBranches(player)
}

/** The events at which the truth changes. The page has no say in them. */
function momentsOf({ run, lastEvent }: TrueBranch, regionId: number): readonly number[] {
  const { replicas, nodes, links, messages, actions }: TrueRun = run
  const histories = [...(replicas.get(regionId)?.values() ?? []), ...nodes.values(), links]
  const events = [
    ...histories.flatMap((changes) => changes.map(({ at }) => at)),
    ...messages.filter((each) => each.regionId === regionId).map(({ sentAt }) => sentAt),
    ...actions.flatMap(({ at, end }) => [at, end?.at ?? at]),
    ...[lastEvent - 1, lastEvent],
  ]
  return [...new Set(events)].sort((one, other) => one - other)
}

async function checkStage(player: LabPlayer, truth: LabTruth): Promise<void> {
  const { stores, messages, links, request } = player.page.stage
  player.check(request?.state, truth)
  for (const { storeId, answer } of request?.calls ?? []) {
    if (answer !== undefined) player.checkMark('arrow.answer', truth, { card: storeId })
  }
  for (const { label } of links) player.check(label, truth)
  for (const { text, from, to } of messages) player.check(text, truth, { sender: from, receiver: to })
  const cards = await player.page.cards()
  for (const [place, { storeId, card }] of stores.entries()) {
    checkCard(player, cards[place]!, storeId, truth)
    for (const { storeId: voter, state } of card.votes?.chips ?? []) {
      player.checkMark(`voteChip.${state}`, truth, { card: storeId, voter })
    }
  }
}

function checkCard(player: LabPlayer, { text, tiles }: CardTexts, card: number, truth: LabTruth): void {
  player.check(text, truth, { card })
  for (const { text: tileText, label, number } of tiles) {
    // The text of a gap has no index.
    const index = Number(player.sentences.in(label)[0]?.parameters['index'] ?? (number || NaN))
    if (!Number.isNaN(index)) player.check(label, truth, { card, index })
    player.check(tileText, truth, Number.isNaN(index) ? { card } : { card, index })
  }
}

/** What does not depend on the region. */
async function checkPanels(player: LabPlayer): Promise<void> {
  const { branch } = player.truth
  const story = await player.openTab('story')
  const regionIds = player.lab.recording!.regions.map(({ regionId }) => regionId)
  const brokenId = regionIds.find((id) => id === branch.violation?.regionId) ?? regionIds[0]
  const end = player.truth.at(branch.lastEvent, branch, brokenId)
  player.check(player.all('.challenge')[0], end)
  for (const [action, mark] of player.all('.time-bar circle.action').entries()) player.check(mark, end, { action })

  story.querySelector<HTMLElement>('.fold[aria-expanded=false]')?.click()
  await nextTick()
  for (const line of story.querySelectorAll<HTMLElement>('button.sentence-row')) {
    const then = end.at(Number(player.sentences.in(line.title)[0]?.parameters['event']))
    player.check(line.title + line.textContent, then)
  }
  for (const result of story.querySelectorAll('.end > :not(.sentence-row)')) player.check(result, end)
  for (const event of [branch.lastEvent - 1, branch.lastEvent]) {
    await player.goTo(event)
    player.check(player.all('.subline')[0], end)
  }

  const last = branch.statements.at(-1)!.at
  const truth = await player.goTo(last)
  const [, done = []] =
    [...player.page.menus].findLast(([label]) => player.sentences.in(String(label))[0]?.id === 'lab.leaveOut') ?? []
  const first = branch.statements.findIndex(({ at }) => at === last)
  expect(done).toHaveLength(branch.statements.length - first)
  for (const [place, { label }] of done.entries()) player.check(label, truth, { action: first + place })
}

async function checkBranches(player: LabPlayer): Promise<void> {
  const { branches } = player.truth.scene
  const rows = [...(await player.openTab('branches')).querySelectorAll('.branches li')]
  const names = new Map<string, string>()
  for (const [place, branch] of branches.entries()) {
    const row = rows[place]!
    const end = player.truth.at(branch.lastEvent, branch)
    player.check(row, end)
    names.set(branch.name, player.sentences.english(row.querySelector('strong')!.textContent))
    if (!branches.some(({ parent }) => parent === branch.name) || place === 0) continue
    row.querySelector<HTMLElement>('.icon')?.click()
    await flushPromises()
    player.check(player.all('dialog')[0], end)
  }
  // Each with the one before it: that gives parents, siblings and cousins. Challenges have only more of the same.
  const pairs = branches.slice(1).map((branch, place) => [branches[place]!, branch] as const)
  for (const [one, other] of player.run.plan.exampleId === undefined ? pairs : pairs.slice(-1)) {
    const titles = [one, other].map(({ name }) => names.get(name))
    await compare(player, one, other, titles)
  }
}

async function compare(player: LabPlayer, older: TrueBranch, newer: TrueBranch, names: unknown): Promise<void> {
  const [regionId = 0] = older.run.replicas.keys()
  await player.show(older.name, regionId)
  await player.openTab('branches')
  const tab = () =>
    player.page.props.get(BranchList) as { onCompare(name: string): void; differences: BranchDifference[] }
  tab().onCompare(newer.name)
  await flushPromises()
  const own = player.truth.branch
  const other = own === older ? newer : older
  const shared = own.statements.findIndex(
    (each, place) => JSON.stringify(each) !== JSON.stringify(other.statements[place]),
  )
  const forkedAt = Math.min(
    ...[own, other].map(({ statements }) => statements.at(shared < 0 ? own.statements.length : shared)?.at ?? Infinity),
  )
  const both = (truth: LabTruth, beside: TrueBranch) => {
    truth.other = truth.event < forkedAt ? truth.at(truth.event, beside) : truth.atTime(truth.atMs, beside)
    return truth
  }

  const { differences } = tab()
  const listed = player.all('.difference')
  for (const [place, { branch, atMs }] of differences.entries()) {
    const [of, beside] = branch === own.name ? [own, other] : [other, own]
    // An event has the time of the last of its actions.
    const acted = of.statements.find((each) => each.atMs === atMs)?.at
    const then = acted === undefined ? player.truth.atTime(atMs, of) : player.truth.at(acted, of)
    player.check(listed[place], both(then, beside))
  }
  if (differences.length === 0) player.check(player.all('aside .tab h3 + p')[0], both(player.truth, other))
  const until = (player.page.props.get(TimeBar)!['compared'] as { forkedAt: number }).forkedAt
  player.checkMark('timeBar.grey', both(player.truth, other), { until })

  await player.showPanels(false)
  const view = player.all('.compare')[0]!
  const [about, headline] = player.all('.lab > header p, .lab > header h2')
  const moments = momentsOf(own, regionId)
  // Some from the past that they share.
  for (const event of moments.slice(Math.max(0, moments.findIndex((each) => each >= forkedAt) - 10))) {
    if (event < (player.lab.recording?.firstEvent ?? 0)) continue
    const truth = both(await player.goTo(event), other)
    player.check(about, truth, { names })
    // The others are in the list.
    if (player.sentences.in(headline!.textContent)[0]?.id !== 'lab.onlyIn') player.check(headline, truth)
    const sides = own === older ? [truth, truth.other!] : [truth.other!, truth]
    for (const row of view.children) {
      const card = idOf(row.firstElementChild?.textContent.trim())
      const lines = [...row.lastElementChild!.children]
      if (lines.length === 1) player.check(lines[0]!.firstElementChild, truth, { card })
      const texts = lines.map((line) => ({
        ...textsOf(line),
        text: textsOf(line).text.replace(line.firstElementChild!.textContent, ''),
      }))
      for (const [place, side] of sides.entries()) checkCard(player, texts[place] ?? texts[0]!, card, side)
    }
  }
  await player.lab.compare(undefined)
}
