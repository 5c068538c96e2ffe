export interface BoundPort {
  readonly port: number
  release(): Promise<void>
}

/** The ports of this machine. Calls and messages between nodes use an `RpcTransport`. */
export interface Network {
  /**
   * Keeps the port from other programs until it is released.
   *
   * @param port 0 for any free one
   * @throws SandboxError NETWORK_ADDRESS_IN_USE, INVALID_ARGUMENT if the host is another machine
   */
  bindPort(host: string, port: number): Promise<BoundPort>
}
