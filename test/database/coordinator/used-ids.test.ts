import { expect, test } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { UsedIdsFile } from '#database/coordinator/control/used-ids-file'
import { MetaDraft, MetaState } from '#database/coordinator/meta/meta-state'
import { autoIncrements, counterOf, timestampBounds } from '#database/coordinator/meta/meta-table'
import { skipUsedIds, usedIdsOf } from '#database/coordinator/model/used-ids'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'

function openFile(path: string) {
  const simulation = simulatedEnv({ seed: 1 })
  const { disk } = simulation.addNode('coordinator').env
  const warnings: string[] = []
  const file = new UsedIdsFile(disk, path, ({ message }) => warnings.push(message))
  return { file, disk, warnings, clock: simulation.clock }
}

test('restored metadata continues after the ids, auto-increments and timestamps in the file', async () => {
  const { file, clock } = openFile('/ids.json')
  const types = [
    IdEpochType.ID_NEXT_SCHEMA,
    IdEpochType.ID_NEXT_TENANT,
    IdEpochType.ID_NEXT_LEASE,
    IdEpochType.ID_DDL_JOB,
  ]
  const backup = new MetaDraft(new MetaState())
  backup.put(autoIncrements, 7, { id: 7, value: 1n })
  const later = new MetaDraft(backup)
  for (const type of [...types, IdEpochType.EPOCH_STORE]) later.nextId(type)
  for (const id of [7, 8]) later.put(autoIncrements, id, { id, value: 2n ** 62n + 1n })
  later.put(timestampBounds, 0, 5_000)
  await clock.finish(file.write(usedIdsOf(later)))

  skipUsedIds(backup, (await clock.finish(file.read())) ?? expect.unreachable())
  expect(types.map((type) => backup.nextId(type))).toEqual([1002, 1002, 1002, 1002])
  expect(backup.list(autoIncrements)).toEqual([{ id: 7, value: 2n ** 62n + 1n }])
  expect(backup.get(timestampBounds, 0)).toBe(5_000)
  // With a later epoch, a store that was added since would count as removed.
  expect(counterOf(backup, IdEpochType.EPOCH_STORE)).toBe(0n)
})

test.each(['', 'null', '{}', '{"ids":{"5":"9223372036854775807"},"autoIncrements":{},"timestampBound":0}'])(
  'a file of used ids with the text %j is ignored with a warning',
  async (json) => {
    const { file, disk, warnings, clock } = openFile('/ids.json')
    await clock.finish(disk.replaceFile('/ids.json', new TextEncoder().encode(json)))
    expect(await clock.finish(file.read())).toBeUndefined()
    expect(warnings).toEqual([expect.stringContaining('/ids.json')])
  },
)

test('a file of used ids that cannot be written causes one warning', async () => {
  const { file, warnings, clock } = openFile('/missing/ids.json')
  for (const timestampBound of [1, 2]) await clock.finish(file.write({ ids: [], autoIncrements: [], timestampBound }))
  expect(warnings).toEqual([expect.stringContaining('recordDirectory')])
})
