// A command without arguments goes to the cluster at the default address. So a command that a screen offers for copying
// must name the cluster on that screen, or it could change another one.

/** The address of the cluster that commands use if they name none. */
export const DEFAULT_COORDINATORS = '127.0.0.1:22001'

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

/** Returns the arguments that send a command to the cluster on the screens. They are empty if it needs none. */
export function clusterArgumentsOf({ remote, nodes }: ShownCluster): readonly string[] {
  // The advice is for the running cluster, and the file may come from another network.
  if (remote?.kind === 'saved') return ['--coordinators', 'HOST:PORT']
  if (remote !== undefined) return remote.commandOptions ?? remote.folders?.flatMap((path) => ['--folder', path]) ?? []
  const addresses = nodes.flatMap(({ role, serverAddress }) => (role === 'coordinator' ? serverAddress : []))
  return addresses.length === 0 || addresses.includes(DEFAULT_COORDINATORS) ? [] : ['--coordinators', addresses.join()]
}

const WITHOUT_CLUSTER =
  /^(?:-|(?:cluster|coordinator|completion|lab|snapshot (?:open|diff))\b|store -|engine (?!calls))/

/** Returns whether a command line, without the program's name, connects to a cluster and does not name one yet. */
export const needsClusterArguments = (line: string): boolean =>
  !WITHOUT_CLUSTER.test(line) && !/ --(?:coordinators|folder|saved) /.test(line)
