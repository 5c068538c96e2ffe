import './node/globals'
import { serveLab } from '../../tools/lab/serve-lab'
import { serveCluster, serveTemporary } from './cluster-thread'
import { LAB, TEMPORARY } from './messages'

// One file for all threads: most of it is for both, and a second one would cost the first visit another round trip.

/** The global scope of a dedicated worker. */
interface WorkerScope {
  readonly name: string
  onmessage: ((event: MessageEvent) => void) | null
  postMessage(message: unknown): void
}

const scope = self as unknown as WorkerScope

const receive: Promise<(message: never) => void> =
  scope.name === LAB
    ? Promise.resolve(serveLab((message) => scope.postMessage(message)))
    : scope.name === TEMPORARY
      ? serveTemporary()
      : serveCluster()

// The page then says that the program does not answer.
receive.catch(reportError)
scope.onmessage = ({ data }) => void receive.then((take) => take(data as never))
