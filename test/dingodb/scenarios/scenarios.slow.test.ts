import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { describe, expect, it } from 'vitest'
import { normalizeAnswer } from './recorded-form'
import { ScenarioCluster } from './scenario-cluster'
import { readIntendedAnswers, readScenarios, scenarioFiles } from './scenario-files'

describe('the recorded scenarios of a real DingoDB', () => {
  it.each(scenarioFiles)('get the answers of %s, except for the listed differences', async (file) => {
    const cluster = await ScenarioCluster.start()
    cluster.stopChecks()
    const intended = new Map(readIntendedAnswers(file).map(({ at, answer }) => [at, answer]))
    const unlisted: string[] = []
    for (const scenario of readScenarios(file)) {
      for (const { at, step, answer } of await cluster.replay(scenario)) {
        const recorded = normalizeAnswer(step.answer)
        if (isDeepStrictEqual(answer, recorded)) continue
        if (!isDeepStrictEqual(answer, intended.get(at))) {
          unlisted.push(
            `${at} ${step.call} ${JSON.stringify(step.request)}`,
            `  DingoDB ${JSON.stringify(recorded)}`,
            `  here    ${JSON.stringify(answer)}`,
          )
        }
        intended.delete(at)
      }
    }
    expect.soft(unlisted.join('\n'), 'differences that are not listed').toBe('')
    expect([...intended.keys()], 'listed differences that no longer occur').toEqual([])
  })
})

describe('the page of differences from DingoDB', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/reference/differences-from-dingodb.md'), 'utf8')
  const rows = page
    .slice(0, page.indexOf('## Missing features'))
    .split('\n')
    .filter((line) => line.startsWith('| `'))
    .map((line) => line.split('|').map((cell) => cell.trim().replaceAll('`', '')))
    .map(([, name, , , reason = '', recorded]) => ({ name, reason, isRecorded: recorded === 'yes' }))

  it('marks exactly those rows as recorded that explain a listed difference', () => {
    const used = scenarioFiles.flatMap(readIntendedAnswers).map(({ row }) => row)
    expect(new Set(rows.filter(({ isRecorded }) => isRecorded).map(({ name }) => name))).toEqual(new Set(used))
  })

  it('gives one of the six allowed reasons in each row', () => {
    const allowed = /^(loses data|wrong data|impossible region|crashes a node|blocks others|design)\b/
    expect(rows.filter(({ reason }) => !allowed.test(reason))).toEqual([])
  })
})
