/* eslint-disable no-restricted-imports -- simulated nodes have no gRPC server */
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { createServer, type AddressInfo, type Server } from 'node:net'
import { listenError } from '#base/env/listen-error'

/** A bound TCP port, with a listener for each address of its host. */
export interface ListeningPort {
  readonly port: number
  readonly listeners: readonly Server[]
}

/**
 * Listens on each available address of a host, such as 127.0.0.1 and ::1 for `localhost`. Port 0 means any free port.
 * @throws the errors of listenError if no address is available
 */
export async function listen(host: string, port: number): Promise<ListeningPort> {
  const addresses = await lookup(host, { all: true }).catch((thrown: unknown) => {
    throw listenError({ host, port }, thrown as Error)
  })
  const listeners: Server[] = []
  let boundPort = port
  let failure: unknown
  for (const { address } of addresses) {
    try {
      const listener = createServer().listen(boundPort, address)
      await once(listener, 'listening')
      boundPort = (listener.address() as AddressInfo).port
      listeners.push(listener)
    } catch (thrown) {
      failure ??= thrown
    }
  }
  if (listeners.length === 0) throw listenError({ host, port }, failure as Error, { canChoosePort: false })
  return { port: boundPort, listeners }
}
