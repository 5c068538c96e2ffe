import './node/globals'
import { serveCluster } from './cluster-thread'
import { LAB_THREAD_NAME } from './messages'

// All threads start with this file. Only the Lab's thread loads the simulation, so that a first visit does not download it.

interface WorkerScope {
  readonly name: string
  onmessage: ((event: MessageEvent) => void) | null
  postMessage(message: unknown): void
}

const scope = self as unknown as WorkerScope

const handlerPromise: Promise<(message: never) => void> =
  scope.name === LAB_THREAD_NAME
    ? import('#tools/lab/serve-lab').then(({ serveLab }) => serveLab((message) => scope.postMessage(message)))
    : serveCluster()

// If the start fails, the page reports that the program does not answer.
handlerPromise.catch(reportError)
scope.onmessage = ({ data }) => void handlerPromise.then((handleMessage) => handleMessage(data as never))
