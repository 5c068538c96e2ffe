import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { JsonObject } from '@bufbuild/protobuf'

/** A request and DingoDB's answer. The README of this folder explains the fields. */
export interface CallStep {
  readonly call: string
  readonly request: JsonObject
  readonly answer: JsonObject
  readonly bind?: Readonly<Record<string, string>>
  readonly only?: readonly string[]
  readonly to?: 'follower'
}

export interface RecordedScenario {
  readonly name: string
  readonly namespace?: string
  readonly ownRegion?: number
  readonly steps: ReadonlyArray<CallStep | { ts: string } | { sleep: number } | { ready: string }>
}

/** An answer of our nodes that differs from the recorded one on purpose. */
export interface IntendedAnswer {
  /** The name of the scenario and the index of the step, as in `raw/3#5`. */
  readonly at: string
  /** The name of a row in docs/reference/differences-from-dingodb.md. */
  readonly row: string
  readonly answer: JsonObject
}

export const scenarioFiles = readdirSync(join(import.meta.dirname, 'recorded'))

export const readScenarios = (file: string) => readLines('recorded', file) as RecordedScenario[]

export const readIntendedAnswers = (file: string) => readLines('differences', file) as IntendedAnswer[]

function readLines(folder: string, file: string): unknown[] {
  const path = join(import.meta.dirname, folder, file)
  if (!existsSync(path)) return []
  const lines = readFileSync(path, 'utf8').trim().split('\n')
  return lines.map((line): unknown => JSON.parse(line))
}
