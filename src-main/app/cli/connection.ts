import type { Tunnel } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { isHostPort } from '#base/strings/host-port'
import { shellQuote } from '#base/strings/shell-words'
import type { ClusterClient } from '#database/client/cluster-client'
import { fingerprintOf, mayBeSameCluster } from '#database/client/cluster-fingerprint'
import { outageOf, namesCoordinators } from '#database/client/common/coordinator-outage'
import { isSandboxVersion } from '#database/client/inspection-client'
import { AddressMap, canBeMapped } from '#database/rpc/address-map'
import { english, text } from '#locales/app/text'
import { isText, type Sentences, type TextId, type TextValue } from '#locales/text'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { parseVersionTag } from '#tools/inspection/nodes/node-versions'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { listOptions } from '../options/option-table'
import { usageError } from '../options/parse-options'
import { differentClusterError } from '../session/connections/explain-no-contact'
import type { KnownConnection } from '../session/connections/saved-connections'
import { openSavedFile } from './cluster/saved-file'
import { commandInterrupted, unlessInterrupted, withHint, type CommandContext, type ConnectionOptions } from './command'
import { secretFileOption, splitList, type ReachOptions } from './options'
import { withReadableNames } from './output/names-in-errors'
import { arrivesSoon, probeCoordinators, discoverCoordinators, discoverStores } from './probe-coordinators'
import { explainMissingRegion } from './rows/byte-arguments'
import { readNamedTable } from './tables/named-table'

const COORDINATORS_VARIABLE = 'DINGO_SANDBOX_COORDINATORS'
export const DEFAULT_COORDINATORS = '127.0.0.1:22001'
/** The time after which a command says what it is waiting for. */
const WAIT_NOTICE_AFTER_MS = 1_000
/** The time after which a command reads the list of coordinators. Shorter commands save that call. */
const DISCOVER_COORDINATORS_AFTER_MS = 2_000
const STORES_ALONE_NOTE = [text('conditions.storesAlone.title'), text('conditions.storesAlone.unknown')]

/** Returns the coordinators that the options or the environment name. @throws SandboxError INVALID_ARGUMENT */
export function givenCoordinators(
  options: ReachOptions,
  environment: CommandContext['environment'],
): readonly string[] {
  const lists = [options.coordinators ?? [], options.node ?? []].flat()
  // An empty variable counts as unset, as is usual in shells.
  const given = lists.length > 0 ? lists.join(',') : environment[COORDINATORS_VARIABLE] || DEFAULT_COORDINATORS
  return splitList(given).map((address) => checkAddress(address))
}

/**
 * Combines the options, the environment and a saved connection into the client's settings.
 * @throws SandboxError INVALID_ARGUMENT
 */
function connectionOptions(
  options: ReachOptions,
  environment: CommandContext['environment'],
  knownConnection: KnownConnection | undefined,
  tunnel: Tunnel | undefined,
): Omit<ConnectionOptions, 'readOnly'> {
  const coordinators = knownConnection?.coordinators ?? givenCoordinators(options, environment)
  const rules = (options.address ?? []).map((pair) => {
    const [from = '', to = '', ...extraParts] = pair.split('=')
    if (extraParts.length > 0) throw usageError(`--address takes one pair of addresses, not "${pair}".`)
    return { from, to }
  })
  const allRules = [...rules, ...(knownConnection?.addressRules ?? [])]
  const addressMap = new AddressMap(allRules, { coordinators, tunnel })
  const timeoutMs = options.timeout ?? knownConnection?.timeoutMs
  const [secretFile] = listOptions(secretFileOption).flatMap((option) => options.textsOf(option))
  return { coordinators, addressMap, timeoutMs, retryUnknown: options.has('retry-unknown'), secretFile }
}

/** The cluster to which a command is connected. */
export interface CommandCluster {
  readonly connection: ConnectionOptions
  readonly reader: ClusterReader
  /** The cluster for operations. With {@link withTable}, it may know only the table of `--table`. */
  readonly cluster: OperatedCluster
  /** Tries the coordinators again, and then the stores. @throws the errors of connecting if none answers */
  readonly reconnect: () => Promise<unknown>
}

/** The cluster of a command that may not need a reader, whose code is large. */
type TableCluster = Omit<CommandCluster, 'reader'> & { readonly loadReader: () => Promise<ClusterReader> }

/** The context of a command, which has `onElection` if the command is a long job. */
type ConnectingContext = CommandContext & { readonly onElection?: (reason: string) => void }

/** Lets a command wait for DingoDB's elections, unless it has `--timeout`. By default, a note says what it waits for. */
export const asLongJob = (
  context: CommandContext,
  onElection = (reason: string): void => context.output.note(reason),
): ConnectingContext => ({ ...context, onElection })

type WithClientArguments<Result, Cluster = CommandCluster> = readonly [
  world: ConnectingContext,
  options: ReachOptions,
  access: 'reads' | 'writes',
  step: (client: ClusterClient, cluster: Cluster) => Promise<Result>,
]

/** Connects to the cluster that the options name, runs the callback, and closes the connection. */
export const withClient = <Result>(...args: WithClientArguments<Result>): Promise<Result> =>
  runWithReader('cluster', ...args)

/** Works like {@link withClient} with fewer calls, for commands that need only the table of `--table`. */
export const withTable = <Result>(...args: WithClientArguments<Result, TableCluster>): Promise<Result> =>
  runWithClient('table', ...args)

/**
 * Works like {@link withClient}, for commands that say what is wrong. If the coordinators have no leader, it asks each
 * of them, and throws an error that `outageOf` understands.
 */
export const withDiagnosticClient = <Result>(...args: WithClientArguments<Result>): Promise<Result> =>
  runWithReader('health', ...args)

const runWithReader = <Result>(
  subject: 'cluster' | 'health',
  ...[context, options, access, action]: WithClientArguments<Result>
): Promise<Result> =>
  runWithClient(subject, context, options, access, async (client, cluster) =>
    action(client, { ...cluster, reader: await cluster.loadReader() }),
  )

/** Opens the tunnel and the client, or a saved cluster, runs the callback, adds advice to its errors, and cleans up. */
async function runWithClient<Result>(
  subject: 'cluster' | 'table' | 'health',
  ...[context, options, access, action]: WithClientArguments<Result, TableCluster>
): Promise<Result> {
  options.refuseTogether('saved', ['coordinators', 'node', 'connection', 'ssh', 'address', 'folder'])
  options.refuseTogether('folder', ['coordinators', 'node', 'connection', 'ssh', 'address'])
  const name = options.connection
  const knownConnection = name === undefined ? undefined : await findSavedConnection(context, options, name)
  const sshHost = options.ssh ?? knownConnection?.sshHost
  const tunnel =
    sshHost === undefined
      ? undefined
      : (await import('../session/connections/cluster-route')).openTunnel(context.access, sshHost)
  try {
    const readOnly = access === 'reads'
    const connection = { ...connectionOptions(options, context.environment, knownConnection, tunnel), readOnly }
    const savedFile = options.saved
    const paths = options.folder ?? []
    const opening = savedFile === undefined ? undefined : openSavedFile(context, savedFile)
    const folderNotes = paths.length === 0 ? undefined : await import('./cluster/folder-notes')
    await folderNotes?.expectOutputElsewhere(options)
    const savedCluster = await (folderNotes ? unlessInterrupted(context.openFolders(paths), context.signal) : opening)
    const client = savedCluster?.client ?? (await context.connect(connection))
    const waitNotice = context.clock.setTimer(WAIT_NOTICE_AFTER_MS, () => {
      if (!client.isConnected) context.output.progress(`Waiting for a cluster at ${connection.coordinators.join(', ')}`)
    })
    const ended = new AbortController()
    const cacheKey = JSON.stringify([connection.coordinators, name, sshHost, options.address, savedFile, paths])
    const cachedNodes = context.knownNodes?.get(cacheKey)
    client.knownCoordinators = cachedNodes?.coordinators ?? knownConnection?.knownCoordinators ?? []
    let knownStores = cachedNodes?.stores ?? knownConnection?.knownStores ?? []
    const discoveryTimer = client.clock.setTimer(
      DISCOVER_COORDINATORS_AFTER_MS,
      () => void discoverCoordinators(client, ended.signal),
    )
    const isDiagnostic = subject === 'health' && savedCluster === undefined
    const hasOtherWayIn = () =>
      readOnly && savedCluster === undefined && (options.has('node') || knownStores.length > 0)
    const { signal, onElection } = context
    const isLongJob = onElection !== undefined && options.timeout === undefined && savedCluster === undefined
    // A read that can turn to the stores does so at once. A shell keeps its client, so each command sets this.
    client.waitsForElections = isLongJob && !hasOtherWayIn()
    const stopNotes = client.elections.onElection((reason) => client.waitsForElections && onElection?.(english(reason)))
    let tag: string | undefined
    let tableReader: OperatedCluster | undefined
    /** Makes sure that the coordinators answer, and returns the table of `--table` if one call has found it. */
    const reachCoordinators = async () => {
      const tableRequest =
        subject === 'table' && savedCluster === undefined ? readNamedTable(client, options, ended.signal) : undefined
      // A coordinator that has sent the table needs no probe. Coordinators before DingoDB 0.8 cannot send it.
      if (
        savedCluster === undefined &&
        !(tableRequest && (await unlessInterrupted(arrivesSoon(tableRequest, client.clock), signal)))
      )
        tag = await probeCoordinators(context, client, connection, tunnel)
      const named = tableRequest && (await unlessInterrupted(tableRequest, context.signal))
      if (knownConnection !== undefined) await checkFingerprint(client, knownConnection)
      // The reader would wait much longer for a leader, because its answers can be large.
      if (isDiagnostic || (named === undefined && hasOtherWayIn())) await client.inspection.coordinatorMap({ signal })
      if (context.knownNodes !== undefined && (cachedNodes === undefined || isDiagnostic)) {
        const [stores] = await Promise.all([discoverStores(client, signal), discoverCoordinators(client, signal)])
        knownStores = stores ?? knownStores
      }
      return named
    }
    const reachStores = async (thrown: unknown): Promise<undefined> => {
      if (!readOnly || savedCluster !== undefined || !(thrown instanceof SandboxError)) throw thrown
      const failure = hasOtherWayIn() ? await askCoordinators(client, thrown, signal) : thrown
      const known = { coordinators: client.knownCoordinators, stores: knownStores }
      const { fallBackToStores, knownStoresOf } = await import('../session/connections/fall-back-to-stores')
      const stores = await fallBackToStores(client, failure, known).catch((error: unknown) => {
        throw error === failure ? thrown : error
      })
      knownStores = knownStoresOf(stores)
      tag = await client.inspection.versionTag({ signal })
    }
    const reconnect = () => {
      client.readFromCoordinators()
      return reachCoordinators().catch(reachStores)
    }
    const run = async () => {
      await tunnel?.ready()
      const named = await reconnect()
      client.waitsForElections = isLongJob
      // A diagnosis says this among its findings.
      if (client.outage !== undefined && !isDiagnostic) {
        const advice = namesCoordinators(client.outage) ? [] : [text('conditions.storesAlone.connect')]
        context.output.note(english([...STORES_ALONE_NOTE, ...advice]))
      }
      let reader: ClusterReader | undefined
      const loadReader = async () => {
        const readers = await import('#tools/inspection/cluster-reader')
        // A coordinator that has sent the table was not asked for its version.
        if (named !== undefined) tag ??= await client.inspection.versionTag({ signal })
        const source = savedCluster ?? { kind: 'remote', client, version: parseVersionTag(tag ?? '') }
        const settings = { timeZone: knownConnection?.timeZone, readTimeoutMs: options.timeout }
        return (reader ??= new readers.ClusterReader({ ...source, ...settings }))
      }
      const tables = named === undefined ? await loadReader() : { client, catalogue: () => Promise.resolve(named) }
      tableReader = tables
      const act = () => action(client, { connection, loadReader, cluster: interruptible(tables, signal), reconnect })
      if (folderNotes === undefined) return act()
      const acting = subject === 'health' ? act() : folderNotes.withFolderNotes(await loadReader(), context.output, act)
      // Readers take the error of one store for its silence.
      return acting.finally(() => savedCluster?.client.folders?.changed.throwIfAborted())
    }
    try {
      // An interrupted write must report whether it took effect.
      return await (readOnly ? unlessInterrupted(run(), context.signal) : run())
    } catch (thrown) {
      if (context.signal.aborted && isBareCancellation(thrown)) throw commandInterrupted()
      const explainedError =
        isDiagnostic && thrown instanceof SandboxError
          ? await explainDiagnosticFailure(client, thrown, context.signal)
          : explainMissingRegion(explainConnectionFailure(thrown), options)
      if (options.json || !(explainedError instanceof SandboxError)) throw explainedError
      throw await withReadableNames(explainedError, { client, tag, tables: tableReader }, context)
    } finally {
      ended.abort()
      stopNotes()
      waitNotice.cancel()
      discoveryTimer.cancel()
      const coordinators = client.knownCoordinators
      if (coordinators.length + knownStores.length > 0)
        context.knownNodes?.set(cacheKey, { coordinators, stores: knownStores })
      context.output.progress(undefined)
      await client.close()
    }
  } finally {
    await tunnel?.close()
  }
}

/** Lets Ctrl+C end a read of the tables, which takes no signal. */
const interruptible = (cluster: OperatedCluster, signal: AbortSignal): OperatedCluster => ({
  client: cluster.client,
  catalogue: (maxAgeMs) => unlessInterrupted(cluster.catalogue(maxAgeMs), signal),
  invalidateTables: () => cluster.invalidateTables?.(),
  ...(cluster.maps && { maps: cluster.maps.bind(cluster) }),
})

async function askCoordinators(client: ClusterClient, error: SandboxError, signal: AbortSignal): Promise<SandboxError> {
  const { explainOutage } = await import('#tools/inspection/nodes/explain-outage')
  return explainOutage(client, error, client.knownCoordinators, signal)
}

/**
 * Adds the consequences of a coordinator outage to an error. It first asks each coordinator for its state, unless the
 * error already describes the outage.
 */
async function explainDiagnosticFailure(
  client: ClusterClient,
  error: SandboxError,
  signal: AbortSignal,
): Promise<unknown> {
  if (outageOf(error) === undefined) return explainConnectionFailure(await askCoordinators(client, error, signal))
  const { code, fullText: message, details } = SandboxError.from(explainConnectionFailure(error))
  const description = text.inline`${message} ${text('conditions.outage.ifDown')} To inspect the stores without them, give the address of one with --node HOST:PORT.`
  return new SandboxError(code, description, { details, cause: error })
}

/** Whether an error only names the call or wait that was cancelled. Other errors say what may have changed. */
function isBareCancellation(thrown: unknown): boolean {
  if (!SandboxError.is(thrown, 'CANCELLED')) return false
  const { text: errorText, cause } = thrown
  if (errorText !== undefined && 'id' in errorText && errorText.id === 'requestErrors.cancelledCall')
    return errorText.parameters['effect'] === ''
  return cause instanceof Error && cause.name === 'AbortError'
}

/**
 * Returns the saved connection with this name.
 * @throws SandboxError INVALID_ARGUMENT
 */
async function findSavedConnection(
  context: CommandContext,
  options: ReachOptions,
  name: string,
): Promise<KnownConnection> {
  options.refuseTogether('connection', ['coordinators', 'node'])
  const connections = await context.savedConnections(context.output)
  const match = connections.find((connection) => connection.name === name)
  if (match !== undefined) return match
  const names = connections.map((connection) => `"${connection.name}"`).join(', ')
  throw usageError(`No connection "${name}" is saved.`, `Saved connections: ${names || 'none'}.`)
}

/**
 * Checks that a saved connection still leads to the same cluster as last time.
 * @throws SandboxError CLUSTER_NOT_THE_SAME
 */
async function checkFingerprint({ inspection }: ClusterClient, { name, fingerprint }: KnownConnection): Promise<void> {
  if (fingerprint.length === 0) return
  const stores = await inspection.stores()
  if (!mayBeSameCluster(fingerprint, fingerprintOf(stores))) throw differentClusterError(name)
}

function checkAddress(address: string): string {
  if (isHostPort(address)) return address
  throw usageError(
    `"${address}" is not an address.`,
    'Give HOST:PORT, such as 127.0.0.1:22001. Put an IPv6 address in brackets: [fd00::1]:22001.',
  )
}

const coordinatorMethod = /^dingodb\.pb\.(?:coordinator|meta)\./

/**
 * Checks that this program runs the cluster.
 * @throws SandboxError RPC_FAILED if the nodes are DingoDB's.
 */
export async function requireOwnCluster(client: ClusterClient, signal: AbortSignal): Promise<void> {
  if (isSandboxVersion(await client.inspection.versionTag({ signal }))) return
  throw new SandboxError(
    'RPC_FAILED',
    'This command works only with clusters that this program runs: DingoDB does not have what it needs.',
  )
}

/** Adds the option or command that helps to errors about coordinators and unfinished changes. Returns others unchanged. */
export function explainConnectionFailure(thrown: unknown): unknown {
  if (!(thrown instanceof SandboxError)) return thrown
  const { code, details } = thrown
  const { address, addresses, method, grpcCode } = details
  const isCoordinatorCall = typeof method === 'string' && coordinatorMethod.test(method)
  const withMessage = (description: Sentences | string) =>
    new SandboxError(code, description, { details, cause: thrown })
  const hint = commandHintFor(thrown)
  if (hint !== undefined) return withMessage(hint)
  if (details['isUnderWay'] === true)
    return withHint(thrown, 'See its progress with:', text.command`dingo-sandbox jobs`)
  const { regionId, storeToRemove, storeToEmpty, blockingJobId } = details
  if (typeof blockingJobId === 'number')
    return withHint(thrown, 'To cancel it:', text.command`dingo-sandbox jobs cancel ${blockingJobId}`)
  if (typeof storeToRemove === 'number' && typeof regionId === 'number')
    return withHint(thrown, 'Use:', text.command`dingo-sandbox region move ${regionId} --from ${storeToRemove}`)
  if (typeof storeToEmpty === 'number')
    return withHint(thrown, 'Use:', text.command`dingo-sandbox region move REGION --from ${storeToEmpty} --to STORE`)
  if (details['needsForce'] === true) return withHint(thrown, 'To do so, add --force.')
  if (code === 'COORDINATOR_NOT_REACHED') {
    const needsSsh = ['unknown-name', 'unreachable', 'no-answer', 'ssh'].includes(String(details['reason']))
    return withHint(thrown, needsSsh ? 'For SSH, use --ssh HOST.' : 'Use --coordinators HOST:PORT.')
  }
  // The message names all coordinators.
  if (code === 'RPC_UNAVAILABLE' && Array.isArray(addresses)) {
    return withHint(thrown, 'Name others with --coordinators HOST:PORT,...')
  }
  const leader = unreachedLeaderOf(thrown)
  if (leader !== undefined) return withHint(thrown, adviceForLeader(leader))
  if (grpcCode === 'UNIMPLEMENTED' && String(method).startsWith('dingodb.sandbox.')) {
    return withMessage([
      'This command works only with clusters that this program runs: DingoDB does not have what it needs.',
      'If another version of this program runs the cluster, use that version.',
    ])
  }
  if (grpcCode === 'UNIMPLEMENTED' && isCoordinatorCall) {
    return withMessage(`${address} is not a coordinator. Name the coordinators with --coordinators.`)
  }
  return thrown
}

/** The commands and options that help after an operation's refusal, by the id of its advice, or else of its text. */
const commandHints: Partial<Record<TextId, TextValue>> = {
  'operations.noTable': 'See "table list".',
  'operations.noTableOnStores': 'See "table list".',
  'operations.isVectorTable': 'Use put, get, scan or search.',
  'operations.keyMayExist': 'List the keys with "scan --hex", and give one with --hex.',
  'operations.useNamespaceX': ['Create one that is:', text.command`dingo-sandbox table create NAME --namespace x`],
  'regionErrors.noRegion': 'See "region list".',
  'operations.noRegionOnStores': 'See "region list".',
  'operations.otherRole': 'See "status" for the nodes of each role.',
  'operations.addReplicaFirst': 'Add another one first, with --to.',
  'operations.noFreeStore': ['No other store is free. Add one with:', text.command`dingo-sandbox store add`],
  'operations.leaderNotConfirmed': 'Try again, or run "doctor" to find the cause.',
  'operations.dropTable': 'Drop the whole table with "table drop", or add --force.',
  'operations.dropWithSql': 'Drop the whole table with SQL, or add --force.',
  'operations.dropWithOwner': 'Drop the whole table with the program that created it, or add --force.',
  'operations.forceDrop': 'To drop the region with its data, add --force.',
  'operations.noJob': 'See "jobs".',
  'operations.jobEnded': 'See "jobs".',
  'operations.forceCancel': 'To cancel it anyway, add --force, and then run "doctor".',
  'operations.cleanUpOrForce': 'Add --clean-up to drop that region too, or --force to leave it.',
}

/** Returns an error's text with the advice of the command line, if there is any. */
function commandHintFor({ text: errorText, advice }: SandboxError): Sentences | undefined {
  const last = advice ?? errorText
  const hint = last !== undefined && isText(last) ? commandHints[last.id] : undefined
  return errorText === undefined || hint === undefined ? undefined : [errorText, hint]
}

function unreachedLeaderOf(thrown: unknown): string | undefined {
  if (!(thrown instanceof SandboxError)) return undefined
  const { leader } = thrown.details
  return typeof leader === 'string' ? leader : unreachedLeaderOf(thrown.cause)
}

function adviceForLeader(leader: string): TextValue {
  if (!canBeMapped(leader)) return ['That is not a valid address.', text('advice.configureNode')]
  return `If it is running, give the address at which it can be reached: --address ${shellQuote(`${leader}=HOST:PORT`)}`
}
