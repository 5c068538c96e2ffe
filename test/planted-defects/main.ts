// Usage: npm run suite -- planted [NAME ...] [options]
// Measures how many planted defects the searches find: all, or those whose names contain a NAME.
//
//   --minutes N  the time for each search on two idle cores (default: 10); processor time is counted.
//                With 2 or less, engines are tested only with the default times.
//   --shorten N  minutes to shorten each run of a cluster that is found, counted likewise (default: 2)
//   --seed S     the first seed (default: 1)
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { isFoundInEngine } from './engine-search'
import { defects } from './engines/defects.mjs'
import { reportedDefects } from './engines/reported-defects.mjs'
import { thresholdDefects } from './engines/threshold-defects.mjs'

const CORES = 2
const here = resolve('test/planted-defects')
const work = resolve('out/planted-defects')

/** @returns whether all were found */
export async function main(args: readonly string[]): Promise<number> {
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
  const hints: boolean[] = []
  try {
    for (const file of readdirSync(join(here, 'cluster'))) {
      const name = `cluster/${file.replace('.patch', '')}`
      if (isChosen(name)) found.push(isFoundInCluster(name, file, [values.seed, ...limits]))
    }
    for (const defect of [...defects, ...reportedDefects, ...thresholdDefects]) {
      if (isChosen(`engines/${defect[1]}`)) found.push(await isFoundInEngine(defect, seconds, work, hints))
    }
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
  console.log(`${found.filter(Boolean).length} of ${found.length} defects were found`)
  if (hints.length > 0)
    console.log(
      `The hint named the faulty function for ${hints.filter(Boolean).length} of ${hints.length} wrong answers`,
    )
  return found.every(Boolean) ? 0 : 1
}

/** Changes a copy of the code. @param args see `search.ts` */
function isFoundInCluster(name: string, file: string, args: readonly string[]): boolean {
  const tree = join(work, name)
  for (const part of [
    'package.json',
    'src-main',
    'test/database/raft/support',
    'test/database/raft/log/support',
    'test/tools/simulation',
    'test/planted-defects/search.ts',
  ])
    cpSync(part, join(tree, part), { recursive: true })
  // The copy is no part of the repository.
  const env = { ...process.env, GIT_CEILING_DIRECTORIES: resolve('out') }
  execFileSync('git', ['apply', '-C1', join(here, 'cluster', file)], { cwd: tree, env })
  const search = ['test/planted-defects/search.mjs', tree, name, ...args]
  return spawnSync(process.execPath, search, { stdio: 'inherit' }).status === 0
}
