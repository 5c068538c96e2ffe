import type { Env } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { HostMetrics } from '#database/store/store-node-options'

/**
 * Returns the machine's memory and the disk space at `directory`, a Disk path, in the units that DingoDB's stores
 * report to the coordinators. Unknown values are left out.
 */
export async function hostMetrics(
  { disk, memory }: Pick<Env, 'disk' | 'memory'>,
  directory: string,
): Promise<HostMetrics> {
  const { totalBytes, freeBytes, peakResidentBytes } = memory()
  return {
    ...(await capacityOf(disk, directory)),
    systemTotalMemory: totalBytes,
    systemFreeMemory: freeBytes,
    systemAvailableMemory: freeBytes,
    // Unlike the others, this value is in KiB, and is the peak so far (DingoDB's GetProcessMemoryInfo).
    processUsedMemory: Math.round(peakResidentBytes / 1024),
  }
}

async function capacityOf(disk: Pick<Env['disk'], 'capacity'>, directory: string): Promise<HostMetrics> {
  try {
    const space = await disk.capacity(directory)
    if (space === undefined) return {}
    return { systemTotalCapacity: space.totalBytes, systemFreeCapacity: space.freeBytes }
  } catch (thrown) {
    // Some file systems cannot report their size. The other metrics are still useful.
    if (!SandboxError.is(thrown)) throw thrown
    return {}
  }
}
