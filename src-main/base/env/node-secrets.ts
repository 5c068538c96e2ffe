/** Created at each start of a node. Callers need it to control and inspect the node. */
export interface NodeSecret {
  /** Compares in constant time. */
  matches(candidate: unknown): boolean
  /**
   * Writes the secret to two files that only this account can read: `file`, and one for {@link NodeSecrets.find}.
   *
   * @param address `host:port`; the node must already listen on it
   * @throws SandboxError DISK_IO
   */
  publish(address: string, file: string): Promise<void>
  /** Keeps files that another node has replaced. */
  withdraw(): Promise<void>
}

/** Creates and finds the secrets of nodes. Only programs of the same account can read them. */
export interface NodeSecrets {
  create(): NodeSecret
  /** @param address `host:port`, at which the node is called: another machine may announce the same one */
  find(address: string): Promise<string | undefined>
}

/** One line, so that the files of several nodes can be concatenated. */
export function formatSecret(address: string, secret: string): string {
  return `${address} ${secret}\n`
}

/** @returns secrets by address; undefined if any line is invalid */
export function parseSecrets(text: string): ReadonlyMap<string, string> | undefined {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== '')
  const pairs = lines.map((line) => /^(\S+) ([\w-]+)\s*$/.exec(line))
  if (pairs.includes(null)) return undefined
  return new Map(pairs.map((pair) => [pair?.[1] ?? '', pair?.[2] ?? '']))
}
