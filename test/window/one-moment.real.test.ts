import { afterAll, expect, it } from 'vitest'
import { SeededRandom } from '#base/env/seeded-random'
import { nodeNameOf } from '#database/model/node-number'
import { en } from '#renderer/locales/en'
import { shownStep } from '#renderer/services/live/shown-step'
import { apiOfPage, type Api } from './support/api-of-page'
import { followLive, goToAddress, takeLiveFrames, type LiveFrame } from './support/page-scripts.js'
import { peopleTable } from './support/people-table'
import { temporaryDirectory } from './support/temporary-directory'
import { inChromium, type RunningProgram } from './support/window-hosts'

const MIN_ACTIONS = 50
const MAX_ACTIONS = 200
const PATIENCE_MS = 20_000
/** A message that is paused at `raft.send` has not left yet. */
const messageStages: ReadonlySet<string> = new Set(['raft.receive', 'raft.ack', 'raft.announceCommit'])
const storeIds = [20_001, 20_002, 20_003]

const userData = temporaryDirectory()
let program: RunningProgram | undefined
afterAll(async () => {
  await program?.end()
  userData.remove()
})

interface Truth {
  readonly stores: ReadonlyArray<{ readonly name: string; readonly role: string; readonly term: number | undefined }>
  readonly messageCount: number
  readonly step: ReturnType<typeof shownStep>
}

const roleOfState: Readonly<Record<string, string>> = {
  STATE_LEADER: en.live.role.leader,
  STATE_CANDIDATE: en.live.role.candidate,
  STATE_FOLLOWER: en.live.role.follower,
}

/** Asks each store for its Raft status, which does not pass through the log that the page draws. */
async function replicasOf(api: Api, regionId: number) {
  const { replicas } = await api.inspection.regionDetail.query({ regionId })
  return replicas.map(({ storeId, raft }) => ({ storeId, role: roleOfState[raft?.state ?? ''], term: raft?.term }))
}

/** Returns the cluster's own view of the region, in the words of the page. */
async function truthOf(api: Api, regionId: number): Promise<Truth> {
  const [replicas, { nodes }, { pauses }] = await Promise.all([
    replicasOf(api, regionId),
    api.session.get.query(),
    api.tracing.state.query(),
  ])
  const isRunning = (storeId: number) => nodes.some(({ nodeId, state }) => nodeId === storeId && state === 'running')
  const stores = storeIds.map((storeId) => {
    const replica = replicas.find((each) => each.storeId === storeId)
    return {
      name: nodeNameOf(storeId).replace('store-', 'S'),
      role: isRunning(storeId) ? (replica?.role ?? en.live.role.unknown) : en.live.state.killed,
      term: replica?.term,
    }
  })
  const traceId = pauses[0]?.traceId
  const trace = traceId === undefined ? undefined : await api.tracing.trace.query({ traceId })
  const { entries } = await api.inspection.liveLog.query({ regionId })
  const { taken } = entries.findLast((entry) => entry.kind === 'request')?.request ?? {}
  const step = trace && shownStep({ ...trace, taken, pauses: pauses.filter((pause) => pause.traceId === traceId) })
  return { stores, step, messageCount: pauses.filter(({ stage }) => messageStages.has(stage)).length }
}

/** Undefined if the page is correct. */
function lie(frame: LiveFrame, truth: Truth): string | undefined {
  const { stores, step, messageCount } = truth
  for (const { name, role, term } of stores) {
    const shown = frame.stores.find((each) => each.name === name)
    // DingoDB's status has one state for both kinds of candidates.
    if (shown?.role?.replace(en.live.role['pre-candidate'], en.live.role.candidate) !== role)
      return `${name} is “${role}”, but the page says “${shown?.role}”.`
    const isOver = role === en.live.state.killed || term === undefined
    if (!isOver && !shown?.term.endsWith(` ${term}`)) return `${name} is in term ${term}, not ${shown?.term}.`
  }
  // After a vote, the page is about that for some seconds, and shows its messages.
  if (!/step \d+ of/.test(frame.about)) return undefined
  if (step !== undefined && !frame.about.includes(`step ${step.number} of`))
    return `It is step ${step.number}, but the page says “${frame.about}”.`
  const why = step && en.live.why[step.kind as 'commit'].title
  if (why !== undefined && frame.why !== why) return `“${why}” is missing; the page explains “${frame.why}”.`
  if (frame.messages.length === messageCount) return undefined
  return `${messageCount} messages wait, but the page shows ${frame.messages.length}.`
}

/** What must never be on the screen together, not even for a moment. */
function contradiction({ headline, stores, phase, about, why }: LiveFrame): string | undefined {
  const roleOf = (name: string | undefined) => stores.find((store) => store.name === name)?.role
  const [, leader] = /^(S\d) leads/.exec(headline) ?? []
  if (leader !== undefined && roleOf(leader) !== en.live.role.leader)
    return `“${headline}”, but ${leader} does not lead.`
  const leaders = stores.filter(({ role }) => role === en.live.role.leader)
  if (/^No leader/.test(headline) && leaders.length > 0) return `“${headline}”, but ${leaders[0]?.name} leads.`
  if (/-\d/.test(about)) return `A time that cannot be: “${about}”.`
  const [, number] = /step (\d+) of/.exec(about) ?? []
  const kind = ({ 3: 'append-entry', 5: 'leader-saves', 9: 'announce-commit' } as const)[Number(number)]
  if (kind !== undefined && why !== en.live.why[kind].title) return `“${about}”, but the page explains “${why}”.`
  if (number !== undefined && Number(number) < 8 && phase === en.live.phase.answer) return `“Answer” at step ${number}.`
  return undefined
}

const partsOf = ({ headline, stores, phase, messages, why }: LiveFrame) =>
  JSON.stringify({ headline, stores, phase, messages, why })

it(
  'shows one moment and nothing but the truth, regardless of what the user does',
  { timeout: 600_000 },
  async (context) => {
    await inChromium.require(context)
    program = await inChromium.start(context, userData.path, ['--coordinators', '1', '--base-port', '0'])
    const { page } = program
    const api = apiOfPage(page)
    const { regionId } = await peopleTable(api)
    await page.setViewportSize({ width: 1440, height: 900 })
    await page.evaluate(goToAddress, `/live?region=${regionId}`)
    await page.locator('.stage article').first().waitFor()
    await page.evaluate(followLive)
    const random = new SeededRandom('one-moment')
    /** The states that the page showed while a moment was the newest. */
    const seen = new Map<string, Set<string>>()
    /** The positions of the log up to which the page has drawn each moment while it was the newest. */
    const drawn = new Set<string>()
    const positionsOf = ({ moment, upTo }: LiveFrame) => `${moment} to ${upTo}`
    let comparedCount = 0
    const done: string[] = []
    let shown: LiveFrame | undefined

    async function look(): Promise<LiveFrame | undefined> {
      for (const frame of await page.evaluate(takeLiveFrames)) {
        const problem = contradiction(frame)
        expect(problem, `${done.slice(-5).join(', ')}: ${JSON.stringify(frame)}`).toBeUndefined()
        if (frame.isNewest)
          seen.set(frame.moment ?? '', (seen.get(frame.moment ?? '') ?? new Set()).add(partsOf(frame)))
        if (frame.isNewest) drawn.add(positionsOf(frame))
        shown = frame
      }
      return shown
    }

    const press = (key: string) => page.keyboard.press(key)
    const button = (name: string) => page.getByRole('button', { name, exact: true })
    const ifThere = async (name: string) => {
      const found = button(name)
      if ((await found.count()) === 0) return
      // It may disappear meanwhile.
      await found
        .first()
        .click({ timeout: 1_000 })
        .catch(() => undefined)
    }
    /** A user writes if nothing is paused, and steps otherwise. */
    const act = async () =>
      (await button('Write a row, step by step').isVisible()) ? ifThere('Write a row, step by step') : press('F10')
    const actions: Readonly<Record<string, () => Promise<unknown>>> = {
      act,
      'act more': act,
      'act on': act,
      'act further': act,
      'act again': act,
      'act still': act,
      finish: () => ifThere('Finish'),
      back: () => ifThere('Back'),
      'far back': () => press('ArrowLeft').then(() => press('ArrowLeft')),
      forward: () => press('ArrowRight'),
      now: () => ifThere('Return to now'),
      'kill the leader': async () => {
        const leader = (await replicasOf(api, regionId)).find(({ role }) => role === en.live.role.leader)
        if (leader !== undefined) await api.nodes.kill.mutate({ nodeId: leader.storeId })
      },
      'kill or start': async () => {
        const { nodes } = await api.session.get.query()
        const stopped = nodes.find(({ nodeId, state }) => storeIds.includes(nodeId) && state !== 'running')
        const nodeId = stopped?.nodeId ?? random.pick(storeIds)
        await (stopped === undefined ? api.nodes.kill.mutate({ nodeId }) : api.nodes.start.mutate({ nodeId }))
      },
    }

    // Elections take real time, so the same actions can leave the user in the past for most of the run.
    const hasSeenEnough = () => seen.size > 5 && comparedCount > 0
    for (let count = 0; count < (hasSeenEnough() ? MIN_ACTIONS : MAX_ACTIONS); count++) {
      // First a write while the region has no leader: then a vote and a request compete for the screen.
      const name = ['kill the leader', 'act'][count] ?? random.pick(Object.keys(actions))
      done.push(name)
      await actions[name]?.()
      await expect
        .poll(
          async () => {
            const frame = await look()
            if (frame === undefined) return 'The page shows nothing.'
            if (frame.isNewest) return lie(frame, await truthOf(api, regionId))
            const before = seen.get(frame.moment ?? '')
            // The page draws once for a batch of the log, so it can have skipped this state of the moment.
            if (before === undefined || !drawn.has(positionsOf(frame))) return undefined
            comparedCount += 1
            if (before.has(partsOf(frame))) return undefined
            return `Another picture than before: ${[partsOf(frame), ...before].join('\n')}`
          },
          { timeout: PATIENCE_MS, message: `After ${done.join(', ')}` },
        )
        .toBeUndefined()
    }
    expect(seen.size).toBeGreaterThan(5)
    expect(comparedCount).toBeGreaterThan(0)
  },
)
