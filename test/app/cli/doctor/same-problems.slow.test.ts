import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env'
import { ClusterClient } from '#database/client/cluster-client'
import { libraryClientOf } from '#test/app/library/library-client-of'
import { RemoteWorld } from '#test/app/session/connections/remote-world'
import { pollOverview, pollRemoteOverview } from '#test/support/polled-overview'
import { connectAssistant } from '../mcp/mcp-session'
import { CommandLine } from '../support'
import { findingsOf } from './follow-advice'

const SEED = 1
const STORES = [20_001, 20_002, 20_003]
const COORDINATORS = [22_001, 22_002, 22_003]
/** The time after which a fault has all its effects, and Overview has compared the replicas. */
const SETTLING_MS = 60_000

/** Returns the severity and kind of each problem that it reports now, in order. */
type Reporter = () => Promise<readonly string[]> | readonly string[]

/** Opens everything that reports the problems of a cluster. */
async function openReporters(world: RemoteWorld): Promise<Readonly<Record<string, Reporter>>> {
  const { coordinators } = world.host.addresses()
  const openClient = (readOnly = false) =>
    new ClusterClient({ ...world.env, channels: world.simulated.createChannels(), readOnly, coordinators })
  const commandLine = () => Object.assign(new CommandLine(), { connect: () => openClient(true) })
  const assistant = await connectAssistant(commandLine())
  const library = libraryClientOf(world.env, openClient(true))
  return {
    'Overview of a local cluster': pollOverview(world.env.clock, openClient()).problems,
    'Overview of a remote cluster': (await world.run(pollRemoteOverview(world.parts, coordinators))).problems,
    async doctor() {
      const findings = await findingsOf((command) => commandLine().run(...command.split(' ')))
      return findings.map(({ severity, problem }) => `${severity} ${problem}`)
    },
    library: async () => (await library.doctor()).findings.map(({ severity, problem }) => `${severity} ${problem}`),
    MCP: async () => (await assistant.ask('doctor')).match(/^(?:error|warning) [a-z-]+(?=:)/gm) ?? [],
  }
}

interface Fault {
  /** A problem that the fault must cause. */
  readonly problem: string
  /** Causes the fault on the first of the shuffled nodes. It may return a function that undoes it. */
  readonly cause: (world: RemoteWorld, stores: number[], coordinators: number[]) => Promise<unknown>
}

const row = new TextEncoder().encode('taccountAda')

const faults: Readonly<Record<string, Fault>> = {
  'a killed store': { problem: 'store-offline', cause: ({ host }, [id = 0]) => host.killNode(id) },
  'a paused store': { problem: 'store-offline', cause: ({ host }, [id = 0]) => host.pauseNode(id) },
  'two killed stores': {
    problem: 'no-leader',
    cause: ({ host }, stores) => Promise.all(stores.slice(0, 2).map((id) => host.killNode(id))),
  },
  'a killed coordinator': { problem: 'coordinator-offline', cause: ({ host }, _, [id = 0]) => host.killNode(id) },
  'two killed coordinators': {
    problem: 'coordinator-outage',
    cause: ({ host }, _, coordinators) => Promise.all(coordinators.slice(0, 2).map((id) => host.killNode(id))),
  },
  'an isolated store': {
    problem: 'node-cut-off',
    cause: ({ host }, [id = 0, ...others], coordinators) =>
      Promise.all([...others, ...coordinators].map((other) => host.faults.disconnectLink(id, other))),
  },
  'a lock that is four minutes old': {
    problem: 'blocking-locks',
    async cause({ client, env }) {
      const transaction = await client.transactions.begin({ isPessimistic: true, timeoutMs: 900_000 })
      await transaction.lock(row)
      await env.clock.sleep(240_000 - SETTLING_MS)
      return () => transaction.rollback()
    },
  },
  'a dropped region': {
    problem: 'hole',
    async cause({ client }) {
      const { tableId } = await client.tables.create({ name: 'broken' })
      const regions = await client.regions.list()
      await client.regions.drop(regions.find(({ entry }) => entry.tableId === tableId)?.entry.id ?? 0)
      return () => client.tables.drop('broken')
    },
  },
}

it('Overview, doctor, MCP and the library report the same problems for each fault of a seeded run', async () => {
  const random = new SeededRandom(SEED)
  const shuffled = <Item>(items: readonly Item[]) =>
    items
      .map((item) => ({ item, rank: random.fraction() }))
      .sort((left, right) => left.rank - right.rank)
      .map(({ item }) => item)
  const world = await RemoteWorld.start({ coordinators: 3, stores: 3 })
  await world.run(world.client.tables.create({ name: 'users' }))
  await world.run(world.client.regions.create({ name: 'accounts', range: { start: row, end: row.with(-1, 0xff) } }))
  const reporters = Object.entries(await openReporters(world))
  async function agreedProblems(situation: string): Promise<readonly string[]> {
    await world.run(world.env.clock.sleep(SETTLING_MS))
    const lists: Record<string, readonly string[]> = {}
    for (const [name, report] of reporters) {
      // This finding says only that a reporter has remembered the stores, and has read them without the coordinators.
      lists[name] = (await world.run(Promise.resolve(report()))).filter((each) => each !== 'warning stores-alone')
    }
    const agreed = lists['doctor'] ?? []
    expect.soft(lists, situation).toEqual(Object.fromEntries(reporters.map(([name]) => [name, agreed])))
    return agreed
  }

  for (const [name, { problem, cause }] of shuffled(Object.entries(faults))) {
    const undo = await world.run(cause(world, shuffled(STORES), shuffled(COORDINATORS)))
    expect.soft((await agreedProblems(name)).join(), name).toContain(problem)
    await world.run(typeof undo === 'function' ? (undo as () => Promise<unknown>)() : world.host.repairAll())
    expect.soft(await agreedProblems(`after ${name}`), `after ${name}`).toEqual([])
  }
}, 600_000)
