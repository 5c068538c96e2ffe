import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { acceptRealTime } from '#test/support/real-time'
import { LabRun } from '#tools/lab/lab-run'
import type { LabBranch } from '#tools/lab/lab-view'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'

// The Lab's only real timer reports its progress.
acceptRealTime('timers')

/** What users see in these runs. In the others, all rules hold. */
const broken: Readonly<Record<string, string>> = {
  '1-power-cut.lab': 'leader-completeness',
  '4-stale-read.lab': 'linearizability',
}

it.each(readdirSync('resources/lab'))('the example %s shows what its title says, in both languages', async (name) => {
  const run = parseRun(readFileSync(`resources/lab/${name}`, 'utf8'))
  expect(run.notes.slice(0, 2).map(({ language }) => language)).toEqual(['en', 'zh'])
  const { violation, ignored } = await replayRun(run, { untilMs: 25_000 })
  expect(violation?.check).toBe(broken[name])
  expect(ignored).toEqual([])
})

it('the run in docs/reference/file-formats.md shows its violation', async () => {
  const [, text = ''] =
    /```text\n(dingo-lab 1\n.*?)```/s.exec(readFileSync('docs/reference/file-formats.md', 'utf8')) ?? []
  const run = parseRun(text)
  expect(run.violation?.check).toBe('linearizability')
  // The old leader gives the wrong answer while the client is also asking the other nodes for the leader.
  expect((await replayRun(run)).violation).toMatchObject({ message: run.violation?.message })
})

const vectorRun = readFileSync('test/tools/lab/vectors.lab', 'utf8')
const textOf = (name: string) => readFileSync(`resources/lab/${name}`, 'utf8')

/** The first region of the last branch. @param change starts branches */
async function recordedRegion(text: string, change?: (lab: LabRun, done: () => Promise<void>) => Promise<void>) {
  const lab = LabRun.open(text)
  const done = () =>
    new Promise<void>((resolve) => {
      lab.onChange(({ branches }) => {
        if (branches.every(({ state }) => state === 'done')) resolve()
      })
    })
  await done()
  await change?.(lab, done)
  const { name, actions } = lab.view.branches.at(-1)!
  const { regions, clusters, requests } = lab.recording(name)
  const region = lab.region(name, regions[0]?.regionId ?? 0)
  lab.close()
  const stateAt = (storeId: number, event: number) =>
    region.replicas.findLast((each) => each.storeId === storeId && each.at <= event)
  return { ...region, regions, actions, clusters, requests, stateAt }
}
const recordedReplicas = async (text: string) => (await recordedRegion(text)).replicas

it.each(readdirSync('resources/lab'))('recording the example %s does not change its course', async (name) => {
  await recordedRegion(textOf(name), async (lab) => {
    const run = parseRun(lab.text)
    expect((await replayRun(run)).run.end).toEqual(run.end)
  })
})

it('the stale read has each request with its events, and marks the wrong answer and the write before it', async () => {
  const { actions, requests } = await recordedRegion(textOf('4-stale-read.lab'))
  const asked = actions.filter(({ text }) => /^(get|put) /.test(text))
  expect(requests.slice(0, asked.length).map(({ askedAt, endedAt }) => [askedAt, endedAt])).toEqual(
    asked.map(({ event, answer }) => [event, answer?.event]),
  )
  expect(requests.filter(({ mark }) => mark !== undefined)).toMatchObject([
    { mark: 'missed', kind: 'put', key: 'ada', value: 'Paris' },
    { mark: 'wrong', kind: 'get', key: 'ada', value: 'London' },
  ])
})

it('a search that misses a vector has its answer in words, and is marked with the write of this vector', async () => {
  const planted = vectorRun
    .replace('cluster 1+3', 'cluster 1+3\nbug early-results')
    .replace('@0/5600ms', '@0/5500ms disconnect leader of points/1\n@0/5600ms')
  const { actions, requests, regions } = await recordedRegion(planted)
  expect(regions).toMatchObject([{ tableName: 'points' }])
  const searches = actions.filter(({ text }) => text.startsWith('search '))
  expect(searches.map(({ answer }) => answer?.summary)).toEqual(['3 = [40], 2 = [20]', '3 = [40], 2 = [20]'])
  expect(requests.filter(({ mark }) => mark !== undefined)).toMatchObject([
    { mark: 'missed', kind: 'put-vector', key: '4', value: '[33]' },
    { mark: 'wrong', kind: 'search', key: '[35]', wrongRow: { key: '4', value: null } },
  ])
})

it('names the entries of a vector table by their ids and numbers', async () => {
  const entries = (await recordedReplicas(vectorRun)).flatMap((replica) => replica.entries)
  expect(entries.find(({ kind }) => kind === 'put')).toMatchObject({ key: '1', value: '[10]' })
})

it('the power cut shows entries that are confirmed but only in memory, and what each message carries', async () => {
  const { actions, stateAt, messages } = await recordedRegion(textOf('1-power-cut.lab'))
  const write = actions.find(({ text }) => text === 'put people/ada Lovelace')!
  for (const storeId of [20_001, 20_003]) {
    expect(stateAt(storeId, write.event - 1)).toMatchObject({ lastIndex: 5, savedIndex: 5, claimedIndex: undefined })
    expect(stateAt(storeId, write.answer!.event)).toMatchObject({ lastIndex: 6, savedIndex: 5, claimedIndex: 6 })
  }
  expect(stateAt(20_001, Infinity)).toMatchObject({ savedIndex: 5, claimedIndex: undefined })
  const sixth = (from: number) => messages.findLast((each) => each.from === from && each.entry?.index === 6)?.entry
  expect([sixth(20_001)?.key, sixth(20_002)?.kind]).toEqual(['ada', 'term-start'])
})

it('a store that is down when a branch begins shows what is on its disk', async () => {
  let event = 0
  const text = textOf('7-lose-a-write.lab').replace(/@0\/9000ms.*/, '')
  const { stateAt } = await recordedRegion(text, async (lab, done) => {
    event = lab.view.branches[0]!.actions.at(-1)!.answer!.event
    const branch = lab.act({ branch: 'main', event }, ['power-loss store-1 keeps none', 'kill store-2'])
    await done()
    lab.act({ branch, event }, ['lose-disk store-2'])
    await done()
  })
  expect(stateAt(20_001, event)).toMatchObject({ lastIndex: 6, savedIndex: 5, claimedIndex: undefined })
  expect(stateAt(20_002, Infinity)?.isGone).toBe(true)
})

it('records from which event to which a disk is slow', async () => {
  const faults = '@0/4100ms disk store-2 slow 500\n@0/4200ms disk store-2 sound'
  const { actions, clusters } = await recordedRegion(textOf('1-power-cut.lab').replace(/@0\/6000ms.*/s, faults))
  expect(actions.map(({ event }) => clusters.findLast(({ at }) => at <= event)?.slowDisks)).toEqual([
    [],
    [{ nodeId: 20_002, delayMs: 500 }],
    [],
  ])
})

it('records that a disk hangs until it is repaired, and fails until its failures are used up', async () => {
  const faults = [
    '@0/4100ms disk store-2 hang',
    '@0/4101ms disk store-2 sound',
    '@0/4200ms disk store-3 fail 1',
    '@0/4300ms put people/alan Turing',
  ].join('\n')
  const { clusters } = await recordedRegion(textOf('1-power-cut.lab').replace(/@0\/6000ms.*/s, faults))
  const seen = clusters.map(({ brokenDisks }) => brokenDisks.map(({ nodeId, fault }) => `${nodeId} ${fault}`).join())
  expect(seen.filter((each, place) => each !== seen[place - 1])).toEqual(['', '20002 hang', '', '20003 fail', ''])
})

it('a killed store loses nothing', async () => {
  const killed = textOf('1-power-cut.lab').replaceAll(/power-loss (\S+) keeps none/g, 'kill $1')
  const replicas = await recordedReplicas(killed)
  const moments = replicas.filter(({ storeId }) => storeId === 20_001)
  moments.forEach(({ savedIndex }, place) => {
    expect(savedIndex).toBeGreaterThanOrEqual(moments[place - 1]?.savedIndex ?? 0)
  })
})

it('figure 8 replaces an entry that two of three stores have on disk', async () => {
  const replicas = await recordedReplicas(textOf('3-figure-8.lab'))
  const replaced = replicas.filter(({ event }) => event?.kind === 'entries-replaced')
  expect(replaced.map(({ storeId }) => storeId)).toEqual([20_002, 20_001])
  const before = (storeId: number) => replicas.findLast((each) => each.storeId === storeId && each.at < replaced[0]!.at)
  const entry = { index: 4, term: 2 }
  for (const storeId of [20_001, 20_002]) {
    const { savedIndex = 0, entries = [] } = before(storeId) ?? {}
    expect(savedIndex).toBeGreaterThanOrEqual(entry.index)
    expect(entries).toContainEqual(expect.objectContaining(entry))
  }
})

it('finds a stale read if the final check is added at the last event of a run', async () => {
  const run = LabRun.open(readFileSync('resources/lab/4-stale-read.lab', 'utf8').replace(/.*finish/, ''))
  const last = () =>
    new Promise<LabBranch>((resolve) => {
      run.onChange(({ branches }) => {
        const branch = branches.at(-1)
        if (branch?.state === 'done') resolve(branch)
      })
    })
  const { violation, lastEvent } = await last()
  expect(violation).toBeUndefined()
  run.act({ branch: 'main', event: lastEvent }, ['finish'])
  expect((await last()).violation?.check).toBe('linearizability')
  run.close()
})
