import type { Disk, DiskFile } from '#base/env'
import { descendantsOf } from '#base/env/real/processes/descendants'
import { readOrEmpty } from '#base/env/real/processes/processor-meter'
import type { WatchedProcess } from '#database/raw-engines/module/engine-watcher'
import { postedToHost } from '../process/serve-host'
import { COORDINATION_FILE } from '../recording/system-calls'

/** The bytes that an engine has asked the system to read and write, whether or not they reached the device. */
export interface IoBytes {
  readonly read: number
  readonly written: number
}

/** Counts the bytes of an engine's files. */
export interface IoMeter {
  /** Begins to count. The result returns the bytes since then. It is undefined if this system cannot count them. */
  start(): Promise<(() => IoBytes) | undefined>
  /** Returns which bytes the counts may lack, because the engine maps files of this directory or uses io_uring. */
  blindSpots(directory: string): Readonly<Record<keyof IoBytes, boolean>>
}

/** Counts the bytes and syncs of an engine that uses `disk`. It works on every system. */
export class DiskMeter implements IoMeter {
  /** The disk to give to the engine. */
  readonly disk: Disk
  syncs = 0
  #read = 0
  #written = 0

  constructor(disk: Disk) {
    this.disk = overriding(disk, {
      open: async (path, options) => this.#metered(await disk.open(path, options)),
      readFile: (path) => this.#countRead(disk.readFile(path)),
      // It syncs the new file and its directory.
      replaceFile: (path, bytes) => this.#countWrite(disk.replaceFile(path, bytes), [bytes], 2),
      syncDirectory: (path) => this.#countWrite(disk.syncDirectory(path), [], 1),
    })
  }

  start(): Promise<() => IoBytes> {
    const read = this.#read
    const written = this.#written
    return Promise.resolve(() => ({ read: this.#read - read, written: this.#written - written }))
  }

  blindSpots(): ReturnType<IoMeter['blindSpots']> {
    return { read: false, written: false }
  }

  #metered(file: DiskFile): DiskFile {
    return overriding(file, {
      read: (position, length) => this.#countRead(file.read(position, length)),
      write: (position, bytes) => this.#countWrite(file.write(position, bytes), [bytes], 0),
      writeMany: (position, parts) => this.#countWrite(file.writeMany(position, parts), parts, 0),
      writeDurably: (position, bytes) => this.#countWrite(file.writeDurably(position, bytes), [bytes], 1),
      sync: () => this.#countWrite(file.sync(), [], 1),
    })
  }

  async #countRead(reading: Promise<Uint8Array>): Promise<Uint8Array> {
    const bytes = await reading
    this.#read += bytes.length
    return bytes
  }

  async #countWrite(writing: Promise<void>, parts: readonly Uint8Array[], syncs: number): Promise<void> {
    await writing
    for (const part of parts) this.#written += part.length
    this.syncs += syncs
  }
}

/** Returns a view of an object in which some methods are replaced. The others keep their access to its private fields. */
const overriding = <Target extends object>(target: Target, methods: Partial<Target>): Target =>
  new Proxy(target, {
    get(_, name) {
      const member: unknown = Reflect.get(methods, name) ?? Reflect.get(target, name)
      return typeof member === 'function' ? (member.bind(target) as unknown) : member
    },
  })

/** The size of the write and of the read with which a thread wakes Node's event loop (eventfd). */
const WAKEUP_BYTES = 8

/** Counts the bytes of an engine's process, as Linux reports them in /proc/PID/io, without those of this program. */
export class ProcessMeter implements IoMeter {
  /** The current process of an executable. Without it, the engine runs in this process. */
  executable: WatchedProcess | undefined
  #pids: ReadonlyArray<number | 'self'> = []
  /** The reads of /proc/self/io, which count there, too. */
  readonly #ownReads = { bytes: 0, calls: 0 }

  async start(): Promise<(() => IoBytes) | undefined> {
    if (process.platform !== 'linux') return undefined
    const pid = this.executable?.pid
    // A script or `go run` starts the engine as its child.
    this.#pids = pid === undefined ? ['self'] : [pid, ...(await descendantsOf(pid))]
    const before = this.#readCounters()
    if (Number.isNaN(before.read)) return undefined
    return () => {
      const now = this.#readCounters()
      // Each wakeup is one read and one write. So this is too much only by 8 bytes for each such pair on real files.
      const wakeups = pid === undefined ? Math.min(now.reads - before.reads, now.writes - before.writes) : 0
      const since = (name: keyof IoBytes) => Math.max(0, now[name] - before[name] - WAKEUP_BYTES * wakeups)
      return { read: since('read'), written: since('written') }
    }
  }

  blindSpots(directory: string): ReturnType<IoMeter['blindSpots']> {
    const mappings = this.#pids.flatMap((pid) => readOrEmpty(`/proc/${pid}/maps`).split('\n'))
    // Node has a ring even if no file uses it.
    if (this.executable !== undefined && mappings.some((line) => line.includes('[io_uring]')))
      return { read: true, written: true }
    const path = Buffer.from(`${directory}/`).toString('latin1')
    const files = mappings.filter((line) => line.includes(path) && !COORDINATION_FILE.test(line))
    return { read: files.length > 0, written: files.some((line) => /^\S+ .w.s /.test(line)) }
  }

  /** Returns the counters without this program's own pipes. They are NaN if the system does not report them. */
  #readCounters(): IoBytes & { readonly reads: number; readonly writes: number } {
    const files = this.#pids.map((pid) => readOrEmpty(`/proc/${pid}/io`))
    const sum = (name: string) =>
      files.reduce((total, file) => total + Number(new RegExp(`^${name}: (\\d+)`, 'm').exec(file)?.[1]), 0)
    const traffic = this.executable?.traffic
    const counters = {
      read: sum('rchar') - (traffic?.sentBytes ?? this.#ownReads.bytes),
      written: sum('wchar') - (traffic?.receivedBytes ?? postedToHost.bytes),
      reads: sum('syscr') - this.#ownReads.calls,
      writes: sum('syscw') - postedToHost.events,
    }
    this.#ownReads.bytes += files.join('').length
    // The second read finds the end of the file.
    this.#ownReads.calls += 2
    return counters
  }
}
