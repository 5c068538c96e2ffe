import { beforeEach, describe, expect, it } from 'vitest'
import { defaultPreferences, openPreferences } from '#app/session/preferences'
import type { Disk } from '#base/env'
import { simulatedEnv } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'

const PATH = '/preferences.json'

describe('openPreferences', () => {
  let disk: Disk
  beforeEach(() => {
    disk = simulatedEnv({ seed: 1 }).addNode('host').env.disk
  })
  const put = (text: string) => disk.replaceFile(PATH, new TextEncoder().encode(text))

  it('restores preferences after a restart', async () => {
    await (await openPreferences(disk, PATH)).change({ theme: 'dark' })
    await (await openPreferences(disk, PATH)).change({ language: 'zh-CN' })
    expect((await openPreferences(disk, PATH)).current).toMatchObject({ theme: 'dark', language: 'zh-CN' })
  })

  it('reports each change of the preferences to subscribers', async () => {
    const preferences = await openPreferences(disk, PATH)
    const told: unknown[] = []
    const stop = preferences.onChange((changed) => told.push(changed))
    await preferences.change({ theme: 'light' })
    stop()
    await preferences.change({ theme: 'dark' })
    expect(told).toEqual([{ ...defaultPreferences, theme: 'light' }])
  })

  it('keeps the ids of finished lessons, each once', async () => {
    const preferences = await openPreferences(disk, PATH)
    for (const lessonId of ['one-write', 'leader-lost', 'one-write']) await preferences.finishLesson(lessonId)
    expect((await openPreferences(disk, PATH)).current.finishedLessons).toEqual(['one-write', 'leader-lost'])
  })

  it('saves the last of several simultaneous changes', async () => {
    const preferences = await openPreferences(disk, PATH)
    await Promise.all((['dark', 'light', 'dark', 'light'] as const).map((theme) => preferences.change({ theme })))
    expect((await openPreferences(disk, PATH)).current.theme).toBe('light')
  })

  it('settles when a change without a waiting caller is on disk', async () => {
    const preferences = await openPreferences(disk, PATH)
    void preferences.change({ theme: 'light' })
    await preferences.settled()
    expect((await openPreferences(disk, PATH)).current.theme).toBe('light')
  })

  it('reads the file of a newer version, and keeps its number and its other fields', async () => {
    await put('{"version":2,"theme":"dark","font":"large"}')
    await (await openPreferences(disk, PATH)).change({ language: 'en' })
    const stored: unknown = JSON.parse(new TextDecoder().decode(await disk.readFile(PATH)))
    expect(stored).toMatchObject({ version: 2, theme: 'dark', font: 'large', language: 'en' })
  })

  it('warns about a damaged file, but not about a missing one', async () => {
    expect((await openPreferences(disk, PATH)).damage).toBeUndefined()
    await put('{"theme":')
    expect((await openPreferences(disk, PATH)).damage?.message).toContain(PATH)
  })

  it.each(['', '{', '[]', 'null', '"dark"', '{"theme":"pink","language":7}'])(
    'uses the default preferences if the file contains %j',
    async (text) => {
      await put(text)
      expect((await openPreferences(disk, PATH)).current).toEqual(defaultPreferences)
    },
  )

  it('keeps the valid preferences of a partly invalid file', async () => {
    await put('{"theme":"dark","language":"tlh","finishedLessons":["one",2],"seenStatements":[3,"x"]}')
    const { current } = await openPreferences(disk, PATH)
    expect(current).toEqual({ theme: 'dark', language: 'system', finishedLessons: ['one'], seenStatements: [3] })
  })

  it('reports a disk error to the caller of the change, and continues', async () => {
    let full = true
    const failing: Pick<Disk, 'readFile' | 'replaceFile'> = {
      readFile: (path) => disk.readFile(path),
      replaceFile: (path, bytes) =>
        full ? Promise.reject(new SandboxError('DISK_FULL', 'No space.')) : disk.replaceFile(path, bytes),
    }
    const preferences = await openPreferences(failing, PATH)
    await expect(preferences.change({ theme: 'dark' })).rejects.toMatchObject({ code: 'DISK_FULL' })
    full = false
    await preferences.change({ language: 'en' })
    expect((await openPreferences(disk, PATH)).current).toMatchObject({ theme: 'dark', language: 'en' })
  })
})
