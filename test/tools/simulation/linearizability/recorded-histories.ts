import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { performance } from 'node:perf_hooks'
import { checkHistory, type LinearizabilityResult } from '#tools/simulation/linearizability/check'
import type { ModelValue, SequentialModel } from '#tools/simulation/linearizability/model'
import { appendMapModel } from '#tools/simulation/linearizability/models/append-map'
import { registerModel } from '#tools/simulation/linearizability/models/register'
import type { ClientOperation } from '#tools/simulation/linearizability/operation'
import { parseAppendMapLog } from './append-map-log'
import { parseJepsenLog } from './jepsen-log'

/** A checkout of Porcupine, or another folder with histories. They are not part of the project. */
export const defaultDirectory = process.env['PORCUPINE_DIR'] ?? join('..', 'shared', 'conformance', 'linearizability')

const timeLimitMs = 60_000

export interface HistoryReport {
  /** Relative to the directory, with `/`. */
  readonly file: string
  readonly durationMs: number
  /** Undefined if the verdict matches. */
  readonly difference: string | undefined
}

/**
 * Checks all histories of a directory. `verdicts.tsv` lists each file with its verdict; the folder's name selects the
 * format. Reports files that are missing on either side. In a checkout of Porcupine, its own tests have the verdicts.
 *
 * @returns undefined if the directory does not exist
 */
export function replayDirectory(directory: string): HistoryReport[] | undefined {
  if (!existsSync(directory)) return undefined
  const testFile = join(directory, 'porcupine_test.go')
  if (existsSync(testFile)) {
    const verdicts = [...porcupineVerdicts(readFileSync(testFile, 'utf8'))]
    return verdicts.map(([file, verdict]) => replayFile(join(directory, 'test_data'), file, verdict))
  }
  const verdicts = readVerdicts(join(directory, 'verdicts.tsv'))
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((file) => file.split(sep).join('/'))
    .filter((file) => file.includes('/') && /\.(log|txt)$/.test(file))
  return [...new Set([...verdicts.keys(), ...files])]
    .sort()
    .map((file) => replayFile(directory, file, verdicts.get(file)))
}

/** Reads the verdicts from calls such as `checkJepsen(t, 2, true)` and `checkKv(t, "c01-bad", false, true)`. */
function porcupineVerdicts(source: string): Map<string, string> {
  const calls = source.matchAll(/^\s*check(?:Jepsen|Kv)\(t, (?:(\d+)|"([\w-]+)"), (true|false)/gm)
  return new Map(
    [...calls].map(([, number, name, isLinearizable]) => [
      number === undefined ? `kv/${name}.txt` : `jepsen/etcd_${number.padStart(3, '0')}.log`,
      isLinearizable === 'true' ? 'linearizable' : 'not-linearizable',
    ]),
  )
}

function readVerdicts(path: string): Map<string, string> {
  // Without the list, every file counts as missing in it.
  if (!existsSync(path)) return new Map([['verdicts.tsv', 'present']])
  const lines = readFileSync(path, 'utf8')
    .split('\n')
    .map((line) => line.trim().split('\t'))
  return new Map(lines.flatMap(([file = '', verdict = '']) => (file === '' ? [] : [[file, verdict]])))
}

function replayFile(directory: string, file: string, expected: string | undefined): HistoryReport {
  const startMs = performance.now()
  const difference = differenceOf(directory, file, expected)
  return { file, durationMs: performance.now() - startMs, difference }
}

function differenceOf(directory: string, file: string, expected: string | undefined): string | undefined {
  if (expected === undefined) return 'missing in verdicts.tsv'
  try {
    const text = readFileSync(join(directory, file), 'utf8')
    switch (dirname(file)) {
      case 'jepsen':
        return differenceFrom(expected, registerModel, parseJepsenLog(text))
      case 'kv':
        return differenceFrom(expected, appendMapModel, parseAppendMapLog(text))
      default:
        return `unknown format: ${dirname(file)}`
    }
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}

function differenceFrom<State extends ModelValue, Input, Output extends ModelValue>(
  expected: string,
  model: SequentialModel<State, Input, Output>,
  operations: ReadonlyArray<ClientOperation<Input, Output>>,
): string | undefined {
  if (operations.length === 0) return 'contains no operation'
  const time = { limitMs: timeLimitMs, monotonicMs: () => performance.now() }
  const result = checkHistory(model, operations, { time })
  if (result.verdict === expected) return undefined
  return `expected ${expected}, found ${result.verdict}${explain(result)}`
}

/** Describes the first partition that is not linearizable. */
function explain(result: LinearizabilityResult<unknown, unknown>): string {
  const failed = result.partitions.find(({ verdict }) => verdict === 'not-linearizable')
  if (failed?.verdict !== 'not-linearizable') return ''
  const { blocked, linearization, operations } = failed
  const answer = blocked.outcome === 'known' ? JSON.stringify(blocked.output) : 'unknown'
  const placed = `${linearization.length} of ${operations.length} operations`
  return `: after ${placed}, client ${blocked.client} has ${JSON.stringify(blocked.input)} → ${answer}`
}
