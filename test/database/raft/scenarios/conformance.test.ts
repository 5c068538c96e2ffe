import { readFileSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { skipWithout } from '#test/support/skip'
import { DEFAULT_DIRECTORY } from './cli'
import { compareScenario, listScenarios } from './compare-scenario'

const directory = resolve(DEFAULT_DIRECTORY)
const paths = listScenarios(directory)

describe("the scenarios of etcd's Raft", () => {
  if (paths === undefined) {
    it('have the same facts on our core', (context) => skipWithout(context, DEFAULT_DIRECTORY, 'ETCD_RAFT_DIR'))
    return
  }
  const reports = paths.map((path) => ({ path, ...compareScenario(readFileSync(path, 'utf8')) }))

  for (const { path, features, failure } of reports) {
    const claim = features.size === 0 ? 'passes' : `is compared only in part (${[...features.keys()].join(', ')})`
    it(`${relative(directory, path)} ${claim}`, () => {
      expect(failure).toBeUndefined()
    })
  }

  // A defect could end a scenario early. If the wrong node leads, for example, a proposal seems to need forwarding.
  it('are compared at least as far as docs/contributing/measurements.md says', () => {
    expect(reports.reduce((sum, { passed }) => sum + passed, 0)).toBeGreaterThanOrEqual(388)
    expect(reports.reduce((sum, { facts }) => sum + facts, 0)).toBeGreaterThanOrEqual(1044)
  })
})
