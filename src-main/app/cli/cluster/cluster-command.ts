import { resolve } from 'node:path'
import { checkAddedEngines } from '#app/options/engine-layers'
import type { OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { startOptions } from '#app/options/start-options.mjs'
import { untilAborted } from '#base/env/until-aborted'
import type { ErrorCode } from '#base/errors/error-codes'
import { errorMessage, SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { shellQuote } from '#base/strings/shell-words'
import type { ClusterEvent, ClusterNodeInfo, ClusterStartReport } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { timelinePathOf } from '#database/cluster/cluster-record'
import { hostEnv, secretsPath } from '#database/cluster/host-env'
import { endUnusedNodeThreads } from '#database/cluster/node/containers/node-thread'
import { parseKeepVersions } from '#database/cluster/node/keep-versions'
import type { NodeRole } from '#database/cluster/node/node-config'
import { program } from '#database/cluster/program'
import { openRealCluster } from '#database/cluster/real-cluster-parts'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { watchWorkspace } from '#database/cluster/workspace/workspace-watch'
import { ownNodeNames } from '#database/model/node-names'
import { shortNodeName } from '#database/model/node-number'
import { rawEngineNames } from '#database/model/raw-engine-names'
import { schedulerModes, schedulingSettings, type SchedulerMode } from '#database/model/scheduling'
import { remotePermissions } from '#database/rpc/node-access'
import { text } from '#locales/app/text'
import { serveFaults } from '#tools/faults/fault-service'
import { offersFolders } from '#tools/inspection/folder-source'
import { configureSchedulers } from '#tools/operations/schedulers'
import {
  defineCommand,
  exitStatus,
  formatError,
  jsonLine,
  withHint,
  type Command,
  type CommandContext,
} from '../command'
import { DEFAULT_COORDINATORS } from '../connection'
import { parseEngineSettings, parseRawEngine, refuseUnusedSettings, resolveStoreEngine } from './engine-option'
import { UserCodeConsole } from './user-code-console'
import { watchParent } from './watch-parent'

/** The default folder of the cluster, relative to the working directory. */
const DEFAULT_DIRECTORY = 'dingo-sandbox-data'
const folderErrorCodes: ReadonlySet<string> = new Set<ErrorCode>([
  'WORKSPACE_NOT_USABLE',
  'WORKSPACE_VERSION',
  'WORKSPACE_MISMATCH',
])
const endedStates: ReadonlySet<ClusterNodeInfo['state']> = new Set(['stopped', 'killed', 'failed'])
/** The maximum of `--threads`: one thread for each node of the largest cluster. */
const MAX_THREADS = 14

const commandOptions = {
  coordinators: { ...startOptions.coordinators, help: 'number of coordinators, 1 to 5 (default: 3)' },
  stores: { ...startOptions.stores, help: 'number of stores, 1 to 9 (default: 3)' },
  engine: {
    placeholder: `${rawEngineNames.join('|')}|MODULE`,
    help: 'the raw engine, which stores the bytes of each node (default: rocksdb), or the path of your own: see "engine new"',
  },
  'store-engine': {
    placeholder: 'ENGINE',
    repeatable: true,
    help: 'the raw engine that stores the bytes of only the last store, whose rows are then compared with the other replicas; repeat it for more stores',
  },
  'add-engine': {
    placeholder: 'MODULE',
    repeatable: true,
    help: 'add an Engine of your own, the layer that serves regions, to all stores, for "table create TABLE --engine NAME": see "engine new --upper". Name it at each start',
  },
  set: { placeholder: 'NAME=VALUE', repeatable: true, help: 'a setting for your own raw engine or Engine' },
  wait: { help: 'let each node that loads a module of yours wait at its start, so that you can attach a debugger' },
  'data-dir': {
    placeholder: 'DIR',
    help: `where the cluster keeps its data between starts (default: ./${DEFAULT_DIRECTORY})`,
  },
  ephemeral: { help: 'delete all data when the cluster stops; replaces --data-dir' },
  'base-port': startOptions['base-port'],
  host: {
    placeholder: 'ADDRESS',
    help: 'the address on which the nodes listen (default: 127.0.0.1). Every machine that can connect to it can read and change all data',
  },
  'allow-other-accounts': startOptions['allow-other-accounts'],
  'remote-access': {
    choices: remotePermissions,
    repeatable: true,
    help: "also let other machines inspect or trace the nodes, with the nodes' secrets, for this start only",
  },
  record: {
    placeholder: 'DIR',
    help: 'write all calls of the raw engines to files in this folder, with the data in them: see "engine replay"',
  },
  'hide-values': { help: 'with --record: replace each value by other bytes of the same length' },
  'keep-versions': startOptions['keep-versions'],
  schedulers: {
    choices: schedulerModes,
    help: 'whether the cluster splits, merges and moves regions automatically (default: as before, or on for a new one); while it runs, use "schedulers"',
  },
  isolation: startOptions.isolation,
  threads: {
    placeholder: 'N',
    range: [1, MAX_THREADS],
    help: 'number of worker threads that the nodes share (default: one fewer than the machine has processors)',
  },
  json: { help: 'also report errors as JSON' },
} as const satisfies OptionTable

/** The `cluster` command, which runs a local cluster until it is interrupted. */
export const clusterCommand = defineCommand({
  details: `When the cluster is ready, the command prints one line of JSON with all addresses to standard output. SIGINT or
SIGTERM stops the cluster cleanly; a second signal ends it at once. If a node fails, its error is printed to standard error,
and the others continue as long as they can. If the folder of the cluster is removed or moved, the cluster ends with
WORKSPACE_GONE. If no node is running any more, it ends with CLUSTER_NOT_READY, unless "fault" was used, which can start them again.
With --ephemeral, it also stops when its parent process ends, if standard output is a pipe or a socket.
The output of your modules appears on standard error. When a file changes, the command offers to restart the nodes with it.`,
  options: commandOptions,
  async run(options, context) {
    if (!options.ephemeral) return openAndRun(options, context)
    const ending = new LinkedAbortController(context.signal)
    const stopWatching = watchParent(context.clock, () => ending.abort())
    return openAndRun(options, { ...context, signal: ending.signal }).finally(stopWatching)
  },
})

async function openAndRun(options: Options<typeof commandOptions>, context: CommandContext): Promise<number> {
  options.expectPositionals()
  const dataDirectory = options['data-dir']
  options.refuseTogether('ephemeral', ['data-dir'])
  const coordinators = options.coordinators
  const stores = options.stores
  const keepVersions = options['keep-versions']
  const engineText = options.engine
  const engine = engineText === undefined ? undefined : parseRawEngine(engineText, options.set)
  const env = hostEnv()
  const storeEngines = await Promise.all(options['store-engine'].map((text) => resolveStoreEngine(text, options.set)))
  checkAddedEngines(options['add-engine'])
  const addedEngines = options['add-engine'].map((path) => resolve(path))
  const engines = [engine, ...storeEngines, ...addedEngines.map((module) => ({ module }))]
  refuseUnusedSettings(options, engines)
  const isolation = options.isolation
  if (options.wait && !engines.some((each) => typeof each === 'object' && 'module' in each))
    throw usageError(`--wait needs --add-engine.`)
  if (options.wait && (isolation ?? 'process') !== 'process') throw usageError(`--wait needs --isolation process.`)
  const userCodeConsole = new UserCodeConsole(context)
  if (options.has('threads') && (isolation ?? (typeof engine === 'object' ? 'process' : 'worker')) !== 'worker')
    throw usageError(`--threads needs --isolation worker.`)
  const record = options.record
  const hidesValues = options['hide-values']
  const basePort = options['base-port']
  if (hidesValues && record === undefined) throw usageError('--hide-values is only for --record.')
  const directory = options.ephemeral ? undefined : resolve(dataDirectory ?? DEFAULT_DIRECTORY)
  const schedulers = options.schedulers
  const offerFolders = (thrown: unknown): never => {
    if (directory === undefined || !offersFolders(thrown) || options.json) throw thrown
    const command = `${context.program} doctor --folder ${shellQuote(dataDirectory ?? DEFAULT_DIRECTORY)}`
    context.output.note(`To find damaged files and save the rows, read its folders: ${command}`)
    throw thrown
  }
  const host = await openHost({
    env,
    directory,
    topology: {
      ...(coordinators === undefined ? {} : { coordinators }),
      ...(stores === undefined ? {} : { stores }),
    },
    engine,
    storeEngines,
    addedEngines,
    addedEngineSettings: parseEngineSettings(options.set),
    waitForDebugger: options.wait ? userCodeConsole.waitForDebugger : undefined,
    isolation,
    threads: options.threads,
    basePort,
    host: options.host,
    recording: record === undefined ? undefined : { directory: toDiskPath(resolve(record)), hidesValues },
    allowOtherAccounts: options['allow-other-accounts'],
    remoteAccess: options['remote-access'],
    settings: {
      ...(keepVersions !== undefined && { keepVersionsMs: parseKeepVersions(keepVersions) }),
      ...(schedulers && { schedulers }),
    },
    schedulers: 'on',
    entries: { worker: resolve(__dirname, 'node-worker.cjs'), process: resolve(__dirname, 'node-process.cjs') },
  }).catch(offerFolders)
  const json = options.json
  userCodeConsole.follow(host, json)
  const warn = (error: SandboxError) => context.output.note(problemLine(error.serialize(), json))
  const timelineFile =
    directory === undefined
      ? undefined
      : await (
          await import('#tools/inspection/timeline/timeline-file')
        ).recordTimeline(host.log, { ...env, path: timelinePathOf(directory, host.clusterId), warn })
  const close = async () => {
    await timelineFile?.close()
    await host.close()
  }
  let stopWatching = (): void => undefined
  const workspaceGone = new Promise<never>((_resolve, reject) => {
    if (directory !== undefined) stopWatching = watchWorkspace(env, directory, reject)
  })
  let status: number
  try {
    const isElsewhere = basePort === undefined && host.addresses().coordinators[0] !== DEFAULT_COORDINATORS
    status = await Promise.race([
      runCluster(host, context, {
        json,
        isElsewhere,
        newMode: host.isNew ? undefined : schedulers,
        isRestarting: () => userCodeConsole.isRestarting,
      }),
      workspaceGone,
    ])
  } catch (thrown) {
    // Print an error from closing first, so that the original error comes last.
    await close().catch((error: unknown) => context.output.note(formatError(error, json)))
    return offerFolders(thrown)
  } finally {
    stopWatching()
  }
  await close()
  return status
}

/**
 * Opens the cluster, and adds a hint about `--data-dir` to errors that concern its folder.
 * @throws the errors of {@link ClusterHost.open}
 */
async function openHost(options: Parameters<typeof ClusterHost.open>[0]): Promise<ClusterHost> {
  try {
    return await openRealCluster(options)
  } catch (thrown) {
    if (!(thrown instanceof SandboxError) || !folderErrorCodes.has(thrown.code)) throw thrown
    throw withHint(thrown, 'Use --data-dir DIR.')
  }
}

/**
 * Starts the cluster, prints its addresses, waits for a signal, and returns the exit status. `isElsewhere` means that
 * the cluster is not at the default address, so the option that other commands need is printed, too.
 */
async function runCluster(
  host: ClusterHost,
  context: CommandContext,
  {
    json,
    isElsewhere,
    newMode,
    isRestarting,
  }: {
    readonly json: boolean
    readonly isElsewhere: boolean
    readonly newMode: SchedulerMode | undefined
    readonly isRestarting: () => boolean
  },
): Promise<number> {
  const { output, signal } = context
  const note = (line: string) => {
    output.note(line)
  }
  host.subscribe(createProblemPrinter(host, note, json, context.program))
  const startup = host.start(({ phase, done, total }) => {
    output.progress(`Starting the cluster: ${phase}, ${done} of ${total}`)
  })
  const quitHint = context.isInBackground ? '' : ' Press Ctrl+C again to quit at once.'
  let hasHadFaults = false
  const servingFaults = serveFaults(host, hostEnv(), secretsPath(), () => (hasHadFaults = true))
  const report = await Promise.race([startup, untilAborted(signal)])
  void endUnusedNodeThreads()
  if (report === undefined) {
    output.note(`Cancelling the start.${quitHint}`)
    startup.catch(() => undefined)
    return exitStatus.interrupted
  }
  if (newMode !== undefined) await setSchedulers(host, newMode, signal)
  await servingFaults
  await output.write(jsonLine(readyEvent(host, report)))
  if (isElsewhere && !json) {
    const addresses = host.addresses().coordinators.join(',')
    output.note(`Other commands find this cluster only with: --coordinators ${shellQuote(addresses)}`)
  }
  if (report.failed.length > 0) {
    const names = report.failed.map(({ name }) => shortNodeName(name)).join(', ')
    output.note(
      problemLine({ code: 'CLUSTER_NOT_READY', message: `The cluster works without ${names}.`, details: {} }, json),
    )
  }
  await Promise.race([
    untilAborted(signal),
    rejectWhenAllNodesEnd(host, () => signal.aborted || hasHadFaults || isRestarting()),
  ])
  output.note(`Stopping the cluster.${quitHint}`)
  return exitStatus.ok
}

/** Replaces the mode that the coordinators have saved, which wins over the settings with which they start. */
async function setSchedulers(host: ClusterHost, mode: SchedulerMode, signal: AbortSignal): Promise<void> {
  const { connectToCluster } = await import('#database/client/connect')
  const client = connectToCluster(hostEnv(), { coordinators: host.addresses().coordinators })
  await configureSchedulers(client, schedulingSettings({ mode }), signal).finally(() => client.close())
}

/** Rejects with CLUSTER_NOT_READY once all nodes have ended, unless that is intended. It never resolves. */
function rejectWhenAllNodesEnd(host: ClusterHost, isIntended: () => boolean): Promise<never> {
  return new Promise((_resolve, reject) => {
    const check = () => {
      const nodes = host.nodes()
      if (isIntended() || nodes.some(({ state }) => !endedStates.has(state))) return
      const failed = nodes.filter(({ state }) => state === 'failed').map(({ name }) => name)
      const cause =
        failed.length === 0 ? 'All were stopped.' : `These nodes failed: ${failed.map(shortNodeName).join(', ')}.`
      reject(
        new SandboxError(
          'CLUSTER_NOT_READY',
          text.inline`No node of the cluster is running any more. ${cause} Start the cluster again.`,
          { details: { failed } },
        ),
      )
    }
    host.subscribe(check)
    check()
  })
}

function readyEvent(host: ClusterHost, report: ClusterStartReport) {
  return {
    event: 'ready',
    version: program.version,
    clusterId: String(host.clusterId),
    directory: host.directory,
    ...host.addresses(),
    nodes: host
      .nodes()
      .map(({ nodeId, role, name, state, isolation, engine, serverAddress, raftAddress, lastError }) => ({
        id: String(nodeId),
        role,
        name,
        state,
        isolation,
        engine,
        server: serverAddress,
        raft: raftAddress,
        error: lastError ?? null,
      })),
    readyMs: Math.round(report.readyMs),
    processId: process.pid,
  }
}

/** Returns an event listener that prints the failures and warnings of a running cluster. */
export function createProblemPrinter(
  cluster: { nodes(): readonly ClusterNodeInfo[] },
  note: (line: string) => void,
  json: boolean,
  program?: string,
): (event: ClusterEvent) => void {
  /** The last message of each node. A failed start is reported both as a state and as a warning. */
  const lastMessages = new Map<number | undefined, string>()
  const print = (nodeId: number | undefined, error: SerializedSandboxError, subject: string | undefined) => {
    if (lastMessages.get(nodeId) === error.message) return
    lastMessages.set(nodeId, error.message)
    note(problemLine(error, json, subject, program))
  }
  const displayName = (name: string) => (json ? name : shortNodeName(name))
  return (event) => {
    if (event.kind === 'warning') {
      const node = cluster.nodes().find(({ nodeId }) => nodeId === event.nodeId)
      print(event.nodeId, event.warning, node && displayName(node.name))
    }
    if (event.kind !== 'node') return
    const { nodeId, name, state, lastError } = event.node
    if (state === 'starting') lastMessages.delete(nodeId)
    if (state === 'failed' && lastError !== undefined) print(nodeId, lastError, `${displayName(name)} failed`)
  }
}

/** Formats a warning as one line of text or JSON. `about` is its subject, such as the name of a node. */
function problemLine(error: SerializedSandboxError, json: boolean, about?: string, program?: string): string {
  const { code, details } = error
  const message = errorMessage(error, { program, nodes: json ? undefined : ownNodeNames })
  if (json)
    return jsonLine({ warning: { code, message, details, ...(about === undefined ? {} : { about }) } }).trimEnd()
  const line = `${code}: ${message}`
  return about === undefined ? line : `${about}: ${line}`
}

/** Returns the command that runs a single node, for clusters on several machines. */
export function nodeCommand(role: NodeRole): Command {
  return defineCommand({
    details: `When the node is ready, the command prints one line of JSON with its addresses to standard output.${role === 'store' ? ' To add a store to a cluster on this machine, use "store add".' : ''}`,
    options: {
      config: { placeholder: 'FILE', help: 'the configuration of the node, a JSON file' },
      json: { help: 'also report errors as JSON' },
    },
    async run(options, { output, signal }) {
      options.expectPositionals()
      const file = options.config
      if (file === undefined) throw usageError(`--config is missing.`)
      const env = hostEnv()
      // The import is lazy, because `cluster` shares this file, and runs its nodes in other threads.
      const { readNodeConfigFile, readyLine, runNode } = await import('#database/cluster/node/containers/node-process')
      const config = await readNodeConfigFile(env, file)
      if (config.role !== role) {
        throw new SandboxError(
          'INVALID_ARGUMENT',
          `${file} configures a ${config.role}. Use it with the command "${config.role}".`,
        )
      }
      const printError = (error: SandboxError): void => {
        output.note(formatError(error, options.json))
      }
      const node = await runNode(env, config, printError, printError)
      await output.write(`${readyLine(config)}\n`)
      // The node can also be stopped over gRPC.
      await Promise.race([untilAborted(signal), node.ended])
      await node.stop()
      return exitStatus.ok
    },
  })
}
