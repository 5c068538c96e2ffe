import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { extname, join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { parse, type AnyNode } from 'acorn'
import { exitStatus } from '#app/cli/command'
import { createProcessorWaitMeter } from '#base/env/real/processes/processor-wait'
import type { Finding } from '#tools/workbench/run-events'
import type { defects } from './engines/defects.mjs'

type Defect = (typeof defects)[number]

interface RunLine {
  readonly run: string
  readonly findings: ReadonlyArray<
    Pick<Finding, 'shortened' | 'suspects'> & { readonly title: string; readonly file: string }
  >
}

const program = resolve('src-main/app/cli/dingo-sandbox.cjs')
/** Seven runs use all their time. The eighth share is for the search with the default times. */
const SHARES = 8
const MAX_DEFAULT_S = 20
const MEASURE_EVERY_MS = 250

/**
 * Tests an engine with a defect, first with the default times, and prints the first finding. It counts only if it can
 * be repeated with the defect, and not without it.
 *
 * @param seconds for all tests together
 * @param work a directory for the engines and their findings
 * @param hints gets whether "Look here first" has named the faulty function, if the finding is a wrong answer
 */
export async function isFoundInEngine(
  [file, name, edits]: Defect,
  seconds: number,
  work: string,
  hints: boolean[],
): Promise<boolean> {
  const engine = planted([file, name, edits], work)
  const longS = Math.ceil(seconds / SHARES)
  let usedMs = 0
  // A directory that is not synced can lose names only on the strict file system.
  const searches = [[], ['--only', 'power-loss', '--file-system', 'strict']]
  if (longS > MAX_DEFAULT_S) searches.push(['--time', String(longS)])
  for (const times of searches) {
    const { failed, tookMs } = await firstFailure([engine, ...times], work)
    usedMs += tookMs
    const finding = failed?.findings[0]
    if (failed === undefined || finding === undefined) continue
    const { title, shortened, suspects } = finding
    const statusOn = (other: string) =>
      spawnSync(process.execPath, [program, 'engine', 'replay', finding.file, '--engine', other], { cwd: work }).status
    const isCaused = statusOn(engine) === 1 && statusOn(planted([file, 'sound', []], work)) === 0
    const by = `by ${failed.run} after ${inSeconds(usedMs)} (${times.join(' ') || 'default times'})`
    const length =
      shortened === undefined
        ? 'no list of operations'
        : `${shortened.left} of ${shortened.all} operations${shortened.isUnfinished ? ' so far' : ''}`
    console.log(`${isCaused ? 'found  ' : 'UNSURE '} engines/${name}: ${by}, ${length}\n        ${title}`)
    if (suspects !== undefined) {
      const faultyLines = linesOfFaultyFunctions([file, name, edits])
      const rank = suspects.findIndex(({ line }) => faultyLines.some(([first, last]) => first <= line && line <= last))
      hints.push(rank >= 0)
      console.log(
        `        The hint ${rank < 0 ? 'misses the faulty function' : `names the faulty function in place ${rank + 1}`}.`,
      )
    }
    if (!isCaused)
      console.log(
        `        It does not fail again, or also without the defect:\n${readFileSync(join(work, finding.file), 'utf8')}`,
      )
    return isCaused
  }
  console.log(`MISSED  engines/${name}: after ${inSeconds(usedMs)}`)
  return false
}

const inSeconds = (ms: number) => `${Math.round(ms / 1000)} s`

function codeWith([file, name, edits]: Defect): string {
  let code = readFileSync(resolve('test/planted-defects/engines', file), 'utf8')
  for (const [before, after] of edits) {
    if (code.split(before).length !== 2) throw new Error(`The defect ${name} does not fit ${file}: ${before}`)
    code = code.replace(before, () => after)
  }
  return code
}

/** Returns the first and last line of the innermost named function around each change. */
function linesOfFaultyFunctions(defect: Defect): ReadonlyArray<readonly [first: number, last: number]> {
  const [file, name, edits] = defect
  const code = codeWith(defect)
  const named: AnyNode[] = []
  JSON.stringify(parse(code, { ecmaVersion: 'latest', sourceType: 'module', locations: true }), (_, value: unknown) => {
    const node = value as AnyNode | null
    const isNamed =
      node?.type === 'MethodDefinition' ||
      node?.type === 'FunctionDeclaration' ||
      (node?.type === 'Property' && node.value.type.includes('Function')) ||
      (node?.type === 'VariableDeclarator' && node.init?.type.includes('Function') === true)
    if (isNamed) named.push(node)
    return typeof value === 'bigint' ? undefined : value
  })
  return edits.flatMap((edit) => {
    const without = codeWith([file, name, edits.filter((other) => other !== edit)])
    let at = 0
    while (code[at] === without[at]) at += 1
    const { loc } = named.findLast(({ start, end }) => start <= at && at <= end) ?? {}
    return loc ? [[loc.start.line, loc.end.line] as const] : []
  })
}

/** Writes an engine with a defect into `work`, and returns its name for the command line. */
export function planted([file, name, edits]: Defect, work: string): string {
  mkdirSync(work, { recursive: true })
  const path = `./${name}${extname(file)}`
  writeFileSync(join(work, path), codeWith([file, name, edits]))
  if (extname(file) !== '.cpp') return path
  execFileSync('g++', ['-std=c++17', '-O2', path, '-o', name], { cwd: work })
  return `exec:./${name}`
}

/** @returns also the time until then, with the shortening, and without waits for a processor */
async function firstFailure(args: readonly string[], work: string) {
  // The test must find the defect by itself, not by replaying the finding of another.
  rmSync(join(work, 'engine-failures'), { recursive: true, force: true })
  const startedMs = performance.now()
  const command = [program, 'engine', 'test', ...args, '--json']
  const child = spawn(process.execPath, command, { cwd: work, stdio: ['ignore', 'pipe', 'pipe'] })
  const errors = text(child.stderr)
  const closed = once(child, 'close')
  const waitSinceLast = createProcessorWaitMeter(child.pid ?? 0)
  let waitedMs = 0
  const measuring = setInterval(() => void waitSinceLast().then((ms) => (waitedMs += ms)), MEASURE_EVERY_MS)
  let failed: RunLine | undefined
  for await (const line of createInterface({ input: child.stdout })) {
    const result = line.startsWith('{"run"') ? (JSON.parse(line) as RunLine) : undefined
    if (result === undefined || result.findings.length === 0) continue
    failed = result
    break
  }
  clearInterval(measuring)
  const tookMs = performance.now() - startedMs - waitedMs
  if (failed !== undefined) child.kill('SIGINT')
  child.stdout.resume()
  await closed
  // An incomplete test has run, too, and the next search may find the defect.
  const hasRun = child.exitCode === exitStatus.ok || child.exitCode === exitStatus.incomplete
  if (failed === undefined && !hasRun)
    throw new Error(`The tests did not run (status ${child.exitCode}): ${await errors}`)
  return { failed, tookMs }
}
