// Usage: npm run suite -- raft-transcripts [DIR]
// Runs the scenarios of etcd's Raft library on our core, and compares the facts: roles, terms, votes, logs, members
// and indexes, but not messages or wording. A file that needs a feature which our core lacks is compared only in part.
//
// Our core differs on purpose. A removed leader always steps down, because its heartbeats would prevent an election. A
// member does not campaign while its promise to a leader holds, because leases rely on that. A candidate saves its term
// before it asks for votes, or it could win a term twice after a crash. A leader probes a follower before it sends lost
// entries again, because the follower's disk may only be slow. A refused change leaves no entry.
//
// The scenarios miss a second vote in one term, and a commit by counting copies of an earlier term's entry. The tests in
// ../core/paper find both.
import { readFileSync } from 'node:fs'
import { basename, relative, resolve } from 'node:path'
import { compareScenario, listScenarios, type ScenarioReport } from './compare-scenario'

/** A checkout of etcd-io/raft, or another folder with its scenarios. */
export const DEFAULT_DIRECTORY = process.env['ETCD_RAFT_DIR'] ?? '../shared/conformance/raft'

/**
 * Compares all scenarios in a folder, and prints a line for each and a summary. A missing folder is reported as skipped.
 *
 * @returns the exit code: 1 if a file has failed or the folder has none, otherwise 0
 */
export function compareDirectory(directory: string, print: (line: string) => void): number {
  const paths = listScenarios(directory)
  if (paths === undefined) {
    print(`Skipped: there is no directory ${directory}. Give another one as the argument.`)
    return 0
  }
  const reports = paths.map((path) => {
    const report = compareScenario(readFileSync(path, 'utf8'))
    printReport(relative(directory, path) || basename(path), report, print)
    return report
  })
  const sum = (name: 'cases' | 'passed' | 'unsupported' | 'facts') =>
    reports.reduce((total, report) => total + report[name], 0)
  const failed = sum('cases') - sum('passed') - sum('unsupported')
  const files = (verdict: string) => reports.filter((report) => verdictOf(report) === verdict).length
  print(
    `${sum('facts')} facts compared; files: ${files('ok')} ok, ${files('partly')} partly, ${files('FAILED')} failed`,
  )
  const rest = sum('unsupported') === 0 ? '' : `, ${sum('unsupported')} need removed features`
  print(`${reports.length} files, ${sum('cases')} cases: ${sum('passed')} passed, ${failed} failed${rest}`)
  return reports.length > 0 && files('FAILED') === 0 ? 0 : 1
}

function verdictOf({ failure, features }: ScenarioReport): string {
  if (failure !== undefined) return 'FAILED'
  return features.size > 0 ? 'partly' : 'ok'
}

function printReport(file: string, report: ScenarioReport, print: (line: string) => void): void {
  const { cases, passed, facts, features, failure } = report
  const count = passed === cases ? `${cases} cases` : `${passed} of ${cases} cases passed`
  print(`${verdictOf(report).padEnd(8)}${file} (${count}, ${facts} facts)`)
  for (const [feature, line] of features) print(`  line ${line} needs a removed feature: ${feature}`)
  if (failure !== undefined) print(`  ${failure}`)
}

/** Runs the command, by default on {@link DEFAULT_DIRECTORY}. */
export function main(args: readonly string[]): number {
  return compareDirectory(resolve(args[0] ?? DEFAULT_DIRECTORY), (line) => {
    process.stdout.write(`${line}\n`)
  })
}
