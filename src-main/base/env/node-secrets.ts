/** The secret that callers need to control and inspect a node. The node creates a new one at each start. */
export interface NodeSecret {
  /** Whether a candidate equals the secret. The comparison takes constant time. */
  matches(candidate: unknown): boolean
  /**
   * Writes the secret to two files that only this account can read: `file`, and one for {@link NodeSecrets.find}.
   *
   * @param address `host:port`; the node must already listen on it
   * @param isShared whether to write the second file; the default is true
   * @throws SandboxError DISK_IO
   */
  publish(address: string, file: string, isShared?: boolean): Promise<void>
  /** Removes the published files, except those that another node has replaced meanwhile. */
  withdraw(): Promise<void>
}

/** Creates and finds the secrets of nodes. Only programs of the same account can read them. */
export interface NodeSecrets {
  create(): NodeSecret
  /**
   * Returns a node's secret, or undefined if it is unknown.
   * @param address the `host:port` at which the node is called, not the announced one, which another machine may share
   */
  find(address: string): Promise<string | undefined>
}

/** Formats a secret as one line, so that the files of several nodes can be concatenated. */
export function formatSecret(address: string, secret: string): string {
  return `${address} ${secret}\n`
}

/** Parses a file of secrets into a map by address. Returns undefined if any line is invalid. */
export function parseSecrets(text: string): ReadonlyMap<string, string> | undefined {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== '')
  const pairs = lines.map((line) => /^(\S+) ([\w-]+)\s*$/.exec(line))
  if (pairs.includes(null)) return undefined
  return new Map(pairs.map((pair) => [pair?.[1] ?? '', pair?.[2] ?? '']))
}
