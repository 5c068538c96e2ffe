// The claims of the screens other than Live about stores, heartbeats and leaders. They poll, so a claim is true if it has
// held at some moment of the last few seconds.
import { earlierBy } from '../claims/live/live-truth'
import type { TrueProgram } from '../claims/live/true-program'
import { valueAt } from '../claims/true-run'
import { Truth } from '../claims/truth'
import type { Finding } from './finding'
import type { ShownFact } from './page/read-facts'

/** How far a screen may lag, in ms. A remote cluster is polled every 10 s, and a silent node delays the answer. */
export const LAG_MS = { local: 3_500, remote: 20_000 }
const STEP_US = 100_000

type Claim = (truth: Truth, fact: ShownFact) => boolean

const runs = (truth: Truth, store: unknown) => truth.node(store)?.state === 'running'
const runningCount = (truth: Truth) => [...truth.run.nodes.keys()].filter((store) => runs(truth, store)).length
const allRun: Claim = (truth) => runningCount(truth) === truth.run.nodes.size
const storesIn = (names: unknown) => String(names).match(/S\d+/g) ?? []
const secondsEarlier = ({ run, regionId, event }: Truth, seconds: number) =>
  new Truth(run, regionId, event - seconds * 1e6)

/** Coordinators have the same texts as stores, but their truth is not recorded. */
const ofStore =
  (claim: Claim): Claim =>
  (truth, fact) =>
    fact.store === undefined || claim(truth, fact)

function leads(truth: Truth, store: unknown): boolean {
  const program = truth.run as TrueProgram
  // A region without Raft has no roles, and no store reports to the coordinators while time is paused.
  const isRoleKnown = program.replicas.has(truth.regionId) && valueAt(program.isFrozen, truth.event) !== true
  return runs(truth, store) && (!isRoleKnown || truth.replica(store)?.role === 'leader')
}

const claims: Readonly<Record<string, Claim>> = {
  'learn.running': allRun,
  'learn.threeCopies': (truth) => runningCount(truth) >= 3,
  'sideBar.allRunning': allRun,
  'sideBar.allAnswer': allRun,
  'sideBar.storesRunning': (truth, { parameters }) => runningCount(truth) === parameters['running'],
  'sideBar.storesAnswer': (truth, { parameters }) => runningCount(truth) === parameters['answering'],
  'overview.nothing': allRun,
  'overview.healthy': (truth) => runningCount(truth) > 0,
  'overview.fault.killed': (truth, { parameters }) =>
    storesIn(parameters['nodes']).every((store) => truth.node(store)?.state === 'killed'),
  'overview.leads': (truth, { parameters }) => leads(truth, parameters['store']),
  'overview.stores.leadsOf': (truth, { store, parameters }) => parameters['leaders'] === '0' || runs(truth, store),
  'cluster.state.running': ofStore((truth, { store }) => runs(truth, store)),
  'cluster.state.killed': ofStore((truth, { store }) => truth.node(store)?.state === 'killed'),
  'cluster.state.silent': ofStore((truth, { store }) => !runs(truth, store)),
  'cluster.heartbeatFresh': (truth, { store }) =>
    [truth, secondsEarlier(truth, 3)].some((each) =>
      store === undefined ? runningCount(each) > 0 : runs(each, store),
    ),
  'cluster.ago': ofStore((truth, { store, parameters }) => {
    const seconds = /^(\d+) s$/.exec(String(parameters['age']))?.[1]
    return seconds === undefined || runs(secondsEarlier(truth, Number(seconds)), store)
  }),
  'stores.silent': (truth, { parameters }) => !runs(truth, parameters['store']),
  'sign.leaderInList': (truth, { store }) => leads(truth, store),
  'sign.leaderOnPage': (truth, { store }) => leads(truth, store),
  'sign.leaderOfRange': (truth, { store }) => runs(truth, store),
  // A screen says in its own words that something has ended.
  'sign.notFound': () => false,
}

/** Checks the facts of each screen that the user looks at. */
export class ScreenCheck {
  /** The claims that were checked. */
  readonly met = new Set<string>()

  falseFacts(
    address: string,
    facts: readonly ShownFact[],
    program: TrueProgram,
    now: number,
    lagMs: number,
  ): Finding[] {
    const screen = address.split(/[/?]/)[1] ?? ''
    const since = earlierBy(program, now, lagMs)
    // The banner says that the screens show the last known leaders.
    const isDisconnected = facts.some(({ id }) => id === 'remote.lost')
    const findings = facts.flatMap((fact) => {
      const { id, text, store = '', regionId = 0 } = fact
      const claim = claims[id]
      if (claim === undefined || (isDisconnected && id.startsWith('sign.leader'))) return []
      this.met.add(id)
      for (let event = now; event >= since; event -= STEP_US)
        if (claim(new Truth(program, regionId, event), fact)) return []
      const detail = `${address}: ${store} "${text}"\n${new Truth(program, regionId, now).toString()}`
      return { rule: `A fact on ${screen} is false: ${id}`, detail }
    })
    const onPage = facts.find(({ id }) => id === 'sign.leaderOnPage')
    const inList = facts.find(({ id, regionId }) => id === 'sign.leaderInList' && regionId === onPage?.regionId)
    if (onPage && inList && onPage.store !== inList.store)
      findings.push({
        rule: 'The list and the page name different leaders',
        detail: `${inList.text}, but ${onPage.text}`,
      })
    return findings
  }
}
