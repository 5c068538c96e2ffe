import { parentPort, workerData } from 'node:worker_threads'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/text'
import { loadSimulatedEngines } from '../simulation/cluster/load-simulated-engines'
import type { EngineChoice } from '../simulation/cluster/simulated-engines'
import { serveLab } from './serve-lab'

// The entry point of the Lab's worker thread, bundled as `lab-worker.cjs`.

const port = parentPort
if (port === null) {
  throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.onlyWorker', { file: 'lab-worker.cjs' }))
}
port.on(
  'message',
  serveLab(
    (message) => port.postMessage(message),
    () => loadSimulatedEngines(workerData as EngineChoice),
  ),
)
