import { spawnSync } from 'node:child_process'
import { copyFile, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { declarationsOf, javaScriptOf } from './derive-files'

const layers = [
  {
    template: 'resources/engines/my-engine.ts',
    types: 'resources/engines/engine-types.d.ts',
    contract: 'src-main/database/raw-engines/module/storage-engine.ts',
    names: ['EngineModule', 'StorageEngine', 'BasicEngine'],
    opaque: [],
  },
  ...['my-upper-engine', 'my-replicated-engine'].map((name) => ({
    template: `resources/engines/${name}.ts`,
    types: 'resources/engines/upper-engine-types.d.ts',
    contract: 'src-main/database/engine/added/upper-engine-module.ts',
    names: ['UpperEngineModule'],
    opaque: ['Replication', 'EngineTransactions', 'RequestTrace', 'WaitTimer', 'VectorIndexDefinition', 'OnNodeStep'],
  })),
]

describe.each(layers)(
  'the files that "npx vitest run resources/templates --update" writes for $template',
  ({ template, types, contract, names, opaque }) => {
    it('have the code of the template in JavaScript', async () => {
      await expect(await javaScriptOf(template)).toMatchFileSnapshot(resolve(template.replace(/ts$/, 'mjs')))
    })

    it('have the current contract', async () => {
      const declarations = await declarationsOf(contract, names, opaque)
      expect(declarations.match(/(?<!\*\/\n)^export .*/gm), 'types without a docstring').toBeNull()
      await expect(declarations).toMatchFileSnapshot(resolve(types))
    })
  },
)

it.each(['nodenext', 'preserve'])(
  'the templates pass a strict tsc without any package, with --module %s',
  async (module) => {
    const cwd = await mkdtemp(join(tmpdir(), 'dingo-templates-'))
    onTestFinished(() => rm(cwd, { recursive: true }))
    for (const file of layers.flatMap(({ template, types }) => [template, types]))
      await copyFile(file, join(cwd, basename(file)))
    const checks = ['--strict', '--noUncheckedIndexedAccess', '--exactOptionalPropertyTypes', '--erasableSyntaxOnly']
    const tsc = [resolve('node_modules/typescript/bin/tsc'), '--noEmit', '--skipDefaultLibCheck', '--module', module]
    const { status, stdout } = spawnSync(
      process.execPath,
      [...tsc, ...checks, ...layers.map(({ template }) => basename(template))],
      {
        cwd,
        encoding: 'utf8',
      },
    )
    expect([status, stdout]).toEqual([0, ''])
  },
)

it.each(['my-upper-engine', 'my-replicated-engine'])('the template %s has at most 120 lines', async (name) => {
  const code = await readFile(`resources/engines/${name}.ts`, 'utf8')
  expect(code.trimEnd().split('\n').length).toBeLessThanOrEqual(120)
})
