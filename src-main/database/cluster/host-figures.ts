/** Measurements of the whole process. */
export interface HostFigures {
  readonly residentBytes: number
  /** Counts only the heap of the main thread. */
  readonly heapUsedBytes: number
  /** The processor time used since the process started. */
  readonly cpuMs: number
}

export function hostFigures(): HostFigures {
  const { rss, heapUsed } = process.memoryUsage()
  const { user, system } = process.cpuUsage()
  return { residentBytes: rss, heapUsedBytes: heapUsed, cpuMs: (user + system) / 1000 }
}
