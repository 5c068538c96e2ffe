import type { Random } from '#base/env'
import type { DelayDistribution, DiskLatency } from '#base/env/simulated'
import { leaseLengthMs } from '#database/raft/node/lease-clock'
import type { RaftSettings } from '#database/raft/node/raft-node-options'
import type { LinkFaults } from '#test/database/raft/support/in-process-transport'

const faultKinds = [
  /** Splits the nodes into two sides. */
  'partition',
  /** Cuts one direction between two nodes, or all directions into or out of one. */
  'one-way-cut',
  /** Delays messages for longer than several elections. */
  'slow-link',
  /** The network loses, duplicates and delays many messages. */
  'storm',
  /** Unsynced data is lost, kept or torn. */
  'power-loss',
  /** The disk of a voter is replaced by an empty one, as far as the group can tolerate it. */
  'disk-loss',
  'blackout',
  /** Written data remains. */
  'kill',
  /** The process does not notice it. */
  'pause',
  /** Operations take much longer, or never complete. */
  'slow-disk',
  /** Single operations fail. */
  'failing-disk',
  'transfer',
  /** Adds, removes, promotes or demotes members. */
  'membership',
  /** Also truncates the log. */
  'snapshot',
] as const
export type FaultKind = (typeof faultKinds)[number]

/** Each seed draws its own settings, to cover different situations. */
export interface FaultMix {
  readonly nodes: number
  /** The others may join later. */
  readonly founders: number
  readonly tickMs: number
  readonly settings: Partial<RaftSettings>
  /** Maximum deviation; 0.01 is one percent. */
  readonly clockDrift: number
  readonly segmentBytes: number
  /** Applied entries between two writes of the state; undefined to keep it in memory. */
  readonly flushEveryEntries: number | undefined
  /** Whether a node may request that write to truncate its log, instead of saving a snapshot. */
  readonly flushesOnRequest: boolean
  readonly diskLatency: DiskLatency
  readonly link: Partial<LinkFaults>
  readonly clients: ClientMix
  /** Mean time in ms between faults of a kind. Missing kinds do not occur. */
  readonly faults: ReadonlyMap<FaultKind, number>
  /** Mean duration of a fault, in ms. */
  readonly meanFaultMs: number
}

export interface ClientMix {
  readonly count: number
  /** Between an answer and the next request. */
  readonly meanPauseMs: number
  /** For an answer. */
  readonly timeoutMs: number
  readonly keys: number
  /** Then the clients switch to new keys, which keeps histories short. */
  readonly operationsPerKeySet: number
  /** In bytes. */
  readonly maxValueBytes: number
  /** Share of reads, 0 to 100. */
  readonly readPercent: number
  /** All clients work and rest in turns, so that the group falls asleep. Undefined to work all the time. */
  readonly rest: { readonly workMs: number; readonly restMs: number } | undefined
}

const MEAN_FAULT_INTERVAL_MS: Readonly<Record<FaultKind, number>> = {
  partition: 800,
  'one-way-cut': 800,
  'slow-link': 800,
  storm: 1200,
  'power-loss': 900,
  'disk-loss': 1000,
  blackout: 3000,
  kill: 1200,
  pause: 900,
  'slow-disk': 1200,
  'failing-disk': 1500,
  transfer: 700,
  membership: 500,
  snapshot: 700,
}

/** The shortest election timeout allows this many round trips. */
const MIN_ANSWERS_PER_TIMEOUT = 5

/** @param nodes default 3 to 7 */
export function drawFaultMix(random: Random, nodes = random.integer(3, 7)): FaultMix {
  const founders = random.chance(0.6) ? nodes : random.integer(Math.min(3, nodes), nodes)
  const faults = new Map<FaultKind, number>()
  for (const kind of faultKinds) {
    if (random.chance(0.5)) faults.set(kind, MEAN_FAULT_INTERVAL_MS[kind] * random.pick([0.5, 1, 2]))
  }
  const settings = drawSettings(random)
  const link = drawLink(random)
  const syncMs = random.pick([0.2, 2, 10])
  const tickMs = drawTick(random, settings.electionTicks, 2 * (link.maxDelayMs + syncMs))
  const sleep = random.fork('sleep')
  const quiesceAfterHeartbeats = sleep.pick([1, 2, 8])
  return {
    nodes,
    founders,
    tickMs,
    settings: { ...settings, quiesceAfterHeartbeats, leaseMs: leaseLengthMs(settings.electionTicks, tickMs) },
    clockDrift: random.pick([0, 0, 0.001, 0.01]),
    segmentBytes: random.pick([1024, 4096, 64 * 1024]),
    flushEveryEntries: random.pick([undefined, 1, 50]),
    diskLatency: drawDiskLatency(random, syncMs),
    link,
    clients: { ...drawClients(random), rest: drawRest(sleep, settings.electionTicks * tickMs) },
    faults,
    meanFaultMs: random.pick([100, 300, 800]),
    ...drawRequests(random),
  }
}

function drawRest(random: Random, electionMs: number): ClientMix['rest'] {
  return random.chance(0.5)
    ? { workMs: electionMs * random.pick([1, 5]), restMs: electionMs * random.pick([1, 3, 6]) }
    : undefined
}

/** Raft elects a leader only if a round trip is much shorter than an election timeout. */
function drawTick(random: Random, electionTicks: number, answerMs: number): number {
  return Math.max(random.pick([5, 10, 20]), Math.ceil((MIN_ANSWERS_PER_TIMEOUT * answerMs) / electionTicks))
}

function drawSettings(random: Random): Partial<RaftSettings> & Pick<RaftSettings, 'electionTicks'> {
  const usesLease = random.chance(0.2)
  return {
    electionTicks: random.integer(8, 20),
    heartbeatTicks: random.integer(1, 3),
    preVote: random.chance(0.8),
    checkQuorum: usesLease || random.chance(0.8),
    readMode: usesLease ? 'lease' : 'read-index',
    snapshotLogGap: random.pick([20, 100, 500, Number.POSITIVE_INFINITY]),
    keepLogEntries: random.pick([0, 5, 50]),
    maxMessageBytes: random.pick([64, 1024, 1024 * 1024]),
    maxInflightMessages: random.pick([1, 4, 256]),
    maxBatchEntries: random.pick([1, 8, 1024]),
    maxApplyingBytes: random.pick([128, 16 * 1024 * 1024]),
    snapshotChunkBytes: random.pick([256, 2048, 256 * 1024]),
    snapshotWindowBytes: random.pick([4096, 1024 * 1024]),
    snapshotLogBytes: random.pick([1_000, 1_000_000]),
  }
}

/** Possibly as the only occasion for writing the state. */
function drawRequests(
  random: Random,
): Pick<FaultMix, 'flushesOnRequest'> & Partial<Pick<FaultMix, 'flushEveryEntries'>> {
  const flushesOnRequest = random.chance(0.5)
  return { flushesOnRequest, ...(flushesOnRequest && random.chance(0.5) && { flushEveryEntries: Infinity }) }
}

function drawDiskLatency(random: Random, syncMs: number): DiskLatency {
  const write = drawDelay(random, random.pick([0.05, 0.2, 1]))
  return { read: write, write, sync: drawDelay(random, syncMs), name: write }
}

function drawDelay(random: Random, meanMs: number): DelayDistribution {
  return random.chance(0.5)
    ? { kind: 'uniform', minMs: meanMs / 2, maxMs: meanMs * 1.5 }
    : { kind: 'exponential', minMs: meanMs / 10, meanMs }
}

function drawLink(random: Random): Partial<LinkFaults> & Pick<LinkFaults, 'maxDelayMs'> {
  const minDelayMs = random.pick([0.1, 1, 5])
  return {
    minDelayMs,
    maxDelayMs: minDelayMs * random.pick([1, 2, 10]),
    lossProbability: random.pick([0, 0, 0.01, 0.05]),
    duplicateProbability: random.pick([0, 0, 0.02, 0.2]),
    reorderProbability: random.pick([0, 0.1, 1]),
  }
}

function drawClients(random: Random): Omit<ClientMix, 'rest'> {
  return {
    count: random.integer(1, 8),
    meanPauseMs: random.pick([1, 5, 20]),
    timeoutMs: random.pick([300, 1000]),
    keys: random.integer(2, 8),
    operationsPerKeySet: random.pick([50, 100, 200]),
    maxValueBytes: random.pick([8, 64, 1000]),
    readPercent: random.pick([20, 40, 60]),
  }
}
