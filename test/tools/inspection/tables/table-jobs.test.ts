import { describe, expect, it } from 'vitest'
import { TableJobs } from '#app/session/table-jobs'
import { SimulatedClock } from '#base/env/simulated'

const job = (table: string) => ({ kind: 'create', schema: 'DINGO', table, tableId: undefined, total: 1 }) as const

function setUp() {
  const clock = new SimulatedClock()
  return { clock, jobs: new TableJobs(clock) }
}

describe('TableJobs', () => {
  it('keeps jobs for ten minutes after their end, newest first', async () => {
    const { clock, jobs } = setUp()
    jobs.begin(job('a'), () => Promise.resolve())
    jobs.begin(job('b'), () => new Promise(() => undefined))
    await clock.advance(599_000)
    expect(jobs.list()).toMatchObject([
      { table: 'b', state: 'running', elapsedMs: 599_000 },
      { table: 'a', state: 'done', elapsedMs: 0 },
    ])
    await clock.advance(2_000)
    expect(jobs.list()).toMatchObject([{ table: 'b', state: 'running' }])
  })

  it('keeps at most fifty jobs, and drops finished ones first', () => {
    const { jobs } = setUp()
    const waits = () => new Promise<void>(() => undefined)
    const { jobId } = jobs.begin(job('ended'), waits)
    jobs.begin(job('running'), waits)
    jobs.giveUp(jobId)
    for (let index = 0; index < 49; index++) jobs.begin(job(`later ${index}`), waits)
    const known = jobs.list()
    expect(known).toHaveLength(50)
    expect(known.at(-1)).toMatchObject({ table: 'running', state: 'running' })
  })
})
