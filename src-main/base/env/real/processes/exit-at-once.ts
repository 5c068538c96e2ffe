import { constants } from 'node:os'

/**
 * Runs the listeners of `exit`, and then lets a signal end this process. `process.exit` cannot do that: it waits for
 * threads that hang in a disk call, and Node can crash when it ends a worker thread in the middle of an HTTP/2 read.
 */
export function exitAtOnce(signal: 'SIGINT' | 'SIGKILL'): never {
  const status = 128 + constants.signals[signal]
  process.emit('exit', status)
  process.removeAllListeners(signal).kill(process.pid, signal)
  // The first process of a container ignores its own signals.
  process.exit(status)
}
