import { spawn } from 'node:child_process'
import { withOtherBootId } from '../recording/boot-id'
import { recordedFiles } from '../recording/recorded-run'
import { straceOptions } from '../recording/system-calls'
import type { EngineJob } from './engine-job'
import { EVENT_FD } from './serve-host'

/** Runs the job in a copy of this process, whose system calls strace records in the job's directory. */
export async function recordEngine(job: EngineJob): Promise<void> {
  const tracePath = `${job.directory}/${recordedFiles.trace}`
  const command = [
    'strace',
    ...straceOptions,
    '-o',
    tracePath,
    process.execPath,
    ...process.execArgv,
    process.argv[1] ?? '',
  ] as const
  const [program, ...args] = job.changesBootId === true ? withOtherBootId(command) : command
  const child = spawn(program, args, {
    // strace does not see what libuv does with io_uring.
    env: { ...process.env, UV_USE_IO_URING: '0' },
    // The child shares the event pipe, so that the host learns which operation hangs.
    stdio: ['pipe', 'inherit', 'inherit', EVENT_FD],
  })
  // Ignore a broken pipe, because the exit status explains more.
  child.stdin?.on('error', () => undefined)
  child.stdin?.write(`${JSON.stringify(job)}\n`)
  await new Promise<void>((resolve, reject) => {
    child.once('error', reject).once('exit', (status, signal) => {
      // strace exits the way the engine's process did. Do the same, so that the host reports the crash with the last operation.
      if (signal !== null) process.kill(process.pid, signal)
      else if (status !== 0) process.exit(status)
      else resolve()
    })
  })
}
