import { execFileSync } from 'node:child_process'
import { readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { Linter } from 'eslint'
import { expect, it } from 'vitest'
import { projectDirectory } from '../../support/capabilities'
import { temporaryDirectory } from './support/fake-project'

// Ubuntu 22.04 has it. A syntax error would come before the message that asks for a newer one.
it.each([
  'src-main/app/cli/dingo-sandbox.cjs',
  'src-main/app/cli/dingo-sandbox.mjs',
  'src-main/app/launcher/require-node.cjs',
  'src-main/app/launcher/start.mjs',
  'src-main/app/launcher/website.mjs',
  'installer/dist.mjs',
])('lets Node 12 parse %s', (path) => {
  // Of ES2020, it knows `import()`.
  const source = readFileSync(join(projectDirectory, path), 'utf8').replaceAll('import(', 'load(')
  const config = { languageOptions: { ecmaVersion: 2019 }, linterOptions: { noInlineConfig: true } } as const
  expect(new Linter().verify(source, config).filter(({ fatal }) => fatal)).toEqual([])
})

it.skipIf(process.platform === 'win32')(
  'runs from the link that npx has made for the former name of the command',
  () => {
    const link = join(temporaryDirectory(), 'dingo-sandbox')
    symlinkSync(join(projectDirectory, 'src-main/app/cli/dingo-sandbox.mjs'), link)
    expect(execFileSync(link, ['--version'], { encoding: 'utf8' })).toMatch(/\d+\.\d+\.\d+/)
  },
)
