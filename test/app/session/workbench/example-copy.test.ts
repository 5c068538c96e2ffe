import { expect, it, vi } from 'vitest'
import { ExampleCopy, exampleEnginePath } from '#app/session/workbench/example-copy'
import { simulatedEnv } from '#base/env/simulated'

const newDisk = () => simulatedEnv({ seed: 1 }).addNode('host').env.disk

it("updates the types beside an example only if they differ, and keeps the user's code", async () => {
  const disk = newDisk()
  const create = (version: string) => {
    const readExample = (name: string) => Promise.resolve(Buffer.from(`${version} ${name}`))
    return new ExampleCopy({ disk, isInTab: false, exampleCopy: '/a/mine.ts', readExample }).ensureExists()
  }
  const read = async (path: string) => Buffer.from(await disk.readFile(path)).toString()
  await create('old')
  await create('new')
  expect([await read('/a/mine.ts'), await read('/a/engine-types.d.ts')]).toEqual([
    'old mine.ts',
    'new engine-types.d.ts',
  ])
  const replaceFile = vi.spyOn(disk, 'replaceFile')
  await create('new')
  expect(replaceFile).not.toHaveBeenCalled()
})

it('has the example engine in TypeScript, except in a browser tab and for a user who has a copy in JavaScript', async () => {
  const disk = newDisk()
  expect(await exampleEnginePath(disk, '/a', false)).toBe('/a/my-engine.ts')
  expect(await exampleEnginePath(disk, '/a', true)).toBe('/a/my-engine.mjs')
  await disk.makeDirectory('/a')
  await disk.replaceFile('/a/my-engine.mjs', Buffer.from('a month of work'))
  expect(await exampleEnginePath(disk, '/a', false)).toBe('/a/my-engine.mjs')
})
