import type { Coverage } from '../simulation/cluster/coverage'
import type { Focus } from '../simulation/cluster/draw/draw-focus'
import type { PlantedBugName } from '../simulation/cluster/planted-bugs'
import type { SimulationRun } from '../simulation/cluster/run-file'
import type { RunAttempt } from '../simulation/cluster/shrink-attempt'
import type { ClusterReport } from '../simulation/cluster/simulate-cluster'
import type { CheckName } from '../simulation/common/rules'
import type { BranchRecording, LabPosition, LabRunView } from './lab-view'

/** One RPC to a node at a position of the run. */
export interface LabNodeRequest {
  readonly position: LabPosition
  readonly address: string
  /** The method's gRPC path, such as `/dingodb.pb.store.StoreService/KvGet`. */
  readonly path: string
  readonly request: Uint8Array
  readonly timeoutMs: number | undefined
}

/** The functions that the program can call in the Lab's worker thread. They throw the errors of LabRun. */
export interface LabCalls {
  /** Replaces the open run, and begins to record this one. */
  open(text: string): Promise<LabRunView>
  /** Returns the recording of a branch, without the details of its regions. */
  recording(branch: string): BranchRecording
  /** Returns a RegionRecording as JSON. */
  region(branch: string, regionId: number): string
  /** Performs actions at a position in a new branch, and returns that branch's name. */
  act(position: LabPosition, actionTexts: readonly string[]): string
  /** Removes a branch, and all branches that start in it. */
  remove(branch: string): void
  /** Resumes background simulation after it has used up its event budget. */
  resume(): void
  /** Returns the run with all its branches as the text of a run file. */
  text(): string
  /** Returns one branch as the text of a run file of its own. */
  branchText(branch: string): string
  /** Sends an RPC to a simulated node, and returns the encoded response. */
  ask(request: LabNodeRequest): Promise<Uint8Array>
  /** Simulates a cluster with random load and faults. */
  trySeed(seed: string, events: number, options: SeedOptions): Promise<SeedResult>
  /**
   * Shrinks a failing run to what its violation needs, and reports each `shorter` run.
   * @param helperCount the number of other threads that try candidates. Use `LabThread.shrink`, which forwards to them.
   */
  shrink(text: string, helperCount: number): Promise<void>
  /** Replays a run, and says whether and why it fails. */
  explain(text: string): Promise<ExplainedRun>
  /** Simulates a candidate for the thread that is shrinking a run. */
  attempt(run: SimulationRun): Promise<RunAttempt>
}

/** A run as a replay has recorded it, with the lines of "What happened" if it breaks a rule. */
export interface ExplainedRun {
  readonly text: string
  readonly violation: SimulationRun['violation']
  readonly story: readonly string[]
}

export interface SeedOptions {
  /** A deliberate defect to plant in the stores. */
  readonly bug?: PlantedBugName | undefined
  /** The area that the run concentrates on. By default, the seed chooses it. */
  readonly focus?: Focus | undefined
}

/** The result of simulating one random seed. */
export interface SeedResult extends Omit<ClusterReport, 'run'> {
  readonly coverage: Coverage
  /** The run that breaks a rule, or undefined if all rules hold. */
  readonly found: { readonly text: string; readonly check: CheckName } | undefined
}

/** The functions that the Lab's thread can call in the program. */
export interface LabHostCalls {
  /** Reports that the run has changed. `text` is the run file's text, or undefined until all branches are recorded. */
  changed(view: LabRunView, text: string | undefined): void
  /** Reports the number of events simulated so far for the current seed. */
  progress(events: number): void
  /** Reports that shrinking has simulated one more run. */
  attempted(): void
  /** Reports that shrinking has found a shorter run that breaks the same rule. */
  shorter(text: string, actions: number): void
  /** Simulates a candidate in another thread. `helper` counts from 0. */
  attempt(helper: number, run: SimulationRun): Promise<RunAttempt>
}
