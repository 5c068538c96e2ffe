import { spawn, spawnSync, type ChildProcess } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { childEnvironment } from './child-environment'
import { pidExists } from './process-identity'

/** Whether the system has process groups, which keep the children of a user's code from outliving it. */
export const hasProcessGroups = process.platform !== 'win32'

/** Whether this process is in the foreground group of its terminal. Windows has no background jobs. */
export function isInForeground(): boolean {
  if (!hasProcessGroups) return true
  if (process.platform !== 'linux') {
    const { stdout } = spawnSync('ps', ['-o', 'pgid=,tpgid=', '-p', String(process.pid)], { encoding: 'utf8' })
    return /^\s*(\d+)\s+\1\s*$/.test(stdout)
  }
  // The fields follow the command's name, which can have spaces (proc_pid_stat(5)).
  const [, , group, , , foregroundGroup] = readFileSync('/proc/self/stat', 'latin1')
    .replace(/^.*\) /s, '')
    .split(' ')
  return group === foregroundGroup
}

/** Kills the group of a running process that was started with `detached: hasProcessGroups`. */
export function killProcessGroup(leader: number): void {
  try {
    process.kill(hasProcessGroups ? -leader : leader, 'SIGKILL')
  } catch {
    // It has ended.
  }
}

/** Whether a child has ended. Another process may then have its id. */
export const hasExited = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null

/** Kills a child that was started with `detached: hasProcessGroups`, and what is left of its group. */
export function killChildGroup(child: ChildProcess): void {
  if (child.pid === undefined) return
  // A system does not reuse the id of a group that still has members.
  if (!hasExited(child) || (hasProcessGroups && !pidExists(child.pid))) killProcessGroup(child.pid)
}

/** Says how a child process ended, such as `SIGKILL` or `status 1`. */
export const describeExit = ({ signalCode, exitCode }: ChildProcess): string => signalCode ?? `status ${exitCode}`

/**
 * Makes sure that a child dies with this process, even if it is stuck. A watchdog shell notices the end of its input,
 * and kills the child, with its group if it leads one. Windows does so itself.
 */
export function killOnParentExit(child: ChildProcess): void {
  if (!hasProcessGroups || child.pid === undefined) return
  // The watchdog ignores signals, because Ctrl+C reaches it, too.
  const script = 'trap "" HUP INT TERM; read -r _; kill -9 "-$0" || kill -9 "$0"'
  const stdio = ['pipe', 'ignore', 'ignore'] as const
  const shell = spawn('/bin/sh', ['-c', script, String(child.pid)], { env: childEnvironment(), stdio: [...stdio] })
  // Without a shell, the child still notices the end of its own input, unless it is stuck.
  shell.on('error', () => undefined)
  child.once('exit', () => shell.kill('SIGKILL'))
}
