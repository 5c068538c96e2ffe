import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from '#test/support/cluster-process'
import { cpuMs, residentMiB } from './dingo'

const ROUNDS = 7

type Start = Readonly<Record<'readyMs' | 'cpuMs' | 'residentMiB', number>>

/** Starts new clusters of this program and of those built in `otherFolders`, in turns, and prints the medians. */
export async function starts(otherFolders: readonly string[]): Promise<number> {
  const programs = [process.cwd(), ...otherFolders].map((folder) => ({ folder, results: new Array<Start>() }))
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const { folder, results } of programs) results.push(await measureStart(folder))
  }
  console.table(
    programs.map(({ folder, results }) => {
      const median = (name: keyof Start) =>
        results.map((result) => Math.round(result[name])).toSorted((left, right) => left - right)[ROUNDS >> 1]
      return { folder, readyMs: median('readyMs'), cpuMs: median('cpuMs'), residentMiB: median('residentMiB') }
    }),
  )
  return 0
}

async function measureStart(programFolder: string): Promise<Start> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-start-'))
  const cluster = await startCluster(['--base-port', '0', '--data-dir', join(directory, 'cluster')], programFolder)
  try {
    return { readyMs: cluster.readyMs, cpuMs: await cpuMs(cluster.pid), residentMiB: await residentMiB(cluster.pid) }
  } finally {
    await cluster.stop()
    await rm(directory, { recursive: true, force: true })
  }
}
