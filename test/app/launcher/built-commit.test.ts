import { execFileSync } from 'node:child_process'
import { copyFile, mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { projectDirectory, requireCapabilityOfAll } from '#test/support/capabilities'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'

requireCapabilityOfAll('git')

const MODULE = 'src-main/app/launcher/built-commit.mjs'

function commitOf(folder: string): string {
  const code = `const { builtCommit } = await import(${JSON.stringify(pathToFileURL(join(folder, MODULE)))})
    console.log(builtCommit('.', ['src-main']))`
  return execFileSync(process.execPath, ['--input-type=module', '-e', code], { cwd: folder, encoding: 'utf8' }).trim()
}

async function copySources(folder: string): Promise<void> {
  await mkdir(dirname(join(folder, MODULE)), { recursive: true })
  for (const file of [MODULE, '.gitattributes']) await copyFile(join(projectDirectory, file), join(folder, file))
}

it('names the commit of a clone and of an archive, says if a clone is modified, and never names that of another project', async () => {
  const clone = await temporaryDiskDirectory('dingo-commit-')
  onTestFinished(() => rm(clone, { recursive: true, force: true }))
  const git = (line: string) => execFileSync('git', line.split(' '), { cwd: clone, encoding: 'utf8' }).trim()
  await copySources(clone)
  git('init -q')
  git('add .')
  git('-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm first')
  const commit = git('rev-parse HEAD').slice(0, 9)

  git('archive --prefix=archive/ -o archive.tar HEAD')
  execFileSync('tar', ['xf', 'archive.tar'], { cwd: clone })
  await copySources(join(clone, 'copy'))
  expect(['.', 'archive', 'copy'].map((name) => commitOf(join(clone, name)))).toEqual([commit, commit, 'undefined'])
  await writeFile(join(clone, 'src-main', 'new.ts'), '')
  expect(commitOf(clone)).toBe(`${commit}, modified`)
})
