import { execFile } from 'node:child_process'
import { readdir, readFile } from 'node:fs/promises'
import { promisify } from 'node:util'

/** The resources that the descendants of this process hold. */
export interface DescendantUsage {
  /** The memory of all descendants of this process. On Linux, mapped files do not count. */
  readonly memoryBytes: number
  /** The open files of this process and its descendants, or undefined if the system does not list them. */
  readonly openFiles: number | undefined
}

interface ProcessEntry {
  readonly pid: number
  readonly parentPid: number
  /** The resident memory, as `ps` reports it. */
  readonly residentKib?: number
}

/** Measures the resources of this process's descendants. Returns undefined if the system does not report them, as on Windows. */
export async function descendantUsage(): Promise<DescendantUsage | undefined> {
  try {
    if (process.platform === 'linux') return await usageFromProc()
    return process.platform === 'win32' ? undefined : await usageFromPs()
  } catch {
    return undefined
  }
}

async function usageFromProc(): Promise<DescendantUsage> {
  let memoryBytes = 0
  let openFiles = (await readdir('/proc/self/fd')).length
  // A confined process cannot list the others, and starts none.
  for (const pid of Reflect.has(process, 'permission') ? [] : await descendantsOf(process.pid)) {
    // The process may have ended meanwhile.
    const status = await readFile(`/proc/${pid}/status`, 'latin1').catch(() => '')
    memoryBytes += 1024 * Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1] ?? 0)
    openFiles += (await readdir(`/proc/${pid}/fd`).catch(() => [])).length
  }
  return { memoryBytes, openFiles }
}

/** Returns the ids of all descendants of a process. It needs /proc. */
export async function descendantsOf(pid: number): Promise<readonly number[]> {
  const names = (await readdir('/proc')).filter((name) => /^\d+$/.test(name))
  const processes = await Promise.all(
    names.map(async (name): Promise<ProcessEntry> => {
      const status = await readFile(`/proc/${name}/stat`, 'latin1').catch(() => '')
      // The name of the program, in brackets, can contain spaces.
      return { pid: Number(name), parentPid: Number(status.slice(status.lastIndexOf(')')).split(' ')[2]) }
    }),
  )
  return descendants(processes, pid).map((each) => each.pid)
}

/** Measures the descendants with `ps`, for macOS and BSD. It also works on Linux. */
export async function usageFromPs(): Promise<DescendantUsage> {
  const processes = await listWithPs()
  const memoryBytes = descendants(processes).reduce((sum, { residentKib = 0 }) => sum + 1024 * residentKib, 0)
  return { memoryBytes, openFiles: undefined }
}

/** Kills a process and its descendants, such as the program that a script runs. None of them can clean up. */
export async function killWithDescendants(pid: number): Promise<void> {
  if (process.platform === 'win32') {
    // taskkill also fails if one of the processes exits meanwhile. The caller kills the parent again, by its handle.
    await promisify(execFile)('taskkill', ['/pid', String(pid), '/t', '/f'], { windowsHide: true }).catch(
      () => undefined,
    )
    return
  }
  const descendantPids =
    process.platform === 'linux'
      ? await descendantsOf(pid)
      : descendants(await listWithPs(), pid).map((each) => each.pid)
  for (const each of [pid, ...descendantPids]) {
    try {
      process.kill(each, 'SIGKILL')
    } catch {
      // It has ended.
    }
  }
}

async function listWithPs(): Promise<readonly ProcessEntry[]> {
  const { stdout } = await promisify(execFile)('ps', ['-A', '-o', 'pid=,ppid=,rss='])
  return stdout.split('\n').map((line): ProcessEntry => {
    const [pid = 0, parentPid = 0, residentKib = 0] = line.trim().split(/\s+/).map(Number)
    return { pid, parentPid, residentKib }
  })
}

function descendants(all: readonly ProcessEntry[], rootPid = process.pid): readonly ProcessEntry[] {
  return all
    .filter(({ parentPid }) => parentPid === rootPid)
    .flatMap((child) => [child, ...descendants(all, child.pid)])
}
