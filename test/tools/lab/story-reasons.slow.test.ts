import { describe, expect, it } from 'vitest'
import { english } from '#locales/tools/text'
import { acceptRealTime } from '#test/support/real-time'
import { LabRun } from '#tools/lab/lab-run'
import type { LabBranch } from '#tools/lab/lab-view'
import { action } from '#tools/simulation/cluster/actions'
import type { PlantedBugName } from '#tools/simulation/cluster/planted-bugs'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'

// The Lab's only real timer reports its progress.
acceptRealTime('timers')

interface Finding {
  readonly run: string
  /** In this order. `S` is any store, because chance decides which one leads. */
  readonly reasons: readonly string[]
  readonly why: string
}

const stores = ['store-1', 'store-2', 'store-3']
const begin = (bug: PlantedBugName) => `dingo-lab 1\nseed 1\ncluster 1+3\nbug ${bug}\n`

/** A new planted bug does not compile until it has a finding here. */
const findings: Readonly<Record<PlantedBugName, Finding>> = {
  'early-answers': {
    run: `${begin('early-answers')}@0/1000ms table people
${stores.map((store) => `@0/6900ms disk ${store} slow 500`).join('\n')}
@0/7000ms put people/ada Lovelace
${stores.map((store) => `@0/7150ms power-loss ${store} keeps none`).join('\n')}
${stores.map((store) => `@0/7200ms disk ${store} sound`).join('\n')}
${stores.map((store) => `@0/7300ms start ${store}`).join('\n')}
@0/20000ms finish`,
    reasons: ['A client writes Lovelace to people/ada.', 'Step 5 ends: S confirms.', 'S leads without entry 3.'],
    why: 'S leads without entry 3 (write ada), although that entry was committed.',
  },
  'early-results': {
    run: `${begin('early-results')}@0/1000ms table people
@0/3000ms disconnect leader of people/ada
@0/3010ms put people/ada London
@0/8000ms reconnect
@0/10000ms finish`,
    reasons: [
      'A client writes London to people/ada. S confirms.',
      'S has not committed this write yet.',
      'The final check reads people/ada. S finds no row.',
    ],
    why: 'S finds no row people/ada, although the write of London was confirmed earlier.',
  },
  'long-leases': {
    run: `${begin('long-leases')}@0/1000ms table people
@0/1000ms eager-client
@0/3000ms put people/ada London
@0/3500ms pause leader of people/ada
@0/8600ms finish`,
    reasons: [
      'A client writes London to people/ada. S confirms.',
      'The extra client writes e1 to people/ada. S confirms.',
      'The extra client reads people/ada. S answers London.',
    ],
    why: 'S answers London for people/ada, although the write of e1 was confirmed earlier.',
  },
  'double-writes': {
    run: `${begin('double-writes')}@0/1000ms table people
@0/3000ms put people/ada London
@0/4000ms put people/ada Paris if London
@0/5000ms finish`,
    reasons: [
      'A client writes London to people/ada. S confirms.',
      'A client writes Paris to people/ada if it is London.',
      'Step 3 ends: S says no.',
    ],
    why: 'Entry 4 (write ada) was applied with two different results.',
  },
}

async function record(run: string) {
  const lab = LabRun.open(run)
  const branch = await new Promise<LabBranch>((resolve) => {
    lab.onChange(({ branches }) => branches[0]?.state === 'done' && resolve(branches[0]))
  })
  const { requests } = lab.recording('main')
  const recorded = parseRun(lab.text)
  lab.close()
  return { branch, story: branch.story ?? [], requests, recorded }
}

const ofAnyStore = (sentence: string) => sentence.replaceAll(/S\d/g, 'S')

/** Adds more requests for another table than the story can list. They come shortly before the mistake. */
function withNoise(run: string): string {
  const lines = run.trimEnd().split('\n')
  const msOf = (line: string) => Number(/^@0\/(\d+)ms/.exec(line)?.[1] ?? 0)
  const fromMs = Math.min(msOf(lines.at(-1)!) - 1_500, 8_000)
  const reads = Array.from({ length: 32 }, (_, place) => `@0/${fromMs + place}ms get missing/row`)
  return [...lines, ...reads].toSorted((one, other) => msOf(one) - msOf(other)).join('\n')
}

describe.each(Object.entries(findings))('the story of the planted bug %s', (_bug, { run, reasons, why }) => {
  it('has the requests that make the verdict, and ends at the mistake', async () => {
    const { branch, story, requests } = await record(run)
    const told = story.filter(({ isReason }) => isReason).map(({ text }) => ofAnyStore(english(text)))
    expect(told.filter((sentence) => reasons.includes(sentence))).toEqual(reasons)
    expect(told[0]).toMatch(/^Planted bug: /)
    expect(ofAnyStore(english(story.at(-1)?.why ?? ''))).toBe(why)
    const wrong = requests.find(({ mark }) => mark === 'wrong')
    expect(story.at(-1)?.event).toBe(wrong?.endedAt ?? branch.violation?.event)
  })

  it('keeps each request and fault that the verdict depends on, even if the run is too long to list', async () => {
    const { branch, story, recorded } = await record(withNoise(run))
    expect(story.filter(({ isReason, isMinor }) => isReason === true && isMinor === true)).toEqual([])
    const steps = story.map(({ step }) => step)
    const listed = recorded.actions.filter((_, place) => steps.includes(place + 1))
    expect(listed.length).toBeLessThan(branch.actions.length)
    const actions = listed.map((each) => ({ event: 0, atMs: each.atMs ?? 0, action: each.action }))
    // Without the final check, a replay would end at its last action.
    const finish = { event: 0, atMs: branch.lastMs + 1_000, action: action('finish') }
    const hasFinish = actions.at(-1)?.action.form === 'finish'
    const { settings } = recorded
    const again = await replayRun({
      settings,
      actions: hasFinish ? actions : [...actions, finish],
      notes: [],
      branches: [],
    })
    expect(again.violation?.check).toBe(branch.violation?.check ?? 'a broken rule')
  })
})

it.each(['get-many people/ada and people/bob and people/zoe', 'scan people/a to people/z'])(
  'blames no store for the answer to "%s", which the client joins from several',
  async (request) => {
    const run = findings['early-results'].run.replace('@0/10000ms', `@0/9000ms ${request}\n@0/10000ms`)
    const { branch, story } = await record(run)
    expect(english(story.at(-1)?.why ?? '')).toMatch(/^The answer is missing people\/ada, although/)
    expect(branch.violation?.message).toMatch(/^No order explains the answer that client \d got: .*people\/ada/)
  },
)

it('says that a read of the past is skipped if no write is old enough', async () => {
  const { story } = await record(
    findings['double-writes'].run.replace('@0/4000ms', '@0/3500ms get people/ada as of 2000\n@0/4000ms'),
  )
  expect(story.map(({ text }) => english(text))).toContain(
    'A client reads people/ada as it was 2 s ago. That is skipped: there is no known write from that time.',
  )
})

it('does not say that a store is cut off from itself', async () => {
  const links = stores.flatMap((store) => [
    `@0/3300ms disconnect leader of people/ada from ${store}`,
    `@0/3300ms disconnect leader of people/ada to ${store}`,
    `@0/3300ms delay ${store} to leader of people/ada 5`,
  ])
  const { story } = await record(
    findings['double-writes'].run.replace('@0/4000ms', `${links.join('\n')}\n@0/3400ms reconnect\n@0/4000ms`),
  )
  const lines = story.map(({ text }) => english(text))
  expect(lines.filter((line) => /(S\d).*\1/.test(line))).toEqual([])
  expect(lines.filter((line) => line.startsWith('Nothing happens'))).toHaveLength(3)
})

it('does not say that a transaction got no answer if the run ends between two of its calls', async () => {
  const { story } = await record(`${begin('double-writes')}@0/1000ms table people
@0/1000ms transactional-table l
@0/3000ms read l/a and l/b again after 30000
@0/3100ms disconnect store-3
@0/8000ms put people/ada London
@0/8100ms put people/ada Paris if London
@0/8200ms insert people/bob Rome
@0/9000ms finish`)
  expect(story.map(({ text }) => english(text))).toContain(
    'A transaction reads l/a and l/b twice, 30 s apart. It has not finished yet.',
  )
})

/** Its first batches alone would break another rule, long before the scan gets the value of a refused insert. */
const twoMistakes = `dingo-lab 1
seed 660852
cluster 1+3
network delay=1..3ms reorder=0.1
disk sync=0.5..5ms
messages 1
engine durable
segments 10000
estimates 1000000
set raft.tickMs 500
set storeOfflineMs 5000
set schedulers suggest
set replicas 1
set enable_repair_replica off
set region_enable_auto_split suggest
set region_max_size 2000
set split_keys_number 4
set repair_after_s 3
bug double-writes
@104/609.491ms   table people 4
@160/843.519ms   batch put people/bob v7 if v5 and people/ada v8 if v6
@160/844.346ms   put people/bob v3
@160/844.862ms   put people/ada v4
@162/846.093ms   batch put people/bob v5 if v3 and people/ada v6 if v4
@185/1041.251ms  scan people/a to people/az
@185/1042.126ms  insert people/ada v11
@185/1042.378ms  batch delete people/bob and people/ada
@185/1042.46ms   batch insert people/bob v12 and people/cal v13
@186/1044.13ms   put people/bob v10
@200/1073.476ms  batch delete people/cal and people/bob
@215/1108.276ms  put people/bob v16
@215/1108.354ms  batch delete people/bob and people/bob
@215/1109.663ms  put people/bob v15 if v12
@242/1176.164ms  batch put people/cal v19 and people/bob v20
@242/1176.654ms  finish`

it('finds no cause before the steps that prove the mistake', async () => {
  const lab = LabRun.open(twoMistakes)
  const { cause, story = [] } = await new Promise<LabBranch>((resolve) => {
    lab.onChange(({ branches }) => branches[0]?.cause?.event !== undefined && resolve(branches[0]))
  })
  lab.close()
  const proof = story.filter(({ isReason, step }) => isReason === true && step !== undefined)
  expect(proof.map(({ step }) => step)).toEqual([6, 7])
  expect(cause?.event).toBe(proof[0]?.event)
})

it('records the answers to batches, inserts and scans for the card of the client', async () => {
  const { branch } = await record(`dingo-lab 1\nseed 1\ncluster 1+3
@0/1000ms table people
@0/3000ms batch put people/ada 1 and people/bob 2
@0/3500ms batch insert people/ada 3 and people/cal 4
@0/4000ms insert people/ada 5
@0/4500ms delete-range people/c to people/d
@0/5000ms scan people/a to people/z
@0/6000ms finish`)
  const answers = branch.actions
    .slice(1, -1)
    .map(({ answer }) => (answer?.isRefused ? 'no' : english(answer?.summary ?? '')))
  expect(answers).toEqual(['done', 'no, done', 'no', 'done', 'ada = 1, bob = 2'])
})
