/**
 * What an open cluster is: one that this program runs, one that it is connected to, a saved file, the folders of stopped nodes,
 * or one event of a run in the Lab.
 */
export type ClusterKind = 'local' | 'remote' | 'saved' | 'folders' | 'lab'

/** What a cluster offers. Code asks for the capability that it needs. It asks for the kind only to choose words. */
export interface Capabilities {
  /** Its state changes, so it is worth reading again. */
  readonly live: boolean
  /** It is what a real cluster has left on disk, at a known time. */
  readonly recorded: boolean
  /** This program runs or simulates its nodes, so they are few and near, and report each change at once. */
  readonly hosted: boolean
  /** All its rows and locks can be read. */
  readonly rows: boolean
  /** Its nodes can be stopped and paused, its links cut, and its requests stepped. */
  readonly control: boolean
  /** Its nodes run this program, perhaps on other machines, and not DingoDB. */
  readonly ownNodes: boolean
}

const capabilitiesByKind: Readonly<Record<ClusterKind, Omit<Capabilities, 'ownNodes'>>> = {
  local: { live: true, recorded: false, hosted: true, rows: true, control: true },
  remote: { live: true, recorded: false, hosted: false, rows: true, control: false },
  saved: { live: false, recorded: true, hosted: false, rows: false, control: false },
  folders: { live: false, recorded: true, hosted: false, rows: true, control: false },
  lab: { live: false, recorded: false, hosted: true, rows: true, control: false },
}

/** Returns the capabilities of a cluster. `version` is a name such as `DingoDB 4.0.0`; an unknown one counts as DingoDB's. */
export function capabilitiesOf(cluster: {
  readonly kind: ClusterKind
  readonly version?: string | undefined
}): Capabilities {
  const capabilities = capabilitiesByKind[cluster.kind]
  const ownNodes = capabilities.hosted || cluster.version?.startsWith('DingoDB Store Sandbox') === true
  return { ...capabilities, ownNodes }
}
