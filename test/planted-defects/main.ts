// Usage: npm run test:planted -- [NAME ...] [options]
// Measures how many planted defects the searches find: all, or those whose names contain a NAME.
//
//   --minutes N  the time for each search on two idle cores (default: 10); processor time is counted
//   --shorten N  minutes to shorten each run of a cluster that is found, counted likewise (default: 2)
//   --seed S     the first seed (default: 1)
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { defects } from './engines/defects.mjs'
import { reportedDefects } from './engines/reported-defects.mjs'

const CORES = 2
const here = resolve('test/planted-defects')
const work = resolve('out/planted-defects')

/** @returns whether all were found */
export function main(args: readonly string[]): number {
  const options = {
    minutes: { type: 'string', default: '10' },
    shorten: { type: 'string', default: '2' },
    seed: { type: 'string', default: '1' },
  } as const
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true })
  const seconds = Number(values.minutes) * 60
  const limits = [values.minutes, values.shorten].map((minutes) => String(Number(minutes) * 60 * CORES))
  const isChosen = (name: string) => positionals.length === 0 || positionals.some((part) => name.includes(part))
  const found: boolean[] = []
  try {
    for (const file of readdirSync(join(here, 'cluster'))) {
      const name = `cluster/${file.replace('.patch', '')}`
      if (isChosen(name)) found.push(isFoundInCluster(name, file, [values.seed, ...limits]))
    }
    for (const [file, name, edits] of [...defects, ...reportedDefects]) {
      if (isChosen(`engines/${name}`)) found.push(isFoundInEngine(file, name, edits, seconds))
    }
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
  console.log(`${String(found.filter(Boolean).length)} of ${String(found.length)} defects were found`)
  return found.every(Boolean) ? 0 : 1
}

/** Changes a copy of the code. @param args see `search.ts` */
function isFoundInCluster(name: string, file: string, args: readonly string[]): boolean {
  const tree = join(work, name)
  for (const part of [
    'package.json',
    'src-main',
    'test/raft/support',
    'test/raft/log/support',
    'test/simulation',
    'test/planted-defects/search.ts',
  ])
    cpSync(part, join(tree, part), { recursive: true })
  // The copy is no part of the repository.
  const env = { ...process.env, GIT_CEILING_DIRECTORIES: resolve('out') }
  execFileSync('git', ['apply', '-C1', join(here, 'cluster', file)], { cwd: tree, env })
  const search = ['test/planted-defects/search.mjs', tree, name, ...args]
  return spawnSync(process.execPath, search, { stdio: 'inherit' }).status === 0
}

type Edits = (typeof defects)[number][2]

/** The time is for all tests together: most of it goes to those that draw random operations. */
function isFoundInEngine(file: string, name: string, edits: Edits, seconds: number): boolean {
  let code = readFileSync(join(here, 'engines', file), 'utf8')
  for (const [before, after] of edits) {
    if (code.split(before).length !== 2) throw new Error(`The defect ${name} does not fit ${file}: ${before}`)
    code = code.replace(before, () => after)
  }
  mkdirSync(work, { recursive: true })
  const path = join(work, `${name}${file.slice(file.lastIndexOf('.'))}`)
  writeFileSync(path, code)
  const isNative = file.endsWith('.cpp')
  const program = path.replace(/\.cpp$/, '')
  if (isNative) execFileSync('g++', ['-std=c++17', '-O2', path, '-o', program])
  const engine = isNative ? ['--exec', program] : [path]
  const startedMs = performance.now()
  const command = [
    'src-main/cli/dingo-sandbox.mjs',
    'engine',
    'test',
    ...engine,
    '--time',
    String(Math.ceil(seconds / 8)),
  ]
  const ended = spawnSync(process.execPath, [...command, '--json'], { encoding: 'utf8', maxBuffer: 2 ** 28 })
  const { status, stdout, stderr } = ended
  if (status !== 0 && status !== 1) throw new Error(`The tests of ${name} did not run: ${stderr}`)
  const runs = stdout.split('\n').flatMap((line) => (line.startsWith('{"run"') ? [JSON.parse(line) as RunLine] : []))
  const failed = runs.filter(({ findings }) => findings.length > 0)
  const afterS = String(Math.round((performance.now() - startedMs) / 1000))
  const by = failed.map(({ run, findings }) => `${run} (${String(findings[0]?.title)})`).join(', ')
  console.log(failed.length > 0 ? `found   engines/${name}: by ${by}` : `MISSED  engines/${name}: after ${afterS} s`)
  return failed.length > 0
}

interface RunLine {
  readonly run: string
  readonly findings: ReadonlyArray<{ readonly title: string }>
}
