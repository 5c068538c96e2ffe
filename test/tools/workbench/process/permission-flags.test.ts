import { resolve, sep } from 'node:path'
import { expect, it } from 'vitest'
import { permissionFlags } from '#tools/workbench/process/permission-flags'

it.each([
  ['elsewhere', '/opt/sandbox/out/main.cjs'],
  ['in the packages of the module', '/code/engine/node_modules/sandbox/out/main.cjs'],
])('allows no path twice, which early releases of Node 20 and 22 get wrong, if the program is %s', (_, program) => {
  const paths = permissionFlags(resolve('/code/engine/main.ts'), resolve(program), resolve('/data/engine')).flatMap(
    (option) => /^--allow-fs-read=(.*)/.exec(option)?.[1] ?? [],
  )
  const below = (folder: string) => paths.filter((path) => path.startsWith(resolve(folder) + sep))
  expect(below('/code/engine')).toEqual([resolve('/code/engine/*')])
  expect(below(resolve(program, '..')).length).toBeLessThan(2)
  expect(paths).toContain(resolve('/code/node_modules/*'))
})
