import { mkdtemp, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { RealClock } from '#base/env'
import { RealDisk, realEnv } from '#base/env/real'
import { diskIoError } from '#base/env/real/disk-io-error'
import { needsLinux, needsUnix } from '#test/support/skip'

describe('realEnv', () => {
  it('gives every real environment different random numbers', () => {
    expect(realEnv().random.bytes(16)).not.toEqual(realEnv().random.bytes(16))
  })

  it('creates an environment with clock, disk and network', async () => {
    const { clock, disk, network } = realEnv()
    expect(clock.wallTimeMs()).toBeGreaterThan(0)
    expect(await disk.status('/nothing/here')).toBeUndefined()
    const { port, release } = await network.bindPort('127.0.0.1', 0)
    await expect(network.bindPort('127.0.0.1', port)).rejects.toMatchObject({ code: 'NETWORK_ADDRESS_IN_USE' })
    await release()
    await (await network.bindPort('127.0.0.1', port)).release()
    await expect(network.bindPort('192.0.2.1', port)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })
})

describe('RealClock', () => {
  it('skips missed runs of a repeating timer', async () => {
    const clock = new RealClock()
    let count = 0
    const timer = clock.setRepeatingTimer(5, () => count++)
    const busyUntil = clock.monotonicMs() + 60
    while (clock.monotonicMs() < busyUntil) {
      // Blocks the event loop over several periods.
    }
    const freeFrom = clock.monotonicMs()
    await clock.sleep(20)
    timer.cancel()
    // One late run, and then one per period.
    expect(count).toBeLessThanOrEqual(2 + (clock.monotonicMs() - freeFrom) / 5)
  })
})

describe('RealDisk', () => {
  it('includes the system error in a DISK_IO error', needsUnix('ENAMETOOLONG'), async () => {
    await expect(new RealDisk().open(`/${'a'.repeat(5000)}`, { mode: 'open' })).rejects.toMatchObject({
      code: 'DISK_IO',
      message: expect.stringContaining('ENAMETOOLONG') as string,
    })
  })

  it('advises to check the permissions if access was denied', async () => {
    const error = Object.assign(new Error("EACCES: permission denied, mkdir '/w'"), { code: 'EACCES' })
    expect(diskIoError('make-directory', '/w', error)).toMatchObject({
      code: 'DISK_IO',
      message: expect.stringMatching(/permission denied.*Check the permissions/) as string,
    })
  })

  // Below /proc, creating any directory fails with ENOENT.
  it('fails to create a directory below /proc instead of looping forever', needsLinux('/proc'), async () => {
    await expect(new RealDisk().makeDirectory('/proc/nowhere/below')).rejects.toMatchObject({
      code: expect.stringMatching(/^DISK_/) as string,
      message: expect.stringContaining('/proc/nowhere/below') as string,
    })
  })

  it(
    'refuses a second lock of a directory that is reached through a link',
    needsUnix('symbolic links for ordinary accounts'),
    async () => {
      const directory = await mkdtemp(join(tmpdir(), 'real-disk-'))
      const disk = new RealDisk()
      try {
        await disk.makeDirectory(`${directory}/d`)
        await symlink(`${directory}/d`, `${directory}/link`)
        const lock = await disk.lock(`${directory}/d`)
        await expect(disk.lock(`${directory}/link`)).rejects.toMatchObject({ code: 'DISK_LOCKED' })
        await lock.release()
      } finally {
        await rm(directory, { recursive: true, force: true })
      }
    },
  )
})
