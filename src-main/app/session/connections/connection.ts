import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { AddressRule } from '#database/rpc/address-map'
import type { ClusterKind } from '#tools/inspection/common/cluster-kind'
import type { LabPosition } from '#tools/lab/lab-view'
import type { TestStepName } from '../common/connection-test-steps'

export const connectionColours = ['red', 'orange', 'green', 'blue', 'violet', 'grey'] as const
export type ConnectionColour = (typeof connectionColours)[number]

/** The settings for reaching a remote cluster. They contain no secrets, so they can be saved. */
export interface ConnectionSettings {
  readonly name: string
  readonly colour: ConnectionColour
  /** The addresses of the coordinators, each as `host:port`. One is enough. Those of stores allow reading without them. */
  readonly coordinators: readonly string[]
  /** The rules that map announced addresses to reachable ones. The first match applies. */
  readonly addressRules: readonly AddressRule[]
  /** A host or an alias from the user's SSH configuration, or undefined for a direct connection. */
  readonly sshHost: string | undefined
  /** The absolute path of a file with the nodes' secrets, for a cluster of this program on other machines. */
  readonly secretFile: string | undefined
  /** The time limit of small calls, in ms. Default 5,000. */
  readonly timeoutMs: number | undefined
  /** The IANA time zone of TIMESTAMP columns. Default: the time zone of the cluster, or UTC. */
  readonly timeZone: string | undefined
}

export interface SavedConnection extends ConnectionSettings {
  readonly connectionId: string
}

/** One step of a connection test. It is reported again whenever its state changes. */
export interface ConnectionTestStep {
  readonly step: TestStepName
  /** The state of the step. `question` means that the nodes in `problems` stay unreachable until the user acts. */
  readonly state: 'running' | 'done' | 'question' | 'failed'
  readonly tookMs: number | undefined
  /** The address that answered, in the steps `tunnel` and `coordinator`. */
  readonly address: string | undefined
  /** Whether the step `coordinator` has found only stores, from which the cluster is then read. */
  readonly isStoresAlone?: boolean
  /** The result of the step `version`, such as `DingoDB 4.0.0` or `DingoDB Store Sandbox 0.1.0`. */
  readonly version: string | undefined
  /** The number of coordinators in the step `version`, of stores in `stores`, and of regions in `regions`. */
  readonly count: number | undefined
  /** Whether the step `stores` has also found index or document nodes. */
  readonly hasOtherRoles?: boolean
  /** The number of stores that have answered in the step `stores`. */
  readonly answering: number | undefined
  /** The nodes that do not answer in the step `stores`, or that are not the ones that the coordinators describe. */
  readonly problems: readonly NodeProblem[]
  readonly error: SerializedSandboxError | undefined
}

/** A node that cannot be reached at the address that it announces. */
export interface NodeProblem {
  /** The node's id, or 0 for the leader of the coordinators, without which the cluster cannot be opened. */
  readonly nodeId: number
  /** The address that the node announces, as `host:port`. */
  readonly announced: string
  /**
   * The cause. `local-address` means an announced address such as 127.0.0.1, and `other-node` that another node answers
   * there.
   */
  readonly reason: 'no-answer' | 'unknown-name' | 'local-address' | 'other-node'
  /** An address rule that may fix the problem, if one can be guessed. */
  readonly suggestion: AddressRule | undefined
}

/** The open remote cluster, in the session's view. */
export interface RemoteClusterView {
  readonly kind: Exclude<ClusterKind, 'local'>
  readonly connectionId: string
  readonly name: string
  readonly colour: ConnectionColour
  /** The cluster's version, or undefined until it is known. */
  readonly version: string | undefined
  readonly isReadOnly: boolean
  readonly timeZone: ConnectionSettings['timeZone']
  /** Whether the nodes' request metrics are read. It is undefined if there are no nodes, as in a saved cluster. */
  readonly readsRequests?: boolean | undefined
  /**
   * The state of the connection. With `stores-alone`, no coordinator leads or none is known. While it is
   * `reconnecting`, the screens keep the last data and show its age.
   */
  readonly state: 'connected' | 'stores-alone' | 'reconnecting'
  /** Why the connection was lost, while the state is `reconnecting`. */
  readonly error: SerializedSandboxError | undefined
  /**
   * When the cluster was saved, as wall time in ms. Only a saved cluster has it; such a cluster never changes, cannot
   * be written to, and has no connection.
   */
  readonly savedAtMs?: number | undefined
  /** The arguments with which a command reaches this cluster. Only a running one has them. */
  readonly commandOptions?: readonly string[]
  /** The paths that were opened, if the cluster is the folders of stopped nodes. `savedAtMs` is their last change. */
  readonly folders?: readonly string[] | undefined
  /** The position in the Lab's run that is shown. Only a simulated cluster has one. */
  readonly lab?: LabPosition | undefined
}

/** Why no coordinator answers. */
export type ContactFailure =
  | 'unknown-name'
  /** Nothing listens on the port. */
  | 'refused'
  | 'unreachable'
  /** The SSH host cannot connect to it. */
  | 'unreachable-by-ssh'
  | 'no-answer'
  /** Another node of DingoDB answers. */
  | 'not-a-coordinator'
  | 'mysql'
  | 'http'
  | 'tls'
  | 'ssh'
  /** The other side closes the connection without an answer. */
  | 'closed'
  /** This machine has no file descriptors, ports or memory left. */
  | 'own-limit'
  | 'other-protocol'
