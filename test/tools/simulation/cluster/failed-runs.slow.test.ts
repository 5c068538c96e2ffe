import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'

const folder = join(import.meta.dirname, 'failed-runs')

it.each(readdirSync(folder))('the run %s, which once failed, breaks no rule', async (name) => {
  const { violation } = await replayRun(parseRun(readFileSync(join(folder, name), 'utf8')))
  expect(violation).toBeUndefined()
})
