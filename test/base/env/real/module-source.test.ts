import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { ModuleSource } from '#base/env/real/user-modules/module-source'
import { wineCannot } from '#test/support/skip'

it('names a module in a linked folder by the path that the user gave', wineCannot('create a junction'), () => {
  const root = mkdtempSync(join(tmpdir(), 'dingo-source-'))
  onTestFinished(() => rmSync(root, { recursive: true, force: true }))
  mkdirSync(join(root, 'real'))
  symlinkSync(join(root, 'real'), join(root, 'link'), 'junction')
  const path = join(root, 'link', 'cached.ts')
  writeFileSync(path, 'export {}')
  const lineInStack = { path: realpathSync.native(path), line: 1 }
  expect(new ModuleSource(path).excerpt(lineInStack)).toMatchObject({ path, code: 'export {}' })
})
