import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { TextValue } from '#locales/text'
import type { LoggedRequest } from '../simulation/cluster/clients/request-log'
import type { PlantedBugName } from '../simulation/cluster/planted-bugs'
import type { CheckName } from '../simulation/common/rules'
import type { JudgedViolation } from './common/lab-verdicts'
import type { RecordedCluster, RecordedRegion } from './recording'

/** A position in a branch: after `event` events and all their immediate effects. */
export interface LabPosition {
  readonly branch: string
  readonly event: number
}

/** The response to a client's request. */
export interface LabResponse {
  readonly event: number
  /** The value that was read, or undefined for a missing row and for writes. */
  readonly value: string | undefined
  /** Whether a conditional write found a different value than it expected. */
  readonly isRefused: boolean
  /** The store that has answered. */
  readonly storeId: number | undefined
  /** The text shown instead of the other fields, for vectors, several rows, or a read that was not sent. */
  readonly summary?: TextValue
}

/** The error that kept an action from taking effect, or its client from getting a response. */
export interface LabFailure {
  readonly event: number
  readonly error: SerializedSandboxError
}

/** An action on the cluster, by the user or from the text of the run. */
export interface LabAction {
  readonly event: number
  readonly atMs: number
  /** The action in the syntax of run files, such as `kill store-1`. */
  readonly text: string
  /** The response, or undefined if the client got none or the action is not a request. */
  readonly answer: LabResponse | undefined
  readonly failure?: LabFailure
}

/** A violated invariant, with the event, node and region at which it was detected. */
export interface LabViolation extends JudgedViolation {
  readonly event: number
  /** The violation's `text` in English. */
  readonly message: string
  /** The node concerned, or 0 if the violation concerns no single node. */
  readonly nodeId: number
  readonly regionId: number | undefined
}

/** One sentence of the story that the Lab shows under "What happened". */
export interface StorySentence {
  readonly event: number
  readonly text: TextValue
  /** The text without the action's answer, and the event of that answer, which is undefined if the run ends first. */
  readonly pending?: { readonly text: TextValue; readonly until: number | undefined }
  /** The region that the sentence is about, if there is one. */
  readonly regionId?: number | undefined
  /** The action's number in its branch, from 1, or undefined if the sentence is not about an action. */
  readonly step?: number
  /** Whether the verdict depends on this sentence. Faults are not marked: only shrinking shows which ones matter. */
  readonly isReason?: boolean
  /** Whether this is background, such as a clock setting or an unrelated request. A long story folds these. */
  readonly isMinor?: boolean
  /** For a repair, such as a start, the number of the action whose fault it ends. */
  readonly faultStep?: number | undefined
  /** The reason for the violation, in one sentence. Only the verdict has it, and only if `broken` is `explained`. */
  readonly why?: TextValue | undefined
  /** The mark of the verdict, which is the story's last sentence. With `unexplained`, only the check's message gives a reason. */
  readonly broken?: 'explained' | 'unexplained'
}

/** The point at which a violation became inevitable. */
export interface LabCause {
  /** The first event from which the rule breaks even if all faults are repaired, or undefined until it is found. */
  readonly event: number | undefined
  /**
   * For sampled events, the share (0 to 1) of continuations that break a rule after all repairs. The continuations
   * differ in their network delays.
   */
  readonly curve: ReadonlyArray<{ readonly event: number; readonly share: number }>
}

/** One timeline of a run: the original, or a fork with other actions. */
export interface LabBranch {
  readonly name: string
  /** The name of the parent branch, or undefined for the original run. */
  readonly parent: string | undefined
  /** The event at which the branch forks from its parent. */
  readonly fromEvent: number
  /** The state of the simulation. While it is `running`, `lastEvent` grows. */
  readonly state: 'running' | 'done'
  /** The event at which the cluster has started. */
  readonly firstEvent: number
  readonly lastEvent: number
  readonly lastMs: number
  /** The branch's actions, including those of its parent up to `fromEvent`. */
  readonly actions: readonly LabAction[]
  /** The first violation. Later ones may be its consequences, so the branch ends there. */
  readonly violation: LabViolation | undefined
  /** The account of what happened, once the branch is done. It ends with the violation, if there is one. */
  readonly story?: readonly StorySentence[] | undefined
  /** The sentence about what became of the write. Only a fork with a write has it, once it is done. */
  readonly writeOutcome?: TextValue | undefined
  /** The point at which the violation became inevitable, if there is one. */
  readonly cause: LabCause | undefined
  /** Whether the simulation's end or violation differs from what the run file records, as it can with another version. */
  readonly isDifferent?: boolean
}

/** A search for a run that breaks a rule. */
export interface LabSearch {
  readonly bug: PlantedBugName | undefined
  /** The number of runs tried so far: one for each seed, and then the candidates of shrinking. */
  readonly runs: number
  /** The number of events in the runs of all seeds, including unfinished ones. */
  readonly events: number
  /** The check that the found run fails; undefined until one is found. Shrinking keeps it, but not always its message. */
  readonly broken: CheckName | undefined
  /** The number of actions in the shortest failing run so far, or undefined until shrinking has produced one. */
  readonly actions: number | undefined
  /** The run that the user has opened, if any: the shortest so far, or an earlier one. */
  readonly opened?: 'shortest' | 'earlier' | undefined
  /** Whether shrinking has finished or was stopped. */
  readonly isDone: boolean
}

/** An open run. */
export interface LabRunView {
  readonly bug: PlantedBugName | undefined
  /** All branches, beginning with the original run. */
  readonly branches: readonly LabBranch[]
  /** The total number of events simulated, set only while the Lab waits for the user's consent to simulate more. */
  readonly pausedAfter?: number | undefined
}

/** The recording of a branch, without its regions. */
export interface BranchRecording {
  readonly firstEvent: number
  /** The time of each event from `firstEvent` on, since the start of the cluster. */
  readonly timesMs: Float64Array
  readonly clusters: readonly RecordedCluster[]
  readonly regions: readonly RecordedRegion[]
  /** The requests of all clients, in the order in which they asked. */
  readonly requests: readonly LoggedRequest[]
  /** The simulated `host:port` of each coordinator, for clients. */
  readonly coordinators: readonly string[]
  /** Wall time at the start of the cluster. */
  readonly epochMs: number
}
