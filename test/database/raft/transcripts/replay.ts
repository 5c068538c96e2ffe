import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { ConfChangeSession } from './confchange-transcript'
import { LogsDiffer } from './differences'
import { InteractionSession } from './interaction-transcript'
import { runQuorumCase } from './quorum-transcript'
import type { TranscriptCase } from './transcript-format'
import { normalizeOutput, parseTranscript } from './transcript-format'

/** A case with unexpected output. */
export interface Difference {
  readonly line: number
  readonly command: string
  readonly expected: string
  readonly actual: string
}

/**
 * The result of replaying one transcript. Cases depend on earlier ones, so all cases after a difference count as
 * failed.
 */
export interface FileReport {
  /** Path relative to the directory. */
  readonly file: string
  readonly cases: number
  readonly passed: number
  /** The first case with unexpected output, or the error that prevented reading the transcript. */
  readonly difference: Difference | undefined
  /** Why the cases from a line on were not compared, and do not count. */
  readonly end?: { readonly line: number; readonly reason: string }
}

/** Returns the transcripts in a directory, sorted by path; undefined if it does not exist. */
export function listTranscripts(directory: string): readonly string[] | undefined {
  if (!existsSync(directory)) return undefined
  if (!statSync(directory).isDirectory()) return [directory]
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => isTranscript(path) && statSync(join(directory, path)).isFile())
    .sort()
    .map((path) => join(directory, path))
}

/** Replays a transcript file. */
export function replayFile(directory: string, path: string): FileReport {
  return replayText(relative(directory, path) || basename(path), readFileSync(path, 'utf8'))
}

/** Replays the text of a transcript. */
export function replayText(file: string, text: string): FileReport {
  let cases: readonly TranscriptCase[]
  try {
    cases = parseTranscript(text)
  } catch (error) {
    const difference = { line: 0, command: '', expected: 'a transcript\n', actual: `${describeError(error)}\n` }
    return { file, cases: 1, passed: 0, difference }
  }
  const run = sessionFor(cases)
  let passed = 0
  for (const test of cases) {
    const { line, command, expected } = test
    const actual = answer(run, test)
    if (actual instanceof LogsDiffer) {
      return { file, cases: passed, passed, difference: undefined, end: { line, reason: actual.message } }
    }
    if (actual !== expected) {
      return { file, cases: cases.length, passed, difference: { line, command, expected, actual } }
    }
    passed += 1
  }
  return { file, cases: cases.length, passed, difference: undefined }
}

/** Selects the session by the commands of a transcript. Its state lasts for the whole transcript. */
function sessionFor(cases: readonly TranscriptCase[]): (test: TranscriptCase) => string {
  switch (cases[0]?.command) {
    case 'committed':
    case 'vote':
      return runQuorumCase
    case 'simple':
    case 'enter-joint':
    case 'leave-joint': {
      const session = new ConfChangeSession()
      return (test) => session.run(test)
    }
    default: {
      const session = new InteractionSession()
      return (test) => session.run(test)
    }
  }
}

function answer(run: (test: TranscriptCase) => string, test: TranscriptCase): string | LogsDiffer {
  try {
    return normalizeOutput(run(test))
  } catch (error) {
    if (error instanceof LogsDiffer) return error
    // Report an error as a difference, so that the next files are still replayed.
    return `${describeError(error)}\n`
  }
}

function describeError(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
}

function isTranscript(path: string): boolean {
  const name = basename(path)
  return !name.startsWith('.') && !name.endsWith('~') && !name.endsWith('.md') && name !== 'LICENSE'
}
