import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'

const folder = join(import.meta.dirname, '../../.github/workflows')

describe.each(readdirSync(folder))('the workflow %s', (name) => {
  const workflow = readFileSync(join(folder, name), 'utf8')

  it('names actions by commit, because their owners can move tags', () => {
    const actions = workflow.match(/uses: \S+/g) ?? []
    expect(actions).not.toEqual([])
    // A workflow of this repository comes from the same commit.
    expect(actions.filter((action) => !/@[\da-f]{40}$|: \.\//.test(action))).toEqual([])
  })

  it('runs no code of packages in a job that can publish', () => {
    const [forAllJobs = '', ...jobs] = workflow.split(/^jobs:$|^ {2}[\w-]+:$(?![^]*^jobs:$)/m)
    expect(forAllJobs).not.toContain(': write')
    expect(jobs.filter((job) => job.includes(': write') && /\bnp[mx] /.test(job))).toEqual([])
  })
})
