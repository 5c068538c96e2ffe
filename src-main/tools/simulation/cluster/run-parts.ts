import { simulatedEnv } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import type { OpenNode } from '#database/cluster/node/node-platform'
import type { NodeSettings } from '#database/cluster/node/node-settings'
import { stores as storeTable } from '#database/coordinator/meta/meta-table'
import type { RaftTransport } from '#database/raft/transport/raft-transport'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { text } from '#locales/tools/lab-text'
import { RunTrace } from '../run-trace'
import { ActionRunner } from './action-runner'
import { ClusterMonitor } from './checks/cluster-monitor'
import { MetadataChecks } from './checks/metadata-checks'
import { TimestampCheck } from './checks/timestamp-check'
import { KeyReuseCounter } from './clients/key-reuse-counter'
import { Workload } from './clients/workload'
import { plantedBugs, type PlantedBug } from './planted-bugs'
import type { RunObserver } from './run-observer'
import type { RunSettings } from './run-settings'
import { nodeSettingsOf, schedulerSettingsOf } from './setting-overrides'
import { SimulatedCluster } from './simulated-cluster'
import { hasSingleReplicas, modulesOfRun, type SimulatedEngines } from './simulated-engines'

export interface RunPartsOptions {
  /** Receives one line of trace for each event. */
  readonly print?: (line: string) => void
  /** Called each time a node opens, before it starts. Tests use it to inject defects. */
  readonly onOpen?: (node: OpenNode) => void
  readonly observer?: RunObserver
  /** The user's engines. The run takes those that its settings name. */
  readonly engines?: SimulatedEngines | undefined
  /** The checks to turn off, so that the run continues until another one notices the defect. */
  readonly ignoredChecks?: readonly string[]
}

/** A simulated cluster with the clients, faults and checks of a run. */
export interface RunParts {
  readonly nodeSettings: NodeSettings
  readonly cluster: SimulatedCluster
  readonly monitor: ClusterMonitor
  readonly trace: RunTrace
  readonly workload: Workload
  readonly runner: ActionRunner
  readonly checks: MetadataChecks
  readonly reuse: KeyReuseCounter
}

/**
 * Creates the cluster, clients, faults and checks of a run, and wires them together. Starts no node.
 * @throws SandboxError ENGINE_NOT_AVAILABLE if the run names an engine that `options` lacks
 */
export async function openRunParts(settings: RunSettings, options: RunPartsOptions): Promise<RunParts> {
  const { seed, coordinators, stores, disk, network, messageBytes, engine, segmentBytes, overrides, bug } = settings
  const nodeSettings = nodeSettingsOf(overrides)
  const replicas = overrides?.['replicas']
  const simulation = simulatedEnv({
    seed,
    drawsByTime: true,
    diskLatency: { sync: { kind: 'uniform', minMs: disk.sync[0], maxMs: disk.sync[1] } },
    trace: ({ node, event }) => {
      trace.disk(node, event)
    },
  })
  const { clock, random } = simulation
  const { observer, ignoredChecks } = options
  const trace = new RunTrace(clock, options.print)
  const logLimitsRandom = random.fork('logs')
  // With the default limits, the log of a short run would never be compacted.
  const monitor = new ClusterMonitor(
    trace,
    {
      snapshotLogGap: logLimitsRandom.pick([20, 100]),
      keepLogEntries: logLimitsRandom.pick([0, 5]),
      snapshotLogBytes: logLimitsRandom.pick([2_000, 1_000_000]),
      ...(messageBytes !== undefined && { maxMessageBytes: messageBytes }),
    },
    {
      segmentBytes,
      observer,
      ignoredChecks,
      bug: bug && (plantedBugs[bug] as PlantedBug),
      hasSingleReplicas: hasSingleReplicas(settings, options.engines),
    },
  )
  const reuse = new KeyReuseCounter(clock)
  const cluster = await SimulatedCluster.open(simulation, {
    topology: { coordinators, stores },
    // An added Engine may have no Raft log that would restore its last writes.
    engine: engine ?? (settings.addedEngines && 'synced'),
    engineSettings: settings.engineSettings,
    engines: modulesOfRun(settings, options.engines),
    settings: nodeSettings,
    startGapMs: settings.startGapMs,
    travelMs: network.delay,
    reorder: network.reorder,
    hooks: (nodeId, isCurrent) => {
      if (!monitor.isWatching) return undefined
      const control = {
        clock,
        nodeClock: cluster.machine(nodeId).clock,
        random: random.fork(`messages of ${nodeId}`),
        faults: () => runner.network,
        takePlannedFault: (to: number, regionId: number) => runner.takeMessageFault(nodeId, to, regionId),
        isDiskBusy: () => cluster.machine(nodeId).disk.isBusy,
        durableNames: (directory: string) => cluster.machine(nodeId).disk.durableNames(directory),
        applyDelayMs: () => runner.applyDelaysMs.get(nodeId) ?? 0,
        readDelayMs: () => runner.readDelaysMs.get(nodeId) ?? 0,
      }
      const hooks = monitor.hooks(nodeId, isCurrent, control, (node) => {
        // The counter decodes each write, and an added Engine may have a format of its own.
        if (settings.addedEngines === undefined) reuse.watch(node.rawEngine)
        if (settings.estimateBytes !== undefined) roundEstimates(node.rawEngine, settings.estimateBytes)
        options.onOpen?.(node)
      })
      return {
        ...hooks,
        reportsAllReplicas: observer !== undefined,
        transport: (inner) => withoutCauses(hooks.transport(inner)),
      }
    },
    onEnd: (nodeId) => {
      monitor.nodeEnded(nodeId)
    },
  })
  const timestampCheck = new TimestampCheck((check, message) => {
    monitor.report(check, message)
  }, monitor.invariants.coordinators.checkTimestamp)
  cluster.network.onMessage = (message) => {
    trace.bytes(message)
    if (monitor.isWatching) timestampCheck.onMessage(message)
  }
  cluster.network.onHandlerError = ({ code, message }, method, address) => {
    if (code === 'INTERNAL')
      monitor.report('no-exception', text('violations.callFailed', { method, address, reason: message }))
  }
  // Background work has no caller, so its defects show only as warnings. So does an added Engine that has failed, which
  // the final restart would hide.
  cluster.host.subscribe((event) => {
    if (event.kind !== 'warning') return
    const { code, details } = event.warning
    if (code === 'INTERNAL' || (code === 'DINGODB_ERROR' && 'engine' in details))
      monitor.report('no-exception', SandboxError.deserialize(event.warning).fullText, event.nodeId)
  })
  const checks = new MetadataChecks(monitor)
  const workload = new Workload(cluster, {
    replicas: replicas === undefined ? undefined : Math.min(Number(replicas), stores),
    engineOf: (isTransactional) =>
      isTransactional && !hasTransactions(monitor, settings.tableEngine) ? undefined : settings.tableEngine,
    scheduling: schedulerSettingsOf(overrides),
    metadata: () => monitor.metadata?.state,
    safePoint: () => checks.safePoint,
    onUse: reuse.recordUse,
    report: ({ check, text: message, nodeId, regionId }) => {
      monitor.report(check, message, nodeId, regionId)
    },
  })
  const runner = new ActionRunner({
    cluster,
    watch: monitor,
    workload,
    network,
    onError: (thrown) => {
      monitor.report('no-exception', SandboxError.from(thrown).fullText)
    },
  })
  return { cluster, monitor, trace, workload, runner, checks, reuse, nodeSettings }
}

/** Whether the stores have reported that an added Engine has transactions. */
const hasTransactions = (monitor: ClusterMonitor, name: string | undefined): boolean =>
  (monitor.metadata?.state.list(storeTable) ?? []).some(({ addedEngines = [] }) =>
    addedEngines.some((offered) => offered.name === name && offered.hasTransactions),
  )

/**
 * Sends Raft messages without their causes, whose bytes would give a recorded run another trace hash. The log of events
 * needs none: all nodes share its thread, so it has the sender's events before a message leaves.
 */
function withoutCauses(transport: RaftTransport): RaftTransport {
  const send = transport.send.bind(transport)
  transport.send = (to, { causes: _causes, ...message }) => send(to, message)
  return transport
}

/** Makes size estimates coarse. RocksDB and LevelDB count whole blocks, and can estimate 0 for a range that has rows. */
function roundEstimates(engine: RawEngine, stepBytes: number): void {
  const exactSize = engine.approximateSize.bind(engine)
  engine.approximateSize = async (...args) => stepBytes * Math.floor((await exactSize(...args)) / stepBytes)
}
