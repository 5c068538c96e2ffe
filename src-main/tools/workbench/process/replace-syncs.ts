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
  require('node:worker_threads').parentPort.on('message', ({ call, fd, port, done }) => {
    try {
      port.postMessage(require('node:fs')[call](fd))
    } catch (error) {
      port.postMessage({ ...error, message: error.message })
    }
    port.close()
    Atomics.store(done, 0, 1)
    Atomics.notify(done, 0)
  })`

/** Starts a thread that only syncs files. Node does not confine a thread that has options of its own. */
async function startSyncThread(): Promise<Syncer> {
  const worker = new Worker(SYNC_THREAD_CODE, { eval: true, execArgv: [], env: {} })
  await once(worker, 'online')
  worker.unref()
  const request = (call: SyncCall, fd: number) => {
    const { port1, port2 } = new MessageChannel()
    const done = new Int32Array(new SharedArrayBuffer(4))
    worker.postMessage({ call, fd, port: port2, done }, [port2])
    return { port: port1, done }
  }
  const throwIfFailed = (errorFields: unknown) => {
    // The engine must get the error that Node would throw.
    if (errorFields !== undefined) throw Object.assign(new Error(), errorFields)
  }
  return {
    blocking(call, fd) {
      const { port, done } = request(call, fd)
      Atomics.wait(done, 0, 0)
      throwIfFailed(receiveMessageOnPort(port)?.message)
    },
    inBackground: async (call, fd) => throwIfFailed((await once(request(call, fd).port, 'message'))[0]),
  }
}
