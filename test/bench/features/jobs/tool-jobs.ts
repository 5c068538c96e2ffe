// The Lab, `simulate`, and the tests of engines. Their seeds are fixed, because other seeds mean other amounts of work.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { applications } from '#test/app/library/applications'
import { check, poll, timed, type Job } from '../job'
import type { Site } from '../site'

const SIMULATED_SEEDS = 50
const BUG = 'double-writes'

const labFile = (site: Site) => join(site.program, 'resources/lab/5-split-under-writes.lab')
/** A queue of ten jobs under `withFaults`, like the manual's. It asserts that each job was stored once. */
const queueTest = applications.repeatedJob(true)

const jobs: readonly Job[] = [
  {
    name: "a user's test on a real cluster",
    async library(site) {
      return timed(async () => {
        const cluster = await site.library.startCluster()
        await queueTest(cluster).finally(cluster.close)
      })
    },
  },
  {
    name: `simulate that test, ${SIMULATED_SEEDS} seeds`,
    library(site) {
      const options = { seeds: SIMULATED_SEEDS, firstSeed: 1, quiet: true }
      return timed(async () => (await site.library.simulate(options, queueTest)).seeds, SIMULATED_SEEDS)
    },
  },
  {
    name: 'replay a run of the Lab',
    command: (site) => site.offline(['lab', 'run', labFile(site)], { prints: /No check failed/ }),
    async API(site) {
      const { api } = await site.host()
      const text = await readFile(labFile(site), 'utf8')
      return timed(async () => {
        await api.lab.open.mutate({ text })
        const { violation } = await poll('the run has ended', async () =>
          (await api.lab.get.query()).run?.branches.find(({ state }) => state === 'done'),
        )
        check(violation, undefined)
      })
    },
  },
  {
    name: 'find a planted bug in the Lab',
    command: (site) => site.offline(['lab', 'search', '--bug', BUG], { prints: /^dingo-lab/m, status: 1 }),
  },
  {
    name: 'find that bug, and shrink its run',
    MCP: (site) => site.tool('search_lab', { bug: BUG, seconds: 120 }, /\/lab\?run=/),
  },
  {
    name: 'engine test, one seed of each run',
    command: async (site) => site.offline(['engine', 'test', await site.engine(), '--seed', '1']),
  },
  {
    name: 'engine test, conformance',
    command: async (site) => site.offline(['engine', 'test', await site.engine(), '--only', 'conformance']),
    async library(site) {
      const engine = await site.engine()
      return timed(() => site.library.testEngine(engine, { only: ['conformance'] }), /passed +conformance/)
    },
    MCP: (site) => site.tool('test_engine', { only: ['conformance'] }, /conformance: passed/),
  },
  {
    name: 'Workbench, the first result',
    async API(site) {
      const { api } = await site.host()
      const engineId = (await api.workbench.get.query()).engines.find(({ kind }) => kind === 'example')?.engineId ?? ''
      const test = async () => {
        await api.workbench.choose.mutate({ engineId })
        const { result } = await poll('a run has ended', async () =>
          (await api.workbench.get.query()).runs.find(({ state }) => state === 'ended'),
        )
        return result?.findings.length
      }
      return site.once('Workbench', () => timed(test, 0).finally(() => api.workbench.stopTesting.mutate()))
    },
  },
]

export const toolJobs: readonly Job[] = jobs.map((job) => ({ ...job, inputs: ['small'] }))
