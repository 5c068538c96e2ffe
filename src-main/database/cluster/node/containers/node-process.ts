import { dirname, resolve } from 'node:path'
import type { Env } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { readInputFile } from '#base/input-limits'
import { formatHostPort } from '#base/strings/host-port'
import { hostEnv } from '#database/cluster/host-env'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { folderWarning } from '#database/cluster/workspace/folder-generations'
import { text } from '#locales/database/text'
import { claimFolder } from '../claim-folder'
import { parseNodeConfig, type NodeConfig } from '../node-config'
import { createRealNode } from '../real-node'
import { needsRestart, type NodeListener } from '../runnable-node'
import { standaloneGenerations } from '../standalone-generations'
import { withFolderLock } from './leftover-process'
import { NodeMessageHandler } from './node-message-handler'

export interface RunningNode {
  /** Stops the node gracefully. It is safe to call twice. */
  stop(): Promise<void>
  /** Resolves when the node has stopped, also after a request over gRPC. Rejects if data could not be flushed. */
  readonly ended: Promise<void>
}

/**
 * Starts a standalone node in this process, and restarts it if a repair of damaged files requires that.
 * @param onFailure called when a part of the node fails for good
 * @throws the error of a failed start
 */
export async function runNode(
  env: Env,
  config: NodeConfig,
  onFailure: (error: SandboxError) => void,
  onWarning: (error: SandboxError) => void,
): Promise<RunningNode> {
  let resolveEnded: (stopPromise: Promise<void>) => void = () => undefined
  const ended = new Promise<void>((resolve) => {
    resolveEnded = resolve
  })
  // Avoids an unhandled rejection; later callers still get the error.
  ended.catch(() => undefined)
  // The folder of another node must keep its generation.
  if ((await env.disk.status(config.directory)) !== undefined) await claimFolder(env.disk, config)
  const generations = await standaloneGenerations(env, config, onWarning)
  const warnOfGeneration = (thrown: unknown) => onWarning(SandboxError.from(thrown))
  const folderState = await generations.beforeStart(config, onWarning)
  if (folderState !== 'current') onWarning(folderWarning(folderState, config))
  let isStopping = false
  const stop = () => {
    if (!isStopping)
      resolveEnded(node.stop({ handOver: true }).finally(() => generations.advance(config).catch(warnOfGeneration)))
    isStopping = true
    return ended
  }
  const restart = async (damage: SandboxError) => {
    await node.kill()
    if (isStopping) return
    node = createNode({ ...config, damage: damage.serialize() }, [], listener)
    await node.start()
  }
  const listener: NodeListener = {
    onFailure: (error) => {
      onFailure(error)
      if (error.code === 'NODE_ID_IN_USE') resolveEnded(node.kill().then(() => Promise.reject(error)))
      if (!needsRestart(error)) return
      restart(error).catch((thrown: unknown) => {
        resolveEnded(Promise.reject(SandboxError.from(thrown)))
      })
    },
    onWarning,
    onShutdown: () => void stop(),
    onStoreRequest: () => Promise.reject(noHostError()),
    onReport: () => undefined,
  }
  const createNode = createRealNode(env)
  let node = createNode(folderState === 'lost' ? { ...config, hasLostData: true } : config, [], listener)
  await node.start()
  await generations.afterStart(config).catch(warnOfGeneration)
  return { stop, ended }
}

const noHostError = () =>
  new SandboxError('NODE_NOT_SUPPORTED', text('clusterErrors.startedOneByOne'), {
    advice: text('advice.startStoreAlone'),
  })

/**
 * Reads a node's configuration file, and resolves its paths relative to that file.
 * @throws SandboxError INVALID_ARGUMENT, DISK_NOT_FOUND, DISK_IO
 */
export async function readNodeConfigFile(env: Pick<Env, 'disk'>, file: string): Promise<NodeConfig> {
  const path = resolve(file)
  const config = parseNodeConfig(
    new TextDecoder().decode(await readInputFile(env.disk, toDiskPath(path), 'configuration')),
  )
  const { directory, recordDirectory, addedEngines } = config
  const toAbsolutePath = (relativePath: string) => toDiskPath(resolve(dirname(path), relativePath))
  return {
    ...config,
    directory: toAbsolutePath(directory),
    ...(addedEngines && { addedEngines: addedEngines.map((module) => resolve(dirname(path), module)) }),
    ...(recordDirectory !== undefined && { recordDirectory: toAbsolutePath(recordDirectory) }),
  }
}

/** Returns the line of JSON that a standalone node prints when it is ready. */
export function readyLine(config: NodeConfig): string {
  const { clusterId, nodeId, role, name, server, raft } = config
  const addresses = { serverAddress: formatHostPort(server), raftAddress: formatHostPort(raft) }
  return JSON.stringify({ event: 'ready', clusterId, nodeId, role, name, ...addresses, processId: process.pid })
}

/** Runs a node that the parent process controls over IPC. The process kills itself when the parent is gone. */
export function runNodeProcess(hostPid: number): void {
  // The parent id changes before the IPC channel closes.
  const isOrphan = () => process.ppid !== hostPid
  const killSelf = () => process.kill(process.pid, 'SIGKILL')
  const env = hostEnv()
  const node = new NodeMessageHandler(withFolderLock(env, createRealNode(env)), (message) => {
    if (process.connected) process.send?.(message)
  })
  process.on('message', (message: object) => {
    // An orphan must exit at once, because a new start of the program may be about to open the same files.
    if (isOrphan()) killSelf()
    node.receive(message)
  })
  // Nothing else would end this node. SIGKILL, because an orderly exit waits for native writes.
  process.on('disconnect', killSelf)
  // Ctrl+C and the end of the terminal reach all processes, but the parent stops its nodes.
  for (const signal of ['SIGINT', 'SIGHUP']) process.on(signal, () => undefined)
  process.on('SIGTERM', () => void node.stop({ handOver: true }))
  process.on('uncaughtException', (error) => {
    node.crash(error)
  })
  process.on('unhandledRejection', (reason) => {
    node.crash(reason)
  })
}
