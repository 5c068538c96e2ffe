import { describe, expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatRun, parseRun, type SimulationRun } from '#tools/simulation/cluster/run-file'
import { shrinkRun, type ShrinkRunOptions } from '#tools/simulation/cluster/shrink'
import { attemptRun } from '#tools/simulation/cluster/shrink-attempt'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'
import { formatStatement } from '#tools/simulation/common/statements'

const settings = 'dingo-lab 1\nseed 1\ncluster 3+5\nnetwork delay=1..5ms loss=0.1 reorder=0.2\n'

/** Puts the keys t/1, t/2 and so on. */
function runWith(count: number): SimulationRun {
  const puts = Array.from({ length: count }, (_, index) => {
    const number = String(index + 1)
    return `@${number}00/${number}ms put t/${number} v #0123456789abcdef\n`
  })
  return parseRun(settings + puts.join(''))
}

const keysOf = ({ actions }: SimulationRun) => actions.map(({ action }) => action.values[0])

const linesOf = ({ actions }: SimulationRun) => actions.map(({ action }) => formatStatement(action))

/** Shortens a run without simulating it, and checks that each candidate is a valid run. */
async function shrink(
  run: SimulationRun,
  isFailing: (run: SimulationRun) => boolean,
  { events = 50_000, ...options }: Partial<ShrinkRunOptions> & { readonly events?: number } = {},
) {
  const tried: string[] = []
  const result = await shrinkRun(run, {
    async attempt(candidate) {
      tried.push(formatRun(candidate))
      parseRun(formatRun(candidate))
      const actions = candidate.actions.map(({ atMs = 0 }) => ({ atMs, leader: { regionId: 1001, store: 'store-2' } }))
      const violation = { event: 1, atMs: actions.at(-1)?.atMs ?? 0, check: 'liveness', message: 'No leader' }
      return await Promise.resolve({
        actions,
        actionsBeforeCause: undefined,
        events: (events * actions.length) / run.actions.length + 1_000,
        violation: isFailing(candidate) ? violation : undefined,
      })
    },
    ...options,
  })
  expect(isFailing(result)).toBe(true)
  return { result, attempts: tried.length }
}

const needs =
  (...needed: readonly string[]) =>
  (run: SimulationRun) =>
    needed.every((key) => keysOf(run).includes(key))

describe('shrinkRun', () => {
  it.each([1, 4])('finds 5 of 50 actions with %i lanes', async (lanes) => {
    const needed = ['t/5', 't/15', 't/16', 't/33', 't/49']
    const { result } = await shrink(runWith(50), needs(...needed), { lanes })
    expect(keysOf(result)).toEqual(needed)
  })

  it('gives up after a million events without a gain', async () => {
    const run = runWith(60)
    const { attempts } = await shrink(run, ({ actions }) => actions.length === 60, { events: 10_000 })
    expect(attempts).toBeLessThan(250)
  })

  it('removes an action that only others made necessary', async () => {
    // Without t/4, t/2 does no harm.
    const { result } = await shrink(runWith(6), (run) => needs('t/1')(run) && (needs('t/4')(run) || !needs('t/2')(run)))
    expect(keysOf(result)).toEqual(['t/1'])
  })

  it('keeps the order and the times of the actions, without stale events and hashes', async () => {
    const { result } = await shrink(runWith(9), (run) => /t\/2\b.* t\/8/.test(keysOf(run).join(' ')))
    expect(result.actions).toEqual([
      { event: 0, atMs: 2, action: { form: 'put KEY VALUE', values: ['t/2', 'v'] } },
      { event: 0, atMs: 8, action: { form: 'put KEY VALUE', values: ['t/8', 'v'] } },
    ])
    expect(parseRun(formatRun(result))).toEqual(result)
  })

  it('keeps the events of a run that does not fail with times alone', async () => {
    const reported: SimulationRun[] = []
    const hasEvents = ({ actions }: SimulationRun) => actions.some(({ event }) => event > 0)
    await shrink(runWith(3), hasEvents, { onProgress: (best) => reported.push(best) })
    expect(reported.every(hasEvents)).toBe(true)
  })

  it('refuses a run in which no check fails', async () => {
    await expect(shrink(runWith(10), () => false)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })

  it('tries a race again a little later, if it does not come at the same time', async () => {
    const whole = runWith(40)
    const isFailing = (run: SimulationRun) =>
      run.actions.length === 40 || run.actions.some(({ action, atMs = 0 }) => action.values[0] === 't/7' && atMs > 100)
    expect(keysOf((await shrink(whole, isFailing, { events: 1_000 })).result)).toEqual(['t/7'])
  })

  it('replaces the faults that made a store the leader by a transfer', async () => {
    const faults = Array.from({ length: 30 }, (_, at) => `@0/${1_000 + at * 100}ms kill store-1\n`)
    const run = parseRun(`${settings}@0/500ms table t\n${faults.join('')}@0/9000ms get t/k\n`)
    const { result } = await shrink(run, (candidate) => {
      const lines = linesOf(candidate)
      return lines.length === 32 || (lines.includes('transfer t/k to store-2') && lines.at(-1) === 'get t/k')
    })
    expect(linesOf(result).slice(-2)).toEqual(['transfer t/k to store-2', 'get t/k'])
  })

  it('keeps a fault that hit the leader of a table which it removes', async () => {
    const run = parseRun(`${settings}@0/5ms table t\n@0/10ms kill leader of t/k\n`)
    const { result } = await shrink(run, (candidate) =>
      /table t,kill leader|kill store-2/.test(linesOf(candidate).join()),
    )
    expect(linesOf(result)).toEqual(['kill store-2'])
  })

  it('continues after a candidate whose cluster does not start', async () => {
    const { result } = await shrink(runWith(4), (candidate) => {
      if (candidate.settings.coordinators === 1) throw new SandboxError('CLUSTER_NOT_READY', 'It did not start.')
      return needs('t/2')(candidate)
    })
    expect([keysOf(result), result.settings.coordinators]).toEqual([['t/2'], 3])
  })

  it('removes nodes, settings, waiting and details that do not matter', async () => {
    const actions = '@0/5ms kill store-5\n@0/10ms kill store-2\n@0/60000ms insert t/k "v1 of 5000 bytes"\n'
    const { result } = await shrink(
      parseRun(settings + actions),
      (candidate) => {
        const { coordinators, network } = candidate.settings
        return needs('store-2', 't/k')(candidate) && coordinators >= 2 && network.loss > 0
      },
      { events: 100 },
    )
    expect(result.settings).toMatchObject({
      coordinators: 3,
      stores: 3,
      network: { delay: [1, 1], loss: 0.1, duplicate: 0, reorder: 0 },
      disk: { sync: [0.1, 0.1] },
    })
    expect(linesOf(result)).toEqual(['kill store-2', 'put t/k v1'])
    expect(result.actions[1]?.atMs).toBeLessThan(1_000)
  })

  it('keeps the action that adds a store which another one names', async () => {
    const run = parseRun(`${settings}@0/5ms add-store\n@0/10ms kill store-6\n`)
    expect(linesOf((await shrink(run, needs('store-6'))).result)).toEqual(['add-store', 'kill store-6'])
  })

  it('returns the shortest run so far when it is stopped', async () => {
    const stop = new AbortController()
    const onProgress = ({ actions }: SimulationRun) => {
      if (actions.length < 64) stop.abort()
    }
    const { result } = await shrink(runWith(64), needs('t/1'), { onProgress, signal: stop.signal })
    expect(result.actions).toHaveLength(32)
  })
})

describe('attemptRun', () => {
  it('gives an action that follows an event a time after this event', async () => {
    const start = 'dingo-lab 1\nseed 1\ncluster 1+1\n@0/1000ms table t\n'
    const [table] = (await replayRun(parseRun(start))).run.actions
    const event = table!.event + 1
    const { actions } = await attemptRun(parseRun(`${start}@${event} get t/a\n@${event} get t/b`))
    const timed = actions.slice(1).map(({ atMs }) => `@0/${atMs}ms get t/a\n`)
    const { run } = await replayRun(parseRun(start + timed.join('')))
    expect(run.actions.map((each) => each.event)).toEqual([event - 1, event, event])
  })
})
