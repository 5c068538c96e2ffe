// `simulate-worker.cjs`: the thread in which the clusters of `simulate` run, one simulation at a time.

import { parentPort } from 'node:worker_threads'
import * as z from 'zod/mini'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { DEFAULT_TIMEOUT_MS } from '#database/client/client-core'
import { DEFAULT_TOPOLOGY } from '#database/cluster/cluster-topology'
import { integer } from '#database/cluster/validation'
import { readOptions } from '#tools/library-api/read-options'
import type { SimulationSummary } from '#tools/library-api/simulate-types'
import { faultKinds } from '#tools/simulation/application/aimed-faults'
import { runSeed, testSettings, type Turn, type TurnResult } from '#tools/simulation/application/run-seed'
import { searchSeeds } from '#tools/simulation/application/search-seeds'
import { loadSimulatedEngines } from '#tools/simulation/cluster/load-simulated-engines'
import { MAX_TIME_MS } from '#tools/simulation/cluster/run-settings'
import { decodeValue } from '#tools/simulation/common/application-calls'
import { chooseFirstSeed, MAX_FIRST_SEED } from '#tools/workbench/first-seed'
import { sharedClusterOptions } from './cluster-options'
import { readSavedSeeds, reportOutcome } from './simulation-report'

const STACK_FRAMES = Error.stackTraceLimit
const DEFAULT_SEEDS = 100
const DEFAULT_TIME_LIMIT_MS = 600_000
/** The time after which an unused thread asks to be ended. */
const IDLE_MS = 2_000

interface Start {
  readonly kind: 'start'
  /** The options, as `encodeValue` writes them. A URL is a handle. */
  readonly options: string
  /** The file and line of the call of `simulate`, such as `queue.test.ts:5`. */
  readonly site: string
  readonly environment: NodeJS.ProcessEnv
}

export type ToSimulation = Start | { readonly kind: 'turn'; readonly result: TurnResult }

export type FromSimulation =
  | { readonly kind: 'turn'; readonly turn: Turn }
  | { readonly kind: 'passed'; readonly summary: SimulationSummary }
  | { readonly kind: 'failed'; readonly error: SerializedSandboxError }
  | { readonly kind: 'idle' }

const post = (message: FromSimulation): void => parentPort?.postMessage(message)
let onTurnResult: (result: TurnResult) => void
let idleTimer: NodeJS.Timeout | undefined

function takeTurn(turn: Turn): Promise<TurnResult> {
  post({ kind: 'turn', turn })
  return new Promise((resolve) => (onTurnResult = resolve))
}

async function simulate({ options: encodedOptions, site, environment }: Start): Promise<SimulationSummary> {
  const given = decodeValue(encodedOptions, { bytes: (bytes) => bytes, handle: (url) => url })
  const options = readOptions(given, 'simulate', {
    seeds: integer(1, MAX_FIRST_SEED),
    firstSeed: integer(0, MAX_FIRST_SEED),
    faults: z.array(z.enum(faultKinds)),
    timeLimitMs: integer(1, MAX_TIME_MS / 2),
    quiet: z.boolean(),
    signal: z.unknown(),
    ...sharedClusterOptions,
    timeoutMs: integer(1, MAX_TIME_MS),
  })
  const { seeds = DEFAULT_SEEDS, faults = faultKinds, timeLimitMs = DEFAULT_TIME_LIMIT_MS } = options
  const { stores = DEFAULT_TOPOLOGY.stores, coordinators = DEFAULT_TOPOLOGY.coordinators } = options
  const { engine, addedEngines = [], timeoutMs = DEFAULT_TIMEOUT_MS } = options
  // Nodes refuse many requests, and only the errors of a user's engine need their stack.
  Error.stackTraceLimit = engine === undefined && addedEngines.length === 0 ? 0 : STACK_FRAMES
  const engines = await loadSimulatedEngines({ engine, addedEngines })
  const overrides = options.schedulers === true ? { schedulers: 'on' } : {}
  // An added Engine without Raft relies on synced writes.
  const settings = {
    coordinators,
    stores,
    overrides,
    ...(addedEngines.length > 0 && { engine: 'synced' as const }),
    ...engines.settings,
  }
  const firstSeed = options.firstSeed ?? chooseFirstSeed(environment, { integer: () => 1 })
  const savedSeeds = options.firstSeed === undefined ? await readSavedSeeds(site) : []
  function* allSeeds(): Iterable<number> {
    yield* savedSeeds
    for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) if (!savedSeeds.includes(seed)) yield seed
  }
  const seedOptions = { engines, timeoutMs, timeLimitMs, faults, takeTurn }
  const outcome = await searchSeeds(allSeeds(), (seed, only) =>
    runSeed({ ...seedOptions, only, settings: testSettings(seed, settings) }),
  )
  return reportOutcome(outcome, site, { engine: engine?.name, addedEngines })
}

parentPort?.on('message', (message: ToSimulation) => {
  if (message.kind === 'turn') return onTurnResult(message.result)
  clearTimeout(idleTimer)
  void simulate(message)
    .then(
      (summary) => post({ kind: 'passed', summary }),
      (thrown: unknown) => post({ kind: 'failed', error: SandboxError.from(thrown).serialize() }),
    )
    .finally(() => (idleTimer = setTimeout(() => post({ kind: 'idle' }), IDLE_MS)))
})
