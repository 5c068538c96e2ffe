import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ESLint } from 'eslint'
import { beforeAll, describe, expect, test } from 'vitest'

const root = resolve(import.meta.dirname, '../..')

/** The files of a project that oxlint checks once for all tests, because it takes seconds to start. */
const files = new Map([
  ['oxlint.config.js', `export { default } from '${pathToFileURL(join(root, 'oxlint.config.js')).href}'`],
  ['tsconfig.json', JSON.stringify({ compilerOptions: { strict: true, target: 'ES2022', types: [] } })],
])
let problems: Array<{ filename: string; code?: string; message: string }>

beforeAll(() => {
  const cwd = mkdtempSync(join(tmpdir(), 'lint-rules-'))
  try {
    for (const [path, text] of files) {
      mkdirSync(dirname(join(cwd, path)), { recursive: true })
      writeFileSync(join(cwd, path), `${text}\n`)
    }
    const oxlint = [join(root, 'node_modules/oxlint/bin/oxlint'), '--config', 'oxlint.config.js', '--format', 'json']
    const env = { ...process.env, PATH: `${join(root, 'node_modules/.bin')}${delimiter}${process.env['PATH']}` }
    const { stdout } = spawnSync(process.execPath, oxlint, { cwd, env, encoding: 'utf8' })
    problems = (JSON.parse(stdout) as { diagnostics: typeof problems }).diagnostics
  } finally {
    rmSync(cwd, { recursive: true, force: true })
  }
})

/** Adds a test that oxlint finds just these problems in a script. A `*` in its path matches any name. */
function testScript(pattern: string, text: string, ...rules: string[]): void {
  const path = pattern.replace('*', `file-${files.size}`)
  files.set(path, text)
  test(`${pattern}: ${text}`, () => {
    const found = problems.filter(({ filename }) => filename.replaceAll('\\', '/') === path)
    expect(found.map(({ code, message }) => code?.replace(/^.*\((.*)\)$/, '$1') ?? message)).toEqual(rules)
  })
}

const eslint = new ESLint({ cwd: root })

/** Returns the rules that a component or a style sheet violates. */
async function rulesAgainst(filePath: string, text: string): Promise<string[]> {
  const [result] = await eslint.lintText(text, { filePath: resolve(root, filePath) })
  return (result?.messages ?? []).map((message) => message.ruleId ?? message.message)
}

/** A file that must use Env. */
const USES_ENV = 'src-main/base/*.ts'

describe('no list is spread into a function that takes any number of arguments', () => {
  testScript(USES_ENV, 'export const most = (all: number[]) => Math.max(0, ...all)', 'no-restricted-syntax')
  testScript('src-main/app/cli/*.ts', 'export const add = (all: number[]) => [1].push(...all)', 'no-restricted-syntax')
  testScript(USES_ENV, 'export const add = (all: number[][]) => all.push([...all.keys()])')
})

describe('code is not folded to save lines', () => {
  for (const path of [USES_ENV, 'src-renderer/shell/*.ts', 'test/*.ts']) {
    testScript(path, 'export const all = { a: 1, ...{ b: 2, c: 3 } }', 'no-folded-code')
    testScript(path, 'export const [a, b] = [1, 2]', 'no-folded-code')
  }
  testScript(USES_ENV, 'export const all = [1, ...[2, 3]]', 'no-folded-code')
  testScript(USES_ENV, 'export const [a, b] = [1, 2] as const', 'no-folded-code')
  testScript(USES_ENV, 'export function set(p: number[]) { [p[0], p[1]] = [1, 2] }', 'no-folded-code')
  testScript(USES_ENV, 'export function swap(p: number[]) { [p[0], p[1]] = [p[1], p[0]] }')
  testScript(USES_ENV, 'export const some = (has: boolean) => ({ a: 1, ...(has ? { b: 2 } : {}) })')
  testScript(USES_ENV, 'export const [a, b] = [1, 2].map(String)')
  testScript(USES_ENV, "export const [first] = [...'ab', ...'cd']")

  test.each(['String({ ...{ a: 1 } })', 'const [a, b] = [1, 2]\nString(a + b)'])('a component: %s', async (script) => {
    const component = `<script setup lang="ts">\n${script}\n</script>\n`
    expect(await rulesAgainst('src-renderer/any.vue', component)).toEqual(['local/no-folded-code'])
  })
})

describe('time, randomness, disk and network come in through Env', () => {
  testScript(USES_ENV, 'export const now = Date.now()', 'no-restricted-globals')
  testScript(USES_ENV, 'export const made = new Date()', 'no-restricted-globals')
  testScript(USES_ENV, 'export const now = performance.now()', 'no-restricted-globals')
  testScript(USES_ENV, 'export const now = globalThis.performance.now()', 'no-restricted-properties')
  testScript(USES_ENV, 'export const chance = Math.random()', 'no-restricted-properties')
  testScript(USES_ENV, 'export const later = setTimeout(() => 1, 1)', 'no-restricted-globals')
  testScript(USES_ENV, 'export const later = setInterval(() => 1, 1)', 'no-restricted-globals')
  testScript(USES_ENV, 'export const later = setImmediate(() => 1)', 'no-restricted-globals')
  testScript(USES_ENV, "export { readFile } from 'node:fs/promises'", 'no-restricted-imports')
  testScript(USES_ENV, "import fs from 'fs'\nexport default fs", 'no-restricted-imports')
  testScript(USES_ENV, "import { connect } from 'node:net'\nexport default connect", 'no-restricted-imports')
  testScript(
    USES_ENV,
    "import { setTimeout } from 'node:timers/promises'\nexport default setTimeout",
    'no-restricted-imports',
  )
  testScript(USES_ENV, "import { randomBytes } from 'node:crypto'\nexport default randomBytes", 'no-restricted-imports')
  testScript(USES_ENV, "export const page = fetch('x')", 'no-restricted-globals')

  describe('in the page, too', () => {
    testScript('src-renderer/shell/*.ts', 'setTimeout(() => 1, 1)', 'no-restricted-globals')
    testScript('src-renderer/shell/*.ts', 'export const words = navigator.languages')

    test.each([
      ['setTimeout(() => 1, 1)', 'no-restricted-globals'],
      ['new Set([1]).union(new Set([2]))', 'local/no-restricted-syntax'],
      ['String(document.body.firstChild!)', '@typescript-eslint/no-non-null-assertion'],
    ])('a component: %s', async (script, rule) => {
      const component = `<script setup lang="ts">\n${script}\n</script>\n`
      expect(await rulesAgainst('src-renderer/any.vue', component)).toEqual([rule])
    })
  })

  describe('but not in env/real, entry points and tests', () => {
    for (const path of ['*.ts', 'src-main/app/launcher/*.mjs', 'src-main/base/env/real/*.ts', 'test/*.ts']) {
      testScript(path, 'export const now = Date.now()')
    }
  })
})

describe('nodes behave the same on every machine', () => {
  testScript('src-main/database/raft/node/*.ts', 'export const log = Math.log(2)', 'no-restricted-properties')
  testScript('src-main/database/raft/node/*.ts', 'export const id = crypto.randomUUID()', 'no-restricted-globals')
  testScript(USES_ENV, 'export const log = Math.log(2)')
})

describe('the rules that need types apply', () => {
  testScript(USES_ENV, 'Promise.resolve()', 'no-floating-promises')
  testScript('test/*.ts', ';[1].forEach(async () => 1)', 'no-misused-promises')
  testScript(USES_ENV, 'export const one = async () => await 1', 'await-thenable')
  testScript(USES_ENV, 'export function act(kind: 1 | 2) { switch (kind) { case 1: } }', 'switch-exhaustiveness-check')
})

describe('users get errors in their language, and no output on the console', () => {
  for (const path of [USES_ENV, 'src-main/app/session/*.ts', 'src-renderer/*.ts'])
    testScript(path, "throw new SandboxError('INTERNAL', 'Not found.')", 'error-texts')
  // The command line is English only.
  testScript('src-main/app/cli/*.ts', "throw new SandboxError('INTERNAL', 'Not found.')")
  testScript(USES_ENV, 'const reason = `No ${id}.`; throw dingoError(1, reason)', 'error-texts')
  testScript(USES_ENV, "throw callRefused('INTERNAL', isOld ? text('old') : [message, 'Retry.'])", 'error-texts')
  testScript(USES_ENV, 'export const refuse = (reason: string) => dingoError(1, reason)', 'error-texts')
  testScript(USES_ENV, "throw new SandboxError('INTERNAL', text('notFound'))")
  testScript(USES_ENV, "throw new SandboxError('INTERNAL', cause.message)")
  testScript(USES_ENV, 'console.log(1)', 'no-console')
})

describe('shipped code runs on Node 20.19', () => {
  testScript(USES_ENV, 'export const pair = Promise.withResolvers()', 'no-restricted-properties')
  testScript(USES_ENV, 'export const groups = Object.groupBy([1], String)', 'no-restricted-properties')
  testScript(USES_ENV, 'export const list = Array.fromAsync([])', 'no-restricted-properties')
  testScript(USES_ENV, 'export const both = new Set([1]).union(new Set([2]))', 'no-restricted-syntax')
  testScript(USES_ENV, 'export const either = AbortSignal.any([])', 'no-restricted-properties')
  testScript(
    USES_ENV,
    "import { DatabaseSync } from 'node:sqlite'\nexport default DatabaseSync",
    'no-restricted-imports',
  )
  testScript('src-main/app/cli/*.ts', 'export const pair = Promise.withResolvers()', 'no-restricted-properties')
})

describe('an empty catch block needs a reason', () => {
  const merge = 'export const merge = (client: { regions: { merge(): void } }) => client.regions.merge()'
  testScript('src-main/app/cli/*.ts', merge, 'operations-only')
  testScript('src-main/tools/stepping/*.ts', merge, 'operations-only')
  testScript('src-main/tools/operations/*.ts', merge)
  testScript('test/*.js', 'try { Object.keys({}) } catch {}', 'no-empty')
  testScript('test/*.js', 'try { Object.keys({}) } catch { /* Nothing depends on it. */ }')
})
