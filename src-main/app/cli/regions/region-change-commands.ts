import type { OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { noBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import type { ClusterClient } from '#database/client/cluster-client'
import { keyOfVector } from '#database/client/vectors/vector-table'
import { NodeNames } from '#database/model/node-names'
import { render, type Sentences } from '#locales/text'
import { regionChangeOf, type RegionChangeStep, type RegionJob } from '#tools/inspection/changes/region-change'
import { keyViewOf } from '#tools/inspection/keys/key-view'
import { readStores } from '#tools/inspection/nodes/read-stores'
import { readJob } from '#tools/inspection/regions/read-job'
import { missingStores } from '#tools/inspection/regions/region-jobs'
import {
  planSplit,
  splitKeyOf,
  planMerge,
  planMove,
  planTransfer,
  type JobOutcome,
} from '#tools/operations/change-region'
import { findTableToChange } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { bytesJson } from '#tools/row-files/common/cell-json'
import { parseStore } from '../cluster/store-commands'
import { defineCommand, exitStatus, printResult, type CommandContext } from '../command'
import { withClient } from '../connection'
import { writingOptions, type jsonOption } from '../options'
import {
  findSelectedVectorTable,
  hexOption,
  keyOptions,
  resolveKeyCodec,
  type KeyOptions,
  type UserKeyCodec,
} from '../rows/byte-arguments'
import { readKeyArguments, hasRawKey } from '../rows/row-arguments'
import { readVectorId } from '../rows/vector-rows'
import { forceChangeOption, parseRegionId } from './region-commands'

const MISSING_STORE_INTERVAL_MS = 3_000

const forceOption = {
  force: {
    help: `${forceChangeOption.force.help}, or if DingoDB's replicas cannot be counted first`,
  },
} as const satisfies OptionTable

const noWaitOption = {
  'no-wait': { help: 'do not wait until the stores have made the change; "jobs" shows its progress' },
} as const satisfies OptionTable

const splitCommand = defineCommand({
  details: `KEY becomes the first key of the second part, which keeps the region's id. The first part gets a new id.
Clients keep working. With --table, KEY is a key of that table, as for "get"; in a vector table, an id.
A region with vectors or documents can only be split at an id, even with --force.`,
  options: {
    middle: { placeholder: 'REGION', help: 'split this region so that each part has about half of the keys' },
    ...keyOptions,
    ...hexOption,
    ...forceOption,
    ...noWaitOption,
    ...writingOptions,
  },
  async run(options, context) {
    options.refuseTogether('middle', ['table', 'schema', 'hex'])
    const middleOption = options.middle
    const regionId = middleOption === undefined ? undefined : parseRegionId(middleOption)
    if (regionId !== undefined && options.positionals.length > 0)
      throw usageError('Give either KEY or --middle, not both.')
    const keysOf = regionId === undefined ? await readKeyArguments(options, context) : undefined
    return withClient(context, options, 'writes', async (client, { cluster }) => {
      const place = keysOf === undefined ? { regionId: regionId ?? 0 } : await readSplitKey(cluster, keysOf, options)
      const progress = followChange(client, options, context)
      const plan = await planSplit(cluster, place, progress.options).catch((thrown: unknown) => {
        const [word = ''] = options.positionals
        if (!SandboxError.is(thrown, 'CLIENT_NO_REGION') || options.table !== undefined || !/^\d+$/.test(word))
          throw thrown
        throw usageError(`No region contains the key ${word}.`, `To split region ${word}, write --middle ${word}.`)
      })
      const keyText = keyViewOf(plan.key, await cluster.catalogue()).text
      const { newRegionId, ...outcome } = await plan.run(progress.options)
      const summary = `${chooseTense(options, 'Split', 'Splitting')} the region at ${keyText}. Region ${newRegionId} gets the keys before it.`
      return progress.print(outcome, { key: bytesJson(plan.key), newRegionId }, summary)
    })
  },
})

async function readSplitKey(
  cluster: OperatedCluster,
  keysOf: (codec: UserKeyCodec) => readonly Uint8Array[],
  options: KeyOptions,
): Promise<Uint8Array> {
  const vectorTable = await findSelectedVectorTable(cluster, options)
  if (vectorTable !== undefined) return keyOfVector(vectorTable, readVectorId(options))
  const codec = await resolveKeyCodec(cluster, options, findTableToChange)
  const [word = '', ...moreWords] = options.positionals
  if (codec.table?.rows !== undefined && moreWords.length === 0 && !hasRawKey(options))
    return splitKeyOf(cluster.client, codec.table, word)
  return codec.encode(keysOf(codec)[0] ?? noBytes)
}

const mergeCommand = defineCommand({
  details: `Without TARGET, this is the neighbour with the next greater keys, or else the one before. REGION then no longer exists.
Both must belong to the same partition and have their replicas on the same stores. Clients wait for a moment.`,
  options: { ...forceOption, ...noWaitOption, ...writingOptions },
  async run(options, context) {
    const [source = '', target] =
      options.positionals.length > 1
        ? options.expectPositionals('REGION', 'TARGET')
        : options.expectPositionals('REGION')
    const sourceId = parseRegionId(source)
    const given = target === undefined ? undefined : parseRegionId(target)
    return withClient(context, options, 'writes', async (client, { cluster }) => {
      const progress = followChange(client, options, context)
      const plan = await planMerge(cluster, { regionId: sourceId, targetId: given }, progress.options)
      const { targetId } = plan
      const summary = `${chooseTense(options, 'Merged', 'Merging')} region ${sourceId} into region ${targetId}.`
      return progress.print(await plan.run(progress.options), { sourceId, targetId }, summary)
    })
  },
})

const moveCommand = defineCommand({
  details: `With --from and --to, the replica moves. With --to alone, the region gets one more; with --from alone, one fewer.
STORE is a name or an id, such as S4, store-4 or 20004. Clients keep working.
In DingoDB, the command counts the rows of the replicas, and removes one only if the others have as many. It removes a new replica
again if that lacks rows, so it waits for the copy even with --no-wait.`,
  options: {
    from: { placeholder: 'STORE', help: 'remove the replica on this store' },
    to: { placeholder: 'STORE', help: 'add a replica on this store' },
    ...forceOption,
    ...noWaitOption,
    ...writingOptions,
  },
  async run(options, context) {
    const [regionText = ''] = options.expectPositionals('REGION')
    const regionId = parseRegionId(regionText)
    const fromText = options.from
    const toText = options.to
    if (fromText === undefined && toText === undefined) throw usageError('Give --from, --to or both.')
    const [from, to] = [fromText, toText].map((text) => (text === undefined ? undefined : parseStore(text)))
    return withClient(context, options, 'writes', async (client, { cluster }) => {
      const nodes = await client.inspection.nodeNames({ signal: context.signal })
      const progress = followChange(client, options, context, nodes)
      const plan = await planMove(cluster, { regionId, from, to }, progress.options)
      const { storeIds } = plan
      const verb = options['no-wait'] ? 'will have' : 'has'
      const summary = `Region ${regionId} ${verb} ${pluralize(storeIds.length, 'replica')}, on ${nodes.list(storeIds)}.`
      return progress.print(await plan.run(progress.options), { regionId, storeIds }, summary)
    })
  },
})

const transferCommand = defineCommand({
  details: `STORE is a name or an id, such as S2, store-2 or 20002.
Without --force, DingoDB refuses until the region has had no request for 6 seconds.
In DingoDB, the command first counts the rows of the replicas, and refuses one that is found to lack some, even with --force.`,
  options: {
    force: {
      help: 'transfer even if the region is in use (requests in flight may fail), has rows that cannot be checked, or belongs to a table that this program cannot list',
    },
    ...writingOptions,
  },
  async run(options, context) {
    const [regionText = '', store = ''] = options.expectPositionals('REGION', 'STORE')
    const regionId = parseRegionId(regionText)
    const leaderStoreId = parseStore(store)
    return withClient(context, options, 'writes', async (client, { cluster }) => {
      const nodes = await client.inspection.nodeNames({ signal: context.signal })
      const warnings = collectWarnings(options, context, nodes)
      await (await planTransfer(cluster, { regionId, storeId: leaderStoreId }, warnings.options)).run()
      const summary = `${nodes.subject(leaderStoreId)} leads region ${regionText}.`
      return printResult(context, options, { regionId, leaderStoreId, ...warnings.json() }, () => summary)
    })
  },
})

/** The commands `region split`, `region merge`, `region move` and `region transfer`. */
export const regionChangeCommands = {
  split: splitCommand,
  merge: mergeCommand,
  move: moveCommand,
  transfer: transferCommand,
}

const chooseTense = (
  options: Options<typeof forceOption & typeof noWaitOption & typeof writingOptions>,
  pastTense: string,
  presentTense: string,
): string => (options['no-wait'] ? presentTense : pastTense)

/** Returns the options of a change. Each of its warnings is printed once, or kept for the result in JSON. */
function collectWarnings(
  options: Options<typeof forceOption & typeof jsonOption>,
  { output, signal, program }: CommandContext,
  nodes: NodeNames,
) {
  const warnings = new Set<string>()
  const onWarning = (sentences: Sentences): void => {
    const warning = render(sentences, { nodes, program })
    if (!warnings.has(warning) && !options.json) output.note(warning)
    warnings.add(warning)
  }
  const json = () => (warnings.size === 0 ? {} : { warning: [...warnings].join(' ') })
  return { options: { force: options.force, signal, onWarning }, json }
}

/**
 * Returns the options for a region change, with callbacks that print each step when it begins, and a function
 * that prints the result. Only the steps of a move need `nodes`, to name stores.
 */
function followChange(
  client: ClusterClient,
  options: Options<typeof forceOption & typeof noWaitOption & typeof writingOptions>,
  context: CommandContext,
  nodes = new NodeNames(false),
) {
  const { output } = context
  const warnings = collectWarnings(options, context, nodes)
  let printedStepCount = 0
  const wait = !options['no-wait']
  const noteMissingStores = missingStoreNotes(client, context)
  const onChange = ({ jobId, steps, error, isFinished }: RegionJob): void => {
    const startedSteps = steps.filter(({ state }) => state !== 'waiting')
    if (wait && !options.json) {
      for (const [index, step] of startedSteps.entries()) {
        if (index >= printedStepCount) output.note(`${index + 1} of ${steps.length}: ${stepText(step, nodes)}`)
      }
      // The note is only a help, so its failure must not end the change.
      if (!isFinished) noteMissingStores(jobId).catch(() => undefined)
    }
    printedStepCount = Math.max(printedStepCount, startedSteps.length)
    if (!isFinished)
      output.progress(error === undefined ? 'Waiting for the stores' : `Trying again: ${nodes.english(error)}`)
  }
  const print = async ({ lacksRows }: JobOutcome, json: object, summary: string): Promise<number> => {
    await printResult(context, options, { ...json, done: wait, ...warnings.json() }, () => summary)
    return lacksRows ? exitStatus.findings : exitStatus.ok
  }
  return { options: { ...warnings.options, wait, onChange, timeoutMs: options.timeout }, print }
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
