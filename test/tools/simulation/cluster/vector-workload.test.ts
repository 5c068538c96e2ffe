import { expect, it } from 'vitest'
import { SandboxError } from '../../../../src-main/base/errors/sandbox-error'
import { parseRun } from '../../../../src-main/tools/simulation/cluster/run-file'
import { replayRun } from '../../../../src-main/tools/simulation/cluster/simulate-cluster'

/** Performs the actions one after another on a new table `v`. @returns the ids that each search finds, and the codes of errors */
async function answersTo(...actions: readonly string[]) {
  const lines = ['vector-table v flat', ...actions].map((each, at) => `@0/${3_000 + 2_000 * at}ms ${each}`)
  const answers: unknown[] = []
  const performed = (_action: unknown, answer: unknown) => {
    if (answer instanceof Map) answers.push([...answer.keys()].join())
    else if (SandboxError.is(answer)) answers.push(answer.code)
  }
  const ignore = () => undefined
  const others = { opened: ignore, ended: ignore, diskLost: ignore, appended: ignore, sent: ignore, received: ignore }
  const text = ['dingo-lab 1', 'seed 1', 'cluster 1+1', ...lines, `@0/${3_000 + 2_000 * lines.length}ms reconnect`]
  const { violation } = await replayRun(parseRun(text.join('\n')), {
    observer: { ...others, settled: ignore, performed },
  })
  expect(violation).toBeUndefined()
  return answers
}

it('refuses vectors beyond the last id, instead of writing fewer than its sentence says', async () => {
  expect(await answersTo('put-vector v/999 at 1 3', 'put-vector v/999 at 1 2', 'search v for 9 near 1')).toEqual([
    'INVALID_ARGUMENT',
    '999,1000',
  ])
})

it('creates a table again after it was dropped', async () => {
  const again = ['drop v', 'vector-table v hnsw', 'put-vector v/2 at 1', 'search v for 9 near 1']
  expect(await answersTo('put-vector v/1 at 1', ...again)).toEqual(['2'])
})
