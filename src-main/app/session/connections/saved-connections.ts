import * as z from 'zod/mini'
import type { Disk, Random } from '#base/env'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import type { Fingerprint } from '#database/client/cluster-fingerprint'
import { integer, nonEmptyString, orUndefined, parseJson } from '#database/cluster/validation'
import { text } from '#locales/app/text'
import { connectionColours, type ConnectionSettings, type SavedConnection } from './connection'
import { MAX_TIMEOUT_MS } from './connection-settings'
import { knownNodesOf, type KnownNodes, type RememberedNodes } from './fall-back-to-stores'

/** A saved connection with the fingerprint of the cluster that it last led to, which is empty if unknown. */
export interface KnownConnection extends SavedConnection, RememberedNodes {
  readonly fingerprint: Fingerprint
  /** Whether to read the nodes' request metrics when the cluster is opened. */
  readonly readsRequests: boolean
}

const FILE_VERSION = 1
const FILE_NAME = 'connections.json'

export interface SavedConnectionsOptions {
  readonly disk: Pick<Disk, 'readFile' | 'replaceFile' | 'rename'>
  readonly random: Random
  /** The file's path, in Disk's notation. Its folder must be private. */
  readonly path: string
  /** Receives the error for a damaged file. The list is then empty, and the next change keeps the file as `<path>.damaged`. */
  readonly onDamage: (error: SandboxError) => void
}

/** Stores the connections in a JSON file. Every change rereads the file, because another process may have written it. */
export class SavedConnections {
  readonly #options: SavedConnectionsOptions
  readonly #writeQueue = new SerialQueue()
  /** The last error about a damaged file, so that it is reported only once. */
  #reportedDamage: string | undefined

  constructor(options: SavedConnectionsOptions) {
    this.#options = options
  }

  /**
   * Returns all connections, the most recently saved or opened first.
   * @throws SandboxError DISK_IO
   */
  async list(): Promise<readonly KnownConnection[]> {
    return (await this.#readFile()) ?? []
  }

  /**
   * Returns the connection with this id.
   * @throws SandboxError CONNECTION_NOT_FOUND, DISK_IO
   */
  async find(connectionId: string): Promise<KnownConnection> {
    const match = (await this.list()).find((connection) => connection.connectionId === connectionId)
    if (match !== undefined) return match
    throw new SandboxError('CONNECTION_NOT_FOUND', text('sessionErrors.notSavedAnymore'), {
      details: { connectionId },
    })
  }

  /**
   * Saves a connection's settings, and moves it to the front. Without `connectionId`, it adds a new one, unless one differs in
   * nothing but its colour.
   * @throws SandboxError DISK_*
   */
  async save(settings: ConnectionSettings, connectionId: string | undefined): Promise<KnownConnection> {
    const isSaved = (each: KnownConnection) =>
      connectionId === undefined ? identityOf(each) === identityOf(settings) : each.connectionId === connectionId
    const [saved] = await this.#updateFile((connections) => {
      const old = connections.find(isSaved)
      const connection = {
        connectionId: connectionId ?? old?.connectionId ?? this.#newId(),
        ...settings,
        fingerprint: old?.fingerprint ?? [],
        ...rememberedNodesFor(settings, old),
        readsRequests: old?.readsRequests ?? false,
      }
      return [connection, ...withoutConnection(connections, connection.connectionId)]
    })
    assert(saved !== undefined, 'the saved connection is the first')
    return saved
  }

  /**
   * Moves an opened connection to the front, and records to which cluster it led, unless it was removed meanwhile.
   * @throws SandboxError DISK_*
   */
  async markOpened(
    connectionId: string,
    fingerprint: Fingerprint,
    { coordinators, stores }: KnownNodes = knownNodesOf(),
  ): Promise<void> {
    await this.#updateFile((connections) => {
      const oldConnection = connections.find((connection) => connection.connectionId === connectionId)
      if (oldConnection === undefined) return connections
      const opened = { ...oldConnection, fingerprint, knownCoordinators: coordinators, knownStores: stores }
      return [opened, ...withoutConnection(connections, connectionId)]
    })
  }

  /**
   * Saves whether a connection reads request metrics, unless it was removed meanwhile.
   * @throws SandboxError DISK_*
   */
  async setReadsRequests(connectionId: string, isOn: boolean): Promise<void> {
    await this.#updateFile((connections) =>
      connections.map((each) => (each.connectionId === connectionId ? { ...each, readsRequests: isOn } : each)),
    )
  }

  /**
   * Removes a connection, if it exists.
   * @throws SandboxError DISK_*
   */
  async remove(connectionId: string): Promise<void> {
    await this.#updateFile((connections) => withoutConnection(connections, connectionId))
  }

  #newId(): string {
    const { random } = this.#options
    return `${random.uint32().toString(36)}${random.uint32().toString(36)}`
  }

  /** Changes the file, and returns its new connections. */
  #updateFile(
    update: (connections: readonly KnownConnection[]) => readonly KnownConnection[],
  ): Promise<readonly KnownConnection[]> {
    const { disk, path } = this.#options
    return this.#writeQueue.run(async () => {
      const connections = await this.#readFile()
      if (connections === undefined) await disk.rename(path, `${path}.damaged`)
      const updated = update(connections ?? [])
      const text = `${JSON.stringify({ version: FILE_VERSION, connections: updated }, null, 2)}\n`
      await disk.replaceFile(path, new TextEncoder().encode(text))
      return updated
    })
  }

  /** Reads the saved connections. Returns undefined if the file is damaged. */
  async #readFile(): Promise<readonly KnownConnection[] | undefined> {
    const { disk, path, onDamage } = this.#options
    try {
      return parseJson(fileSchema, await disk.readFile(path), FILE_NAME, 'CONNECTIONS_DAMAGED').connections
    } catch (error) {
      if (SandboxError.is(error, 'DISK_NOT_FOUND')) return []
      if (!SandboxError.is(error, 'CONNECTIONS_DAMAGED')) throw error
      if (this.#reportedDamage !== error.message) onDamage(error)
      this.#reportedDamage = error.message
      return undefined
    }
  }
}

/** Returns a saved connection's nodes, unless the settings were changed in a way that can lead to another cluster. */
export function rememberedNodesFor(settings: ConnectionSettings, saved: KnownConnection | undefined): RememberedNodes {
  const routeOf = ({ coordinators, sshHost }: ConnectionSettings) => JSON.stringify([coordinators, sshHost])
  const { coordinators, stores } = knownNodesOf(saved && routeOf(saved) === routeOf(settings) ? saved : {})
  return { knownCoordinators: coordinators, knownStores: stores }
}

function identityOf(settings: ConnectionSettings): string {
  const { name, coordinators, addressRules, sshHost, secretFile, timeoutMs, timeZone } = settings
  const rules = addressRules.map(({ from, to }) => [from, to])
  return JSON.stringify([name, coordinators.toSorted(), rules, sshHost, secretFile, timeoutMs, timeZone])
}

const withoutConnection = (connections: readonly KnownConnection[], connectionId: string) =>
  connections.filter((connection) => connection.connectionId !== connectionId)

const limitedTimeout = z.pipe(
  integer(1),
  z.transform((timeoutMs) => Math.min(timeoutMs, MAX_TIMEOUT_MS)),
)
const connectionSchema = z.object({
  connectionId: nonEmptyString,
  name: nonEmptyString,
  colour: z.enum(connectionColours),
  coordinators: z.array(nonEmptyString),
  addressRules: z.array(z.object({ from: nonEmptyString, to: nonEmptyString })),
  sshHost: orUndefined(nonEmptyString),
  secretFile: orUndefined(nonEmptyString),
  timeoutMs: orUndefined(limitedTimeout),
  timeZone: orUndefined(nonEmptyString),
  fingerprint: z.array(nonEmptyString),
  knownCoordinators: z.prefault(z.array(nonEmptyString), []),
  knownStores: z.prefault(z.array(z.object({ id: integer(Number.MIN_SAFE_INTEGER), address: nonEmptyString })), []),
  readsRequests: z.prefault(z.boolean(), false),
})
const fileSchema = z.object({ version: z.literal(FILE_VERSION), connections: z.array(connectionSchema) })
