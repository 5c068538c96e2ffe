import { SeededRandom } from '#base/env/seeded-random'
import { LiveCheck } from '../claims/live/live-claims'
import type { Screen } from '../claims/live/live-page'
import { earlierBy } from '../claims/live/live-truth'
import { actions } from './actions'
import { falseSentences } from './false-sentences'
import type { Finding } from './finding'
import { LabCheck } from './lab-visit'
import { LessonVisits } from './lesson-visit'
import type { PageHost } from './page-host'
import type { PlannedAction, RunPlan, Setup } from './run-plan'
import { LAG_MS, ScreenCheck } from './screen-claims'
import { openServedProgram, type ServedProgram } from './served-program'
import { SimulatedWindow } from './simulated-window'
import { createUserTable, ROW_NUMBERS, writeRow } from './user-table'

/** How long the user waits before looking, in ms. */
const LOOK_MS = 350
/** The share of each node's reports that is delayed on its way into the log. That hits about every second step. */
const DELAYED_SHARE = 0.02
/** A repaired cluster must work again within this time, in ms. */
const RECOVERY_MS = 90_000

/** These texts may appear only after a fault. */
const ALARMS = /^sideBar\.problems$|^stageSentence\.instead\.(send|receive)Again$/

/** Returns where to save a screenshot after this number of clicks, or undefined for none. */
type Picture = (clickCount: number) => string | undefined

/** A finding with the first moment at which it was seen. */
export interface RunFinding extends Finding {
  readonly actionCount: number
  readonly clicks: readonly string[]
}

/** One run of the random user, with the checks that follow each action. */
export class UserRun {
  readonly setup: Setup
  window!: SimulatedWindow
  lessons!: LessonVisits
  tableId = 0
  readonly #labCheck = new LabCheck()
  readonly #screenCheck = new ScreenCheck()
  readonly #liveCheck = new LiveCheck()
  #isLocal = true
  readonly #findings = new Map<string, RunFinding>()
  readonly #screens: Array<Screen & Pick<ServedProgram, 'truth'> & Pick<RunFinding, 'actionCount' | 'clicks'>> = []
  /** The traces that were over, with nothing left paused. */
  readonly #ended = new Set<string | undefined>()
  /** The step that Live has shown, by the pauses and the address of that time. */
  readonly #steps = new Map<string, string>()
  #program!: ServedProgram
  #actionCount = 0
  #hadFault = false
  readonly #picture: Picture | undefined

  private constructor(setup: Setup, picture: Picture | undefined) {
    this.setup = setup
    this.#picture = picture
  }

  /** Plays a plan, and returns the first finding of each rule, and the ids of the claims that it has checked. */
  static async play(host: PageHost, plan: RunPlan, picture?: Picture) {
    const run = new UserRun(plan.setup, picture)
    await run.#open(host, plan)
    try {
      await run.look()
      for (const action of plan.actions) await run.#perform(action)
      await run.endLocalPart()
      const claims = new Set(
        [run.#liveCheck, run.#labCheck, run.#screenCheck, run.lessons].flatMap(({ met }) => [...met]),
      )
      return { findings: [...run.#findings.values()], clicks: run.window.clicks, claims }
    } finally {
      await run.window.close()
    }
  }

  get program(): ServedProgram {
    return this.#program
  }

  /** The regions that a store serves, or served when it was killed. */
  get regionIds(): readonly number[] {
    const replicas = [...this.#program.truth.regions.values()].flatMap((history) =>
      Object.entries(history.at(-1)?.value ?? {}),
    )
    return [...new Set(replicas.flatMap(([id, { state }]) => (state === 'NORMAL' ? Number(id) : [])))]
  }

  /** Whether the last request may still have steps. */
  get hasOpenRequest(): boolean {
    return this.#tracing.traces.slice(0, 1).some(({ state }) => ['running', 'held', 'unknown'].includes(state))
  }

  /** Waits a moment, and checks what the screen shows. */
  async look(): Promise<void> {
    const { window } = this
    const pauses = this.#pauses
    const since = this.#program.clock.nowUs
    await window.wait(LOOK_MS)
    // The screen must be true while it lags behind, and complete once it has caught up.
    if (!this.#hasHad(LOOK_MS, since)) await this.#check('')
    await this.#waitUndelayed(LOOK_MS, since)
    await this.#check(pauses)
  }

  /** Whether so much time without delays has passed since an event. */
  #hasHad(ms: number, since: number): boolean {
    const { truth, clock } = this.#program
    return earlierBy(truth, clock.nowUs, ms - 1) >= since
  }

  async #waitUndelayed(ms: number, since = this.#program.clock.nowUs): Promise<void> {
    if (!this.#hasHad(ms, since)) await this.window.wait(Infinity, () => this.#hasHad(ms, since))
  }

  /** @param pauses what was paused when the user began to look */
  async #check(pauses: string): Promise<void> {
    const { window } = this
    const { address, live, lab, facts, textIds, fields, findings } = await window.probe('look', this.lessons.place)
    const path = this.#picture?.(window.clicks.length)
    if (path !== undefined) await window.screenshot(path)
    for (const finding of findings) this.#report(finding)
    if (lab) for (const finding of this.#labCheck.falseSentences(lab, this.#program)) this.#report(finding)
    const { truth, clock } = this.#program
    const lagMs = this.#isLocal ? LAG_MS.local : LAG_MS.remote
    for (const finding of this.#screenCheck.falseFacts(address, facts, truth, clock.nowUs, lagMs)) this.#report(finding)
    const alarm = textIds.find((id) => ALARMS.test(id))
    if (alarm && !this.#hadFault) this.#report({ rule: `An alarm has no fault: ${alarm}`, detail: address })
    if (fields.some((text) => text.endsWith('\n'))) this.#report({ rule: 'Enter adds a line break', detail: address })
    const isPaused = pauses !== '' && pauses === this.#pauses
    // A lesson resumes its own pauses.
    if (isPaused && !textIds.includes('live.next') && !textIds.includes('live.lesson.end'))
      this.#report({ rule: 'A pause has no Next step', detail: address })
    if (live === undefined) return
    const earlier = this.#steps.get(pauses + address)
    if (isPaused && live.step !== undefined) {
      this.#steps.set(pauses + address, live.step)
      if (earlier && earlier !== live.step)
        this.#report({ rule: 'The same pause has another step', detail: `${earlier}, then ${live.step}` })
    }
    const now = this.#program.clock.nowUs
    this.#screens.push({ ...live, truth, since: now, until: now, ...this.#position })
  }

  /** Presses F5, which must end the pause. In a browser, the key is Alt+F5. */
  async finish(): Promise<void> {
    if (this.#pauses === '') return
    await this.window.press('Alt+F5')
    await this.#waitUndelayed(1_000)
    if (this.#pauses !== '') this.#report({ rule: 'F5 does not finish', detail: this.#pauses })
  }

  /** Closes what an action has left open, and discards its input. */
  async closeDialogs(): Promise<void> {
    const inDialog = { selector: ':is([role=dialog], [role=alertdialog], [role=menu]) *' }
    for (let left = 4; await this.window.probe('has', inDialog); left--) {
      if (left === 0)
        return this.#report({ rule: 'A dialog does not close', detail: await this.window.probe('address') })
      if (!(await this.window.click({ text: 'unsaved.discard' }))) await this.window.press('Escape')
    }
  }

  /** After a repair, the user finishes what is still paused. Then rows can be written, and no problem is left. */
  async expectWorkingCluster(): Promise<void> {
    const { clock } = this.#program
    let trouble: string | undefined
    for (const endMs = clock.wallTimeMs() + RECOVERY_MS; clock.wallTimeMs() < endMs;) {
      await this.#waitUndelayed(2_000)
      if (this.#pauses !== '' && this.#ended.has(this.#tracing.pauses[0]?.traceId)) {
        this.#report({ rule: 'A request pauses again after its end', detail: this.#pauses })
      }
      await this.finish()
      if (this.#pauses !== '') return
      trouble = await this.#trouble()
      if (trouble === undefined) return
    }
    this.#report({ rule: 'The cluster does not work after a repair', detail: trouble ?? '' })
  }

  async #trouble(): Promise<string | undefined> {
    if (this.#tracing.isFrozen) return 'Time is paused.'
    const { textIds } = await this.window.probe('look')
    if (!textIds.includes('sideBar.allRunning'))
      return `The sidebar says ${textIds.filter((id) => id.startsWith('sideBar.')).join()}.`
    const jobs = await this.#program.api.tables.jobs()
    if (jobs.some(({ kind, tableId }) => kind === 'drop' && tableId === this.tableId)) return undefined
    let outcome: { trouble?: string } | undefined
    Promise.all([0, ROW_NUMBERS].map((number) => writeRow(this.#program, this.tableId, this.setup.rows, number))).then(
      () => (outcome = {}),
      (thrown: unknown) => (outcome = { trouble: String(thrown) }),
    )
    await this.window.wait(10_000, () => outcome !== undefined)
    return outcome === undefined ? 'A write gets no answer.' : outcome.trouble
  }

  async #open(host: PageHost, { seed, setup }: RunPlan): Promise<void> {
    const report = (finding: Finding) => this.#report(finding)
    const program = await openServedProgram(setup.stores, seed, report)
    this.#program = program
    this.lessons = new LessonVisits(program, report)
    await program.finish(program.api.preferences.change({ language: setup.language }))
    this.tableId = await program.finish(createUserTable(program, setup))
    await program.finish(program.clock.sleep(setup.idleMs))
    this.window = await SimulatedWindow.open(host, program, setup, report)
    program.delays.drawDelays(new SeededRandom(seed).fork('delays'), DELAYED_SHARE)
  }

  async #perform({ name, choice }: PlannedAction): Promise<void> {
    const { kind, perform } = actions[name]
    const { commands } = this.#program.truth
    const before = { pauses: this.#pauses, commands: commands.length }
    this.#actionCount += 1
    this.#hadFault ||= kind === 'fault'
    await perform(this, choice)
    await this.closeDialogs()
    await this.look()
    if (this.#pauses === '')
      for (const { traceId, state } of this.#tracing.traces) if (state === 'done') this.#ended.add(traceId)
    if (kind !== 'look') return
    for (const { path } of commands.slice(before.commands))
      this.#report({ rule: `Looking calls ${path}`, detail: name })
    if (before.pauses !== '' && before.pauses !== this.#pauses) {
      this.#report({ rule: 'Looking changes the request', detail: `Before: ${before.pauses}\nAfter: ${this.#pauses}` })
    }
  }

  /** Some claims are about the future, so all are checked when the last request has ended. */
  async endLocalPart(): Promise<void> {
    if (!this.#isLocal) return
    this.#isLocal = false
    const { api, clock, finish } = this.#program
    this.#program.disconnect()
    await finish(api.nodes.repairAll())
    await finish(api.tracing.continueAll())
    await finish(clock.sleep(10_000))
    for (const screen of this.#screens)
      for (const finding of falseSentences(this.#liveCheck, screen, screen.truth)) this.#report(finding, screen)
  }

  get #tracing() {
    if (!this.#isLocal) return { traces: [], pauses: [], isFrozen: false }
    return this.#program.sandbox.session.requireShown().requireLocal().stepping.controller.state
  }

  /** Describes all that is paused; empty if nothing is. */
  get #pauses(): string {
    return this.#tracing.pauses
      .map(({ pauseId, stage, nodeId }) => `${stage} on ${nodeId} (${pauseId})`)
      .sort()
      .join(', ')
  }

  get #position() {
    return { actionCount: this.#actionCount, clicks: this.#actionCount === 0 ? [] : [...this.window.clicks] }
  }

  #report(
    finding: Finding,
    { actionCount, clicks }: Pick<RunFinding, 'actionCount' | 'clicks'> = this.#position,
  ): void {
    if (!this.#findings.has(finding.rule)) this.#findings.set(finding.rule, { ...finding, actionCount, clicks })
  }
}
