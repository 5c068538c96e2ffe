import { SandboxError } from '#base/errors/sandbox-error'
import { formatCount } from '#base/strings/number-format'
import { printableLine } from '#base/strings/visible-text'
import { formatLocation } from '#database/client/regions/region-route'
import { formatEpoch } from '#database/model/epoch'
import { formatWallTime } from '#database/model/keys/timestamp'
import type { Store } from '#database/model/store'
import { english, text } from '#locales/app/text'
import {
  describeCommands,
  describeRecords,
  describeUnlisted,
  serverFields,
  type StoreServer,
} from '#tools/inspection/stores/common/store-views'
import { readStoreCommands, type StoreCommands } from '#tools/inspection/stores/store-commands'
import { readStoreRecords, type StoreRecord, type StoreRecords } from '#tools/inspection/stores/store-records'
import { readStoreServer } from '#tools/inspection/stores/store-server'
import { storeSource, type StoreSource } from '#tools/inspection/stores/store-source'
import { defineCommand, printResult } from '../command'
import { withClient } from '../connection'
import { clusterOptions } from '../options'
import { epochJson, rangeJson, rangeTexts, textTable } from '../output/format'
import { parseStore } from './store-commands'

const NEWEST_COMMANDS = 20

/** The command `store show`, which prints the tabs Server, Regions and Commands of the Stores screen. */
export const storeShowCommand = defineCommand({
  details: `STORE is a name, an id or an address, such as S1, 20001 or 10.0.0.7:20001. It can also be an index node or a document node.
It asks the store itself, so it also prints tombstones, and records that the coordinators lack. Each split and merge has its timeline.
FIRST and LAST are the indexes of the oldest and the newest entry in a replica's Raft log, and APPLIED is that of the last applied one.
Earlier states are listed newest first. The status "from the log" means that the store got no command, but applied its leader's log entry.`,
  options: { all: { help: `print all commands, not only the newest ${NEWEST_COMMANDS}` }, ...clusterOptions },
  async run(options, context) {
    const [storeName = ''] = options.expectPositionals('STORE')
    const storeId = storeName.includes(':') ? undefined : parseStore(storeName)
    return withClient(context, options, 'reads', async (_client, { reader }) => {
      const callOptions = { signal: context.signal, timeoutMs: options.timeout }
      const maps = await reader.maps()
      const source = storeSource(reader, { maps }, storeId ?? storeIdAt(storeName, maps.stores), callOptions)
      const server = await readStoreServer(source)
      if (server.error !== undefined) {
        // The addresses and the last heartbeat help most when the store is silent.
        if (!options.json) await context.output.write(`${serverText(server, source, context.terminalColumns())}\n`)
        throw SandboxError.deserialize(server.error)
      }
      const records = await readStoreRecords(source, { offset: 0, limit: Infinity })
      const commands = await readStoreCommands(source, { limit: options.all ? Infinity : NEWEST_COMMANDS })
      const json = { ...serverJson(server), regions: records.records.map(recordJson), ...commandsJson(commands) }
      return printResult(context, options, json, (width) =>
        [
          serverText(server, source, width),
          recordsText(records, source, width),
          commandsText(commands, source, width),
          ...timelineTexts(commands, width),
        ].join('\n\n'),
      )
    })
  },
})

function storeIdAt(address: string, stores: readonly Store[]): number {
  const store = stores.find(({ serverLocation }) => formatLocation(serverLocation) === address)
  if (store !== undefined) return store.id
  throw new SandboxError(
    'CLIENT_NOT_FOUND',
    `No known store announces the address ${printableLine(address)}. See "status" for the stores.`,
  )
}

const nameOf = ({ reader, store }: StoreSource): string => reader.nodeNames.subject(store.id)

function serverText(server: StoreServer, source: StoreSource, width: number | undefined): string {
  const formatAge = (ageMs: number) =>
    `${formatCount(Math.round(ageMs / 1000), 'en')} s ${!source.reader.capabilities.live ? 'before saving' : 'ago'}`
  const rows = serverFields(server, 'en', formatAge).map(({ label, value }) => [english(label), english(value)])
  return textTable([nameOf(source), ''], rows, width)
}

function recordsText(view: StoreRecords, source: StoreSource, width: number | undefined): string {
  const summary = english(describeRecords(view, nameOf(source), 'en'))
  if (view.recordCount === 0) return summary
  const headings = [
    'REGION',
    'START',
    'END',
    'STATE',
    'EPOCH',
    'ROLE',
    'APPLIED',
    'FIRST',
    'LAST',
    'COORDINATORS',
    'EARLIER STATES',
  ]
  const rows = view.records.map((record) => [
    String(record.regionId),
    ...(record.range ? rangeTexts(record.range, source.maps.names) : [english(text('storeView.noKeys')), '']),
    record.state,
    formatEpoch(record.epoch),
    english(text(`storeView.role.${record.role}`)),
    ...[record.appliedIndex, record.firstIndex, record.lastIndex].map((index) => String(index ?? '-')),
    english(text(`storeView.listing.${record.listing}`)),
    record.earlierStates.toReversed().join(' <- '),
  ])
  return `${summary} ${english(describeUnlisted(view, 'en'))}\n${textTable(headings, rows, width)}`
}

function commandsText({ count, commands }: StoreCommands, source: StoreSource, width: number | undefined): string {
  const summary = english(describeCommands(count, nameOf(source), 'en'))
  if (count === 0) return summary
  const rest =
    count > commands.length
      ? ` ${english(text('storeView.newest', { number: commands.length }))} Add --all for the rest.`
      : ''
  const rows = commands.map(({ jobId, regionId, description, status, error, createdAtMs }) => [
    String(jobId || '-'),
    createdAtMs === undefined ? '-' : formatWallTime(createdAtMs),
    String(regionId),
    english(description),
    english(text(`storeView.status.${status}`)) + (error === undefined ? '' : `: ${error}`),
  ])
  return `${summary}${rest}\n${textTable(['JOB', 'CREATED (UTC)', 'REGION', 'COMMAND', 'STATUS'], rows, width)}`
}

function timelineTexts({ commands, timelines }: StoreCommands, width: number | undefined): readonly string[] {
  const jobIds = new Set(commands.filter(({ changesRange }) => changesRange).map(({ jobId }) => jobId))
  return [...timelines].flatMap(([jobId, events]) => {
    if (!jobIds.has(jobId) || events[0] === undefined) return []
    const began = english(text('storeView.began', { time: printableLine(events[0].time) }))
    const rows = events.map(({ afterMs, event }) => [afterMs === undefined ? '-' : formatCount(afterMs, 'en'), event])
    return `Timeline of job ${jobId}. ${began}\n${textTable(['AFTER MS', 'EVENT'], rows, width)}`
  })
}

const serverJson = ({ storeId, role, serverAddress, raftAddress, heartbeatAgeMs, answer }: StoreServer) => ({
  id: String(storeId),
  role,
  serverAddress,
  raftAddress,
  version: answer?.version ?? null,
  disk: answer?.disk ?? null,
  memory: answer?.memory ?? null,
  peakMemoryBytes: answer?.peakMemoryBytes ?? null,
  readOnlyReason: answer?.readOnlyReason ?? null,
  heartbeatAgeMs: heartbeatAgeMs ?? null,
})

const recordJson = (record: StoreRecord) => ({
  id: String(record.regionId),
  table: record.tableName ?? null,
  range: rangeJson(record.range),
  state: record.state,
  earlierStates: record.earlierStates,
  epoch: epochJson(record.epoch),
  role: record.role,
  appliedIndex: record.appliedIndex?.toString() ?? null,
  firstIndex: record.firstIndex?.toString() ?? null,
  lastIndex: record.lastIndex?.toString() ?? null,
  listing: record.listing,
})

const commandsJson = ({ count, commands, timelines }: StoreCommands) => ({
  commandCount: count,
  commands: commands.map(({ commandId, jobId, regionId, type, description, status, error, createdAtMs }) => ({
    id: commandId ?? null,
    jobId: String(jobId),
    regionId: String(regionId),
    type,
    description: english(description),
    status,
    error: error ?? null,
    createdAtMs: createdAtMs ?? null,
  })),
  timelines: Object.fromEntries(timelines),
})
