import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import type { ClusterClient } from '#database/client/cluster-client'
import { layoutOf } from '#database/client/table-description'
import type { Job } from '#database/model/job'
import { isRegionReady, type MappedRegion } from '#database/model/mapped-region'
import { NodeNames } from '#database/model/node-names'
import { storeIdsOf, type RegionEntry } from '#database/model/region'
import { roleOfReplicas, roleOfStore, storeRoleNouns } from '#database/model/store'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { english, text } from '#locales/app/text'
import type { TextValue } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import { changeReplicas } from '#tools/inspection/changes/change-replicas'
import { checkChange, requireEqualReplicas } from '#tools/inspection/changes/check-change'
import {
  findMiddleKey,
  neighboursOf,
  regionChangeOf,
  type RegionChangeStep,
  type RegionJob,
} from '#tools/inspection/changes/region-change'
import { requestSplit } from '#tools/inspection/changes/request-split'
import { transferLeader } from '#tools/inspection/changes/transfer-leader'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { readStores } from '#tools/inspection/health/read-stores'
import { keyViewOf } from '#tools/inspection/keys/key-view'
import { typedBoundary } from '#tools/inspection/keys/typed-key'
import { readJob } from '#tools/inspection/regions/read-job'
import { missingStores } from '#tools/inspection/regions/region-jobs'
import { lacksKeys, readRegionMap } from '#tools/inspection/regions/region-map'
import { bytesJson } from '#tools/inspection/row-files/common/cell-json'
import { parseStore } from '../cluster/store-commands'
import { exitStatus, printResult, type Command, type CommandContext } from '../command'
import { withClient } from '../connection'
import { readTimeoutMs, usageError, writingOptions, type Option, type ParsedOptions } from '../options'
import { hexOption, keyOptions, resolveKeyCodec } from '../rows/byte-arguments'
import { readKeyArguments, hasRawKey } from '../rows/row-arguments'
import { readVectorId } from '../rows/vector-rows'
import { findTableToChange, findSelectedVectorTable } from '../tables/find-table'
import { expectChangeableRegions, findRegion, forceChangeOption, parseRegionId } from './region-commands'

const MISSING_STORE_INTERVAL_MS = 3_000

const forceOption: Option = {
  ...forceChangeOption,
  help: `${forceChangeOption.help}, or if DingoDB's replicas cannot be counted first`,
}

const noWaitOption: Option = {
  name: 'no-wait',
  help: 'do not wait until the stores have made the change; "jobs" shows its progress',
}

const splitCommand: Command = {
  details: `KEY becomes the first key of the second part, which keeps the region's id. The first part gets a new id.
Clients keep working. With --table, KEY is a key of that table, as for "get"; in a vector table, an id.
A region with vectors or documents can only be split at an id, even with --force.`,
  options: [
    { name: 'middle', placeholder: 'REGION', help: 'split this region so that each part has about half of the keys' },
    ...keyOptions,
    hexOption,
    forceOption,
    noWaitOption,
    ...writingOptions,
  ],
  async run(options, context) {
    options.refuseTogether('middle', ['table', 'schema', 'hex'])
    const middleOption = options.text('middle')
    const regionId = middleOption === undefined ? undefined : parseRegionId(middleOption)
    if (regionId !== undefined && options.positionals.length > 0) throw usageError(text('commandErrors.keyOrMiddle'))
    const keysOf = regionId === undefined ? await readKeyArguments(options, context) : undefined
    return withClient(context, options, 'writes', async (client, { reader }) => {
      const { signal } = context
      const names = await reader.catalogue()
      const vectorTable = await findSelectedVectorTable(reader, options, signal)
      let key: Uint8Array
      if (regionId !== undefined) {
        key = await findMiddleKey(client, names, (await findRegion(client, regionId, signal)).entry, { signal })
      } else if (vectorTable !== undefined) {
        key = client.vectors.key(vectorTable, readVectorId(options))
      } else {
        const codec = await resolveKeyCodec(reader, options, signal, findTableToChange)
        const [word = '', ...moreWords] = options.positionals
        const { table } = codec
        // Only the whole key of a row selects a hash partition.
        const isBoundary =
          table?.rows !== undefined &&
          layoutOf(table.definition).strategy !== 'hash' &&
          moreWords.length === 0 &&
          !hasRawKey(options)
        const [userKey = new Uint8Array()] = isBoundary ? [typedBoundary(table, word)] : (keysOf?.(codec) ?? [])
        key = codec.encode(userKey)
      }
      const progress = followChange(client, options, context)
      const newRegionId = await requestSplit(reader, key, progress.options).catch((thrown: unknown) => {
        const [word = ''] = options.positionals
        if (!SandboxError.is(thrown, 'CLIENT_NO_REGION') || options.text('table') !== undefined || !/^\d+$/.test(word))
          throw thrown
        throw usageError(
          text('commandErrors.noRegionToSplit', { word }),
          text('commandErrors.noRegionToSplitAdvice', { word }),
        )
      })
      const summary = `${chooseTense(options, 'Split', 'Splitting')} the region at ${keyViewOf(key, names).text}. Region ${newRegionId} gets the keys before it.`
      return progress.checkAndPrint({ key: bytesJson(key), newRegionId }, summary)
    })
  },
}

const mergeCommand: Command = {
  details: `Without TARGET, this is the neighbour with the next greater keys, or else the one before. REGION then no longer exists.
Both must belong to the same partition and have their replicas on the same stores. Clients wait for a moment.`,
  options: [forceOption, noWaitOption, ...writingOptions],
  async run(options, context) {
    const [source = '', target] =
      options.positionals.length > 1
        ? options.expectPositionals('REGION', 'TARGET')
        : options.expectPositionals('REGION')
    const sourceId = parseRegionId(source)
    const given = target === undefined ? undefined : parseRegionId(target)
    return withClient(context, options, 'writes', async (client, { reader }) => {
      if (given !== undefined) await Promise.all([sourceId, given].map((id) => findRegion(client, id, context.signal)))
      const targetId = given ?? (await findMergeTarget(client, sourceId, context.signal))
      await expectChangeableRegions(reader, [sourceId, targetId], options, context.signal)
      const progress = followChange(client, options, context)
      await requireEqualReplicas(client, [sourceId, targetId], progress.options)
      await client.regions.merge(sourceId, targetId, progress.options)
      const text = `${chooseTense(options, 'Merged', 'Merging')} region ${sourceId} into region ${targetId}.`
      return progress.checkAndPrint({ sourceId, targetId }, text)
    })
  },
}

const moveCommand: Command = {
  details: `With --from and --to, the replica moves. With --to alone, the region gets one more; with --from alone, one fewer.
STORE is a name or an id, such as S4, store-4 or 20004. Clients keep working.
In DingoDB, the command counts the rows of the replicas, and removes one only if the others have as many. It removes a new replica
again if that lacks rows, so it waits for the copy even with --no-wait.`,
  options: [
    { name: 'from', placeholder: 'STORE', help: 'remove the replica on this store' },
    { name: 'to', placeholder: 'STORE', help: 'add a replica on this store' },
    forceOption,
    noWaitOption,
    ...writingOptions,
  ],
  async run(options, context) {
    const [regionText = ''] = options.expectPositionals('REGION')
    const regionId = parseRegionId(regionText)
    const fromText = options.text('from')
    const toText = options.text('to')
    if (fromText === undefined && toText === undefined) throw usageError(text('commandErrors.fromOrTo'))
    const [from, to] = [fromText, toText].map((text) => (text === undefined ? undefined : parseStore(text)))
    return withClient(context, options, 'writes', async (client, { reader }) => {
      const { entry: region } = await findRegion(client, regionId, context.signal)
      const currentStoreIds = storeIdsOf(region)
      const nodes = await client.inspection.nodeNames({ signal: context.signal })
      await checkMove(client, region, { from, to }, nodes, context.signal)
      const storeIds = [...currentStoreIds.filter((storeId) => storeId !== from), ...(to === undefined ? [] : [to])]
      await expectChangeableRegions(reader, [regionId], options, context.signal)
      const progress = followChange(client, options, context, nodes)
      await changeReplicas(client, regionId, storeIds, progress.options)
      const verb = options.flag('no-wait') ? 'will have' : 'has'
      const text = `Region ${regionId} ${verb} ${pluralize(storeIds.length, 'replica')}, on ${nodes.list(storeIds)}.`
      return progress.checkAndPrint({ regionId, storeIds }, text)
    })
  },
}

const transferCommand: Command = {
  details: `STORE is a name or an id, such as S2, store-2 or 20002.
Without --force, DingoDB refuses until the region has had no request for 6 seconds.
In DingoDB, the command first counts the rows of the replicas, and refuses one that is found to lack some, even with --force.`,
  options: [
    {
      name: 'force',
      help: 'transfer even if the region is in use (requests in flight may fail), has rows that cannot be checked, or belongs to a table that this program cannot list',
    },
    ...writingOptions,
  ],
  async run(options, context) {
    const [regionText = '', store = ''] = options.expectPositionals('REGION', 'STORE')
    const regionId = parseRegionId(regionText)
    const leaderStoreId = parseStore(store)
    return withClient(context, options, 'writes', async (client, { reader }) => {
      const { entry, status } = await findRegion(client, regionId, context.signal)
      const nodes = await client.inspection.nodeNames({ signal: context.signal })
      const storeName = nodes.phrase(leaderStoreId)
      if (!storeIdsOf(entry).includes(leaderStoreId)) {
        const replicasHint = text('commandErrors.replicasOfRegion', {
          region: regionText,
          stores: nodes.list(storeIdsOf(entry)),
        })
        const isKnown = (await storesForRegion(client, entry, leaderStoreId, context.signal)).includes(leaderStoreId)
        if (!isKnown) throw usageError(text('commandErrors.noNamedStore', { store: storeName }), replicasHint)
        throw usageError(
          text('commandErrors.noReplicaToLead', { store: capitalize(storeName), region: regionText }),
          text('commandErrors.noReplicaToLeadAdvice', { replicasHint }),
        )
      }
      const rowCheck = rowCheckOf(options, context)
      // The transfer runs as a job, so that it appears in the region's history.
      if (status.lastLeaderId !== leaderStoreId) {
        await expectChangeableRegions(reader, [regionId], options, context.signal)
        await transferLeader(client, regionId, leaderStoreId, rowCheck.options)
      } else if (!(await isLeaderConfirmed(client, reader, { entry, status }, context.signal))) {
        throw dingoError(
          Errno.ERAFT_TRANSFER_LEADER,
          text('commandErrors.leaderNotConfirmed', { store: storeName, region: regionText }),
          { details: { regionId, storeId: leaderStoreId } },
        )
      }
      const summary = `${capitalize(storeName)} leads region ${regionText}.`
      return printResult(context, options, { regionId, leaderStoreId, ...rowCheck.json() }, () => summary)
    })
  },
}

/** Whether the stores confirm a region's leader. The coordinators keep naming a dead leader until a new one reports. */
async function isLeaderConfirmed(
  client: ClusterClient,
  reader: ClusterReader,
  region: MappedRegion,
  signal: AbortSignal,
) {
  // The stores are not asked about a region that is still NEW.
  if (!isRegionReady(region)) return false
  const stores = await readStores(client, reader.nowMs, { signal })
  const { elected, leaderless, unconfirmed } = await reader.askLeaders(client, stores, [region])
  return ![elected, leaderless, unconfirmed].some((regions) => regions.has(region.entry.id))
}

/** The commands `region split`, `region merge`, `region move` and `region transfer`. */
export const regionChangeCommands = {
  split: splitCommand,
  merge: mergeCommand,
  move: moveCommand,
  transfer: transferCommand,
}

const outcomeJson = (options: ParsedOptions) => ({ done: !options.flag('no-wait') })

const chooseTense = (options: ParsedOptions, pastTense: string, presentTense: string): string =>
  options.flag('no-wait') ? presentTense : pastTense

/** Returns the options of the check before a change. Each warning is printed once, or kept for the result in JSON. */
function rowCheckOf(options: ParsedOptions, { output, signal }: CommandContext) {
  const warnings = new Set<string>()
  const warn = (sentences: TextValue): void => {
    const warning = english(sentences)
    if (!warnings.has(warning) && !options.flag('json')) output.note(warning)
    warnings.add(warning)
  }
  const json = () => (warnings.size === 0 ? {} : { warning: [...warnings].join(' ') })
  return { options: { force: options.flag('force'), signal, onUnchecked: warn }, warn, json }
}

/**
 * Returns the client's options for a region change, with callbacks that print each step when it begins, and a function
 * that prints the result. Only the steps of a move need `nodes`, to name stores.
 */
function followChange(
  client: ClusterClient,
  options: ParsedOptions,
  context: CommandContext,
  nodes = new NodeNames(false),
) {
  const { output, signal } = context
  const rowCheck = rowCheckOf(options, context)
  let printedStepCount = 0
  let lastJob: Job | undefined
  const wait = !options.flag('no-wait')
  const noteMissingStores = missingStoreNotes(client, context)
  const onChange = ({ jobId, steps, error, isFinished, warnings }: RegionJob): void => {
    if (warnings !== undefined) rowCheck.warn(nodes.inText(english(warnings)))
    const startedSteps = steps.filter(({ state }) => state !== 'waiting')
    if (wait && !options.flag('json')) {
      for (const [index, step] of startedSteps.entries()) {
        if (index >= printedStepCount) output.note(`${index + 1} of ${steps.length}: ${stepText(step, nodes)}`)
      }
      // The note is only a help, so its failure must not end the change.
      if (!isFinished) noteMissingStores(jobId).catch(() => undefined)
    }
    printedStepCount = Math.max(printedStepCount, startedSteps.length)
    if (!isFinished)
      output.progress(error === undefined ? 'Waiting for the stores' : `Trying again: ${nodes.inText(english(error))}`)
  }
  const timeoutMs = readTimeoutMs(options)
  const onProgress = (job: Job): void => {
    lastJob = job
    onChange(regionChangeOf(job))
  }
  const checkAndPrint = async (json: object, text: string): Promise<number> => {
    const check = lastJob && (await checkChange(client, lastJob, { signal }))
    if (check !== undefined && check.warnings.length > 0) rowCheck.warn(check.warnings)
    await printResult(context, options, { ...json, ...outcomeJson(options), ...rowCheck.json() }, () => text)
    return check?.lacksRows === true ? exitStatus.findings : exitStatus.ok
  }
  return { options: { ...rowCheck.options, wait, onChange, onProgress, timeoutMs }, checkAndPrint }
}

/** Returns a function that looks for stopped stores that block a job, at most every few seconds, and names each once. */
function missingStoreNotes(client: ClusterClient, { output, signal }: CommandContext) {
  const { clock } = client
  const namedStoreIds = new Set<number>()
  let checkedAtMs = clock.monotonicMs()
  return async (jobId: number): Promise<void> => {
    if (clock.monotonicMs() - checkedAtMs < MISSING_STORE_INTERVAL_MS) return
    checkedAtMs = clock.monotonicMs()
    const nodes = await client.inspection.nodeNames({ signal })
    const stores = await readStores(client, clock.wallTimeMs(), { signal })
    const job = await readJob(client, jobId)
    const { steps } = regionChangeOf(job)
    // The command does not wait for a dead store to delete its replica.
    if (steps.some(({ kind, state }) => kind === 'delete' && state === 'running')) return
    // A change of members needs the new replica, but only a majority of the others.
    const changesMembers = steps.some(({ kind, state }) => kind === 'members' && state === 'running')
    const newStoreIds = steps.find(({ kind }) => kind === 'create')?.storeIds ?? []
    for (const storeId of missingStores(job, stores)) {
      if (namedStoreIds.has(storeId) || (changesMembers && !newStoreIds.includes(storeId))) continue
      namedStoreIds.add(storeId)
      output.note(
        `Job ${jobId} waits for ${nodes.phrase(storeId)}, which is down. Start it, or stop waiting with Ctrl+C.`,
      )
    }
  }
}

function stepText({ kind, regionId, otherRegionId, storeIds }: RegionChangeStep, nodes: NodeNames): string {
  const region = `region ${regionId}`
  const otherRegion = `region ${otherRegionId}`
  switch (kind) {
    case 'split':
      return `split ${region}, and choose a leader for ${otherRegion}`
    case 'freeze':
      return `stop requests to ${region} on all its stores`
    case 'unfreeze':
      return `undo: let ${region} accept requests again`
    case 'merge':
      return `give the keys to ${otherRegion}`
    case 'create':
      return `create an empty replica on ${nodes.list(storeIds)}`
    case 'members':
      return `copy missing data, then change the members of the Raft group to ${nodes.list(storeIds)}`
    case 'check':
      return `check that the replica on ${nodes.list(storeIds)} has as many rows as the others`
    case 'delete':
      return `delete the replica on ${nodes.list(storeIds)}`
  }
}

const capitalize = (name: string): string => name.charAt(0).toUpperCase() + name.slice(1)

/**
 * Returns the ids of the nodes whose role lets them host the region.
 * @throws SandboxError INVALID_ARGUMENT if the wanted node has another role.
 */
async function storesForRegion(
  client: ClusterClient,
  region: RegionEntry,
  wantedId: number,
  signal: AbortSignal,
): Promise<readonly number[]> {
  const nodes = await client.inspection.stores({ signal })
  const role = roleOfReplicas(region, nodes)
  const ids = nodes.filter((node) => roleOfStore(node) === role).map(({ id }) => id)
  const wantedNode = nodes.find(({ id }) => id === wantedId)
  if (wantedNode === undefined || ids.includes(wantedId)) return ids
  const actualRole = roleOfStore(wantedNode)
  const actualName = `${actualRole === 'index' ? 'an' : 'a'} ${storeRoleNouns[actualRole]}`
  throw usageError(
    text('commandErrors.wrongNodeRole', { wantedId, actualName, regionId: region.id, role: storeRoleNouns[role] }),
    text('commandErrors.wrongNodeRoleAdvice'),
  )
}

async function findMergeTarget(client: ClusterClient, regionId: number, signal: AbortSignal): Promise<number> {
  const [region, regions] = await Promise.all([findRegion(client, regionId, signal), readRegionMap(client, { signal })])
  const { left, right } = neighboursOf(
    region.entry,
    regions.filter(({ entry }) => !lacksKeys(entry)),
  )
  const neighbour = right ?? left
  if (neighbour !== undefined) return neighbour
  throw usageError(text('commandErrors.noNeighbour', { regionId }), text('commandErrors.noNeighbourAdvice'))
}

/**
 * Checks that `from` has a replica, that `to` can take one, and that the region keeps at least one.
 * @throws SandboxError INVALID_ARGUMENT
 */
async function checkMove(
  client: ClusterClient,
  region: RegionEntry,
  { from, to }: { readonly from: number | undefined; readonly to: number | undefined },
  nodes: NodeNames,
  signal: AbortSignal,
): Promise<void> {
  const present = storeIdsOf(region)
  const regionName = `region ${region.id}`
  if (from !== undefined && !present.includes(from)) {
    throw usageError(
      text('commandErrors.noReplicaToMove', { store: capitalize(nodes.phrase(from)), region: regionName }),
      text('commandErrors.noReplicaToMoveAdvice', { stores: nodes.list(present) }),
    )
  }
  if (to === undefined) {
    if (present.length > 1) return
    throw usageError(
      text('commandErrors.onlyReplica', { stores: capitalize(nodes.list(present)), region: regionName }),
      text('commandErrors.onlyReplicaAdvice'),
    )
  }
  const free = (await storesForRegion(client, region, to, signal)).filter((storeId) => !present.includes(storeId))
  if (free.includes(to)) return
  const reason = present.includes(to)
    ? text('commandErrors.hasReplica', { store: capitalize(nodes.phrase(to)), region: regionName })
    : text('commandErrors.noNamedStore', { store: nodes.phrase(to) })
  throw usageError(
    reason,
    free.length === 0
      ? text('commandErrors.noFreeStore')
      : text('commandErrors.freeStores', { stores: capitalize(nodes.list(free)), count: free.length }),
  )
}
