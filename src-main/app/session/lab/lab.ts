import { Emitter } from '#base/emitter'
import type { Clock, Disk, Random } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import { joinDiskPath } from '#database/cluster/workspace/disk-path'
import { text as words } from '#locales/app/text'
import { text as labText } from '#locales/tools/lab-text'
import {
  addressOfRun,
  parseLabLink,
  runNotInLinkError,
  type LabLink,
  type LinkedPosition,
} from '#tools/lab/common/links'
import type { LabNodeRequest } from '#tools/lab/lab-calls'
import { labClosedError, LabThread, type StartLabThread } from '#tools/lab/lab-thread'
import type { BranchRecording, LabPosition } from '#tools/lab/lab-view'
import type { PlantedBugName } from '#tools/simulation/cluster/planted-bugs'
import type { ProgramResources } from '../machine'
import type { Session } from '../session'
import { CurrentSearch } from './current-search'
import { clusterAtPosition } from './lab-cluster'
import type { LabExample, LabTarget, LabView, RunTitle } from './lab-state'
import { runFingerprintOf, KnownLinks, withoutActionHashes } from './run-links'

const RUN_FILE_EXTENSION = '.lab'
const MAX_SEEDS = 1_000_000
/** The title of a run that has none. The page shows a name of its own for it. */
const UNTITLED: RunTitle = { en: '', zh: '' }

const emptyView: Omit<LabView, 'runId'> = {
  run: undefined,
  exampleId: undefined,
  title: undefined,
  previous: undefined,
  isFinding: false,
  search: undefined,
  error: undefined,
}

export interface LabParts {
  readonly disk: Pick<Disk, 'readFile' | 'replaceFile'>
  /** The file that keeps the user's last run for the next start, in Disk's notation. */
  readonly lastRunPath: string
  readonly resources: Pick<ProgramResources, 'disk' | 'runsDirectory'>
  readonly startThread: StartLabThread
  /** How many threads a search may use. */
  readonly threads: number
  readonly random: Random
  readonly clock: Clock
  readonly session: Pick<Session, 'showOverlay' | 'closeOverlay'>
}

/** Opens runs of a simulated cluster. Users can go to any event, and change what happens from there on. */
export class Lab {
  readonly #parts: LabParts
  readonly #thread: LabThread
  readonly #changes = new Emitter<LabView>()
  readonly onChange = this.#changes.event
  readonly #writeQueue = new SerialQueue()
  /** The queue that opens runs one after another, so that the last one requested stays open. */
  readonly #openQueue = new SerialQueue()
  #links = new KnownLinks()
  readonly #currentSearch: CurrentSearch
  #isClosed = false
  #previousRunText: string | undefined
  /** The branches that the open run already had in its example, file or link. */
  #originalBranches: readonly string[] = []
  /** The text of the open run when all of its branches were last recorded. */
  #recordedRunText: string | undefined
  #latestShowToken: symbol | undefined
  #view: LabView = { ...emptyView, runId: 0 }

  constructor(parts: LabParts) {
    this.#parts = parts
    this.#currentSearch = new CurrentSearch({
      startThread: parts.startThread,
      threads: parts.threads,
      onChange: (search, error) => {
        this.#publish({ ...this.#view, search, error: error?.serialize() ?? this.#view.error })
      },
    })
    this.#thread = new LabThread(parts.startThread, {
      changed: (run, text) => {
        this.#recordedRunText = text ?? this.#recordedRunText
        this.#publish({ ...this.#view, run })
        if (text !== undefined && this.#hasUnsavedWork()) this.#saveLastRun(text)
      },
      failed: (error) => {
        const { title, search } = this.#view
        let { previous } = this.#view
        // A run that was never recorded would probably fail again.
        if (this.#recordedRunText !== undefined && this.#hasUnsavedWork()) {
          this.#previousRunText = this.#recordedRunText
          previous = title ?? UNTITLED
        }
        this.#recordedRunText = undefined
        this.#publish({ ...this.#view, ...emptyView, previous, search, error: error.serialize() })
      },
    })
  }

  get view(): LabView {
    return this.#view
  }

  /** Loads the user's run from the last start as {@link LabView.previous}, if its file can be read. */
  async restore(): Promise<void> {
    try {
      const text = new TextDecoder().decode(await this.#parts.disk.readFile(this.#parts.lastRunPath))
      this.#previousRunText = text
      this.#publish({ ...this.#view, previous: titleOf(text) ?? UNTITLED })
    } catch {
      // The program starts without it.
    }
  }

  /**
   * Lists the example runs that come with the program.
   * @throws SandboxError DISK_*
   */
  async examples(): Promise<readonly LabExample[]> {
    const { disk, runsDirectory } = this.#parts.resources
    const files = await disk.list(runsDirectory)
    const names = files.map(({ name }) => name).filter((name) => name.endsWith(RUN_FILE_EXTENSION))
    return Promise.all(
      names.sort().map(async (name) => {
        const exampleId = name.slice(0, -RUN_FILE_EXTENSION.length)
        return { exampleId, title: titleOf(await this.#readExample(name)) ?? { en: exampleId, zh: exampleId } }
      }),
    )
  }

  /**
   * Replaces the open run with an example.
   * @throws SandboxError INVALID_ARGUMENT, RUN_FILE_INVALID, DISK_*
   */
  async openExample(exampleId: string): Promise<void> {
    if (!/^[a-z0-9-]+$/.test(exampleId)) {
      throw new SandboxError('INVALID_ARGUMENT', words('programErrors.noExample'))
    }
    await this.#openQueue.run(async () =>
      this.#replaceRun(await this.#readExample(exampleId + RUN_FILE_EXTENSION), { exampleId }),
    )
  }

  /**
   * Opens a run, unless a link leads to the one that is already open.
   * @param text the content of a run file, or a link to a run
   * @param isFile whether the user has a file with the text
   * @returns the position to show if a link names an event, otherwise undefined
   * @throws SandboxError RUN_FILE_INVALID, LINK_INVALID
   */
  open(text: string, isFile = false): Promise<LabTarget | undefined> {
    return this.#openQueue.run(async () => {
      // A run that was pasted from an issue can have sentences or code fences around it.
      const [runText] = /^dingo-lab \d[^]*?(?=^```|$(?![^]))/m.exec(text) ?? []
      const link = runText === undefined ? await parseLabLink(text) : undefined
      await (link === undefined ? this.#replaceRun(runText ?? text, {}, isFile) : this.#openLink(link))
      const { runId, run } = this.#view
      return link?.position && run && { runId, position: link.position }
    })
  }

  async #openLink({ text, exampleId, fingerprint = text && runFingerprintOf(text) }: LabLink): Promise<void> {
    const { run, exampleId: openId } = this.#view
    if (fingerprint === undefined ? exampleId === openId : this.#links.leadsTo(fingerprint, run)) return this.leave()
    const example = (await this.examples()).find((each) => each.exampleId === exampleId)
    if (text !== undefined) {
      // Keep the id of an example, so that its challenge still applies.
      await this.#replaceRun(
        text,
        { exampleId: example?.title.en === titleOf(text)?.en ? example?.exampleId : undefined },
        true,
      )
      this.#links.add(text, this.#view.run)
    } else if (fingerprint === undefined && example !== undefined) {
      await this.#replaceRun(await this.#readExample(example.exampleId + RUN_FILE_EXTENSION), { exampleId })
    } else if (this.#previousRunText !== undefined && runFingerprintOf(this.#previousRunText) === fingerprint) {
      await this.#replaceRun(this.#previousRunText)
    } else throw runNotInLinkError()
  }

  /** Reopens the run that the present one has replaced. */
  async openPrevious(): Promise<void> {
    await this.#openQueue.run(async () => {
      if (this.#previousRunText !== undefined) await this.#replaceRun(this.#previousRunText)
    })
  }

  /**
   * Starts a background search for a run that violates an invariant, and shrinks that run. `search.isDone` marks the
   * end.
   * @param bug the bug to plant, or undefined to test the program as it is
   * @throws SandboxError CANCELLED once the Lab is closed.
   */
  async search(bug: PlantedBugName | undefined): Promise<void> {
    if (this.#isClosed) throw labClosedError()
    this.#view = { ...this.#view, error: undefined, isRunBeforeSearch: true }
    // A run that is still opening is older than the search, too.
    void this.#openQueue.run(async () => {
      if (this.#view.isRunBeforeSearch !== true) this.#publish({ ...this.#view, isRunBeforeSearch: true })
    })
    await this.#currentSearch.start({ bug, firstSeed: this.#parts.random.integer(1, MAX_SEEDS) })
  }

  /**
   * Shrinks a branch of the open run in the background, as after a search.
   * @throws SandboxError INVALID_ARGUMENT if it violates no invariant, CANCELLED once the Lab is closed.
   */
  shrink(name: string): Promise<void> {
    return this.#openQueue.run(async () => {
      const { bug, branches = [] } = this.#view.run ?? {}
      const { violation, actions = [] } = branches.find((each) => each.name === name) ?? {}
      if (violation === undefined) throw new SandboxError('INVALID_ARGUMENT', labText('labErrors.noViolation'))
      const text = await this.#thread.call('branchText', name)
      if (this.#isClosed) throw labClosedError()
      const given = { text, check: violation.check, actions: actions.length }
      await this.#currentSearch.start({ bug, firstSeed: 0, given }, text)
    })
  }

  /** Records whether the Lab screen is visible. Shrinking pauses while the screen is hidden. */
  setShown(isShown: boolean): Promise<void> {
    return this.#currentSearch.setShown(isShown)
  }

  /** Opens the shortest run that the search has found so far, if any. Shrinking continues. */
  async openFinding(): Promise<void> {
    await this.#openQueue.run(async () => {
      const { search } = this.#currentSearch
      const text = search?.shortest
      if (search === undefined || text === undefined || search.view.opened === 'shortest') return
      await this.#replaceRun(text, { isFinding: true })
      // If shrinking was paused meanwhile, a new search has taken over.
      const { search: latestSearch } = this.#currentSearch
      if (latestSearch?.shortest === undefined) return
      latestSearch.markOpened(text)
      if (this.#view.search?.isDone === true && latestSearch.shortest === text) await this.#currentSearch.discard()
    })
  }

  /** Stops the search and keeps the open run. An unopened finding stays available until the next call. */
  stopSearch(): Promise<void> {
    return this.#currentSearch.stop()
  }

  /** Returns the recording of a branch, which the time bar shows. */
  recording(branch: string): Promise<BranchRecording> {
    return this.#thread.call('recording', branch)
  }

  /** Returns the RegionRecording of a region in a branch. It is JSON text, because it can have many megabytes. */
  region(branch: string, regionId: number): Promise<string> {
    return this.#thread.call('region', branch, regionId)
  }

  /**
   * Performs actions at a position in a new branch, and returns the branch's name.
   * @throws SandboxError INVALID_ARGUMENT
   */
  act(position: LabPosition, texts: readonly string[]): Promise<string> {
    return this.#thread.call('act', position, texts)
  }

  /** Shows the cluster at a position on all screens, instead of the open one. @throws SandboxError INVALID_ARGUMENT */
  async showPosition(position: LabPosition): Promise<void> {
    const { clock, random, session } = this.#parts
    const token = (this.#latestShowToken = Symbol('look'))
    const recording = await this.recording(position.branch)
    // The user may have chosen another position meanwhile.
    if (token !== this.#latestShowToken) return
    const callNode = (request: LabNodeRequest) => this.#thread.call('ask', request)
    await session.showOverlay(clusterAtPosition({ clock, random, position, recording, callNode }))
  }

  /** Makes the screens show the open cluster again, after {@link showPosition}. */
  leave(): Promise<void> {
    this.#latestShowToken = undefined
    return this.#parts.session.closeOverlay()
  }

  /**
   * Removes a branch from the open run.
   * @throws SandboxError INVALID_ARGUMENT
   */
  async removeBranch(branch: string): Promise<void> {
    await this.#thread.call('remove', branch)
  }

  /** Continues after {@link LabRunView.pausedAfter}. @throws SandboxError INVALID_ARGUMENT without a run */
  async resume(): Promise<void> {
    await this.#thread.call('resume')
  }

  /**
   * Returns the open run as the text of a file.
   * @throws SandboxError INVALID_ARGUMENT if no run is open.
   */
  text(): Promise<string> {
    return this.#thread.call('text')
  }

  /**
   * Returns the address of a position in the open run, for use in a link.
   * @throws SandboxError INVALID_ARGUMENT, LINK_INVALID
   */
  async link(position: LinkedPosition): Promise<string> {
    return addressOfRun(await this.#linkTo(position))
  }

  /**
   * Works like {@link link}, but for the address bar: a run that is too long has only its fingerprint.
   * @throws SandboxError INVALID_ARGUMENT
   */
  async address(position: LinkedPosition): Promise<string> {
    const link = await this.#linkTo(position)
    return addressOfRun({ ...link, fingerprint: runFingerprintOf(link.text), exampleId: this.#view.exampleId })
  }

  #linkTo(position: LinkedPosition): Promise<LabLink & { readonly text: string }> {
    return this.#openQueue.run(async () => {
      const text = await this.text()
      this.#links.add(text, this.#view.run)
      // Before the run is recorded, no event is known.
      return {
        text: this.#view.isFinding ? text : withoutActionHashes(text),
        position: position.event === 0 ? undefined : position,
      }
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([this.#currentSearch.discard(), this.#thread.close()])
    await this.#writeQueue.run(() => Promise.resolve())
  }

  /** Saves the run for the next start of the program. A failure is ignored, because it only costs that run. */
  #saveLastRun(text: string): void {
    const { disk, lastRunPath } = this.#parts
    const write = () => disk.replaceFile(lastRunPath, new TextEncoder().encode(text))
    this.#writeQueue.run(write).catch(() => undefined)
  }

  /** Opens a run in place of the current one, which becomes the previous run if it has unsaved work. */
  async #replaceRun(
    text: string,
    origin: Partial<Pick<LabView, 'exampleId' | 'isFinding'>> = {},
    isCopy = false,
  ): Promise<void> {
    await this.leave()
    const oldView = this.#view
    // A finding that is replaced by its shorter version is not kept: it would displace the user's own previous run.
    const isSuperseded =
      origin.isFinding === true &&
      this.#view.search?.opened !== undefined &&
      oldView.isFinding &&
      oldView.run?.branches.length === 1
    const hasUnsavedWork = this.#hasUnsavedWork() && !isSuperseded
    const oldRunText = hasUnsavedWork ? await this.#thread.call('text') : undefined
    const run = await this.#thread.call('open', text)
    this.#originalBranches = isCopy || origin.exampleId !== undefined ? run.branches.map(({ name }) => name) : []
    this.#previousRunText = oldRunText ?? this.#previousRunText
    this.#recordedRunText = undefined
    this.#links = new KnownLinks()
    this.#publish({
      ...emptyView,
      runId: this.#view.runId + 1,
      search: this.#view.search,
      run,
      title: titleOf(text),
      previous: hasUnsavedWork ? (oldView.title ?? UNTITLED) : this.#view.previous,
      ...origin,
    })
    if (origin.isFinding !== true) await this.#currentSearch.leaveFinding()
  }

  /**
   * Whether the open run must be kept as the previous run when it is replaced. Unchanged examples are in the menu
   * anyway, and an unchanged file or link must not displace other work.
   */
  #hasUnsavedWork(): boolean {
    const { run, exampleId, previous } = this.#view
    const isChanged = run?.branches.some(({ name }) => !this.#originalBranches.includes(name)) === true
    return isChanged || (run !== undefined && exampleId === undefined && previous === undefined)
  }

  async #readExample(name: string): Promise<string> {
    const { disk, runsDirectory } = this.#parts.resources
    return new TextDecoder().decode(await disk.readFile(joinDiskPath(runsDirectory, name)))
  }

  #publish(view: LabView): void {
    this.#view = view
    this.#changes.fire(view)
  }
}

function titleOf(text: string): RunTitle | undefined {
  const [en, zh = en] = ['en', 'zh'].map((language) =>
    new RegExp(`^note ${language}: (.+)$`, 'm').exec(text)?.[1]?.trim(),
  )
  return en === undefined || zh === undefined ? undefined : { en, zh }
}
