import { readFile } from 'node:fs/promises'
import { afterEach, describe, expect, it } from 'vitest'
import { LabChannels } from '#app/session/lab/lab-cluster'
import { SeededRandom, RealClock } from '#base/env'
import { ClusterClient } from '#database/client/cluster-client'
import { program } from '#database/cluster/program'
import { acceptRealTime } from '#test/support/real-time'
import { LabReplay } from '#tools/lab/lab-replay'
import { LabRun } from '#tools/lab/lab-run'
import type { LabRunView } from '#tools/lab/lab-view'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun, simulateCluster } from '#tools/simulation/cluster/simulate-cluster'

// The Lab's only real timer reports its progress.
acceptRealTime('timers')

const readExample = (name: string) => readFile(`resources/lab/${name}.lab`, 'utf8')

const text = `dingo-lab 1
seed 7
cluster 1+3
@0/3000ms  table people
@0/4000ms  put people/ada 1
@0/5000ms  put people/ada 2
@0/5500ms  get people/ada
@0/9000ms  finish`

const opened: LabRun[] = []
afterEach(() => {
  for (const run of opened.splice(0)) run.close()
})

async function openRun(content = text): Promise<LabRun> {
  const run = LabRun.open(content)
  opened.push(run)
  await recorded(run)
  return run
}

/** Until all branches are recorded. */
function recorded(run: LabRun): Promise<LabRunView> {
  const isDone = ({ branches }: LabRunView) => branches.every(({ state }) => state === 'done')
  return new Promise((resolve) => {
    if (isDone(run.view)) resolve(run.view)
    const stop = run.onChange((view) => {
      if (!isDone(view)) return
      stop()
      resolve(view)
    })
  })
}

const eventOf = ({ branches }: LabRunView, name: string, action: string): number =>
  branches.find((branch) => branch.name === name)?.actions.find((each) => each.text === action)?.event ?? -1

const clientAt = (run: LabRun, branch: string, event: number): ClusterClient =>
  new ClusterClient({
    clock: new RealClock(),
    random: new SeededRandom(1),
    channels: new LabChannels({ branch, event }, (request) => run.ask(request)),
    coordinators: ['127.0.0.1:22001'],
  })

/** As a client reads it from the nodes at this position. */
async function readAda(run: LabRun, branch: string, event: number): Promise<string | undefined> {
  const client = clientAt(run, branch, event)
  const tables = await client.tables.list()
  const keys = client.tables.keys(tables[0]!)
  const value = await client.kv.get(keys.encode(new TextEncoder().encode('ada')))
  return value && new TextDecoder().decode(value)
}

describe('LabRun', () => {
  it('records a run, and returns to any event of it', async () => {
    const run = await openRun()
    const { view } = run
    const [main] = view.branches
    expect(main).toMatchObject({ name: 'main', violation: undefined })
    expect(main?.actions.map((action) => action.text)).toEqual([
      'table people',
      'put people/ada 1',
      'put people/ada 2',
      'get people/ada',
      'finish',
    ])
    const read = eventOf(view, 'main', 'get people/ada')
    const second = eventOf(view, 'main', 'put people/ada 2')
    expect(await readAda(run, 'main', read)).toBe('2')
    expect(await readAda(run, 'main', second)).toBe('1')
    expect(await readAda(run, 'main', read)).toBe('2')
  })

  it('reads what a new leader has, although it cannot prove yet that it leads', async () => {
    const run = await openRun()
    const { replicas } = run.region('main', run.recording('main').regions[0]?.regionId ?? 0)
    // After the power loss at the end.
    const elected = replicas.findLast(({ event }) => event?.kind === 'elected')
    expect(['1', '2']).toContain(await readAda(run, 'main', (elected?.at ?? 0) + 1))
  })

  it('knows the new leader before the coordinators do', async () => {
    const run = await openRun(await readExample('1-power-cut'))
    const event = run.view.branches[0]?.lastEvent ?? 0
    const map = await clientAt(run, 'main', event).inspection.regionMap()
    expect(map?.regions.map(({ leaderStoreId }) => leaderStoreId)).toEqual([20_002n])
  })

  it('begins a branch with an action in the past, and keeps the later ones at their times', async () => {
    const run = await openRun()
    const read = eventOf(run.view, 'main', 'get people/ada')
    const name = run.act({ branch: 'main', event: read - 5 }, ['put people/ada 3'])
    const { branches } = await recorded(run)
    const [main, branch] = branches
    expect(branch).toMatchObject({ name, parent: 'main', fromEvent: read - 5, violation: undefined })
    expect(branch?.actions.map((action) => action.text)).toEqual([
      ...['table people', 'put people/ada 1', 'put people/ada 2', 'put people/ada 3', 'get people/ada', 'finish'],
    ])
    expect(branch?.actions[4]?.atMs).toBe(5500)
    expect(await readAda(run, name, (branch?.actions[4]?.event ?? 0) + 40)).toBe('3')
    expect(await readAda(run, 'main', read + 40)).toBe('2')

    // Its recording begins like that of the run itself.
    const regionId = run.recording(name).regions[0]?.regionId ?? 0
    const upTo = (branchName: string, event: number) =>
      run.region(branchName, regionId).replicas.filter(({ at }) => at < event)
    expect(upTo(name, read - 5)).toEqual(upTo('main', read - 5))
    expect(upTo(name, Infinity).length).toBeGreaterThan(upTo('main', read - 5).length)
    expect(run.recording(name).timesMs.length).toBe((branch?.lastEvent ?? 0) - (main?.firstEvent ?? 0) + 1)
  })

  it('writes a run with its branches as text that gives the same course', async () => {
    const run = await openRun()
    run.act({ branch: 'main', event: eventOf(run.view, 'main', 'put people/ada 2') }, ['kill leader of people/ada'])
    await recorded(run)
    const again = await openRun(run.text)
    expect(again.text).toBe(run.text)
    expect(parseRun(run.text).branches).toHaveLength(1)
  })

  it('writes its own version and hashes into the text of a run from another version', async () => {
    const old = (await openRun()).text
      .replace(/program .*/, 'program 0.0.1')
      .replaceAll(/#\w{16}|trace-hash .*/g, (hash) => hash.replace(/\w{16}$/, '0123456789abcdef'))
    const run = parseRun((await openRun(old)).text)
    expect(run.settings.program).toBe(program.version)
    expect((await replayRun(run)).differsBetween).toBeUndefined()
  })

  it('reports that a run takes another course than its text has recorded', async () => {
    const { text: own } = await openRun()
    const isDifferent = async (content: string) => (await openRun(content)).view.branches[0]?.isDifferent
    expect(await isDifferent(own)).toBe(false)
    expect(await isDifferent(own.replace(/trace-hash .*/, 'trace-hash 0123456789abcdef'))).toBe(true)
    expect(await isDifferent(`${text}\n@0/9500ms violation linearizability "No order explains it."`)).toBe(true)
  })

  it('writes the text as it was read until the run is simulated', () => {
    const early = `${text}
@0/9500ms  violation linearizability "No order explains it."
@0/9500ms  trace-hash 0123456789abcdef
branch late from @0/5200ms
@0/5300ms  put people/ada 3`
    const run = LabRun.open(early)
    opened.push(run)
    expect(parseRun(run.text)).toEqual(parseRun(early))
  })

  it('begins a branch at the last event if its parent ends before the position in the text', async () => {
    const run = await openRun(`${text.replace(/\n.*finish/, '')}\nbranch damaged from @99999999`)
    const [main, branch] = run.view.branches
    expect(branch?.fromEvent).toBe(main?.lastEvent)
  })

  it('begins a branch of which the text has only the time', async () => {
    const run = await openRun(`${text}\nbranch late from @0/5200ms\n@0/5300ms  put people/ada 3`)
    const branch = run.view.branches.find(({ name }) => name === 'late')
    expect(branch?.fromEvent).toBeGreaterThan(eventOf(run.view, 'main', 'put people/ada 2'))
    expect(branch?.actions.map((action) => action.text)).toEqual([
      ...['table people', 'put people/ada 1', 'put people/ada 2', 'put people/ada 3'],
    ])
  })

  it('writes a text that can be read again after any branch, with the actions that a broken rule has prevented', async () => {
    const run = await openRun(await readExample('1-power-cut'))
    const early = run.act({ branch: 'main', event: 125 }, ['kill store-3'])
    await recorded(run)
    const again = await openRun(run.text)
    expect(again.view.branches.find(({ name }) => name === early)?.fromEvent).toBe(125)
    expect(again.text).toBe(run.text)
    expect(parseRun(run.text).actions.at(-1)?.action).toEqual({ form: 'get KEY', values: ['people/ada'] })
  })

  it('continues for a while after a last action without a time', async () => {
    const run = await openRun(text.replace(/@0\/9000ms.*$/, '@700 get people/ada'))
    expect(run.view.branches[0]?.actions.at(-1)?.answer?.value).toBe('2')
  })

  it('ends a branch at the first violation', async () => {
    const run = await openRun(await readExample('1-power-cut'))
    const [main] = run.view.branches
    expect(main?.violation).toMatchObject({ check: 'leader-completeness', event: main?.lastEvent })
  })

  it('refuses actions after the final checks have begun, and unknown ones', async () => {
    const run = await openRun()
    const finish = eventOf(run.view, 'main', 'finish')
    expect(() => run.act({ branch: 'main', event: finish + 1 }, ['kill store-1'])).toThrow('final checks')
    expect(() => run.act({ branch: 'main', event: finish - 1 }, ['rm -rf'])).toThrow('is not valid here')
    expect(() => run.act({ branch: 'other', event: 1 }, ['kill store-1'])).toThrow('no branch')
    expect(() => run.act({ branch: 'main', event: finish - 1 }, ['kill store-9'])).toThrow('does not have this node')
    expect(run.view.branches).toHaveLength(1)
  })

  it('records why an action has no effect', async () => {
    const run = await openRun(text.replace('@0/9000ms', '@0/5600ms  transactional-table lists\n$&'))
    const event = eventOf(run.view, 'main', 'finish') - 1
    const actions = [
      ['put peple/ada 5', 'There is no table peple.'],
      ['put lists/ada 5', 'has rows of transactions'],
      ['delay store-1 to store-2 120000', 'A delay of 120000 ms is not possible'],
      ['kill leader of peple/ada', 'There is no leader of peple/ada'],
    ] as const
    for (const [action, reason] of actions) {
      const name = run.act({ branch: 'main', event }, [action])
      const branch = (await recorded(run)).branches.find((each) => each.name === name)
      const { answer, failure } = branch?.actions.find((each) => each.text === action) ?? {}
      expect([answer, failure?.error.message]).toEqual([undefined, expect.stringContaining(reason)])
    }
  })

  it('removes a branch with those that begin in it', async () => {
    const run = await openRun()
    const event = eventOf(run.view, 'main', 'put people/ada 2')
    const first = run.act({ branch: 'main', event }, ['kill store-1'])
    await recorded(run)
    run.act({ branch: first, event: event + 10 }, ['start store-1'])
    await recorded(run)
    run.remove(first)
    expect(run.view.branches.map(({ name }) => name)).toEqual(['main'])
    expect(() => {
      run.remove('main')
    }).toThrow('cannot be removed')
  })
})

describe('the recording of a branch', () => {
  it('does not show that a message arrives at a store that is killed at the beginning of the branch', async () => {
    const run = await openRun(await readExample('2-split-vote'))
    const toStore2 = run.region('main', 1001).messages.filter(({ to }) => to === 20_002)
    const { sentAt: event = 0 } = toStore2.find(({ arrivedAt }) => arrivedAt !== undefined) ?? {}
    const branch = run.act({ branch: 'main', event }, ['kill store-2'])
    await recorded(run)
    const messages = run.region(branch, 1001).messages.filter(({ sentAt, to }) => sentAt === event && to === 20_002)
    expect(messages).toMatchObject([{ arrivedAt: undefined }])
  })

  /** As each store runs again after `action`. */
  function restarted(run: LabRun, branch: string, action: string) {
    const { clusters, regions } = run.recording(branch)
    const { replicas } = run.region(branch, regions[0]?.regionId ?? 0)
    const actedAt = eventOf(run.view, branch, action)
    return clusters.flatMap(({ at, nodes }, place) =>
      nodes.flatMap(({ nodeId, state }) => {
        const before = clusters[place - 1]?.nodes.find((node) => node.nodeId === nodeId)?.state
        if (at < actedAt || before !== 'starting' || state !== 'running') return []
        return replicas.findLast((replica) => replica.storeId === nodeId && replica.at <= at) ?? []
      }),
    )
  }

  const follower = { role: 'follower', leaderId: 0, votes: [], followers: [], isGone: false }

  it.each([
    ['kill', 3],
    ['stop', 3],
    ['power-loss', 5],
  ])('shows a leader as a follower when it runs again after %s, with %i stores', async (verb, stores) => {
    const action = `${verb} leader of people/ada`
    const starts = Array.from({ length: stores }, (_none, at) => `@0/5700ms start store-${at + 1}`)
    const run = await openRun(
      text.replace('1+3', `1+${stores}`).replace('@0/9000ms', `@0/5600ms ${action}\n${starts.join('\n')}\n$&`),
    )
    const [first, ...others] = restarted(run, 'main', action)
    expect(first).toMatchObject(follower)
    // After the final checks have restarted all nodes.
    for (const each of others) expect(each).toMatchObject(follower)
  })

  it('shows a candidate as a follower when it runs again, without the votes', async () => {
    const run = await openRun(await readExample('2-split-vote'))
    const { replicas } = run.region('main', 1001)
    const { at = 0, storeId = 0 } =
      replicas.findLast(({ role, votes }) => role === 'candidate' && votes.length > 0) ?? {}
    const store = `store-${storeId - 20_000}`
    const branch = run.act({ branch: 'main', event: at }, [`kill ${store}`, `start ${store}`])
    await recorded(run)
    expect(restarted(run, branch, `start ${store}`)[0]).toMatchObject({ ...follower, storeId })
  })

  it('shows no entries that a power loss has taken when the store runs again', async () => {
    const run = await openRun()
    const written = eventOf(run.view, 'main', 'put people/ada 2')
    const { replicas } = run.region('main', run.recording('main').regions[0]?.regionId ?? 0)
    const unsaved = replicas.find(({ at, savedIndex, lastIndex }) => at > written && savedIndex < lastIndex)
    const { at = 0, storeId = 0, savedIndex } = unsaved ?? {}
    const store = `store-${storeId - 20_000}`
    const branch = run.act({ branch: 'main', event: at }, [`power-loss ${store} keeps none`, `start ${store}`])
    await recorded(run)
    const [now] = restarted(run, branch, `start ${store}`)
    expect([now?.lastIndex, now?.entries.at(-1)?.index]).toEqual([savedIndex, savedIndex])
  })

  it('has the election at its first event', async () => {
    const run = await openRun(await readExample('2-split-vote'))
    const elections = (branch: string) =>
      run.region(branch, 1001).replicas.flatMap(({ at, event }) => (event?.kind === 'elected' ? [at] : []))
    const event = elections('main').at(-1) ?? 0
    const branch = run.act({ branch: 'main', event }, ['disk store-1 slow 500'])
    await recorded(run)
    expect(elections(branch)).toEqual(elections('main'))
  })
})

describe('a run that breaks a rule', () => {
  it('repeats later actions that have only an event at this event', async () => {
    const run = await openRun(`${await readExample('1-power-cut')}\n@900 delete people/ada`)
    const event = eventOf(run.view, 'main', 'put people/ada Lovelace') - 1
    run.act({ branch: 'main', event }, ['reconnect'])
    const { branches } = parseRun(run.text)
    expect(branches[0]?.actions.at(-1)).toMatchObject({ event: 900, action: { form: 'delete KEY' } })
    expect((await recorded(run)).branches[1]?.actions.at(-1)).toMatchObject({ text: 'delete people/ada' })
  })

  it('repeats the actions after the broken rule in a branch that avoids it', async () => {
    const run = await openRun(await readExample('1-power-cut'))
    const [{ violation, lastEvent } = { lastEvent: 0, violation: undefined }] = run.view.branches
    expect(violation?.event).toBe(lastEvent)
    expect(() => run.act({ branch: 'main', event: lastEvent }, ['reconnect'])).toThrow('It is too late')
    const event = eventOf(run.view, 'main', 'put people/ada Lovelace') - 1
    const name = run.act({ branch: 'main', event }, ['reconnect'])
    const branch = (await recorded(run)).branches.find((each) => each.name === name)
    expect(branch?.violation).toBeUndefined()
    expect(branch?.actions.at(-1)).toMatchObject({ text: 'get people/ada', answer: { value: 'Lovelace' } })
  })
})

it('leaves out an action of the past', async () => {
  const run = await openRun()
  const event = eventOf(run.view, 'main', 'put people/ada 2')
  const name = run.act({ branch: 'main', event }, ['without put people/ada 2'])
  const branch = (await recorded(run)).branches.find((each) => each.name === name)
  expect(branch?.fromEvent).toBe(event - 1)
  expect(branch?.actions.find(({ text: action }) => action === 'get people/ada')?.answer?.value).toBe('1')
})

describe('LabReplay', () => {
  it('reaches the same state by any way, also within the final checks', async () => {
    const { run } = await simulateCluster('3', 1_500)
    const whole = await LabReplay.start(run.settings)
    await whole.runTo(run.actions, Infinity)
    expect(whole.replay.traceHash).toBe(run.end?.traceHash)
    for (const event of [1_000, whole.event - 200]) {
      const direct = await LabReplay.start(run.settings)
      await direct.runTo(run.actions, event)
      const inSteps = await LabReplay.start(run.settings)
      for (let at = inSteps.event; at < event; at += 333) await inSteps.runTo(run.actions, at)
      await inSteps.runTo(run.actions, event)
      expect(inSteps.replay.traceHash).toBe(direct.replay.traceHash)
      expect(inSteps.event).toBe(event)
      await inSteps.runTo(run.actions, Infinity)
      expect(inSteps.replay.traceHash).toBe(run.end?.traceHash)
    }
  })

  it.each(['lost', 'twice', 'late'] as const)('lets a single message arrive %s', async (fate) => {
    const run = await openRun()
    const [{ regionId } = { regionId: 0 }] = run.recording('main').regions
    const put = eventOf(run.view, 'main', 'put people/ada 2')
    const find = (branch: string, from: number) =>
      run.region(branch, regionId).messages.filter(({ kind, sentAt }) => kind === 'entries' && sentAt >= from)
    const [message] = find('main', put)
    const { from, to, sentAt, index } = message!
    const names = `store-${from % 10} to store-${to % 10}`
    const branch = run.act({ branch: 'main', event: sentAt - 1 }, [`message ${names} of ${regionId} ${fate}`])
    await recorded(run)
    const sent = find(branch, sentAt).filter((each) => each.to === to && each.index === index)
    const { firstEvent, timesMs } = run.recording(branch)
    const timeAt = (event: number) => timesMs[event - firstEvent] ?? 0
    const [first] = sent
    const travelMs = first?.arrivedAt === undefined ? undefined : timeAt(first.arrivedAt) - timeAt(first.sentAt)
    if (fate === 'lost') expect([travelMs, sent.length]).toEqual([undefined, 2])
    else if (fate === 'late') expect(travelMs).toBeGreaterThan(1_000)
    else expect(travelMs).toBeLessThan(1)
  })
})
