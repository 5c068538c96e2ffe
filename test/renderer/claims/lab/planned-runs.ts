import { readdirSync, readFileSync } from 'node:fs'

/** A change of the past. */
export interface Try {
  /** The number of the branch that it changes. Default 0, the run itself. */
  readonly of?: number
  /** An action of that branch. The try happens at its answer, if it has one and stays. */
  readonly at: string
  readonly action: string
}

export interface RunPlan {
  readonly text: string
  readonly exampleId?: string
  /** The number of the first action whose moments are shown. Default: all moments. */
  readonly shownFrom?: number
  readonly tries: readonly Try[]
}

const write = 'put people/ada Lovelace'
const paris = 'put people/ada Paris'

/** Changes of the examples, mostly right and wrong answers to the challenges. */
const tries: Readonly<Record<string, readonly Try[]>> = {
  '3-figure-8': [
    { at: paris, action: 'snapshot store-2' },
    { of: 1, at: paris, action: 'reconnect' },
    { at: 'disconnect store-1', action: 'without disconnect store-1' },
    { of: 2, at: paris, action: paris },
    { of: 2, at: paris, action: 'delete people/ada' },
    { at: 'put people/ada London', action: 'kill store-1' },
    { at: paris, action: 'kill store-3' },
  ],
  // The list of branches appears only with a second one.
  '6-missing-rows': [{ at: 'put people/ben blue', action: 'kill store-2' }],
  '7-lose-a-write': [
    { at: write, action: 'power-loss store-1 keeps none' },
    { of: 1, at: write, action: 'power-loss store-3 keeps none' },
    { at: write, action: 'power-loss store-3 keeps none' },
  ],
}

const example = (exampleId: string) => readFileSync(`resources/lab/${exampleId}.lab`, 'utf8')
const run = (settings: string, ...actions: readonly string[]) =>
  ['dingo-lab 1', ...settings.split(', '), ...actions.map((each) => `@0/${each}`)].join('\n')

/** The example runs, and runs with what they and the random runs lack. */
export const plannedRuns = (): Readonly<Record<string, RunPlan>> => ({
  ...Object.fromEntries(
    readdirSync('resources/lab').map((file) => {
      const exampleId = file.replace('.lab', '')
      return [exampleId, { text: example(exampleId), exampleId, tries: tries[exampleId] ?? [] }]
    }),
  ),
  vectors: { text: readFileSync('test/tools/lab/vectors.lab', 'utf8'), tries: [] },
  unsolved: { text: example('7-lose-a-write'), exampleId: '7-lose-a-write', tries: [] },
  saved: { text: example('3-figure-8'), exampleId: '3-figure-8', tries: [{ at: paris, action: 'reconnect' }] },
  'stale-read-without-final-check': { text: example('4-stale-read').replace(/.*finish/, ''), tries: [] },
  // The leader lacks a committed entry, but no write was confirmed to any client.
  'lost-entry-without-write': { text: example('1-power-cut').replace(write, `${write} if Byron`), tries: [] },
  // A follower finishes a sync while it stops.
  'sync-during-stop': {
    text: run(
      'seed 734112910, cluster 1+3, network delay=1..3ms, disk sync=5..20ms',
      '2500ms table people',
      '4000ms split people/m',
      '4370ms delete people/ada',
      '4500ms merge people/m',
      '4732ms put "people/a b" "1 c"',
      '4734ms stop store-1',
      '4897ms start store-1',
    ),
    tries: [],
  },
  branches: {
    text: run(
      'seed 1, cluster 1+3',
      '3000ms table people',
      `5000ms ${write}`,
      `5500ms ${paris}`,
      '6000ms get people/ada',
    ),
    tries: [
      { at: write, action: 'slow-reads store-2 5' },
      { at: write, action: 'slow-reads store-2 5' },
      { of: 2, at: paris, action: 'kill store-3' },
      { at: 'get people/ada', action: 'put people/ada Byron' },
    ],
  },
  'refused-write': {
    text: run('seed 1, cluster 1+3', '3000ms table people', '5000ms get people/bob', '6000ms get people/ada'),
    tries: [{ at: 'get people/bob', action: `${write} if Byron` }],
  },
  'refused-while-led': {
    text: run(
      'seed 1, cluster 1+3',
      '3000ms table people',
      '5000ms disconnect store-3 from store-1',
      `5100ms ${write}`,
    ),
    tries: [],
  },
  // S3 has lost the leader long before S2, which still keeps its promise when S3 asks.
  'refused-after-kill': {
    text: run(
      'seed 1, cluster 1+3',
      ...['3000ms table people', `4900ms ${write}`, '5000ms disconnect store-3 from store-1', `6700ms ${paris}`],
      ...['6800ms kill store-1', '7600ms get people/ada', '8100ms get people/ada', '8600ms get people/ada'],
    ),
    tries: [],
  },
  // S3 gets the request to take over so late that it lacks a write, and both others refuse their votes.
  'lost-election': {
    text: run(
      'seed 1, cluster 1+3',
      ...['3000ms table people', `5000ms ${write}`, '5500ms pause store-3', '5500ms transfer people/ada to store-3'],
      ...[`8000ms ${paris}`, '9000ms resume store-3', '9500ms get people/ada'],
    ),
    tries: [],
  },
  'early-results': {
    text: run(
      'seed 1, cluster 1+3, network delay=20..20ms, bug early-results',
      ...['3000ms table people', '5000ms disconnect store-1 from store-2', '5000ms disconnect store-1 from store-3'],
      ...[
        `5010ms ${write}`,
        '5200ms kill store-1',
        '5200ms reconnect',
        '5300ms put people/ada 1 if 2',
        '9000ms get people/ada',
        '9500ms finish',
      ],
    ),
    tries: [],
  },
  'early-result-and-read': {
    text: run(
      'seed 1, cluster 1+3, network delay=20..20ms, bug early-results',
      ...[
        '2900ms get people/ada',
        '3000ms table people',
        '4990ms disconnect store-1 from store-2',
        '4990ms disconnect store-1 from store-3',
        `5000ms ${write}`,
        '5050ms get people/ada',
        '5500ms finish',
      ],
    ),
    tries: [],
  },
  'double-writes': {
    text: run(
      'seed 1, cluster 1+3, bug double-writes',
      ...['3000ms table people', '5000ms put people/ada 1 if ""', '5100ms get people/ada', '5200ms finish'],
    ),
    tries: [],
  },
  'other-results': {
    text: run(
      'seed 1, cluster 1+3, bug double-writes',
      ...[
        '3000ms table people',
        '5000ms disconnect store-3',
        '5100ms put people/ada 1',
        '5200ms put people/ada 2 if 1',
      ],
      ...['5300ms put people/ada 3 if 0', '5400ms reconnect'],
    ),
    tries: [],
  },
  tour: {
    text: run(
      'seed 1, cluster 1+3',
      ...['3000ms table people', '3000ms transactional-table lists', '4500ms add-store', '5000ms put people/ada 1'],
      ...['5100ms put people/ada 2 if 3', '5200ms get people/bob', '5250ms insert people/cleo 1'],
      ...['5300ms disk store-2 slow 50', '5300ms delay store-1 to store-3 20', '5400ms put people/bob 1'],
      ...['5420ms power-loss store-2', '5500ms start store-2', '5600ms stop store-3', '5900ms start store-3'],
      ...['5900ms reconnect', '6000ms scan people/a to people/z', '6100ms batch put people/a 1 and people/b 2'],
      '6150ms get-many people/b and people/ada and people/a',
      ...['6200ms delete-range people/a to people/b', '6300ms append 1 to lists/1 and lists/2'],
      ...['6500ms read lists/1 and lists/2', '6600ms read-all lists', '6900ms drop lists', '6950ms get leader/x'],
      ...['7000ms transfer people/ada to store-3', '7500ms move people/ada to store-4', '9000ms get people/ada'],
      ...['9100ms reseed 2', '9100ms cancel-changes', '9100ms eager-client', '9100ms remove-store store-1'],
      ...['9200ms table leader', '9300ms schedulers', '9300ms keep-faults'],
      ...['9300ms back-up store-1', '9300ms restore store-1', '9300ms final-accident restore-all'],
      ...['9300ms pause-client for 100 before write', '9300ms suspend-client for 100 after read'],
      ...['9400ms vector-table v', '9500ms put-vector v/1 at 5', '9500ms delete-vector v/2'],
      '9500ms search v for 1 near 1',
      '9500ms other-cluster store-3',
    ),
    tries: [],
  },
})
