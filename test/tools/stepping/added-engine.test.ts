import { beforeEach, expect, it } from 'vitest'
import { formatStage, formatTraceTree, traceJson } from '#app/cli/trace/trace-output'
import { simulatedEnv } from '#base/env/simulated'
import { engineNameOfTable } from '#database/client/cluster-client'
import { english } from '#locales/text'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { useInlineGzip } from '#test/support/inline-gzip'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyOf } from '#test/support/raft-region'
import { FATAL_VALUE, stagedEngine } from '#test/support/staged-engine'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { verdictOf } from '#tools/inspection/diagnosis/verdict'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

let cluster: SteppedCluster

beforeEach(async () => {
  const topology = { coordinators: 1, stores: 1 }
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), {
    topology,
    engines: { added: [stagedEngine] },
  })
  await simulated.run(simulated.host.start())
  cluster = new SteppedCluster(simulated)
  const range = { start: keyOf('a'), end: keyOf('z') }
  await cluster.run(cluster.client.regions.create({ name: 'mine', range, engine: 'cached' }))
})

const overviewsOf = (client: SteppedCluster['client']) =>
  new QuickOverviews(new ClusterReader({ kind: 'local', client }, cluster.env.clock))

it("pauses only at the author's stage that a condition names, and prints it with its line", async () => {
  const { controller } = cluster
  await cluster.run(
    controller.addBreakpoint(newBreakpoint({ stage: 'engine.custom', condition: "stage == 'cache.clear'" })),
  )
  const traceId = await cluster.tracePut('key', 'value')
  const pause = await cluster.nextPause()
  expect(pause.customName).toBe('cache.clear')

  const names = { nameOf: () => 'S1', byAddress: new Map<string, string>() }
  expect(formatStage(controller.stage(traceId, pause.stageId), names)).toMatch(
    /^── cache.clear on S1\n.*\n +cached.ts:7: await stage\(\)$/,
  )
  const trace = controller.trace(traceId)
  expect(formatTraceTree(trace, names, undefined)).toContain('S1 cache.count (cached.ts:7)')
  expect(traceJson(trace, names.nameOf).stages.at(-1)).toMatchObject({ name: 'cache.clear', source: { line: 7 } })
})

it('marks a region whose added Engine has failed, and reports one problem', async () => {
  const overviews = overviewsOf(cluster.client)
  await expect(cluster.put('key', FATAL_VALUE)).rejects.toThrow('planted')
  await cluster.until(async () => (await overviews.read()).concerns['engine-failed'] === 1)
  const overview = await cluster.run(overviews.read())
  expect(overview.tiles).toMatchObject([{ addedEngine: 'cached', concerns: ['engine-failed'] }])
  // Assistants and saved clusters get the faults, and a message can quote rows.
  expect(JSON.stringify(overview.faults)).toContain('cached.ts:7')
  expect(JSON.stringify(overview)).not.toContain('planted')
  const reading = await cluster.run(overviews.evidence.read())
  const errorsWith = (faults: typeof overview.faults) =>
    verdictOf({ ...reading, overview: { ...overview, faults } }, 0).problems.filter(
      ({ severity }) => severity === 'error',
    )
  expect(errorsWith(overview.faults)).toMatchObject([{ kind: 'node-engine-failed' }])
  expect(errorsWith([])).toMatchObject([{ kind: 'engine-failed' }])
  for (const { advice } of [...errorsWith(overview.faults), ...errorsWith([])])
    expect(english(advice)).toContain('Then restart the store')
})

it('keeps the name of an added Engine in a saved cluster with hidden keys', async () => {
  useInlineGzip()
  const { client, env } = cluster
  await cluster.run(client.tables.create({ name: 'demo', engine: 'cached' }))
  const file = await cluster.run(saveCluster(client, env.clock, { name: 'saved', keysPerRegion: 0, hideKeys: true }))
  const saved = openSavedCluster(file.bytes, env).client
  const { tiles } = await cluster.run(overviewsOf(saved).read())
  expect(tiles.map(({ addedEngine }) => addedEngine)).toEqual(['cached', 'cached'])
  const catalogue = await cluster.run(new ClusterReader({ kind: 'local', client: saved }, env.clock).catalogue())
  expect(engineNameOfTable(catalogue.table(tiles[1]!.tableId!)!.definition)).toBe('cached')
})
