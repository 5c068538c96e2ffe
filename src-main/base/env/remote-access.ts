/** Connections of this machine to others, apart from calls to nodes. */
export interface RemoteAccess {
  /**
   * Starts the system's `ssh`, with the user's own configuration, agent and jump hosts.
   *
   * @param sshHost a host name or an alias in that configuration, with or without `user@`
   * @throws SandboxError INVALID_ARGUMENT
   */
  openTunnel(sshHost: string): Tunnel
  /**
   * Returns the first bytes of a server, at once or after an HTTP request or a TLS greeting, so that a caller can recognise
   * its protocol.
   *
   * @param address `host:port`, or an entrance of a tunnel
   * @returns nothing if it closes the connection, or sends nothing in time
   */
  firstBytes(address: string, timeoutMs: number): Promise<Uint8Array>
  /**
   * Requests a page by HTTP, once. Does not follow redirects.
   *
   * @param address `host:port`, or an entrance of a tunnel
   * @param path such as `/metrics`
   */
  page(address: string, path: string, limits: PageLimits): Promise<WebPage | PageFailure>
}

export interface PageLimits {
  /** The time limit until the end of the answer. */
  readonly timeoutMs: number
  readonly maxBytes: number
}

export interface WebPage {
  readonly status: number
  readonly text: string
}

/** `closed`: the server has closed the connection instead of answering. */
export type PageFailure = 'no-answer' | 'closed' | 'too-large' | 'not-http'

/** Reaches all addresses that the other side can reach. */
export interface Tunnel {
  /** Resolves when the other side has accepted the connection. @throws SandboxError SSH_FAILED, now or after its end */
  ready(): Promise<void>
  /**
   * @param address `host:port`, as the other side knows it
   * @returns this address with a proxy on this machine (`formatVia`) that leads to it, until the tunnel closes
   * @throws SandboxError INVALID_ARGUMENT, SSH_FAILED
   */
  entranceTo(address: string): Promise<string>
  /** The last lines that `ssh` has written. */
  readonly output: readonly string[]
  close(): Promise<void>
}

/**
 * Whether `ssh` can take it for nothing else than a host, with or without `user@`. Like new releases of OpenSSH, refuses
 * options, and characters that mean something to the shell which runs a `ProxyCommand`.
 */
export const isSshHost = (text: string): boolean =>
  /^[^\s\p{Cc}'"`$\\;&<>|(){}]+$/u.test(text) && !/(?:^|@)-/.test(text)
