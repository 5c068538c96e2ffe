import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { check, type Expected, type Sample } from './job'

const TIME_LIMIT_MS = 600_000
const MEMORY_POLL_MS = 50

export interface RunOptions {
  /** The standard output. */
  readonly prints?: Expected<string>
  /** Default: 0. */
  readonly status?: number
  /** The time ends when the process prints this text, and the process then gets SIGTERM. */
  readonly until?: string
}

/** Times a process from its start to its end, and checks its status and output. It runs in `directory`. */
export async function runProcess(
  directory: string,
  [file = '', ...args]: readonly string[],
  { prints, status = 0, until }: RunOptions = {},
): Promise<Sample> {
  // With a pipe, this process would compete for the processor while it reads the output.
  const outputPath = join(directory, 'output')
  const outputFile = openSync(outputPath, 'w')
  const child = spawn(file, args, {
    cwd: directory,
    stdio: ['ignore', until === undefined ? outputFile : 'pipe', 'pipe'],
    timeout: TIME_LIMIT_MS,
    killSignal: 'SIGKILL',
  })
  // The time begins after the fork, which takes longer the more rows this process holds.
  const startedMs = performance.now()
  closeSync(outputFile)
  let piped = ''
  let errors = ''
  let printedMs: number | undefined
  let peakMiB: number | undefined
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (errors += text))
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    if (printedMs !== undefined || !(piped += text).includes(until ?? '')) return
    printedMs = performance.now()
    child.kill('SIGTERM')
  })
  const timer = setInterval(() => (peakMiB = peakMiBOf(child.pid) ?? peakMiB), MEMORY_POLL_MS)
  const [endedWith] = (await once(child, 'close').finally(() => clearInterval(timer))) as [number | null]
  const ms = (printedMs ?? performance.now()) - startedMs
  const output = until === undefined ? readFileSync(outputPath, 'utf8') : piped
  if (until === undefined ? endedWith !== status : printedMs === undefined) {
    throw new Error(`"${args.join(' ')}" ended with status ${endedWith}:\n${errors}${output.slice(-1_000)}`)
  }
  if (prints !== undefined) check(output, prints)
  return { ms, peakMiB }
}

/** Returns undefined if the process has ended, or on a system other than Linux. */
export function peakMiBOf(pid: number | undefined): number | undefined {
  try {
    const kib = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]
    return kib === undefined ? undefined : Math.round(Number(kib) / 1024)
  } catch {
    return undefined
  }
}
