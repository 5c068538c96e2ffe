import { once } from 'node:events'
// eslint-disable-next-line no-restricted-imports -- Replaces functions that the engine imports.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { callbackify } from 'node:util'
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads'

type SyncCall = 'fsyncSync' | 'fdatasyncSync'

/** Syncs an open file, with or without blocking the caller. */
interface Syncer {
  blocking(call: SyncCall, fd: number): void
  inBackground(call: SyncCall, fd: number): Promise<void>
}

/**
 * Replaces the file syncs of a confined process, because newer releases of Node refuse them there. They usually do
 * nothing, as the machine does not really lose power.
 * @param areReal whether the syncs have to be real, because strace must see them or a benchmark times them
 */
export async function replaceSyncs(areReal: boolean): Promise<void> {
  const syncer: Syncer = areReal
    ? await startSyncThread()
    : { blocking: () => undefined, inBackground: () => Promise.resolve() }
  Object.assign(fs, {
    fsync: callbackify((fd: number) => syncer.inBackground('fsyncSync', fd)),
    fdatasync: callbackify((fd: number) => syncer.inBackground('fdatasyncSync', fd)),
    fsyncSync: (fd: number) => syncer.blocking('fsyncSync', fd),
    fdatasyncSync: (fd: number) => syncer.blocking('fdatasyncSync', fd),
  })
  syncBuiltinESMExports()
  const method = (call: SyncCall) =>
    function (this: fs.promises.FileHandle) {
      const synced = syncer.inBackground(call, this.fd)
      if (areReal) {
        // Node's `close` waits for the calls in flight.
        const close = this.close.bind(this)
        this.close = () => synced.then(close, close)
      }
      return synced
    }
  // Node does not export `FileHandle`, so take its prototype from an open file.
  const file = await fs.promises.open(process.execPath)
  Object.assign(Object.getPrototypeOf(file) as object, { sync: method('fsyncSync'), datasync: method('fdatasyncSync') })
  await file.close()
}

const SYNC_THREAD_CODE = `
  const { parentPort, workerData: { blockingPort, done } } = require('node:worker_threads')
  parentPort.on('message', ({ call, fd, isBlocking }) => {
    const port = isBlocking ? blockingPort : parentPort
    try {
      port.postMessage(require('node:fs')[call](fd))
    } catch (error) {
      port.postMessage({ ...error, message: error.message })
    }
    if (!isBlocking) return
    Atomics.store(done, 0, 1)
    Atomics.notify(done, 0)
  })`

/**
 * Starts a thread that only syncs files. Node does not confine a thread that has options of its own.
 *
 * A sync is one message in each direction. A channel for each sync would wake the threads several times at once, and a
 * benchmark could not tell those wakeups from the engine's writes (see `ProcessMeter`).
 */
async function startSyncThread(): Promise<Syncer> {
  const { port1: blockingReplies, port2: blockingPort } = new MessageChannel()
  const done = new Int32Array(new SharedArrayBuffer(4))
  const worker = new Worker(SYNC_THREAD_CODE, {
    eval: true,
    execArgv: [],
    env: {},
    workerData: { blockingPort, done },
    transferList: [blockingPort],
  })
  /** The callers in the background. The thread answers in the order of the requests. */
  const waiting: Array<(errorFields: unknown) => void> = []
  worker.on('message', (errorFields) => {
    waiting.shift()?.(errorFields)
    if (waiting.length === 0) worker.unref()
  })
  await once(worker, 'online')
  worker.unref()
  const throwIfFailed = (errorFields: unknown) => {
    // The engine must get the error that Node would throw.
    if (errorFields !== undefined) throw Object.assign(new Error(), errorFields)
  }
  return {
    blocking(call, fd) {
      Atomics.store(done, 0, 0)
      worker.postMessage({ call, fd, isBlocking: true })
      // The notification of an earlier sync can arrive late.
      while (Atomics.load(done, 0) === 0) Atomics.wait(done, 0, 0)
      throwIfFailed(receiveMessageOnPort(blockingReplies)?.message)
    },
    async inBackground(call, fd) {
      worker.postMessage({ call, fd, isBlocking: false })
      worker.ref()
      throwIfFailed(await new Promise((resolve) => waiting.push(resolve)))
    },
  }
}
