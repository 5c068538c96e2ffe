// `simulate`, in the user's thread. The cluster runs in `simulate-worker.cjs`, whose globals no test runner replaces.

import { join } from 'node:path'
import { MessageChannel, Worker } from 'node:worker_threads'
import { SandboxError } from '#base/errors/sandbox-error'
import type { SimulateOptions, SimulationSummary } from '#tools/library-api/simulate-types'
import { encodeValue } from '#tools/simulation/common/application-calls'
import { withStack } from './object-link'
import type { FromSimulation, ToSimulation } from './simulate-worker'
import { SimulatedFunction, siteOf, type TestFunction } from './simulated-function'
import { withSimulatedGlobals, worlds } from './simulated-globals'

/** The threads that wait for another simulation. A thread is several times faster once it is warm. */
const idleWorkers = new Set<Worker>()

/** Does the work of `simulate`, which has the documentation. @param site has the stack of the user's call */
export async function runSimulation(
  options: SimulateOptions,
  test: TestFunction,
  site: Error,
): Promise<SimulationSummary> {
  if (typeof options !== 'object' || options === null || typeof test !== 'function')
    throw new SandboxError(
      'INVALID_ARGUMENT',
      'simulate() takes options and a function, as in simulate({}, async () => {}).',
    )
  if (worlds.getStore()?.world !== undefined)
    throw new SandboxError('INVALID_ARGUMENT', 'simulate() cannot be called inside a simulated function.')
  const { signal, ...others } = options
  if (signal?.aborted === true) throw signal.reason
  const start: ToSimulation = {
    kind: 'start',
    // jsdom has a URL class of its own.
    options: encodeValue(others, (value) =>
      String(value).startsWith('file:') && 'href' in value ? String(value) : undefined,
    ),
    site: siteOf(site) ?? 'test',
    environment: { ...process.env },
  }
  const summary = await withSimulatedGlobals(() => takeTurns(start, test, signal, site))
  if (others.quiet !== true) process.stdout.write(`${summary.message}\n`)
  return summary
}

/** Gives the function its turns until the thread has a verdict. */
function takeTurns(start: ToSimulation, test: TestFunction, signal: AbortSignal | undefined, site: Error) {
  const worker = takeWorker()
  // A message to ourselves arrives when all promises and ticks of the function have run. Timers may be fake here.
  const { port1: turnEnds, port2: endTurn } = new MessageChannel()
  const post = (message: ToSimulation) => worker.postMessage(message)
  let run: SimulatedFunction | undefined
  return new Promise<SimulationSummary>((resolve, reject) => {
    let hasEnded = false
    const end = (isWorkerIdle: boolean) => {
      if (hasEnded) return
      hasEnded = true
      run?.close()
      turnEnds.close()
      signal?.removeEventListener('abort', onAbort)
      worker.off('message', onMessage).off('error', onError)
      if (isWorkerIdle) idleWorkers.add(worker)
      else void worker.terminate()
      worker.unref()
    }
    const giveUp = (thrown: unknown) => {
      end(false)
      reject(thrown)
    }
    const onAbort = () => giveUp(signal?.reason)
    const onError = (cause: Error) =>
      giveUp(new SandboxError('INTERNAL', `The thread of the simulation has failed: ${cause.message}`, { cause }))
    const onMessage = (message: FromSimulation) => {
      if (message.kind === 'turn') {
        const { start: first } = message.turn
        if (first !== undefined) {
          run?.close()
          run = new SimulatedFunction(test, first, (event) =>
            giveUp(withStack(outsideError(first.seed, event, run?.thrown), site)),
          )
        }
        run?.beginTurn(message.turn)
        endTurn.postMessage(0)
      } else if (message.kind === 'passed') {
        end(true)
        resolve({ ...message.summary })
      } else if (message.kind === 'failed') {
        end(true)
        const { code, message: description, details } = message.error
        const cause = code === 'SIMULATION_FAILED' ? run?.thrown : undefined
        reject(withStack(new SandboxError(code, description, { details: { ...details }, cause }), site))
      }
    }
    turnEnds.on('message', () => run && post({ kind: 'turn', result: run.endTurn() }))
    signal?.addEventListener('abort', onAbort)
    worker.on('message', onMessage).on('error', onError).ref()
    post(start)
  })
}

function takeWorker(): Worker {
  for (const idle of idleWorkers) if (idleWorkers.delete(idle)) return idle
  // The options of the test's process can load its runner's code, or forbid a worker's file.
  const worker = new Worker(join(__dirname, 'simulate-worker.cjs'), {
    execArgv: [],
    resourceLimits: { maxYoungGenerationSizeMb: 64 },
  })
  // Jest loads this module again for each test file, so threads would pile up.
  worker.on('message', ({ kind }: FromSimulation) => {
    if (kind === 'idle' && idleWorkers.delete(worker)) void worker.terminate()
  })
  return worker.on('error', () => idleWorkers.delete(worker))
}

function outsideError(seed: string, event: string, cause: unknown): SandboxError {
  const advice =
    'Use files, sockets and import() before simulate(). Wait with setTimeout itself: an earlier copy of it is real, and so are helpers such as expect.poll.'
  const message = `The function depends on the outside world: with seed ${seed}, ${event}. ${advice}`
  return new SandboxError('SIMULATION_NOT_REPEATABLE', message, { details: { seed: Number(seed) }, cause })
}
