import { crc32c } from '#base/bytes/crc32c'
import { pushAll, omitUndefined } from '#base/collections'
import { LOCK_FILE_NAME, type Disk, type Env } from '#base/env'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import { isLoopback } from '#base/strings/host-port'
import { pluralize } from '#base/strings/pluralize'
import { execLine, shellQuote } from '#base/strings/shell-words'
import { nodeNameOf } from '#database/model/node-number'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { ClusterIds } from '#database/rpc/cluster-identity'
import { text } from '#locales/database/text'
import type { ClusterOptions } from '../cluster-options'
import type { ClusterParts } from '../cluster-parts'
import { choosePorts, MAX_BASE_PORT, portsAfter, wantedPorts, type PortChange } from '../cluster-ports'
import {
  CLUSTER_RECORD_NAME,
  nextStoreId,
  nodeFolderNames,
  readStoredCluster,
  recordedNodes,
  withoutStore,
  writeClusterRecord,
  type ClusterRecord,
} from '../cluster-record'
import { checkTopology, DEFAULT_TOPOLOGY, topologyNodes, type ClusterTopology } from '../cluster-topology'
import { assignStoreEngines, storeEngineChoice } from '../engines/store-engines'
import { isSameRawEngine, shortEngineTitle, type RawEngineSpec } from '../engines/user-engine'
import { beginMigration, inheritFormat } from '../node/migrate-folder'
import { USED_IDS_PREFIX } from '../node/node-config'
import { DEFAULT_NODE_SETTINGS } from '../node/node-settings'
import { joinDiskPath, toDiskPath } from './disk-path'
import { makeEphemeralWorkspace, removeEphemeralWorkspace, sweepEphemeralWorkspaces } from './ephemeral-workspaces'
import { FolderGenerations } from './folder-generations'
import { openWorkspace, type Workspace } from './workspace'

/** A locked workspace folder. */
export interface ClusterWorkspace {
  /** The workspace folder, as a Disk path. */
  readonly directory: string
  readonly record: ClusterRecord
  /** The identity of the cluster in calls. It depends on the folder's path, so that a copy can run beside its original. */
  readonly ids: ClusterIds
  /** The modules of the added Engines that may run at this start. */
  readonly addedEngines: readonly string[]
  /** Replacements for ports that were taken. */
  readonly portChanges: readonly PortChange[]
  /** The host of the last start, if other machines could connect then but cannot now. */
  readonly formerHost: string | undefined
  /** Replaces ports that have been taken, and returns the changes. Call it only while no node runs. */
  reassignPorts(): Promise<readonly PortChange[]>
  /** Records a new store, with an id that the cluster never had. @throws SandboxError STORE_LIMIT, DISK_* */
  addStore(engine?: RawEngineSpec): Promise<NodeId>
  /**
   * Removes a store from the record durably, so that a crash does not bring it back. It is safe to call twice.
   * @throws SandboxError DISK_*
   */
  removeStore(storeId: NodeId): Promise<void>
  /**
   * Deletes the folders of removed stores, which opening the workspace also does.
   * @throws SandboxError DISK_*
   */
  deleteRemovedFolders(): Promise<void>
  readonly generations: FolderGenerations
  /** Closes the workspace, and removes an ephemeral folder. May be called twice. */
  close(): Promise<void>
}

const LOCAL_HOST = '127.0.0.1'

/**
 * Locks the folder, reads or creates its record, and chooses ports.
 * @param parts `killLeftoverProcesses` is called before ports are chosen
 * @throws SandboxError INVALID_ARGUMENT, WORKSPACE_NOT_USABLE, WORKSPACE_VERSION, WORKSPACE_DAMAGED,
 * WORKSPACE_MISMATCH, DISK_*
 */
export async function openClusterWorkspace(
  options: ClusterOptions,
  parts: Partial<Pick<ClusterParts, 'killLeftoverProcesses' | 'nodeDisk'>> = {},
): Promise<ClusterWorkspace> {
  checkOptions(options)
  const { env } = options
  const { killLeftoverProcesses = () => Promise.resolve(), nodeDisk = () => env.disk } = parts
  const isEphemeral = options.directory === undefined
  if (isEphemeral) await sweepEphemeralWorkspaces(env.disk, killLeftoverProcesses)
  const lockedFolder = await openWorkspace(env.disk, options.directory ?? (await makeEphemeralWorkspace(env)))
  const directory = toDiskPath(lockedFolder.directory)
  const writeQueue = new SerialQueue()
  const close = () => writeQueue.run(() => closeWorkspace(env, lockedFolder, directory, isEphemeral))
  try {
    await keepPrivate(env.disk, directory)
    const file = await readStoredCluster(env.disk, directory)
    const stored = file?.record
    if (stored === undefined) await checkHasNoNodes(env, directory)
    else {
      checkSameCluster(directory, stored, options)
      await checkEnginesMayRun(directory, stored, options)
    }
    const addedEngines = await addedEnginesToLoad(stored?.addedEngines ?? [], options)
    const wanted = stored === undefined ? newRecord(options) : { ...stored, ...overridesFromOptions(stored, options) }
    let record = wanted
    let savedRecord: ClusterRecord | undefined
    // One write saves all changes that were made while it waited.
    const save = () =>
      writeQueue.run(async () => {
        if (savedRecord === record) return
        const recordToSave = record
        await writeClusterRecord(env.disk, directory, recordToSave)
        savedRecord = recordToSave
      })
    const deleteRemovedFolders = async () => {
      for (const storeId of record.undeletedStores) {
        const name = nodeNameOf(storeId)
        const folder = joinDiskPath(directory, name)
        const disk = nodeDisk(name)
        if ((await disk.status(folder)) !== undefined) await disk.remove(folder)
        record = { ...record, undeletedStores: record.undeletedStores.filter((each) => each !== storeId) }
        await save()
      }
    }
    const generations = new FolderGenerations({
      nodeDisk,
      fileOrigins: env.fileOrigins,
      // A backup in an older format can come back before any start of a node.
      migrate: stored && ((node) => beginMigration(nodeDisk(node.name), { ...node, clusterId: stored.clusterId })),
      recorded: (nodeId) => record.startedNodes.find((node) => node.nodeId === nodeId)?.generation ?? 0,
      record: (nodeId, folderRecord) => {
        const others = record.startedNodes.filter((node) => node.nodeId !== nodeId)
        record = { ...record, startedNodes: [...others, { nodeId, ...folderRecord }] }
        return save()
      },
    })
    if (file !== undefined) {
      await killLeftoverProcesses(nodeFolderNames(file.record).map((name) => joinDiskPath(directory, name)))
      for (const { nodeId, name } of recordedNodes(file.record)) {
        const folder = { directory: joinDiskPath(directory, name), clusterId: record.clusterId, nodeId }
        await inheritFormat(nodeDisk(name), folder, file.version)
      }
      record = { ...record, startedNodes: await withCopiesOutdated(generations, directory, file.record) }
      await deleteRemovedFolders()
    }
    const assignPorts = async (): Promise<readonly PortChange[]> => {
      const { ports, changes } = await choosePorts(env.network, record.host, record.ports)
      record = { ...record, ports }
      await save()
      return changes
    }
    const portChanges = [...(await assignPorts())]
    let closePromise: Promise<void> | undefined
    return {
      directory,
      ids: { clusterId: record.clusterId, workspaceId: crc32c(new TextEncoder().encode(directory)) + 1 },
      get record() {
        return record
      },
      addedEngines,
      portChanges,
      formerHost:
        options.host === undefined && stored !== undefined && !isLoopback(stored.host) ? stored.host : undefined,
      async reassignPorts() {
        const changes = await assignPorts()
        pushAll(portChanges, changes)
        return changes
      },
      async addStore(engine) {
        const { topology, ports, host, storeEngines } = record
        const storeId = nextStoreId(record)
        const choice = await choosePorts(env.network, host, [portsAfter(ports, storeId)], ports)
        const stores = topology.stores + 1
        record = {
          ...record,
          topology: { ...topology, stores },
          ports: [...ports, ...choice.ports],
          storeEngines: [...storeEngines, ...storeEngineChoice(storeId, engine, record.engine)],
        }
        try {
          await save()
        } catch (thrown) {
          record = { ...record, topology, ports, storeEngines }
          throw thrown
        }
        return storeId
      },
      async removeStore(storeId) {
        record = withoutStore(record, storeId)
        // Always save, because an earlier write may have failed.
        await save()
      },
      deleteRemovedFolders,
      generations,
      close: () => (closePromise ??= close()),
    }
  } catch (thrown) {
    await close()
    throw thrown
  }
}

async function closeWorkspace(env: Env, locked: Workspace, directory: string, isEphemeral: boolean): Promise<void> {
  try {
    // Remove the folder while it is locked, so that no other program takes it for a leftover.
    if (isEphemeral) await removeEphemeralWorkspace(env.disk, directory)
  } finally {
    await locked.close()
  }
}

function checkOptions({ directory, topology, basePort, host, isolation, entries }: ClusterOptions): void {
  if (topology !== undefined) checkTopology({ ...DEFAULT_TOPOLOGY, ...omitUndefined(topology) })
  if (basePort !== undefined && !(Number.isInteger(basePort) && basePort >= 0 && basePort <= MAX_BASE_PORT)) {
    throw new SandboxError('INVALID_ARGUMENT', text('clusterErrors.wrongPort', { port: basePort }), {
      advice: text('advice.wholeNumber', { least: 0, most: MAX_BASE_PORT }),
      details: { basePort },
    })
  }
  if (host !== undefined && ['', '0.0.0.0', '::'].includes(host)) {
    throw new SandboxError('INVALID_ARGUMENT', text('clusterErrors.wrongHost', { host }), {
      advice: text('advice.ownAddress'),
      details: { host },
    })
  }
  if (directory === '') throw new SandboxError('INVALID_ARGUMENT', text('clusterErrors.noFolderName'))
  if (isolation !== 'inline' && entries === undefined) {
    throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.noProgramPath', { kind: String(isolation) }))
  }
}

const NODE_FOLDER = /^(?:store|coordinator)-\d+$/

/** Makes the workspace folder private, unless it has other content, such as a project. Node folders are private anyway. */
async function keepPrivate(disk: Disk, directory: string): Promise<void> {
  // The record and the lock have temporary files with the same prefix.
  const isClusterFile = (name: string) =>
    NODE_FOLDER.test(name) ||
    [CLUSTER_RECORD_NAME, LOCK_FILE_NAME, USED_IDS_PREFIX].some((prefix) => name.startsWith(prefix))
  if ((await disk.list(directory)).every(({ name }) => isClusterFile(name))) await disk.makePrivate(directory)
}

/** Refuses a folder that has nodes but no record, because the cluster of these nodes is unknown. */
async function checkHasNoNodes({ disk }: Env, directory: string): Promise<void> {
  const names = (await disk.list(directory)).map(({ name }) => name).filter((name) => NODE_FOLDER.test(name))
  if (names.length === 0) return
  const errorText = text('clusterErrors.noRecord', { directory, nodes: names.join(', '), file: CLUSTER_RECORD_NAME })
  throw new SandboxError('WORKSPACE_DAMAGED', errorText, {
    advice: text('advice.restoreFileOrOtherFolder'),
    details: { directory, names },
  })
}

function checkSameCluster(
  directory: string,
  storedRecord: ClusterRecord,
  { topology, engine, storeEngines = [] }: ClusterOptions,
): void {
  const mismatches: string[] = []
  for (const kind of ['coordinators', 'stores'] as const) {
    const requested = topology?.[kind]
    if (requested === undefined || requested === storedRecord.topology[kind]) continue
    if (kind === 'stores' && requested === storedRecord.initialStores) continue
    mismatches.push(
      `it has ${pluralize(storedRecord.topology[kind], kind === 'stores' ? 'store' : 'coordinator')}, not ${requested}`,
    )
  }
  if (engine !== undefined && !isSameRawEngine(engine, storedRecord.engine)) {
    const own = shortEngineTitle(storedRecord.engine)
    const given = shortEngineTitle(engine)
    mismatches.push(
      own === given ? `its engine ${own} has another path or other arguments` : `its engine is ${own}, not ${given}`,
    )
  }
  const usedEngines = [storedRecord.engine, ...storedRecord.storeEngines.map((store) => store.engine)]
  for (const namedEngine of storeEngines) {
    if (usedEngines.some((storedEngine) => isSameRawEngine(storedEngine, namedEngine))) continue
    const name = shortEngineTitle(namedEngine)
    mismatches.push(
      usedEngines.map(shortEngineTitle).includes(name)
        ? `its engine ${name} has another path or other arguments`
        : `none of its stores runs on ${name}`,
    )
  }
  if (mismatches.length === 0) return
  const errorText = text('clusterErrors.otherCluster', { directory, differences: mismatches.join(', and ') })
  throw new SandboxError('WORKSPACE_MISMATCH', errorText, {
    advice: text('advice.omitOptions'),
    details: { directory, mismatches },
  })
}

/** Finds the engine of a store among those that this start names. */
const namedStoreEngine = (own: RawEngineSpec, { storeEngines = [] }: ClusterOptions): RawEngineSpec | undefined =>
  storeEngines.find((namedEngine) => isSameRawEngine(namedEngine, own))

/** Throws WORKSPACE_RUNS_CODE if the workspace uses a user's engine that the options neither name nor allow. */
async function checkEnginesMayRun(directory: string, stored: ClusterRecord, options: ClusterOptions): Promise<void> {
  const engines = [
    { own: stored.engine, named: options.engine, option: '--engine' },
    ...stored.storeEngines.map(({ engine: own }) => ({
      own,
      named: namedStoreEngine(own, options),
      option: '--store-engine',
    })),
  ]
  for (const { own, named, option } of engines) {
    if (named !== undefined || typeof own === 'string' || (await options.allowsEngine?.(own)) === true) continue
    const module = 'command' in own ? `exec:${execLine(own.command)}` : own.module
    throw new SandboxError('WORKSPACE_RUNS_CODE', text('clusterErrors.runsCode', { directory, engine: module }), {
      advice: text('advice.trustEngine', { option, engine: shellQuote(module) }),
      details: { directory, module },
    })
  }
}

/**
 * Returns the Engines that this start names, and those of earlier starts that the user still allows. Unlike a raw
 * engine, one that is left out or has disappeared does not keep the cluster from starting: only its own tables fail.
 * @throws SandboxError ENGINE_NOT_AVAILABLE if a new path has no file, which is probably a typing mistake
 */
async function addedEnginesToLoad(recorded: readonly string[], options: ClusterOptions): Promise<readonly string[]> {
  // If a path cannot be examined, the stores report why it does not load.
  const exists = (path: string) =>
    options.env.disk.status(toDiskPath(path)).then(
      (status) => status !== undefined,
      () => true,
    )
  const paths = new Set(options.addedEngines)
  for (const path of paths) {
    if (recorded.includes(path) || (await exists(path))) continue
    const reason = text('engineErrors.noFile')
    throw new SandboxError('ENGINE_NOT_AVAILABLE', text('engineErrors.notLoaded', { path, reason }), {
      details: { path },
    })
  }
  for (const module of recorded) {
    if (options.allowsEngine === undefined || paths.has(module)) continue
    // The user is not asked about a file that is gone. But a stranger's folder must not make Windows contact a server.
    const isOnServer = /^[/\\]{2}/.test(module)
    if ((isOnServer || (await exists(module))) && (await options.allowsEngine({ module }))) paths.add(module)
  }
  return [...paths]
}

function newRecord(options: ClusterOptions): ClusterRecord {
  const topology: ClusterTopology = { ...DEFAULT_TOPOLOGY, ...omitUndefined(options.topology ?? {}) }
  const { engine = 'rocksdb', storeEngines = [] } = options
  return {
    clusterId: options.env.random.integer(1, 2 ** 31),
    topology,
    initialStores: topology.stores,
    removedStores: [],
    undeletedStores: [],
    engine,
    storeEngines: assignStoreEngines(topology, storeEngines, engine),
    addedEngines: options.addedEngines ?? [],
    host: options.host ?? LOCAL_HOST,
    settings: {
      ...DEFAULT_NODE_SETTINGS,
      ...omitUndefined({ schedulers: options.schedulers }),
      ...omitUndefined(options.settings ?? {}),
    },
    ports: topologyNodes(topology).map((node) => wantedPorts(node, options.basePort)),
    startedNodes: [],
  }
}

function overridesFromOptions(
  stored: ClusterRecord,
  options: ClusterOptions,
): Pick<ClusterRecord, 'engine' | 'storeEngines' | 'addedEngines' | 'host' | 'settings' | 'ports'> {
  const { engine, host, basePort, settings } = options
  return {
    // `checkSameCluster` has ensured that a given engine is the stored one, but its settings may differ.
    engine: engine ?? stored.engine,
    storeEngines: stored.storeEngines.map((store) => ({
      ...store,
      engine: namedStoreEngine(store.engine, options) ?? store.engine,
    })),
    addedEngines: [...new Set([...stored.addedEngines, ...(options.addedEngines ?? [])])],
    host: host ?? LOCAL_HOST,
    settings: { ...stored.settings, ...omitUndefined(settings ?? {}) },
    ports: basePort === undefined ? stored.ports : recordedNodes(stored).map((node) => wantedPorts(node, basePort)),
  }
}

/** Creates the warning that other machines could connect at the last start, but cannot now. */
export function localOnlyWarning(formerHost: string): SerializedSandboxError {
  // Another account may have written the address, so do not print it to a terminal.
  return new SandboxError('CLUSTER_LOCAL_ONLY', text('clusterErrors.localOnly'), {
    advice: text('advice.allowOthers'),
    details: { formerHost },
  }).serialize()
}

/**
 * Returns the records of the folders, in which those that were replaced by copies are outdated. If no folder is the same as
 * before, the workspace was copied or restored as a whole, which is a state that it once had.
 */
async function withCopiesOutdated(
  generations: FolderGenerations,
  directory: string,
  { startedNodes }: ClusterRecord,
): Promise<ClusterRecord['startedNodes']> {
  const identities = await Promise.all(
    startedNodes.map((started) => {
      const name = nodeNameOf(started.nodeId)
      return generations.identify({ nodeId: started.nodeId, name, directory: joinDiskPath(directory, name) }, started)
    }),
  )
  return startedNodes.map((started, index) => {
    if (identities[index] === 'same') return started
    const isOutdated = identities[index] === 'copy' && identities.includes('same')
    return { nodeId: started.nodeId, generation: started.generation + (isOutdated ? 1 : 0) }
  })
}
