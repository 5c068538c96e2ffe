import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { releaseLock, acquireLock, type LockBackend } from '#base/env/real/lock-protocol'
import { SandboxError } from '#base/errors/sandbox-error'

const LOCK = 'lock'

/**
 * The files of several processes. `pause` is awaited before and after each step, so that the scheduler can interleave
 * them.
 */
class SharedDirectory {
  /** The holders in the lock's folder by token, or undefined if there is no such folder. */
  files: Map<string, number> | undefined
  readonly dead = new Set<number>()

  world(process: number, pause: () => Promise<void>, replacesEmpty = false): LockBackend<number> {
    const step = async <T>(run: () => T): Promise<T> => {
      await pause()
      if (this.dead.has(process)) throw new Error('a dead process takes no steps')
      const result = run()
      await pause()
      if (this.dead.has(process)) throw new Error('a dead process takes no steps')
      return result
    }
    return {
      create: (token) =>
        step(() => {
          if (this.files !== undefined && !(replacesEmpty && this.files.size === 0)) return false
          this.files = new Map([[token, process]])
          return true
        }),
      read: () => step(() => [...(this.files ?? [])].map(([token, holder]) => ({ token, process: holder }))),
      removeFile: (token) => step(() => void this.files?.delete(token)),
      removeIfEmpty: () =>
        step(() => {
          if (this.files?.size === 0) this.files = undefined
        }),
      mayBeAlive: (other) => step(() => !this.dead.has(other)),
      describe: (other) => `process ${other}`,
    }
  }
}

const isLocked = (error: unknown): boolean => SandboxError.is(error, 'DISK_LOCKED')

describe('lock protocol', () => {
  it('never has two living holders, regardless of the order in which processes act, die and release', async () => {
    let broken = 0
    await fc.assert(
      fc.asyncProperty(
        fc.scheduler(),
        fc.integer({ min: 2, max: 5 }),
        fc.array(fc.nat(4), { maxLength: 3 }),
        fc.boolean(),
        fc.boolean(),
        async (scheduler, processCount, mortals, startsStale, replacesEmpty) => {
          const directory = new SharedDirectory()
          if (startsStale) {
            directory.dead.add(100)
            directory.files = new Map([['stale', 100]])
          }
          const holders = new Set<number>()
          let wins = 0
          const pause = async (): Promise<void> => {
            await scheduler.schedule(Promise.resolve())
          }
          const live = async (process: number): Promise<void> => {
            for (let attempt = 0; attempt < 2; attempt++) {
              const world = directory.world(process, pause, replacesEmpty)
              const mine = `${process}/${attempt}`
              try {
                await acquireLock(world, LOCK, mine)
              } catch (error) {
                if (directory.dead.has(process)) return
                if (!isLocked(error)) throw error
                continue
              }
              if (directory.dead.has(process)) return
              holders.add(process)
              wins++
              expect([...holders]).toEqual([process])
              await pause()
              if (directory.dead.has(process)) return
              holders.delete(process)
              await releaseLock(world, mine).catch((error: unknown) => {
                if (!directory.dead.has(process)) throw error
              })
            }
          }
          const processes = Array.from({ length: processCount }, (_, process) => live(process))
          const deaths = mortals
            .filter((process) => process < processCount)
            .map(async (process) => {
              await pause()
              directory.dead.add(process)
              holders.delete(process)
            })
          await scheduler.waitFor(Promise.all([...processes, ...deaths]))
          if (startsStale && wins > 0) broken++
          if (directory.dead.size === (startsStale ? 1 : 0)) expect(directory.files).toBeUndefined()

          // The next process gets the lock, regardless of what dead ones left.
          for (let process = 0; process < processCount; process++) directory.dead.add(process)
          await acquireLock(
            directory.world(200, () => Promise.resolve()),
            LOCK,
            'last',
          )
          expect(directory.files).toEqual(new Map([['last', 200]]))
        },
      ),
      { numRuns: 2000 },
    )
    expect(broken).toBeGreaterThan(100)
  })

  it('gives the lock again to a process that released it', async () => {
    const directory = new SharedDirectory()
    const world = directory.world(1, () => Promise.resolve())
    for (const token of ['1', '2', '3']) {
      await acquireLock(world, LOCK, token)
      await releaseLock(world, token)
    }
    expect(directory.files).toBeUndefined()
  })

  it('names the living holder in the error', async () => {
    const directory = new SharedDirectory()
    const pause = (): Promise<void> => Promise.resolve()
    await acquireLock(directory.world(1, pause), LOCK, 'a')
    await expect(acquireLock(directory.world(2, pause), LOCK, 'b')).rejects.toMatchObject({
      code: 'DISK_LOCKED',
      details: { holder: 'process 1' },
    })
  })

  it('does not release a lock that another process holds by now', async () => {
    const directory = new SharedDirectory()
    const world = directory.world(1, () => Promise.resolve())
    directory.files = new Map([['other', 2]])
    await releaseLock(world, 'mine')
    expect(directory.files).toEqual(new Map([['other', 2]]))
  })
})
