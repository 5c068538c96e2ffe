// Time travel in the Lab. The simulation is deterministic, so any position can be reached by replaying a branch's
// actions from the start. Each branch is simulated once and recorded, which is enough to draw it. Querying nodes or
// forking a branch needs a live cluster, so paused replays are cached as checkpoints along the run.

import { Emitter } from '#base/emitter'
import { RealClock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/lab-text'
import { actionForms, actionRules, type Action } from '../simulation/cluster/actions'
import { EVENTS_PER_YIELD, EVENTS_WITHOUT_CONSENT } from '../simulation/cluster/replay'
import {
  SETTLE_MS,
  addPaddedBytes,
  checkNodesExist,
  formatRun,
  parseRun,
  type Position,
  type RunAction,
  type SimulationRun,
} from '../simulation/cluster/run-file'
import { reportUnhandledRejections, programVersion } from '../simulation/cluster/simulate-cluster'
import { modulesOfRun, type SimulatedEngines } from '../simulation/cluster/simulated-engines'
import { formatStatement, parseStatement } from '../simulation/common/statements'
import { findCause } from './find-cause'
import type { LabNodeRequest } from './lab-calls'
import { LabReplay } from './lab-replay'
import type { BranchRecording, LabPosition, LabRunView } from './lab-view'
import {
  branchViewOf,
  checkEvent,
  differsFromRecording,
  endMsOf,
  firstEventOf,
  partsOf,
  recordedRegionsOf,
  recordingOf,
  regionRecordingOf,
  regionsAt,
  rescheduleActions,
  actionsUpTo,
  resolveForkEvent,
  storyOfBranch,
  timeAt,
  timelineOf,
  violationOfBranch,
  writeOutcomeOf,
  type OpenBranch,
  type Timeline,
} from './open-branch'
import type { RegionRecording } from './recording'
import { ReplayCache } from './replay-cache'
import { ReplayQueue } from './replay-queue'
import { finalChecksEventOf } from './story/tell-story'

const MAIN_BRANCH = 'main'
const OMIT_PREFIX = 'without '
const PROGRESS_INTERVAL_MS = 100
const MAX_RECORDED_EVENTS = 1_000_000
/** The length to which the name of a new branch is truncated. */
const MAX_BRANCH_NAME_LENGTH = 200
/** The number of events after which background work yields to other work. */
const SLICE_EVENTS = 200

/** One run with its branches. All are recorded, so users can go to any event. */
export class LabRun {
  readonly #run: SimulationRun
  readonly #engines: SimulatedEngines | undefined
  readonly #clock = new RealClock()
  readonly #changeEmitter = new Emitter<LabRunView>()
  /** Fires when a recording progresses or ends, and when the branches change. */
  readonly onChange = this.#changeEmitter.event
  #branches: OpenBranch[] = []
  /** The names of all branches, including removed ones, so that a name always means the same branch. */
  readonly #usedBranchNames = new Set<string>()
  readonly #cache = new ReplayCache()
  readonly #queue: ReplayQueue
  readonly #closeController = new AbortController()
  #cursor: { readonly position: LabPosition; readonly replay: LabReplay } | undefined
  #isWarmingCache = false

  private constructor(run: SimulationRun, eventBudget: number, engines: SimulatedEngines | undefined) {
    this.#run = run
    this.#engines = engines
    this.#queue = new ReplayQueue(eventBudget, () => {
      this.#changeEmitter.fire(this.view)
    })
  }

  /**
   * Opens a run, and starts to record it.
   * @param eventBudget the number of events, over all branches and cause searches, after which it waits for
   * {@link resume}
   * @throws SandboxError RUN_FILE_INVALID; ENGINE_NOT_AVAILABLE if the run names an engine that is not among `engines`
   */
  static open(text: string, eventBudget = EVENTS_WITHOUT_CONSENT, engines?: SimulatedEngines): LabRun {
    const run = parseRun(text)
    // Refuse the run now, because recording has no caller.
    modulesOfRun(run.settings, engines)
    const labRun = new LabRun(run, eventBudget, engines)
    labRun.#addBranch(MAIN_BRANCH, undefined, { event: 0 }, run)
    for (const branch of run.branches)
      labRun.#addBranch(branch.name, labRun.#requireBranch(branch.of ?? MAIN_BRANCH), branch.from, branch)
    for (const branch of labRun.#branches)
      labRun.#queue.runInBackground(() => labRun.#recordBranch(branch)).catch(labRun.#onBackgroundError)
    return labRun
  }

  get view(): LabRunView {
    return {
      bug: this.#run.settings.bug,
      branches: this.#branches.map(branchViewOf),
      pausedAfter: this.#queue.pausedAfter,
    }
  }

  /** The run as a file's text, with its branches and all trace hashes. */
  get text(): string {
    const [mainBranch, ...otherBranches] = this.#branches
    if (mainBranch === undefined) return ''
    const { settings } = this.#run
    return formatRun({
      ...timelineOf(mainBranch),
      // The file names the version of the program that computed its hashes.
      settings: mainBranch.isDone ? { ...settings, program: programVersion } : settings,
      branches: otherBranches.map((branch) => ({
        name: branch.name,
        from: branch.isDone
          ? { event: branch.fromEvent, atMs: timeAt(branch.parent ?? branch, branch.fromEvent) }
          : branch.from,
        ...(branch.parent !== mainBranch && branch.parent !== undefined && { of: branch.parent.name }),
        ...timelineOf(branch),
      })),
    })
  }

  /** Formats a branch as a run of its own, without the actions after its end. @throws SandboxError INVALID_ARGUMENT */
  branchText(name: string): string {
    const branch = this.#requireBranch(name)
    const { actions } = branch
    return formatRun({ ...timelineOf(branch), settings: this.#run.settings, actions, notes: [], branches: [] })
  }

  close(): void {
    this.#closeController.abort()
    // A paused replay must wake up to end.
    this.#queue.resume()
  }

  /** Resumes background simulation after the pause that {@link LabRunView.pausedAfter} reports. */
  resume(): void {
    this.#queue.resume()
    this.#changeEmitter.fire(this.view)
  }

  /** Returns the recording of a branch. @throws SandboxError INVALID_ARGUMENT for an unknown branch */
  recording(name: string): BranchRecording {
    return recordingOf(this.#requireBranch(name))
  }

  /** Returns the recording of one region in a branch. @throws SandboxError INVALID_ARGUMENT for an unknown branch */
  region(name: string, regionId: number): RegionRecording {
    return regionRecordingOf(this.#requireBranch(name), regionId)
  }

  /**
   * Performs actions at a position, in a new branch that starts there. It repeats all later actions at the same times.
   *
   * @param texts actions in the syntax of run files; `without ACTION` leaves out one that happened at this event
   * @returns the name of the branch
   * @throws SandboxError RUN_IS_OVER once a rule is broken or the final checks have begun, INVALID_ARGUMENT
   */
  act({ branch: parentName, event: cursorEvent }: LabPosition, texts: readonly string[]): string {
    const parent = this.#requireBranch(parentName)
    const omitted = texts.filter((text) => text.startsWith(OMIT_PREFIX)).map((text) => text.slice(OMIT_PREFIX.length))
    const isOmitted = (each: RunAction) => each.event === cursorEvent && omitted.includes(formatStatement(each.action))
    const event = omitted.length > 0 ? cursorEvent - 1 : cursorEvent
    const actions: readonly Action[] = texts
      .filter((text) => !text.startsWith(OMIT_PREFIX))
      .map((text) => parseStatement(actionForms, actionRules, text))
    checkEvent(parent, event)
    const allActions = [...actionsUpTo(parent, event).map(({ action }) => action), ...actions]
    checkNodesExist(this.#run.settings, allActions)
    allActions.reduce(addPaddedBytes, 0)
    if (event > finalChecksEventOf(parent) || event === parent.violation?.event) {
      throw new SandboxError('RUN_IS_OVER', text('labErrors.isOver', { event }), {
        advice: text('sessionErrors.adviceFor.RUN_IS_OVER'),
      })
    }
    const atMs = timeAt(parent, event)
    const laterActions = [...parent.actions.slice(actionsUpTo(parent, event).length), ...parent.unreached]
    const name = this.#uniqueBranchName(texts[0] ?? '')
    const newActions = actions.map((action) => ({ event, atMs, action }))
    const timeline = {
      actions: [
        ...newActions,
        ...rescheduleActions(
          event,
          laterActions.filter((runAction) => !isOmitted(runAction)),
        ),
      ],
      notes: [],
    }
    const branch = this.#addBranch(name, parent, { event, atMs }, timeline, Math.max(parent.endMs, atMs + SETTLE_MS))
    this.#queue.runInForeground(() => this.#recordBranch(branch)).catch(this.#onBackgroundError)
    return name
  }

  /** Removes a branch, and all branches that start in it. @throws SandboxError INVALID_ARGUMENT */
  remove(name: string): void {
    const branch = this.#requireBranch(name)
    if (branch.parent === undefined) throw new SandboxError('INVALID_ARGUMENT', text('toolErrors.removeRun'))
    const isRemoved = (candidate: OpenBranch | undefined): boolean =>
      candidate !== undefined && (candidate === branch || isRemoved(candidate.parent))
    this.#branches = this.#branches.filter((candidate) => !isRemoved(candidate))
    this.#changeEmitter.fire(this.view)
  }

  /** Sends an encoded RPC to a node at a position. @throws SandboxError INVALID_ARGUMENT, and the errors of the call */
  ask(nodeRequest: LabNodeRequest): Promise<Uint8Array> {
    return this.#queue.runInForeground(async () => (await this.#seek(nodeRequest.position)).ask(nodeRequest))
  }

  /** Returns a replay that is paused at a position, and puts the previous position's replay back into the cache. */
  async #seek(position: LabPosition): Promise<LabReplay> {
    const branch = this.#requireBranch(position.branch)
    checkEvent(branch, position.event)
    const { actions } = branch
    const cursor = this.#cursor
    const isSamePosition = cursor?.position.branch === position.branch && cursor.position.event === position.event
    if (cursor !== undefined && isSamePosition) return cursor.replay
    this.#cursor = undefined
    if (cursor !== undefined) this.#cache.add(cursor.replay, actions)
    const replay = await this.#replayTo(actions, position.event)
    this.#cursor = { position, replay }
    this.#warmCache(position.branch).catch(this.#onBackgroundError)
    return replay
  }

  async #replayTo(actions: readonly RunAction[], event: number): Promise<LabReplay> {
    if (this.#closeController.signal.aborted) throw new SandboxError('CANCELLED', text('toolErrors.runClosed'))
    const replay = this.#cache.take(actions, event) ?? (await this.#startReplay())
    await replay.runTo(actions, event)
    return replay
  }

  async #startReplay(): Promise<LabReplay> {
    const spend = () => this.#queue.spend(EVENTS_PER_YIELD)
    // Charge each start, or thousands of very short replays would never use up the budget.
    await spend()
    return LabReplay.start(this.#run.settings, this.#closeController.signal, spend, this.#engines)
  }

  #addBranch(
    name: string,
    parent: OpenBranch | undefined,
    from: Position,
    planned: Timeline,
    endMs = endMsOf(planned),
  ): OpenBranch {
    const fromEvent = from.event
    const branch: OpenBranch = {
      name,
      parent,
      from,
      fromEvent,
      planned,
      endMs,
      actions: planned.actions,
      unreached: [],
      sharedActions: 0,
      part: undefined,
      isDone: false,
      lastEvent: fromEvent,
      lastMs: 0,
      traceHash: '',
      violation: undefined,
      cause: undefined,
      isDifferent: false,
      regions: [],
      requests: [],
      coordinators: [],
    }
    this.#branches.push(branch)
    this.#usedBranchNames.add(name)
    this.#changeEmitter.fire(this.view)
    return branch
  }

  /** Simulates a branch to its end and records it. Then it prepares checkpoints, and seeks a violation's cause. */
  async #recordBranch(branch: OpenBranch): Promise<void> {
    if (!this.#branches.includes(branch)) return
    const { parent, planned, endMs } = branch
    const fromEvent = parent === undefined ? 0 : resolveForkEvent(parent, branch.from)
    const sharedActions = parent === undefined ? [] : actionsUpTo(parent, fromEvent)
    const replay = await this.#replayTo(sharedActions, fromEvent)
    const { recorder, replay: run } = replay
    const plan = [...sharedActions, ...planned.actions]
    branch.fromEvent = run.event
    branch.part = recorder.begin(run, parent && regionsAt(parent, fromEvent))
    const showProgress = () => {
      branch.lastEvent = run.event
      branch.lastMs = run.atMs
      this.#changeEmitter.fire(this.view)
    }
    const timer = this.#clock.setRepeatingTimer(PROGRESS_INTERVAL_MS, () => {
      if (run.event !== branch.lastEvent) showProgress()
      if (!this.#branches.includes(branch) || run.event > MAX_RECORDED_EVENTS) replay.stop()
    })
    try {
      const isUnfinished = await replay.runTo(plan, Infinity)
      // If the last action has no time, `endMs` could not allow for settling after it.
      const settleMs = planned.actions.at(-1)?.atMs === undefined ? SETTLE_MS : 0
      const atMs = Math.max(endMs, run.atMs + settleMs)
      if (isUnfinished) await reportUnhandledRejections(run, () => run.runTo({ event: 0, atMs }))
    } catch (thrown) {
      // A recording that is too long just ends here.
      if (!this.#branches.includes(branch) || run.event <= MAX_RECORDED_EVENTS) throw thrown
    } finally {
      timer.cancel()
      recorder.end()
    }
    branch.actions = [...replay.performed]
    branch.unreached = plan.slice(replay.performed.length)
    branch.sharedActions = sharedActions.length
    branch.traceHash = run.traceHash
    branch.regions = recordedRegionsOf(run, partsOf(branch))
    // Copy the requests: the replay may continue in another branch, and complete open requests there.
    branch.requests = run.workload.log.requests.map((request) => ({ ...request }))
    branch.violation = run.violation && violationOfBranch(branch, { ...run.violation, event: run.event })
    branch.isDifferent = run.event <= MAX_RECORDED_EVENTS && differsFromRecording(branch)
    branch.coordinators = run.cluster.host.addresses().coordinators
    branch.story = storyOfBranch(branch, this.#run.settings, replay.journal)
    branch.writeOutcome = writeOutcomeOf(branch, replay.journal)
    branch.isDone = true
    // The search for a cause continues a run in other ways, which is impossible without the user's code.
    if (branch.violation !== undefined && branch.violation.check !== 'application')
      branch.cause = { event: undefined, curve: [] }
    showProgress()
    this.#cache.add(replay, branch.actions)
    this.#warmCache(branch.name)
      .then(() => this.#findCause(branch))
      .catch(this.#onBackgroundError)
  }

  async #findCause(branch: OpenBranch): Promise<void> {
    const { violation } = branch
    if (violation === undefined || branch.cause === undefined) return
    // A run that ends before the first step of the proof can only make another mistake.
    const firstReason = branch.story?.find(({ isReason, step }) => isReason === true && step !== undefined)
    const from = Math.max(firstEventOf(branch), (firstReason?.event ?? 0) - 1)
    const range = { from, to: Math.min(violation.event, finalChecksEventOf(branch)) }
    const stillViolates = async (event: number, seed: string): Promise<boolean> => {
      const sharedActions = actionsUpTo(branch, event)
      return this.#queue.runInBackground(async () => {
        if (this.#closeController.signal.aborted || !this.#branches.includes(branch))
          throw new SandboxError('CANCELLED', text('toolErrors.branchRemoved'))
        // Start from scratch, because the cached replays are reserved for the user.
        const replay = await this.#startReplay()
        await replay.runTo(sharedActions, event)
        const currentPosition = { event, atMs: replay.replay.atMs }
        const reseed = { ...currentPosition, action: { form: 'reseed WORD', values: [seed] } } as const
        const finish = { ...currentPosition, action: { form: 'finish', values: [] } } as const
        await replay.runTo([...sharedActions, reseed, finish], Infinity)
        return replay.replay.violation !== undefined
      })
    }
    await findCause(range, stillViolates, (cause) => {
      branch.cause = cause
      this.#changeEmitter.fire(this.view)
    })
  }

  /** Fills the cache with evenly spaced replays in the background, yielding to other work after each slice. */
  async #warmCache(name: string): Promise<void> {
    if (this.#isWarmingCache) return
    this.#isWarmingCache = true
    try {
      for (;;) {
        const branch = this.#branches.find((candidate) => candidate.name === name)
        const checkpointEvent =
          branch?.isDone === true &&
          this.#cache.nextMissingCheckpoint(branch.actions, firstEventOf(branch), branch.lastEvent)
        if (typeof checkpointEvent !== 'number' || this.#closeController.signal.aborted) return
        const { actions } = branch as OpenBranch
        // Continue the nearest cached replay. That leaves a gap at its old position, which a later round fills.
        const replay =
          this.#cache.take(actions, checkpointEvent) ?? (await this.#queue.runInBackground(() => this.#startReplay()))
        while (replay.event < checkpointEvent) {
          const sliceEndEvent = Math.min(replay.event + SLICE_EVENTS, checkpointEvent)
          await this.#queue.runInBackground(() => replay.runTo(actions, sliceEndEvent))
        }
        this.#cache.add(replay, actions)
      }
    } catch (thrown) {
      // The run was closed meanwhile.
      if (!SandboxError.is(thrown, 'CANCELLED')) throw thrown
    } finally {
      this.#isWarmingCache = false
    }
  }

  #requireBranch(name: string): OpenBranch {
    const branch = this.#branches.find((candidate) => candidate.name === name)
    if (branch !== undefined) return branch
    throw new SandboxError('INVALID_ARGUMENT', text('labErrors.noBranch', { branch: name }))
  }

  #uniqueBranchName(text: string): string {
    const baseName = text.slice(0, MAX_BRANCH_NAME_LENGTH)
    for (let suffix = 1; ; suffix += 1) {
      const name = suffix === 1 ? baseName : `${baseName} (${suffix})`
      if (!this.#usedBranchNames.has(name)) return name
    }
  }

  /** Rethrows the error of a background task as an uncaught exception, unless the task was only cancelled. */
  readonly #onBackgroundError = (thrown: unknown): void => {
    if (SandboxError.is(thrown, 'CANCELLED')) return
    // A replay of the previous run may still collect unhandled rejections, so this must not become one.
    this.#clock.setTimer(0, () => {
      throw thrown
    })
  }
}
