import type { Clock, Disk } from '#base/env'
import { attemptJob, observedEngineOf, toRunResult, type AttemptOptions } from '#tools/workbench/process/attempt-job'
import type { EngineJob } from '#tools/workbench/process/engine-job'
import type { EngineRunner, EngineWork as Work } from '#tools/workbench/process/engine-runner'
import type { UserCodeProcess } from '#tools/workbench/process/supervise'
import type { ProcessEvent, TestedEngineView } from '#tools/workbench/run-events'
import type { EngineWorkMessage, MessageFromEngine, StartWorkerMessage } from './messages'

export interface WorkerEngineRunnerOptions {
  readonly clock: Clock
  /** The disk from which the code of engines is read. */
  readonly disk: Pick<Disk, 'readFile'>
  /** The port to the frame that starts workers. */
  readonly frame: Pick<MessagePort, 'postMessage'>
  /** A signal that aborts all jobs. */
  readonly interrupt: AbortSignal
}

/** Creates an engine runner that runs each job in a new web worker. */
export function workerEngineRunner({ clock, disk, frame, interrupt }: WorkerEngineRunnerOptions): EngineRunner {
  async function runAttempt(
    job: Omit<EngineJob, 'directory' | 'everyOperation'>,
    { signal, ...listeners }: Pick<Work, 'onEvent' | 'onPause' | 'onOutput' | 'signal'>,
    everyOperation: boolean,
  ) {
    const { engine } = job
    const code =
      typeof engine === 'object' && 'module' in engine
        ? new TextDecoder().decode(await disk.readFile(engine.module))
        : undefined
    const options: AttemptOptions = {
      ...listeners,
      clock,
      signal: signal === undefined ? interrupt : AbortSignal.any([interrupt, signal]),
    }
    const workMessage = { job: { ...job, directory: '/tested', everyOperation }, code }
    return attemptJob((onOutput) => Promise.resolve(startWorker(frame, workMessage, onOutput)), options)
  }
  return {
    observeEngine: async ({ engine, ...options }) =>
      observedEngineOf(await runAttempt({ engine, run: 'observe' }, options, true)) as TestedEngineView,
    async runEngine({ engine, run, seed, firstSeed, timeMs, observed, fileSystem, ...options }) {
      const startedAtMs = clock.monotonicMs()
      const job = { engine, run, seed, firstSeed, timeMs, observed, fileSystem }
      const isStepping = options.onPause !== undefined
      const firstAttempt = await runAttempt(job, options, isStepping)
      const result = await toRunResult(firstAttempt, isStepping ? undefined : () => runAttempt(job, options, true))
      return { ...result, tookMs: clock.monotonicMs() - startedAtMs }
    },
  }
}

/** Asks the frame of src-renderer/public/engine-frame.html for a new worker, and sends the worker its job. */
function startWorker(
  frame: WorkerEngineRunnerOptions['frame'],
  workMessage: EngineWorkMessage,
  onOutput: (text: string) => void,
): UserCodeProcess {
  const { port1: port, port2: worker } = new MessageChannel()
  const { port1: killPort, port2: end } = new MessageChannel()
  const message: StartWorkerMessage = { worker, end }
  frame.postMessage(message, [worker, end])
  let finish: (status: string) => void = () => undefined
  const ended = new Promise<string>((resolve) => (finish = resolve))
  const events = new ReadableStream<ProcessEvent>({
    start(stream) {
      port.onmessage = ({ data }: MessageEvent<MessageFromEngine>) => {
        if (data.kind === 'event') stream.enqueue(data.event)
        else if (data.kind === 'printed') onOutput(data.text)
        else finish(data.status)
      }
      void ended.then(() => {
        port.onmessage = null
        port.close()
        stream.close()
      })
    },
  })
  port.postMessage(workMessage)
  return {
    events: valuesOfStream(events),
    ended,
    proceed: () => port.postMessage(null),
    kill: () => {
      killPort.postMessage('end')
      finish('SIGKILL')
    },
    waitedMs: () => Promise.resolve(0),
  }
}

/** Yields the values of a stream, because not all browsers can iterate over one. */
async function* valuesOfStream<Value>(stream: ReadableStream<Value>): AsyncGenerator<Value> {
  const reader = stream.getReader()
  for (;;) {
    const { done, value } = await reader.read()
    if (done) return
    yield value
  }
}
