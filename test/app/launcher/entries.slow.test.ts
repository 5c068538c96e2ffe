import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Linter } from 'eslint'
import { expect, it } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'

// Ubuntu 22.04 has it. A syntax error would come before the message that asks for a newer one.
it.each([
  'src-main/app/cli/dingo-sandbox.cjs',
  'src-main/app/launcher/require-node.cjs',
  'src-main/app/launcher/generate.mjs',
  'src-main/app/launcher/prepare.mjs',
  'src-main/app/launcher/start.mjs',
  'src-main/app/launcher/website.mjs',
  'installer/dist.mjs',
])('lets Node 12 parse %s', (path) => {
  // Of ES2020, it knows `import()`.
  const source = readFileSync(join(projectDirectory, path), 'utf8').replaceAll('import(', 'load(')
  const config = { languageOptions: { ecmaVersion: 2019 }, linterOptions: { noInlineConfig: true } } as const
  expect(new Linter().verify(source, config).filter(({ fatal }) => fatal)).toEqual([])
})
