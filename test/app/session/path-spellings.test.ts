import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { RecentWorkspaces } from '#app/session/recent-workspaces'
import { parentPath } from '#base/env/disk-path'
import { RealDisk } from '#base/env/real'
import { resolveRealPath } from '#base/env/real/real-path'
import { watchCode } from '#base/env/real/watch-code'
import { isSameRawEngine } from '#database/cluster/engines/user-engine'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { temporaryDirectory } from '../launcher/support/fake-project'

it('lists a workspace once, although it was opened by two paths', async () => {
  const root = temporaryDirectory()
  const real = join(root, 'cluster')
  mkdirSync(real)
  const other = join(root, sep === '/' ? 'link' : 'CLUSTER')
  if (sep === '/') symlinkSync(real, other)
  const recents = new RecentWorkspaces(new RealDisk(), toDiskPath(join(root, 'recent.json')), vi.fn(), resolveRealPath)
  for (const directory of [real, other]) await recents.remember(directory)
  expect(await recents.list(other)).toMatchObject([{ directory: other, state: 'open' }])
})

it('ignores letter case in the path of an engine only on Windows', () => {
  const module = resolve('/Engines/mine.mjs')
  expect(isSameRawEngine({ module }, { module: module.toLowerCase() })).toBe(sep === '\\')
})

it('sees a new build of an executable that was named in a different case and without .exe', async () => {
  const root = temporaryDirectory()
  const onChange = vi.fn()
  onTestFinished(watchCode([join(root, 'Mine')], onChange))
  const build = () => {
    writeFileSync(join(root, 'mine.exe'), '')
    expect(onChange).toHaveBeenCalled()
  }
  await vi.waitFor(build, { interval: 250, timeout: 10_000 })
})

it('treats a network share as a root, because its server is not a directory', () => {
  expect(parentPath('//server/share')).toBe('//server/share')
})
