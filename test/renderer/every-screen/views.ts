// What each view must show. The test fails if the program has a screen or a view that is missing here.
import type { DataView } from '#renderer/screens/data/data-route'
import type { LiveViewName } from '#renderer/screens/live/live-view'
import type { RegionTab } from '#renderer/screens/regions/region-view'
import type { StoreTab } from '#renderer/screens/stores/store-tabs'
import type { Entity } from '#renderer/services/entity'
import type { Screen } from '#renderer/shell/screens'
import type { Capabilities } from '#tools/inspection/common/cluster-kind'

/** These views show the test of an engine, and no source. test/renderer/screens/workbench reads them. */
export const VIEWS_WITHOUT_SOURCE = ['workbench bench', 'workbench file']

/** A table of the source, with one of its rows, regions and stores. */
export interface Subject {
  readonly table: string
  readonly tableId: number
  /** A text of a row. */
  readonly cell: string
  readonly regionId: number
  readonly storeId: number
  readonly keyHex: string
  readonly capabilities: Capabilities
}

export interface View {
  readonly address: string
  /** A row or a figure, as a part of the text or as a pattern. */
  readonly shows: string | RegExp
  /** The view that offers this one with a button. Default: a switch or a link offers it under its own name. */
  readonly within?: string
  /** The capability without which nothing leads to the view. */
  readonly needs?: keyof Capabilities
}

type Views<Name extends string = never> = Readonly<Record<Name, View> & Record<string, View>>

/** Returns the views of each screen. The first one of a screen is shown on every source that offers the screen. */
export function viewsOf({ tableId, cell, regionId, storeId, capabilities }: Subject) {
  const region = `/regions/${regionId}`
  // The program has seen the creation of the table only if it runs the nodes.
  const history = capabilities.hosted ? /\d\d:\d\d.* (?:elected|created)/ : /no events|elected|created/
  const store = `/stores?store=${storeId}`
  return {
    learn: {
      lessons: { address: '/learn', shows: /0 of \d+ done/ },
      design: { address: '/learn?view=design', shows: /\d+ statements.* Show me/, within: 'lessons' },
    },
    live: {
      cluster: { address: `/live?region=${regionId}`, shows: cell },
      inside: { address: `/live?region=${regionId}&view=inside`, shows: `META_REGION_${regionId}` },
      stages: { address: '/live?view=stages', shows: 'No request selected' },
    } satisfies Views<LiveViewName>,
    overview: { map: { address: '/overview', shows: /\d+ stores?.* \d+ regions|the records of \d+ regions/ } },
    data: {
      rows: { address: `/data/${tableId}`, shows: cell },
      structure: { address: `/data/${tableId}?view=structure`, shows: String(regionId) },
      search: { address: `/data/${tableId}?view=search&vector=1,2`, shows: cell },
      locks: { address: `/data/${tableId}?view=locks`, shows: /No transaction has locked|\d+ locks?\b/ },
      all: { address: `/data/all?region=${regionId}`, shows: /Key Value Size.* \w+\/\S+ .* \d+ B\b/, within: 'rows' },
      'own-engine': { address: '/data/new?view=own-engine', shows: 'Keys and values', within: 'rows' },
    } satisfies Views<DataView>,
    regions: {
      metadata: { address: region, shows: /Epoch \d+-\d+/ },
      log: { address: `${region}?view=log`, shows: /Applied \d|to entry \d/ },
      history: { address: `${region}?view=history`, shows: history },
      fields: { address: `${region}?view=fields`, shows: /epoch\.version \d/, within: 'metadata' },
      record: { address: `${region}?view=record`, shows: /state: NORMAL .*epoch: \d-\d/, within: 'metadata' },
      positions: { address: `${region}?view=positions`, shows: /Applied \d/, within: 'log' },
      table: {
        address: `/regions?view=table&table=${tableId}`,
        shows: new RegExp(`Region ↑ .*${regionId}`),
        within: 'metadata',
      },
      compare: { address: '/regions?view=compare', shows: /\d+ differences? in \d+ regions/, within: 'metadata' },
      'history of all': { address: '/regions?view=history', shows: history, within: 'history' },
      scheduling: { address: '/regions?view=scheduling', shows: history, within: 'history' },
    } satisfies Views<RegionTab>,
    stores: {
      regions: { address: `${store}&text=${regionId}`, shows: new RegExp(`${regionId} .* NORMAL`) },
      commands: { address: `${store}&view=commands`, shows: /remembers (?:\d+|no) commands?/ },
      files: { address: `${store}&view=files`, shows: /\d+ (?:writes?|files?)/ },
      properties: { address: `${store}&view=properties`, shows: /On disk \d/, within: 'files' },
    } satisfies Views<StoreTab>,
    metrics: {
      cost: { address: '/metrics', shows: /Nothing to measure yet|Highest memory use.* \d+ [MG]iB/ },
      all: {
        address: '/metrics?view=all',
        shows: /Rows written per second all stores \d|Highest memory use/,
        within: 'cost',
      },
      keys: { address: '/metrics?view=keys', shows: /Which keys are busy.* R?\d{4}|keys ↓/ },
      slow: { address: '/metrics?view=slow', shows: /\d\d:\d\d:\d\d [\d.]+ ms/ },
    },
    workbench: {
      choice: { address: '/workbench', shows: 'Put a = 1' },
      calls: {
        address: `/workbench?view=calls&node=${storeId}`,
        shows: /S\d is not calling its raw engine|\d+ calls?/,
        within: 'choice',
        needs: 'control',
      },
    },
    lab: { run: { address: '/lab', shows: /term \d/ } },
    system: { about: { address: '/system', shows: /\d of \d loaded/ } },
    connect: { form: { address: '/connect', shows: 'Coordinator or store' } },
    docs: { index: { address: '/docs', shows: 'The manual' } },
  } satisfies Record<Screen['name'], Views>
}

/** Returns what the inspector shows of each kind of entity. */
export const inspectedOf = ({ table, tableId, regionId, storeId, keyHex }: Subject) =>
  ({
    coordinator: { address: 'coordinator-22001', shows: 'Node id 22001' },
    store: { address: `store-${storeId}`, shows: /Regions [1-9]/ },
    region: { address: `region-${regionId}`, shows: table },
    table: { address: `table-${tableId}`, shows: table },
    key: { address: `key-${keyHex}`, shows: String(regionId) },
    // Only the stages of a request lead to a log entry.
    entry: { needs: 'control', address: `entry-${regionId}-${storeId}-3`, shows: /Log entry #3 .*\bterm \d/i },
  }) satisfies Views<Exclude<Entity['kind'], 'job'>>
