// A region of this program that has lost its majority is never repaired in place. Its rows are read from copies of the
// folders that are left, and go into a new table.

import type { ClusterClient } from '#database/client/cluster-client'
import { rowColumnsOf, typeText } from '#database/client/table-description'
import { ownNodeNames } from '#database/model/node-names'
import { DEFAULT_SCHEMA } from '#database/model/rows/table-description'
import { text } from '#locales/tools/text'
import { ignoreCallFailure } from '../coverage'
import type { ClusterFacts } from '../regions/region-facts'
import { listedTableIdOf } from '../regions/region-map'
import type { CatalogueTable } from '../tables/catalogue'
import type { RescueCommands } from './common/voters'
import type { ClusterOverview } from './overview'

const TIMEOUT_MS = 800

/**
 * Returns the commands that save the table of the first region without a leader, if the data of its majority is lost.
 * It returns undefined if the region has no table, or no node that answers has its rows on disk.
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function readRescueCommands(
  { inspection }: ClusterClient,
  { facts, maps }: ClusterFacts,
  { leaderless, stores, coordinators }: ClusterOverview,
  signal: AbortSignal | undefined,
): Promise<RescueCommands | undefined> {
  const { regionId, voters = [] } = leaderless ?? {}
  const hasLeft = (id: number) => stores.some(({ storeId, isLeaving }) => storeId === id && isLeaving)
  const lost = voters.filter(({ storeId, state }) => state === 'empty' || (state === 'silent' && hasLeft(storeId)))
  const region = facts.find(({ entry }) => entry.id === regionId)?.entry
  const table = region && maps.names.table(listedTableIdOf(region))
  const coordinator = coordinators.find(({ isLeader }) => isLeader)
  if (2 * lost.length < voters.length || region?.storeEngine === 'STORE_ENG_MEMORY') return undefined
  if (table === undefined || coordinator === undefined || region?.addedEngine !== undefined) return undefined
  // The other regions of the table can be on other stores, and their leaders have their newest rows.
  const neededIds = facts
    .filter(({ entry }) => listedTableIdOf(entry) === table.tableId)
    .flatMap(
      ({ leaderStoreId, storeIds }) =>
        leaderStoreId ?? storeIds.filter((id) => !lost.some((each) => each.storeId === id)),
    )
  const needsSuccessor = voters.every(({ state }) => state === 'empty')
  const survivors = stores.filter(({ storeId, answers }) => answers && (needsSuccessor || neededIds.includes(storeId)))
  if (!survivors.some(({ storeId }) => voters.some((voter) => voter.storeId === storeId))) return undefined

  const nodes = []
  for (const { nodeId, serverAddress } of [
    ...survivors.map((each) => ({ ...each, nodeId: each.storeId })),
    coordinator,
  ]) {
    const engine = await inspection
      .node(serverAddress)
      .engine({ signal, timeoutMs: TIMEOUT_MS })
      .catch(ignoreCallFailure)
    const folder = /^(.+)[/\\]data$/.exec(engine?.directory ?? '')?.[1]
    if (folder === undefined) return undefined
    const name = ownNodeNames.short(nodeId)
    nodes.push({ name, folder, copy: `${name}-for-${table.tableId}` })
  }
  const oldName =
    table.schema === DEFAULT_SCHEMA && !table.name.startsWith('-') ? table.name : `${table.schema}.${table.name}`
  const newName = `${oldName}_saved`
  const file = `rows-of-${table.tableId}.jsonl`
  const run = (...words: readonly string[]) => text.command`dingo-sandbox ${words}`
  return {
    table: oldName,
    needsSuccessor,
    copy: [
      ...nodes.map(({ name }) => run('fault', 'stop', name)),
      // With the dot, a second attempt replaces the files of the first. Otherwise they would stay, and be read.
      ...nodes.map(({ folder, copy }) => text.command`cp -R ${`${folder}/.`} ${copy}`),
      ...nodes.toReversed().map(({ name }) => run('fault', 'start', name)),
    ],
    export: [run('table', 'export', oldName, ...nodes.flatMap(({ copy }) => ['--folder', copy]), '--output', file)],
    import: [run('table', 'create', newName, ...creationOptionsOf(table)), run('table', 'import', newName, file)],
    drop: [run('table', 'drop', oldName, '--force')],
  }
}

/** Returns the options of `table create` for the same rows. A file has neither the key nor the exact types. */
function creationOptionsOf({ definition, rows, vectors, partitions }: CatalogueTable): readonly string[] {
  if (vectors !== undefined) return ['--vector', String(vectors.index.dimension), '--distance', vectors.index.metric]
  const columns = rows === undefined ? [] : rowColumnsOf(definition)
  const key = columns
    .filter(({ keyPosition }) => keyPosition !== undefined)
    .sort((left, right) => (left.keyPosition ?? 0) - (right.keyPosition ?? 0))
  const namespace = String.fromCharCode(partitions[0]?.range.start[0] ?? 0)
  return [
    ...columns.flatMap((column) => ['--column', `${column.name}:${typeText(column)}`]),
    ...(key.length > 0 ? ['--key', key.map(({ name }) => name).join()] : []),
    ...(['w', 'x'].includes(namespace) ? ['--namespace', namespace] : []),
  ]
}
