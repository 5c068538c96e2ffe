import { spawnSync } from 'node:child_process'
import { chmod, readFile, rm, writeFile } from 'node:fs/promises'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { makeDurableDirectory, type Env } from '#base/env'
import { realEnv } from '#base/env/real'
import { lockHolder } from '#base/env/real/directory-lock'
import { simulatedEnv, type SimulatedClock } from '#base/env/simulated'
import { withFolderLock, endLeftoverProcess } from '#database/cluster/node/containers/leftover-process'
import type { NodeConfig } from '#database/cluster/node/node-config'
import type { RunnableNode } from '#database/cluster/node/runnable-node'
import { holderFile } from '#test/support/holder-file'
import { needsLinux } from '#test/support/skip'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { silentListener } from './silent-listener'

let env: Env
let clock: SimulatedClock
beforeEach(() => {
  const simulation = simulatedEnv({ seed: 1 })
  env = simulation.addNode('host').env
  clock = simulation.clock
})

/** A process that locks the folder until it was killed and checked several times. */
function processTable({ isCertain, looksAfterKill }: { isCertain: boolean; looksAfterKill: number }) {
  const killed: number[] = []
  let looks = 0
  return {
    killed,
    holderOf: () => {
      if (killed.length > 0 || !isCertain) looks++
      return Promise.resolve(looks > looksAfterKill ? undefined : { pid: 7, isCertain })
    },
    kill: (pid: number) => killed.push(pid),
  }
}

const run = async <T>(work: Promise<T>): Promise<T> => {
  let isSettled = false
  const settled = work.finally(() => {
    isSettled = true
  })
  settled.catch(() => undefined)
  await clock.runUntil(() => isSettled, { timeMs: 60_000 })
  return settled
}

describe('endLeftoverProcess', () => {
  it('kills a leftover process once, and waits for its end', async () => {
    const processes = processTable({ isCertain: true, looksAfterKill: 5 })
    await run(endLeftoverProcess(env, processes, '/w/store-1'))
    expect(processes.killed).toEqual([7])
  })

  it('only waits if the process id may belong to another process by now', async () => {
    const processes = processTable({ isCertain: false, looksAfterKill: 5 })
    await run(endLeftoverProcess(env, processes, '/w/store-1'))
    expect(processes.killed).toEqual([])
  })

  it('names a leftover process that does not end', async () => {
    const processes = processTable({ isCertain: true, looksAfterKill: Infinity })
    await expect(run(endLeftoverProcess(env, processes, '/w/store-1'))).rejects.toMatchObject({
      code: 'DISK_LOCKED',
      details: { directory: '/w/store-1', pid: 7 },
    })
  })
})

describe('the lock of a real folder', () => {
  it('finds the process that has locked a folder, unless it has ended or unlocked it', async () => {
    const directory = await temporaryDiskDirectory('dingo-holder-')
    try {
      expect(await lockHolder(directory)).toBeUndefined()
      const lock = await realEnv().disk.lock(directory)
      expect(await lockHolder(directory)).toEqual({ pid: process.pid, isCertain: process.platform === 'linux' })
      const file = holderFile(directory)
      const record = await readFile(file, 'utf8')
      const dead = spawnSync(process.execPath, ['--version']).pid
      await writeFile(file, record.replace(`"pid":${process.pid}`, `"pid":${dead}`))
      expect(await lockHolder(directory)).toBeUndefined()
      await writeFile(file, record)
      await lock.release()
      expect(await lockHolder(directory)).toBeUndefined()
    } finally {
      await rm(directory, { recursive: true, force: true })
    }
  })
})

// Other systems cannot identify a process with certainty.
describe('lock files that another account may have written', needsLinux('/proc'), () => {
  let directory: string
  let release: () => Promise<void>
  beforeEach(async () => {
    directory = await temporaryDiskDirectory('dingo-planted-')
    const lock = await realEnv().disk.lock(directory)
    release = () => lock.release()
  })
  afterEach(async () => {
    await release()
    await rm(directory, { recursive: true, force: true })
  })

  it('does not kill the process in a lock file of another account', async () => {
    expect(await lockHolder(directory)).toEqual({ pid: process.pid, isCertain: true })
    await chmod(directory, 0o777)
    expect(await lockHolder(directory)).toEqual({ pid: process.pid, isCertain: false })
    await chmod(directory, 0o700)
    const otherAccount = Number(process.geteuid?.()) + 1
    expect(await lockHolder(directory, otherAccount)).toEqual({ pid: process.pid, isCertain: false })
  })
})

describe('withFolderLock', () => {
  const config = { name: 'store-1', directory: '/w/store-1' } as NodeConfig
  const listener = silentListener

  it('locks the folder of a node before it opens anything, until everything is closed', async () => {
    const isHeld = () =>
      env.disk.lock('/w/store-1').then(
        async (lock) => {
          await lock.release()
          return false
        },
        () => true,
      )
    const seen: boolean[] = []
    const node = {
      start: async () => {
        seen.push(await isHeld())
      },
      stop: async () => {
        seen.push(await isHeld())
      },
    } as unknown as RunnableNode
    const holding = withFolderLock(env, () => node)(config, [], listener)
    await run(holding.start())
    await run(holding.stop({ handOver: false }))
    expect(seen).toEqual([true, true])
    expect(await isHeld()).toBe(false)
  })

  it('waits for a process that a program killed while starting left behind', async () => {
    await makeDurableDirectory(env.disk, '/w/store-1')
    const lock = await env.disk.lock('/w/store-1')
    const start = vi.fn(() => Promise.resolve())
    const node = { start } as unknown as RunnableNode
    const started = withFolderLock(env, () => node)(config, [], listener).start()
    await clock.advance(1_000)
    expect(start).not.toHaveBeenCalled()
    await lock.release()
    await run(started)
    expect(start).toHaveBeenCalledOnce()
  })

  it('names a process that keeps the lock', async () => {
    await makeDurableDirectory(env.disk, '/w/store-1')
    await env.disk.lock('/w/store-1')
    const node = { start: () => Promise.resolve() } as unknown as RunnableNode
    await expect(run(withFolderLock(env, () => node)(config, [], listener).start())).rejects.toMatchObject({
      code: 'DISK_LOCKED',
    })
  })
})
