import { chmod, mkdir, mkdtemp, rm, stat, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { RealDisk } from '#base/env/real'
import { ownAccount } from '#base/env/real/ownership'
import { holderFile } from '#test/support/holder-file'
import { needsUnix } from '#test/support/skip'

const disk = new RealDisk()
/** Treats the files of this account as those of another one. */
const stranger = new RealDisk({ account: (ownAccount() ?? 0) + 1 })

let root: string
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'ownership-'))
})
afterEach(() => rm(root, { recursive: true, force: true }))

const at = (...names: string[]) => join(root, ...names)
const modeOf = async (path: string) => ((await stat(path)).mode & 0o7777).toString(8)
const makeWithMode = async (name: string, mode: number) => {
  await mkdir(at(name))
  await chmod(at(name), mode)
  return at(name)
}

// Windows has no modes: folders inherit their permissions.
describe('access by other accounts', needsUnix('file modes'), () => {
  it('creates directories and files that only this account can read', async () => {
    await disk.makeDirectory(at('a/b/c'))
    await disk.replaceFile(at('a/replaced'), new Uint8Array())
    await (await disk.open(at('a/opened'), { mode: 'create' })).close()
    const lock = await disk.lock(at('a'))
    for (const directory of ['a', 'a/b', 'a/b/c', 'a/.sandbox-lock']) expect(await modeOf(at(directory))).toBe('700')
    for (const file of [at('a/replaced'), at('a/opened'), holderFile(at('a'))]) expect(await modeOf(file)).toBe('600')
    await lock.release()
  })

  it('makes an existing directory private', async () => {
    const open = await makeWithMode('open', 0o755)
    await disk.makePrivate(open)
    expect(await modeOf(open)).toBe('700')
  })

  it('does not change the mode of shared directories and of those of other accounts', async () => {
    const shared = await makeWithMode('shared', 0o1777)
    await disk.makePrivate(shared)
    expect(await modeOf(shared)).toBe('1777')
    const foreign = await makeWithMode('foreign', 0o755)
    await stranger.makePrivate(foreign)
    expect(await modeOf(foreign)).toBe('755')
  })

  it('trusts only directories that no other account can have written to', async () => {
    const readable = await makeWithMode('readable', 0o755)
    expect(await disk.isTrusted(readable)).toBe(true)
    expect(await stranger.isTrusted(readable)).toBe(false)
    expect(await disk.isTrusted(await makeWithMode('group', 0o775))).toBe(false)
    expect(await disk.isTrusted(await makeWithMode('world', 0o757))).toBe(false)
    await symlink(readable, at('link'))
    expect(await disk.isTrusted(at('link'))).toBe(false)
  })
})
