// A command without arguments goes to the default address, or to the one in DINGO_SANDBOX_COORDINATORS. So a command that a
// screen offers for copying must name the cluster on that screen, or it could change another one.

interface Route {
  readonly coordinators: readonly string[]
  readonly sshHost?: string | undefined
  readonly addressRules?: ReadonlyArray<{ readonly from: string; readonly to: string }>
}

/** Returns the arguments with which a command reaches a remote cluster in the same way as its connection. */
export const connectionArguments = ({ coordinators, sshHost, addressRules = [] }: Route): readonly string[] => [
  '--coordinators',
  coordinators.join(),
  ...(sshHost === undefined ? [] : ['--ssh', sshHost]),
  ...addressRules.flatMap(({ from, to }) => ['--address', `${from}=${to}`]),
]

/** The parts of the session's view that say how to reach its cluster. */
interface ShownCluster {
  readonly remote:
    | {
        readonly kind: string
        readonly folders?: readonly string[] | undefined
        readonly commandOptions?: readonly string[]
      }
    | undefined
  readonly nodes: ReadonlyArray<{ readonly role: 'coordinator' | 'store'; readonly serverAddress: string }>
}

/** Returns the arguments that send a command to the cluster on the screens. */
export function clusterArgumentsOf({ remote, nodes }: ShownCluster): readonly string[] {
  // No command reaches the Lab's cluster, and a saved one may come from another network.
  const unknown = ['--coordinators', 'HOST:PORT']
  if (remote !== undefined)
    return remote.commandOptions ?? remote.folders?.flatMap((path) => ['--folder', path]) ?? unknown
  const addresses = nodes.flatMap(({ role, serverAddress }) => (role === 'coordinator' ? serverAddress : []))
  return addresses.length === 0 ? [] : ['--coordinators', addresses.join()]
}

const WITHOUT_CLUSTER =
  /^(?:-|(?:cluster|coordinator|completion|lab|snapshot (?:open|diff))\b|store -|engine (?!calls))/

/** Returns whether a command line, without the program's name, connects to a cluster and does not name one yet. */
export const needsClusterArguments = (line: string): boolean =>
  !WITHOUT_CLUSTER.test(line) && !/ --(?:coordinators|folder|saved) /.test(line)
