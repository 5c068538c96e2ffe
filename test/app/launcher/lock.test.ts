import { spawnSync } from 'node:child_process'
import { readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { dirname, join } from 'node:path'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { withLock } from '#app/launcher/lock.mjs'
import { temporaryDirectory } from './support/fake-project'

const lockPath = () => join(temporaryDirectory(), 'lock')
const print = vi.spyOn(console, 'error')

beforeEach(() => {
  print.mockReset().mockReturnValue()
})

describe('the lock between processes', () => {
  it('lets one work at a time', async () => {
    const path = lockPath()
    const log: string[] = []
    const work = (name: string) =>
      withLock(path, async () => {
        log.push(`${name} starts`)
        await Promise.resolve()
        log.push(`${name} ends`)
      })
    await Promise.all([work('a'), work('b')])
    expect(log).toEqual(['a starts', 'a ends', 'b starts', 'b ends'])
    expect(print).toHaveBeenCalledOnce()
    expect(readdirSync(dirname(path))).toEqual([])
  })

  it('is released when the work fails', async () => {
    const path = lockPath()
    await expect(withLock(path, () => Promise.reject(new Error('It failed.')))).rejects.toThrow('It failed.')
    expect(readdirSync(dirname(path))).toEqual([])
  })

  it('is taken at once from a process that was killed', async () => {
    const path = lockPath()
    const { pid } = spawnSync(process.execPath, ['-e', ''])
    writeFileSync(`${path}.other`, `${hostname()} ${pid}`)
    expect(await withLock(path, () => Promise.resolve('done'))).toBe('done')
    expect(print).not.toHaveBeenCalled()
  })

  it('is not taken from a process that is suspended, and so does not renew it', async () => {
    const path = lockPath()
    const log: string[] = []
    const { second } = await withLock(path, async () => {
      const longAgo = new Date(Date.now() - 60_000)
      utimesSync(join(dirname(path), readdirSync(dirname(path))[0]!), longAgo, longAgo)
      const waiting = withLock(path, () => Promise.resolve(log.push('second')))
      await expect.poll(() => print.mock.calls.length + log.length).toBe(1)
      log.push('first')
      return { second: waiting }
    })
    await second
    expect(log).toEqual(['first', 'second'])
  })

  it.each([
    ['of another machine', 'another-machine 1'],
    ['whose id was reused', `${hostname()} ${process.pid}`],
  ])('is taken from a process %s only after it has not renewed the lock for a while', async (_, holder) => {
    const path = lockPath()
    writeFileSync(`${path}.other`, holder)
    print.mockImplementationOnce(() => {
      const longAgo = new Date(Date.now() - 60_000)
      utimesSync(`${path}.other`, longAgo, longAgo)
    })
    expect(await withLock(path, () => Promise.resolve('done'))).toBe('done')
    expect(print).toHaveBeenCalledOnce()
  })
})
