import { spawnSync } from 'node:child_process'
import { copyFile, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { declarationsOf, javaScriptOf } from './derive-files'

const TEMPLATE = 'resources/engines/my-engine.ts'
const TYPES = 'resources/engines/engine-types.d.ts'
const CONTRACT = 'src-main/database/raw-engines/module/storage-engine.ts'

describe('the files that "npx vitest run resources/templates --update" writes', () => {
  it('have the code of the template in JavaScript', async () => {
    await expect(await javaScriptOf(TEMPLATE)).toMatchFileSnapshot(resolve(TEMPLATE.replace(/ts$/, 'mjs')))
  })

  it('have the current contract', async () => {
    const declarations = await declarationsOf(CONTRACT, ['EngineModule', 'StorageEngine'])
    expect(declarations.match(/(?<!\*\/\n)^export .*/gm), 'types without a docstring').toBeNull()
    await expect(declarations).toMatchFileSnapshot(resolve(TYPES))
  })
})

it.each(['nodenext', 'preserve'])(
  'the template passes a strict tsc without any package, with --module %s',
  async (module) => {
    const cwd = await mkdtemp(join(tmpdir(), 'dingo-templates-'))
    onTestFinished(() => rm(cwd, { recursive: true }))
    for (const file of [TEMPLATE, TYPES]) await copyFile(file, join(cwd, basename(file)))
    const checks = ['--strict', '--noUncheckedIndexedAccess', '--exactOptionalPropertyTypes', '--erasableSyntaxOnly']
    const tsc = [resolve('node_modules/typescript/bin/tsc'), '--noEmit', '--skipDefaultLibCheck', '--module', module]
    const { status, stdout } = spawnSync(process.execPath, [...tsc, ...checks, basename(TEMPLATE)], {
      cwd,
      encoding: 'utf8',
    })
    expect([status, stdout]).toEqual([0, ''])
  },
)
