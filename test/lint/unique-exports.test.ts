import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'

/** Runs the check on a project whose files are given as path and text. */
function check(files: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(tmpdir(), 'unique-exports-'))
  onTestFinished(() => {
    rmSync(cwd, { recursive: true, force: true })
  })
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true })
    writeFileSync(join(cwd, path), text)
  }
  return spawnSync(process.execPath, [join(import.meta.dirname, 'unique-exports.mjs')], { cwd, encoding: 'utf8' })
}

it('refuses the second export of a name, and names both files', () => {
  const { status, stderr } = check({
    'src-main/a.ts': 'export interface Run {}\nexport async function* scan() {}\nexport const low = 1',
    'src-main/b.mjs': 'const low = 1\nexport { low }\nexport { read as scan } from "./c"',
    'src-renderer/C.vue': '<script lang="ts">\nexport type Run = 1\n</script>',
  })
  expect(stderr.match(/^.* both export \w+/gm)).toEqual([
    'src-main/a.ts and src-main/b.mjs both export low',
    'src-main/a.ts and src-main/b.mjs both export scan',
    'src-main/a.ts and src-renderer/C.vue both export Run',
  ])
  expect(status).toBe(1)
})

it('accepts re-exports, overloads, both languages, generated code and stand-ins for modules of Node', () => {
  const { status, stderr } = check({
    'src-main/a.ts': 'export function run(): void\nexport function run() {}',
    'src-main/index.ts': "export { run } from './a'",
    'src-main/words/page/en.ts': 'export const run = 1',
    'src-main/database/rpc/generated/a_pb.ts': 'export const run = 1',
    'src-main/app/browser/node/os.ts': 'export const run = 1',
    'src-renderer/b.ts': "import {\n  run,\n} from '../src-main/a'\nexport { run }",
  })
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
})
