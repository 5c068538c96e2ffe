import { setTimeout as sleep } from 'node:timers/promises'
import { inspect, isDeepStrictEqual } from 'node:util'
import type { Site } from './site'

/** One measurement. */
export interface Sample {
  readonly ms: number
  /** Known only for a process of its own. */
  readonly peakMiB?: number | undefined
}

/** Prepares a job, times it once, and checks its answer. It leaves the rows of the shared tables as it found them. */
export type Attempt = (site: Site) => Promise<Sample>

export const interfaces = ['command', 'library', 'API', 'MCP', 'screen'] as const
export type Interface = (typeof interfaces)[number]

/** `huge` has five times the rows of `large`. */
export type Input = 'small' | 'large' | 'huge'

/** Something that a job is compared with, on the job's last input. Jobs that share a peer share its measurement. */
export interface Peer {
  readonly name: string
  readonly attempt: Attempt
  readonly needsEtcd?: boolean
}

/** A feature, with an attempt for each interface that has it. */
export interface Job extends Partial<Readonly<Record<Interface, Attempt>>> {
  readonly name: string
  /** Default: small and large. A job whose time does not depend on the rows names only `small`. */
  readonly inputs?: readonly Input[]
  /** The least number of attempts on the last input. Default: 1. */
  readonly rounds?: number
  /** `aim` is the highest ratio that we are content with. */
  readonly peers?: ReadonlyArray<{ readonly peer: Peer; readonly aim?: number; readonly of: readonly Interface[] }>
}

/** The right answer, a pattern for a text, or a function that throws if the answer is wrong. */
export type Expected<Answer> = Answer | RegExp | ((answer: Answer) => unknown)

/** @throws Error that shows the first difference */
export function check<Answer>(answer: Answer, expected: Expected<NoInfer<Answer>>): void {
  if (typeof expected === 'function') return void (expected as (answer: Answer) => unknown)(answer)
  if (expected instanceof RegExp ? expected.test(String(answer)) : isDeepStrictEqual(answer, expected)) return
  const [got, wanted] = [answer, expected].map((each) => (typeof each === 'string' ? each.split('\n') : each))
  const show = (value: unknown) => inspect(value, { maxArrayLength: 20, maxStringLength: 1_000 })
  if (!Array.isArray(got) || !Array.isArray(wanted)) throw new Error(`Expected ${show(expected)}, got ${show(answer)}.`)
  const differing = got.findIndex((item, index) => !isDeepStrictEqual(item, wanted[index]))
  const index = differing < 0 ? got.length : differing
  throw new Error(`Expected ${show(wanted[index])} as item ${index + 1} of ${wanted.length}, got ${show(got[index])}.`)
}

/** Times `work`, and then checks its result. */
export async function timed<Answer>(
  work: () => Promise<Answer>,
  expected?: Expected<NoInfer<Answer>>,
): Promise<Sample> {
  const startedMs = performance.now()
  const answer = await work()
  const ms = performance.now() - startedMs
  if (expected !== undefined) check<Answer>(answer, expected)
  return { ms }
}

const POLL_MS = 5
const MAX_POLL_MS = 120_000

/** Returns the first result of `read` that is neither undefined nor false. It polls often enough to be timed. */
export async function poll<Result>(what: string, read: () => Promise<Result | undefined | false>): Promise<Result> {
  const startedMs = performance.now()
  for (;;) {
    const result = await read()
    if (result !== undefined && result !== false) return result
    const waitedMs = performance.now() - startedMs
    if (waitedMs > MAX_POLL_MS) throw new Error(`Waited ${MAX_POLL_MS / 1_000} s in vain until ${what}.`)
    // Longer waits poll less often, so that they take little processor time from the work.
    await sleep(Math.max(POLL_MS, waitedMs / 50))
  }
}
