import { execFile } from 'node:child_process'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { straceOptions } from './system-calls'

/** Returns why strace cannot record a process on this machine and what to do about it, or undefined if it can. */
export function straceProblem(): Promise<Text | undefined> {
  if (process.platform !== 'linux') {
    return Promise.resolve(text('engines.onlyLinux'))
  }
  return new Promise((resolve) => {
    execFile('strace', [...straceOptions, '-o', '/dev/null', 'true'], (error, _, stderr) => {
      if (error === null) resolve(undefined)
      else if (error.code === 'ENOENT') {
        resolve(text('engines.needsStrace', { command: 'sudo apt-get install strace' }))
      } else {
        const reason = stderr.split('\n')[0] || error.message
        resolve(text('engines.straceFails', { reason }))
      }
    })
  })
}
