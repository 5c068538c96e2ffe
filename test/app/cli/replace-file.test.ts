import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { replaceFile } from '#app/cli/process'
import { RealDisk } from '#base/env/real/real-disk'

it('creates the missing folders of a file that it writes', async () => {
  const root = await mkdtemp(join(tmpdir(), 'dingo-replace-file-'))
  onTestFinished(() => rm(root, { recursive: true, force: true }))
  const file = join(root, 'out', 'tests', 'p.xml')
  await replaceFile(new RealDisk(), file, Buffer.from('report'))
  expect(await readFile(file, 'utf8')).toBe('report')
})
