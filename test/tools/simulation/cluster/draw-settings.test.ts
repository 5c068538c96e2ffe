import { describe, expect, it } from 'vitest'
import { clusterCommand } from '#app/cli/cluster/cluster-command'
import { countCovered } from '#base/coverage-points'
import { SeededRandom } from '#base/env'
import { DEFAULT_NODE_SETTINGS } from '#database/cluster/node/node-settings'
import { MetaState } from '#database/coordinator/meta/meta-state'
import { regions } from '#database/coordinator/meta/meta-table'
import { SchedulingSettings } from '#database/coordinator/scheduling/scheduling-settings'
import { RunWeights } from '#tools/simulation/cluster/draw/draw-focus'
import { drawSettings } from '#tools/simulation/cluster/draw/draw-settings'
import { Replay } from '#tools/simulation/cluster/replay'
import { formatRun, parseRun } from '#tools/simulation/cluster/run-file'
import type { RunSettings } from '#tools/simulation/cluster/run-settings'
import { nodeSettingsOf, schedulerSettingsOf } from '#tools/simulation/cluster/setting-overrides'

const drawn = Array.from({ length: 300 }, (_, seed) => {
  const random = new SeededRandom(String(seed))
  return drawSettings(String(seed), random, new RunWeights(random))
})
const valuesOf = (read: (settings: RunSettings) => unknown) => [...new Set(drawn.map(read))].sort()
const runOf = (lines: string) => parseRun(`dingo-lab 1\nseed 1\n${lines}`)

/** For each option of `cluster`, its value in a run, or the reason why it has no meaning there. */
const options: Readonly<Record<string, string | ((settings: RunSettings) => unknown)>> = {
  coordinators: ({ coordinators }) => coordinators,
  stores: ({ stores }) => stores,
  engine: ({ engine }) => engine,
  'keep-versions': ({ overrides }) => nodeSettingsOf(overrides).keepVersionsMs,
  schedulers: ({ overrides }) => nodeSettingsOf(overrides).schedulers,
  'store-engine': 'it compares real engines, and a run has only simulated ones',
  'add-engine': 'engines of users run in the workbench',
  set: 'engines of users run in the workbench',
  wait: 'engines of users run in the workbench',
  'data-dir': 'disks are simulated',
  ephemeral: 'disks are simulated',
  'base-port': 'the network is simulated',
  host: 'the network is simulated',
  'allow-other-accounts': 'there are no other accounts',
  'remote-access': 'there are no other machines',
  record: 'it only writes a copy of the calls of the engines',
  'hide-values': 'it belongs to --record',
  isolation: 'a run has one thread',
  threads: 'a run has one thread',
  json: 'it only changes the output',
}

describe('the settings that seeds draw', () => {
  it('cover each option of the command "cluster" that has a meaning in a simulation', () => {
    expect(clusterCommand.options.map(({ name }) => name).sort()).toEqual(Object.keys(options).sort())
    for (const [name, read] of Object.entries(options)) {
      if (typeof read !== 'string') expect(valuesOf(read).length, name).toBeGreaterThan(1)
    }
  })

  it('cover all sizes of a cluster, and only the read modes that promise current values', () => {
    expect(valuesOf(({ coordinators }) => coordinators)).toEqual([1, 2, 3, 4, 5])
    expect(valuesOf(({ stores }) => stores)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9])
    expect(valuesOf(({ overrides }) => overrides?.['replicas'] ?? '3')).toEqual(['1', '2', '3', '4', '5'])
    expect(valuesOf(({ overrides }) => nodeSettingsOf(overrides).readMode)).toEqual(['lease', 'read-index'])
  })

  it('cover each setting of the nodes', () => {
    const flat = ({ raft, ...others } = DEFAULT_NODE_SETTINGS): Record<string, unknown> => ({ ...raft, ...others })
    for (const name of Object.keys(flat())) {
      expect(valuesOf(({ overrides }) => flat(nodeSettingsOf(overrides))[name]).length, name).toBeGreaterThan(1)
    }
  })

  it('cover each setting of the schedulers', () => {
    for (const { name } of new SchedulingSettings(new MetaState(), 'off').list()) {
      expect(valuesOf(({ overrides }) => schedulerSettingsOf(overrides)[name]).length, name).toBeGreaterThan(1)
    }
  })

  it('are the same after they were written as text', () => {
    for (const settings of drawn) {
      expect(parseRun(formatRun({ settings, actions: [], notes: [], branches: [] })).settings).toEqual(settings)
    }
  })
})

describe('a line "set"', () => {
  it.each([
    ['set readMode local', 'lease, read-index'],
    ['set keepVersionsMs 5', '0, 10000'],
    ['set constructor 1', 'raft.tickMs'],
    ['set replicas 1\nset replicas 2', 'set replicas'],
  ])('is refused in %j', (lines, hint) => {
    expect(() => runOf(lines)).toThrow(hint)
  })

  it('reaches the nodes and the tables', async () => {
    const { settings } = runOf('cluster 2+3\nset replicas 2\nset readMode read-index\nset keepVersionsMs 0')
    const { result: replay, reached } = await countCovered(async () => {
      const started = await Replay.start(settings)
      started.act({ form: 'table NAME REGIONS?', values: ['t'] })
      await started.runTo({ event: 0, atMs: started.atMs + 2_000 })
      for (let read = 0; read < 20; read += 1) {
        started.act({ form: 'get KEY', values: ['t/a'] })
        await started.runTo({ event: 0, atMs: started.atMs + 100 })
      }
      return started
    })
    expect(replay.metadata?.list(regions).map(({ peers }) => peers.length)).toEqual([2])
    expect(reached.get('a leader without a lease asks its followers before a read')).toBeGreaterThanOrEqual(20)
    await replay.finish()
    expect(replay.violation).toBeUndefined()
  })
})
