import { expect, it } from 'vitest'
import { LabReplay } from '#tools/lab/lab-replay'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { simulateCluster } from '#tools/simulation/cluster/simulate-cluster'

const run = parseRun(`dingo-lab 1
seed 7
cluster 1+3
@0/3000ms  table people
@0/4000ms  put people/ada red
@0/4500ms  disconnect store-3
@0/5000ms  put people/ada blue
@0/5500ms  put people/ada green if red
@0/6000ms  get people/bob
@0/6500ms  delete people/ada
@0/7000ms  put people/ada pink
@0/7200ms  kill store-3
@0/7500ms  start store-3
@0/8500ms  reconnect
@0/12000ms  get people/ada`)

it('records the row of the last request as each raw engine has it', async () => {
  const lab = await LabReplay.start(run.settings)
  const part = lab.recorder.begin(lab.replay)
  await lab.runTo(run.actions, Infinity)

  const records = [...part.regions.values()].flatMap(({ replicas }) => replicas)
  const rowsBefore = (atMs: number) =>
    [...new Set(records.map(({ storeId }) => storeId))]
      .sort((one, other) => one - other)
      .map((storeId) => {
        const { row } = records.findLast((each) => each.storeId === storeId && each.atMs < atMs) ?? {}
        return row && `${row.key} = ${row.value ?? 'nothing'}`
      })
  expect(rowsBefore(4_000)).toEqual([undefined, undefined, undefined])
  expect(rowsBefore(4_000.001)).toEqual(['ada = nothing', 'ada = nothing', 'ada = nothing'])
  expect(rowsBefore(4_500)).toEqual(['ada = red', 'ada = red', 'ada = red'])
  // The write of green is in the logs, but its condition has failed.
  expect(rowsBefore(6_000)).toEqual(['ada = blue', 'ada = blue', 'ada = red'])
  expect(rowsBefore(6_500)).toEqual(['bob = nothing', 'bob = nothing', 'bob = nothing'])
  expect(rowsBefore(7_000)).toEqual(['ada = nothing', 'ada = nothing', 'ada = red'])
  // The raw engine of S3 was in memory, and S3 applies its log again only when it hears from the leader.
  expect(rowsBefore(8_500)).toEqual(['ada = pink', 'ada = pink', 'ada = nothing'])
  expect(rowsBefore(12_000)).toEqual(['ada = pink', 'ada = pink', 'ada = pink'])
})

it.each(['1', '2', '4'])('does not change the random run %s', async (seed) => {
  const { settings, actions, end } = (await simulateCluster(seed, 3_000)).run
  const lab = await LabReplay.start(settings)
  await lab.runTo(actions, Infinity)
  expect(lab.replay.traceHash).toBe(end?.traceHash)
})
