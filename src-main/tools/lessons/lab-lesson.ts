import { SandboxError } from '#base/errors/sandbox-error'
import { nodeOfMember } from '#database/model/member-id'
import { text } from '#locales/tools/lab-text'
import type { BranchRecording, LabAction, LabBranch, LabPosition, LabRunView } from '../lab/lab-view'
import type { RecordedReplica, RegionRecording } from '../lab/recording'
import type { LessonText } from './lesson'
import type { LessonEnvironment } from './lesson-environment'
import { lessonFailed } from './lesson-failure'
import type { LabStatement } from './lesson-file'

/** The parts of the Lab that lessons use. */
export interface LessonLab {
  readonly view: { readonly runId: number; readonly run: LabRunView | undefined }
  /** Subscribes to changes of the view, and returns a function that unsubscribes. */
  onChange(listener: () => void): () => void
  openExample(exampleId: string): Promise<void>
  recording(branch: string): Promise<BranchRecording>
  /** Returns one region's `RegionRecording` as JSON. */
  region(branch: string, regionId: number): Promise<string>
  /** Performs actions at a position in a new branch, and returns that branch's name. */
  act(position: LabPosition, actions: readonly string[]): Promise<string>
}

const MAIN_BRANCH = 'main'

/** Performs the statements of a lesson on an example run, which it leaves open. */
export class LabLesson implements LessonEnvironment {
  readonly regionId = undefined
  readonly traceId = undefined
  readonly search = undefined
  readonly message = undefined
  readonly #lab: LessonLab
  readonly #exampleId: string
  readonly #signal: AbortSignal
  #runId = 0
  #position: LabPosition | undefined

  /** Creates a lesson on an example run. Aborting `signal` cancels every wait. */
  constructor(lab: LessonLab, exampleId: string, signal: AbortSignal) {
    this.#lab = lab
    this.#exampleId = exampleId
    this.#signal = signal
  }

  get position(): LabPosition | undefined {
    return this.#position
  }

  async prepare(): Promise<void> {
    await this.#lab.openExample(this.#exampleId)
    this.#runId = this.#lab.view.runId
    const { firstEvent } = await this.#waitUntilSimulated(MAIN_BRANCH)
    this.#position = { branch: MAIN_BRANCH, event: firstEvent }
  }

  async perform({ form, values: [firstArgument = '', secondArgument = ''] }: LabStatement): Promise<void> {
    const position = this.#position ?? { branch: MAIN_BRANCH, event: 0 }
    const branch = await this.#waitUntilSimulated(position.branch)
    const goTo = (event: number | undefined) => {
      if (event === undefined) throw lessonFailed('other')
      this.#position = { ...position, event }
    }
    switch (form) {
      case 'go to violation':
        goTo(branch.violation?.event)
        return
      case 'go to ACTION':
        goTo(findAction(branch, firstArgument, position).event)
        return
      case 'go before ACTION':
        goTo(findAction(branch, firstArgument, position).event - 1)
        return
      case 'go to answer of ACTION':
        goTo(findAction(branch, firstArgument, position).answer?.event)
        return
      case 'go to EVENT of NODE': {
        const replicas = await this.#readReplicaStates(branch, secondArgument)
        goTo(replicas.find(({ at, event }) => at > position.event && event?.kind === firstArgument)?.at)
        return
      }
      case 'do ACTION': {
        const branchName = await this.#lab.act(position, [firstArgument])
        await this.#waitUntilSimulated(branchName)
        this.#position = { ...position, branch: branchName }
        return
      }
      case 'expect violation':
      case 'expect no violation':
        if ((branch.violation === undefined) !== (form === 'expect no violation')) throw lessonFailed('other')
        return
      case 'expect leader NODE in term TERM': {
        const replicas = await this.#readReplicaStates(branch, firstArgument)
        const replica = replicas.findLast(({ at }) => at <= position.event)
        if (replica?.role !== 'leader' || replica.term !== Number(secondArgument)) throw lessonFailed('other')
      }
    }
  }

  fillPlaceholders(text: LessonText): LessonText {
    return text
  }

  /** Returns the recorded states of a store's replica of the first region. */
  async #readReplicaStates({ name }: LabBranch, store: string): Promise<readonly RecordedReplica[]> {
    const { regions, clusters } = await this.#lab.recording(name)
    const storeId = clusters[0]?.nodes.find((node) => node.name === store)?.nodeId
    const regionJson = await this.#lab.region(name, regions[0]?.regionId ?? 0)
    const { replicas } = JSON.parse(regionJson) as RegionRecording
    return replicas.filter((replica) => nodeOfMember(replica.storeId) === storeId)
  }

  #waitUntilSimulated(name: string): Promise<LabBranch> {
    return new Promise((resolve, reject) => {
      const check = () => {
        const { runId, run } = this.#lab.view
        const branch = run?.branches.find((candidate) => candidate.name === name)
        if (this.#signal.aborted) settle(() => reject(new SandboxError('CANCELLED', text('labErrors.lessonStopped'))))
        else if (runId !== this.#runId || branch === undefined) settle(() => reject(lessonFailed('otherRun')))
        else if (branch.state === 'done') settle(() => resolve(branch))
      }
      const unsubscribe = this.#lab.onChange(check)
      const settle = (settlePromise: () => void) => {
        unsubscribe()
        this.#signal.removeEventListener('abort', check)
        settlePromise()
      }
      this.#signal.addEventListener('abort', check)
      check()
    })
  }
}

/** Finds the first action with this text after the cursor, or else the last one with it. */
function findAction({ actions }: LabBranch, text: string, cursor: LabPosition): LabAction {
  const matchingActions = actions.filter((candidate) => candidate.text === text)
  const action = matchingActions.find(({ event }) => event > cursor.event) ?? matchingActions.at(-1)
  if (action === undefined) throw lessonFailed('other')
  return action
}
