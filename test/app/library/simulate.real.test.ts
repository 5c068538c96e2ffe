// These tests are deterministic. They are in this lane because they need the built package and its thread.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type * as Library from '#app/library/library'
import { english } from '#locales/tools/text'
import { projectDirectory, requireCapability } from '#test/support/capabilities'
import { isThorough } from '#test/support/thorough'
import { LabRun } from '#tools/lab/lab-run'
import type { LabBranch } from '#tools/lab/lab-view'
import { applications, type Test } from './applications'

const require = createRequire(import.meta.url)
const BUILT = join(projectDirectory, 'out', 'main', 'library.cjs')
const library = require(BUILT) as typeof Library
const simulate: typeof library.simulate = (options, test) =>
  library.simulate({ quiet: true, firstSeed: 1, ...options }, test)

async function failureOf(simulation: Promise<unknown>): Promise<Library.SandboxError> {
  const thrown = await simulation.then(
    () => 'a pass',
    (error: unknown) => error,
  )
  expect(thrown).toBeInstanceOf(library.SandboxError)
  return thrown as Library.SandboxError
}

function recorded(run: LabRun, name = 'main'): Promise<LabBranch> {
  return new Promise((resolve) =>
    run.onChange(({ branches }) => {
      const branch = branches.find((each) => each.name === name)
      if (branch?.state === 'done') resolve(branch)
    }),
  )
}

async function openInLab({ details }: Library.SandboxError) {
  const run = LabRun.open(await readFile(String(details['file']), 'utf8'))
  onTestFinished(() => run.close())
  const branch = await recorded(run)
  return { run, branch, story: storyOf(branch) }
}

const storyOf = ({ story = [] }: LabBranch) => story.map(({ text }) => english(text)).join('\n')

/** Fails if a put has no answer. */
const putOnce: Test = async ({ client, withFaults }) => {
  const jobs = await client.createTable('jobs')
  await withFaults(() => jobs.put('a', '1'))
}

const startFolder = process.cwd()
beforeAll(async () => process.chdir(await mkdtemp(join(tmpdir(), 'simulate-'))))
afterAll(async () => {
  const folder = process.cwd()
  process.chdir(startFolder)
  await rm(folder, { recursive: true, force: true, maxRetries: 5 })
})

describe.each(Object.entries(applications))('the application %s', { timeout: 300_000 }, (_name, application) => {
  it('fails with its mistake, and the Lab repeats that without its code', async () => {
    const error = await failureOf(simulate({}, application(false)))
    expect(error).toMatchObject({
      code: 'SIMULATION_FAILED',
      cause: { name: 'AssertionError' },
      details: { neededFaults: 1 },
    })
    const { branch, story } = await openInLab(error)
    expect(branch).toMatchObject({ isDifferent: false, violation: { check: 'application' } })
    expect(story).toMatch(/^applications\.ts:\d+ calls /m)
  })

  it('passes without its mistake', async () => {
    const seeds = isThorough ? 500 : 10
    expect(await simulate({ seeds }, application(true))).toMatchObject({ seeds })
  })
})

describe('a failure', { timeout: 120_000 }, () => {
  it('names the fault that it needs, with the line of the call that it hit', async () => {
    const thrown = new Error('The job is there twice.')
    const error = await failureOf(
      simulate({ faults: ['kill'] }, async ({ client, withFaults }) => {
        const jobs = await client.createTable('jobs')
        const isAnswered = await withFaults(() =>
          jobs.put('a', '1').then(
            () => true,
            () => false,
          ),
        )
        if (!isAnswered && (await jobs.get('a')) !== undefined) throw thrown
      }),
    )
    const line = (await readFile(import.meta.filename, 'utf8'))
      .split('\n')
      .findIndex((each) => /jobs.put\('a', '1'\).then/.test(each))
    const fault = `is killed after it has committed jobs.put('a', '1') (simulate.real.test.ts:${line + 1}), and before it answers.`
    expect(error.cause).toBe(thrown)
    expect(error.message).toContain(`Seed ${error.details['seed']} fails: The job is there twice.`)
    expect(error.message).toContain(fault)
    expect(error.message).toContain(`npx dingo-sandbox lab open ${error.details['file']}`)
    const { run, story } = await openInLab(error)
    expect(story).toContain(fault)
    expect(story).toContain('It throws CLIENT_OUTCOME_UNKNOWN')
    expect(run.recording('main').requests.filter(({ mark }) => mark === 'hit')).toMatchObject([
      { key: "jobs.put('a', '1')", outcome: 'unknown' },
    ])
  })

  it('is not claimed for a branch in which the code gets other answers', async () => {
    const { run, branch } = await openInLab(await failureOf(simulate({ faults: ['lost-answer'] }, putOnce)))
    const { event, text } = branch.actions.find((action) => action.text.startsWith('lose-answer'))!
    const fork = await recorded(run, run.act({ branch: 'main', event }, [`without ${text}`]))
    expect(fork.violation).toBeUndefined()
    expect(storyOf(fork)).toContain('Its result is unknown, because your code gets other answers')
  })

  it('runs first in the next simulation, unless that names its first seed', async () => {
    await rm('simulation-failures', { recursive: true, force: true })
    await failureOf(simulate({ firstSeed: 700 }, () => assert.fail()))
    const seeds: number[] = []
    await simulate({ seeds: 2, firstSeed: undefined }, ({ seed }) => void seeds.push(seed))
    await simulate({ seeds: 1, firstSeed: 5 }, ({ seed }) => void seeds.push(seed))
    expect(seeds).toEqual([700, 700, 1, 2, 5, 5])
  })

  it("says that a table has no replicas, and names the test's own faults", async () => {
    const error = await failureOf(
      simulate({ faults: ['kill'] }, async ({ client, withFaults, restart }) => {
        await restart('C1')
        const table = await client.createTable('rows', { engine: 'memory' })
        await table.put('a', '1')
        await withFaults(() => table.put('b', '1').catch(() => undefined))
        assert.deepEqual(await table.getMany(['a']), [Buffer.from('1')])
      }),
    )
    expect(error.message).toMatch(/^Seed \d+ fails: Expected values to be strictly deep-equal\. /)
    expect(error.message).toMatch(/calls cluster.restart\('C1'\)[^]*makes a table without replicas/)
  })

  it('cannot be skipped because its folder is unreadable', async () => {
    await rm('simulation-failures', { recursive: true, force: true })
    await writeFile('simulation-failures', '')
    onTestFinished(() => rm('simulation-failures'))
    expect((await failureOf(simulate({ firstSeed: undefined }, () => undefined))).code).toBe('DISK_IO')
  })

  it('is reported even if the Lab cannot open so long a run', async () => {
    const error = await failureOf(
      simulate({}, async ({ client }) => {
        await (await client.createTable('big')).put('a', 'x'.repeat(1_000_001))
        assert.fail('too big')
      }),
    )
    expect(error.message).toMatch(/too big[^]*The Lab cannot open so long a run/)
    expect(existsSync(String(error.details['file']))).toBe(true)
  })
})

describe('withFaults', { timeout: 300_000 }, () => {
  it.each([
    ['kill', /kill store/],
    ['power-loss', /power-loss store/],
    ['pause', /pause store/],
    ['partition', /disconnect store/],
    ['slow-disk', /disk store-\d slow/],
    ['clock', /clock store-\d ahead/],
    ['delay', /delay-(request|answer)/],
  ] as const)('causes the fault %s, and repairs it before it returns', async (kind, action) => {
    const error = await failureOf(
      simulate({ faults: [kind] }, async ({ client, withFaults, nodes }) => {
        const table = await client.createTable('rows')
        const putAndGet = async () => {
          const startMs = Date.now()
          await table.put('a', '1', { ttlMs: 400 }).catch(() => undefined)
          return (await table.get('a')) !== undefined && Date.now() - startMs < 25
        }
        const wasUsual = await withFaults(putAndGet)
        await sleep(5_000)
        await table.get('a')
        assert.ok(nodes().every(({ state }) => state === 'running') && (await putAndGet()), 'not repaired')
        if (!wasUsual) throw new Error('noticed')
      }),
    )
    expect(error.message).toContain('fails: noticed')
    expect(await readFile(String(error.details['file']), 'utf8')).toMatch(action)
  })

  it.each([
    ['transfer', (region: Library.Region) => region.leader],
    ['split', (region: Library.Region) => String(region.end)],
    ['move', (region: Library.Region) => region.stores.join()],
  ] as const)('changes a region with the fault %s', async (kind, factOf) => {
    let changes = 0
    await simulate({ faults: [kind], seeds: 4 }, async ({ client, withFaults }) => {
      const table = await client.createTable('rows')
      const [before] = await table.regions()
      await withFaults(() => Promise.allSettled([...'abcd'].map((key) => table.put(key, '1'))))
      if (factOf((await table.regions())[0]!) !== factOf(before!)) changes += 1
    })
    expect(changes).toBeGreaterThan(0)
  })

  it('lets the commit of a transaction have an unknown outcome', async () => {
    const error = await failureOf(
      simulate({ faults: ['lost-answer'] }, async ({ client, withFaults }) => {
        const table = await client.createTable('rows', { transactional: true })
        await withFaults(() => client.transaction((transaction) => transaction.put(table, 'a', '1')))
      }),
    )
    expect(error.cause).toMatchObject({ code: 'CLIENT_OUTCOME_UNKNOWN' })
    expect(error.message).toMatch(
      /has executed transaction\.commit\(\) .*, but its answer is lost, and that transaction reaches no store again/,
    )
  })

  it('lets no transaction time out behind the locks of one that is cut off', async () => {
    const { unknownOutcomes } = await simulate(
      { seeds: 8, faults: ['lost-answer'] },
      async ({ client, withFaults }) => {
        const accounts = await client.createTable('accounts', { transactional: true, splitAt: ['b'] })
        const transfer = () =>
          client.transaction(async (work) => {
            for (const key of 'ab') await work.put(accounts, key, `${String(await work.get(accounts, key))}!`)
          })
        const worker = async () => {
          for (let count = 0; count < 2; count++)
            await transfer().catch((error: Library.SandboxError) =>
              assert.equal(error.code, 'CLIENT_OUTCOME_UNKNOWN', error),
            )
        }
        await withFaults(() => Promise.all([worker(), worker()]))
      },
    )
    expect(unknownOutcomes).toBeGreaterThan(2)
  })

  it("does not repair a fault of the test's own", () =>
    simulate({ seeds: 5, faults: ['partition'] }, async ({ client, withFaults, disconnect }) => {
      const table = await client.createTable('rows')
      const put = () => table.put('a', '1').catch(() => undefined)
      await withFaults(() =>
        put()
          .then(() => disconnect('S3'))
          .then(put)
          .then(put),
      )
      assert.notEqual((await client.doctor()).verdict, 'healthy')
    }))

  it('counts the calls, the faults and the unknown outcomes of a pass', async () => {
    const unknownSeeds = new Set<number>()
    const summary = await simulate({ seeds: 8, faults: ['lost-answer'] }, (cluster) =>
      putOnce(cluster).catch(() => unknownSeeds.add(cluster.seed)),
    )
    expect(unknownSeeds.size).toBeGreaterThan(1)
    expect(summary).toMatchObject({
      seeds: 8,
      calls: 16,
      faults: unknownSeeds.size,
      unknownOutcomes: unknownSeeds.size,
    })
    expect(summary.message).toContain(`8 seeds passed, with 16 calls and ${unknownSeeds.size} faults`)
  })
})

describe('one test body', { timeout: 120_000 }, () => {
  const body: Test = async (cluster) => {
    const { client } = cluster
    const people = await client.createTable('people', {
      columns: { id: 'BIGINT', $name: 'VARCHAR' },
      transactional: true,
    })
    await people.putRows(
      Array.from({ length: 600 }, (_, id) => Object.assign(Object.create({ $name: `name ${id}` }), { id })),
    )
    await cluster.kill(await people.leaderOf(1))
    expect(cluster.nodes().filter(({ state }) => state === 'killed')).toHaveLength(1)
    expect(await people.getRow(7n)).toEqual({ id: 7n, $name: 'name 7' })
    await cluster.repair()
    let count = 0
    for await (const { id } of people.scanRows()) count += Number(id === BigInt(count))
    for await (const { key } of people.scan()) if (key.length > 0) break
    expect(count).toBe(600)
    const own = new RangeError('mine')
    await expect(client.transaction((work) => work.deleteRow(people, 1).then(() => Promise.reject(own)))).rejects.toBe(
      own,
    )
    const append = () =>
      client.transaction(async (work) => {
        await work.putRow(people, { id: 1, $name: `${(await work.getRow(people, 1))?.['$name']}!` })
        return own
      })
    expect(await Promise.all([append(), append()])).toEqual([own, own])
    expect((await people.getRow(1))?.['$name']).toBe('name 1!!')
    await expect(client.table('none')).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
    await expect(people.putRow({ id: 1, $name: new Date() })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    const rows = await client.createTable('rows')
    expect((await rows.tracePut('a', Buffer.of(0, 255))).stages.map(({ stage }) => stage)).toContain('raft.send')
    const read = () => cluster.withFaults(() => Promise.all([rows.get('a'), rows.get('b')]))
    for (let round = 0; round < 3; round++) expect(await read()).toEqual([Buffer.of(0, 255), undefined])
    expect(cluster.nodes().filter(({ state }) => state !== 'running')).toEqual([])
    await rows.drop()
    expect(await client.tables()).toEqual(['people'])
  }

  it('runs in the simulation', () => simulate({ seeds: 1 }, body))

  it('runs on a real cluster', async (context) => {
    await requireCapability(context, 'rocksdb')
    await using cluster = await library.startCluster()
    await body(cluster)
  })
})

describe('time and randomness', { timeout: 120_000 }, () => {
  async function observe() {
    const startMs = Date.now()
    const startNs = process.hrtime.bigint()
    let ticks = 0
    const interval = setInterval(() => (ticks += 1), 1_000)
    clearTimeout(Number(setTimeout(() => assert.fail(), 10)))
    await new Promise((resolve) => setTimeout(resolve, 60_000))
    clearInterval(interval)
    await assert.rejects(sleep(9_000, undefined, { signal: AbortSignal.timeout(500) }), { name: 'AbortError' })
    return {
      ticks,
      passedNs: process.hrtime.bigint() - startNs,
      passedMs: new Date().getTime() - startMs,
      drawn: [Math.random(), randomUUID(), performance.now()].join(),
    }
  }

  it('follow the seed, also beside another simulation and under fake timers', async () => {
    const runs: Array<Awaited<ReturnType<typeof observe>>> = []
    const run = (firstSeed: number) => simulate({ seeds: 1, firstSeed }, async () => void runs.push(await observe()))
    await Promise.all([run(1), run(2)])
    vi.useFakeTimers()
    await run(1).finally(vi.useRealTimers)
    for (const each of runs) expect(each).toMatchObject({ ticks: 59, passedMs: 60_500, passedNs: 60_500_000_000n })
    expect(runs).toHaveLength(6)
    expect(new Set(runs.map(({ drawn }) => drawn)).size).toBe(2)
  })

  it('are the real ones outside the function, and are put back afterwards', async () => {
    const originals = () => [setTimeout, Date, Date.now, Math.random, performance.now]
    const before = originals()
    const realMs = Date.now()
    let onInside!: () => void
    const outside = new Promise<void>((resolve) => (onInside = resolve)).then(() => Date.now())
    await simulate({ seeds: 1 }, () => {
      onInside()
      assert.equal(new Date().constructor, Date)
      assert.equal(new Date().getUTCFullYear(), 2026)
    })
    expect(await outside).toBeGreaterThanOrEqual(realMs)
    expect(originals()).toEqual(before)
  })
})

it('works in a process without the globals that jsdom lacks, and gives a rejection in the background its seed', async () => {
  const script = `for (const name of ['TextEncoder', 'TextDecoder', 'structuredClone', 'setImmediate']) delete globalThis[name]
    require(${JSON.stringify(BUILT)})
      .simulate({ firstSeed: 3 }, ({ client }) => void client.tables().then(() => Promise.reject(new Error('late'))))
      .catch((error) => console.log(error.message))`
  expect((await promisify(execFile)(process.execPath, ['-e', script])).stdout).toContain('Seed 3 fails: late.')
}, 120_000)

describe('a function that cannot be simulated', { timeout: 120_000 }, () => {
  const realSetTimeout = setTimeout
  let counter = 0

  it.each<[string, Test, string, string]>([
    ['waits for a file', async () => void (await readFile(import.meta.filename)), 'NOT_REPEATABLE', 'outside world'],
    [
      'waits for a real timer',
      ({ client }) =>
        new Promise((resolve) => realSetTimeout(resolve, 20)).then(async () => void (await client.tables())),
      'NOT_REPEATABLE',
      'a real timer at simulate.real.test.ts:',
    ],
    [
      'gives up on a real timer',
      () =>
        Promise.race([
          new Promise<void>((resolve) => realSetTimeout(resolve, 1_000)),
          sleep(5_000).then(() => assert.fail()),
        ]),
      'NOT_REPEATABLE',
      'it started a real timer',
    ],
    ['does not await withFaults', async (cluster) => void cluster.withFaults(() => sleep(1)), 'FAILED', 'Add await'],
    [
      'counts its runs',
      async ({ client }) => void (await client.createTable(`t${counter++}`)),
      'NOT_REPEATABLE',
      "createTable('t1')",
    ],
    ['waits for nothing', () => new Promise(() => undefined), 'STUCK', 'never comes'],
    [
      'waits beside a timer',
      () => new Promise(() => setInterval(Math.random, 1_000)),
      'STUCK',
      '20 s of simulated time',
    ],
    [
      'waits for the clock in a loop',
      async () => {
        for (const endMs = Date.now() + 5; Date.now() < endMs;);
      },
      'FAILED',
      'Simulated time passes only while',
    ],
    [
      'does not await a check that fails',
      async ({ client }) =>
        void client
          .tables()
          .catch(() => [])
          .then(() => setTimeout(() => assert.fail('late'), 0))
          .then(client.doctor),
      'FAILED',
      'late',
    ],
    [
      'leaves a loop of calls behind',
      async ({ client }) => {
        const loop = (): Promise<unknown> => client.tables().then(loop)
        void loop()
      },
      'FAILED',
      'its calls continue',
    ],
    [
      'is a generator',
      function* () {
        yield assert.fail()
      } as never,
      'FAILED',
      'its body has not run',
    ],
    ['throws in a timer', () => new Promise(() => setTimeout(() => assert.fail('late'), 5)), 'FAILED', 'late'],
  ])('fails if it %s', async (_name, test, code, message) => {
    const error = await failureOf(simulate({ seeds: 3, timeLimitMs: 20_000 }, test))
    expect(error).toMatchObject({ code: `SIMULATION_${code}`, details: { seed: 1 } })
    expect(error.message).toContain(message)
  })

  it.each([{ seed: 1 }, { seeds: 0 }, { faults: ['flood'] }, { directory: 'here' }])(
    'refuses the options %j',
    async (options) => {
      expect((await failureOf(simulate(options as never, () => undefined))).code).toBe('INVALID_ARGUMENT')
    },
  )

  it('ends with its signal', async () => {
    const controller = new AbortController()
    await expect(simulate({ signal: controller.signal }, () => controller.abort('enough'))).rejects.toBe('enough')
  })
})
