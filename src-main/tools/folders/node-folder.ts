// Finds out whose folder a path is, and opens its raw engine. docs/use/rescue-data.md has the layouts. Nothing that a
// file says decides which code runs, or which other file is read.

import { concatBytes, type KeyValue } from '#base/bytes/bytes'
import type { FolderAccess } from '#base/env/folder-access'
import { SandboxError } from '#base/errors/sandbox-error'
import { CLUSTER_RECORD_NAME } from '#database/cluster/cluster-record'
import { OWNER_FILE_NAME, parseOwner } from '#database/cluster/node/claim-folder'
import { KNOWN_DAMAGE_FILE_NAME, parseKnownDamage } from '#database/cluster/node/known-damage'
import { stepsFrom } from '#database/cluster/workspace/formats'
import { intersectRanges, prefixRange, type KeyBounds, type KeyRange } from '#database/model/key-range'
import { nodeNameOf } from '#database/model/node-number'
import { COLUMN_FAMILIES, familiesToOpen } from '#database/raw-engines/column-family'
import { catalogRange } from '#database/raw-engines/level/level-catalog'
import type { MergeOptions } from '#database/raw-engines/native-files/merge-runs'
import { damageOf, StoredDatabase, type FileDamage } from '#database/raw-engines/native-files/stored-database'
import { text } from '#locales/tools/text'
import { FrozenDirectory } from './frozen-directory'
import { DingoLogs, OwnLogs, type StoredLogs } from './stored-logs'

/** The places of DingoDB's raw engine and Raft files below a folder that a user may name. */
const dingoLayouts = [
  { engine: 'data/db/rocksdb', raft: 'data/raft' },
  { engine: 'db/rocksdb', raft: 'raft' },
  { engine: 'rocksdb' },
  { engine: '.' },
]

/** A page of pairs, or the damage that comes next. The scan continues after it. */
export type PageOrDamage = readonly KeyValue[] | Required<FileDamage>

/** Whether an item of a scan is a page. */
export const isPage = (item: PageOrDamage): item is readonly KeyValue[] => Array.isArray(item)

interface FolderParts {
  readonly path: string
  readonly role: 'store' | 'coordinator'
  readonly directory: FrozenDirectory
  readonly database: StoredDatabase
  readonly logs: StoredLogs
  /** The facts of a folder of this program. Its ids are unknown if its record is damaged. */
  readonly own?: { readonly nodeId?: number; readonly clusterId?: number }
  /** The first byte of each family's keys, if the raw engine is LevelDB. */
  readonly familyBytes?: ReadonlyMap<string, number>
  /** The damage that the node has recorded, or that is in its own files. */
  readonly knownDamage?: readonly FileDamage[]
}

/** The folder of a stopped store or coordinator. Its methods throw the errors of `FrozenDirectory.read`. */
export class NodeFolder {
  readonly path: string
  readonly role: FolderParts['role']
  readonly own: FolderParts['own']
  readonly directory: FrozenDirectory
  readonly database: StoredDatabase
  readonly logs: StoredLogs
  readonly #familyBytes: FolderParts['familyBytes']
  readonly #knownDamage: readonly FileDamage[]

  constructor(parts: FolderParts) {
    this.path = parts.path
    this.role = parts.role
    this.own = parts.own
    this.directory = parts.directory
    this.database = parts.database
    this.logs = parts.logs
    this.#familyBytes = parts.familyBytes
    this.#knownDamage = parts.knownDamage ?? []
  }

  /** The damage that is known without reading a table. */
  get damage(): readonly FileDamage[] {
    return [...this.database.logDamage, ...this.#knownDamage.flatMap((each) => this.inFamilies(each))]
  }

  /** Returns the pairs of a column family, and each damage in its place. Never change the pairs. */
  async *scan(family: string, bounds: KeyBounds, options?: MergeOptions): AsyncGenerator<PageOrDamage> {
    const byte = this.#familyBytes?.get(family)
    if (this.#familyBytes === undefined) return yield* scanAroundDamage(this.database, family, bounds, options)
    if (byte === undefined) return
    const prefixed = (key: Uint8Array | undefined) => key && concatBytes(Uint8Array.of(byte), key)
    const range = {
      start: prefixed(bounds.start) ?? Uint8Array.of(byte),
      end: prefixed(bounds.end) ?? Uint8Array.of(byte + 1),
    }
    for await (const item of scanAroundDamage(this.database, 'default', range, options)) {
      if (isPage(item)) yield item.map(({ key, value }) => ({ key: key.subarray(1), value }))
      else yield* this.inFamilies(item).filter((each): each is Required<FileDamage> => each.lost?.family === family)
    }
  }

  /** Returns the readable pairs whose keys begin with a prefix, and passes any damage to `onDamage`. */
  async readAll(family: string, prefix: string, onDamage: (damage: FileDamage) => void): Promise<readonly KeyValue[]> {
    const pages: Array<readonly KeyValue[]> = []
    for await (const item of this.scan(family, prefixRange(new TextEncoder().encode(prefix)))) {
      if (isPage(item)) pages.push(item)
      else onDamage(item)
    }
    return pages.flat()
  }

  /** Gives the lost keys of LevelDB to the families that they belong to. One block can have those of several. */
  inFamilies(damage: FileDamage): readonly FileDamage[] {
    const { lost } = damage
    if (this.#familyBytes === undefined || lost === undefined) return [damage]
    const parts = [...this.#familyBytes].flatMap(([family, byte]) => {
      const part = intersectRanges(lost.range, { start: Uint8Array.of(byte), end: Uint8Array.of(byte + 1) })
      if (part === undefined) return []
      const end = part.end[0] === byte ? part.end.subarray(1) : END_OF_KEYS
      return { ...damage, lost: { family, range: { start: part.start.subarray(1), end } } }
    })
    return parts.length > 0 ? parts : [{ kind: 'unused', path: damage.path, reason: damage.reason }]
  }
}

/** A key after all that a node stores. Rows begin with a letter, and so do records. */
const END_OF_KEYS = new Uint8Array(9).fill(0xff)

/** Scans a database, and continues after each damaged block. */
export async function* scanAroundDamage(
  database: StoredDatabase,
  family: string,
  bounds: KeyBounds,
  options: MergeOptions = {},
): AsyncGenerator<PageOrDamage> {
  for (let rest = bounds; ;) {
    try {
      return yield* database.scan(family, rest, options)
    } catch (thrown) {
      const damage = damageOf(thrown)
      if (damage?.lost === undefined) throw thrown
      yield { ...damage, lost: damage.lost }
      rest =
        options.isReverse === true
          ? { ...rest, end: damage.lost.range.start }
          : { ...rest, start: damage.lost.range.end }
    }
  }
}

/**
 * Opens the folder of a node, or those of all nodes in a workspace.
 * @param onUnreadable gets the error of each node in a workspace that cannot be read, if others can
 * @throws SandboxError FOLDER_UNKNOWN, FOLDER_IN_USE, FOLDER_CHANGED, WORKSPACE_VERSION, DISK_IO
 */
export async function openNodeFolders(
  access: FolderAccess,
  path: string,
  onUnreadable: (error: SandboxError) => void,
): Promise<readonly NodeFolder[]> {
  const folder = await FrozenDirectory.open(access, path.replace(/(?<=[^:/\\])[/\\]+$/, ''))
  if (folder === undefined) throw unknownFolderError(text('folders.noFolder', { path }))
  const nodeNames = folder.directoryNames.filter((name) => /^(?:store|coordinator)-\d+$/.test(name))
  if (nodeNames.length === 0 || (!folder.sizes.has(CLUSTER_RECORD_NAME) && (await folder.below('data')) !== undefined))
    return [await openNode(folder)]
  const nodes: NodeFolder[] = []
  const errors: SandboxError[] = []
  for (const name of nodeNames) {
    try {
      nodes.push(await openNode((await folder.below(name)) ?? folder))
    } catch (thrown) {
      if (!SandboxError.is(thrown, 'FOLDER_UNKNOWN')) throw thrown
      errors.push(thrown)
    }
  }
  if (errors[0] !== undefined && nodes.length === 0) throw errors[0]
  errors.forEach(onUnreadable)
  return nodes
}

async function openNode(folder: FrozenDirectory): Promise<NodeFolder> {
  const { path } = folder
  const ownData = await folder.below('data')
  if (folder.sizes.has(OWNER_FILE_NAME) || (ownData && StoredDatabase.isIn(ownData)))
    return openOwnNode(folder, ownData)
  for (const { engine, raft } of dingoLayouts) {
    const directory = engine === '.' ? folder : await folder.below(engine)
    if (directory === undefined || !StoredDatabase.isIn(directory)) continue
    await directory.expectStopped(path)
    const database = await StoredDatabase.open(directory)
    const { families } = database
    if (families.includes('__engine')) throw unknownFolderError(text('folders.onlyData', { path }))
    if (!families.includes('meta')) throw unknownFolderError(text('folders.otherDatabase', { path: directory.path }))
    const role = families.includes('write') ? 'store' : 'coordinator'
    const logs = new DingoLogs(raft === undefined ? undefined : await folder.below(raft))
    return new NodeFolder({ path, role, directory, database, logs })
  }
  throw unknownFolderError(text('folders.noNode', { path }))
}

async function openOwnNode(folder: FrozenDirectory, directory: FrozenDirectory | undefined): Promise<NodeFolder> {
  const { path } = folder
  const knownDamage: FileDamage[] = []
  /** Parses a file of the node. If that fails, it is damage of this kind. */
  const parse = async <Result>(name: string, kind: FileDamage['kind'], parser: (bytes: Uint8Array) => Result) => {
    if (!folder.sizes.has(name)) return undefined
    const bytes = await folder.read(name, 0, Infinity)
    try {
      return parser(bytes)
    } catch {
      const file = `${path}/${name}`
      knownDamage.push({ kind, path: file, reason: text('dataErrors.fileDamaged', { path: file, offset: 0 }) })
      return undefined
    }
  }
  const owner = await parse(OWNER_FILE_NAME, 'unused', (bytes) => parseOwner(bytes, path))
  // This only refuses unknown formats. No step changes the rows, and no log entry is applied here.
  if (owner !== undefined) stepsFrom(owner, path)
  if (directory === undefined || !StoredDatabase.isIn(directory))
    throw unknownFolderError(text('folders.otherEngine', { path }))
  await directory.expectStopped(path)
  const database = await StoredDatabase.open(directory)
  // The node has emptied the damaged blocks of LevelDB, so only its record knows about them.
  const recordPath = `${path}/${KNOWN_DAMAGE_FILE_NAME}`
  const reason = text('folders.recordedDamage', { path: recordPath })
  const lostRanges: readonly KeyRange[] =
    (await parse(KNOWN_DAMAGE_FILE_NAME, 'writes', parseKnownDamage))?.lostRanges ?? []
  for (const range of lostRanges) {
    const damage = { kind: 'keys', path: recordPath, reason, lost: { family: 'default', range } } as const
    database.addDamage(damage)
    knownDamage.push(damage)
  }
  const ownerRole = owner && (nodeNameOf(owner.nodeId).startsWith('store') ? 'store' : 'coordinator')
  const isLevel = ![...directory.sizes.keys()].some((name) => /^(?:IDENTITY|OPTIONS-\d+|\d+\.sst)$/.test(name))
  const familyBytes = isLevel ? await readFamilyBytes(database, ownerRole) : undefined
  const families = [...(familyBytes?.keys() ?? database.families)]
  if (!families.includes('meta') && database.logDamage.length === 0)
    throw unknownFolderError(text('folders.otherEngine', { path }))
  const role: FolderParts['role'] = ownerRole ?? (families.includes('write') ? 'store' : 'coordinator')
  const logs = new OwnLogs(await folder.below('raft'))
  const parts = { path, role, directory, database, logs, own: owner ?? {}, knownDamage }
  return new NodeFolder({ ...parts, ...(familyBytes && { familyBytes }) })
}

/** Reads the numbers of LevelDB's column families. If they may be lost, it takes those that a new node gives out. */
async function readFamilyBytes(
  database: StoredDatabase,
  role: FolderParts['role'] = 'store',
): Promise<ReadonlyMap<string, number>> {
  const bytes = new Map<string, number>()
  let isDamaged = database.logDamage.length > 0
  for await (const item of scanAroundDamage(database, 'default', catalogRange)) {
    if (!isPage(item)) isDamaged = true
    else
      for (const { key, value } of item)
        bytes.set(new TextDecoder().decode(key.subarray(catalogRange.start.length)), value[0] ?? 0)
  }
  if (!isDamaged || bytes.has('meta')) return bytes
  return new Map(familiesToOpen(COLUMN_FAMILIES[role]).map((family, position) => [family, position + 1]))
}

const unknownFolderError = (errorText: ReturnType<typeof text>): SandboxError =>
  new SandboxError('FOLDER_UNKNOWN', errorText, { advice: text('folders.whichFolder') })
