import { expect, it } from 'vitest'
import {
  KEEPS_CACHE_OF_OLD_TERM,
  loadTemplate,
  READS_WITHOUT_PROOF,
  type Edits,
} from '#test/tools/workbench/upper/planted-engines'
import { storyLines } from '#tools/lab/story-lines'
import { simulateCluster } from '#tools/simulation/cluster/simulate-cluster'

async function simulate(edits: Edits, seed: string) {
  const loaded = await loadTemplate(edits, 'replicated')
  const engines = { added: [loaded], settings: { addedEngines: [loaded.module.name] } }
  const report = await simulateCluster(seed, 8_000, { engines })
  return { ...report, story: (await storyLines(report.run, undefined, Infinity, engines)).join('\n') }
}

it('finds a cache that is not cleared when the leadership changes, and names the stages of the stale read', async () => {
  const { violation, story } = await simulate(KEEPS_CACHE_OF_OLD_TERM, '4')
  expect(violation?.check).toBe('linearizability')
  expect(story).toContain('the write passed through cache.evict.')
  expect(story).toContain('the request passed through leader.prove, cache.lookup.')
})

it('finds an Engine that reads without proof of leadership', async () => {
  const { violation, story } = await simulate(READS_WITHOUT_PROOF, '4')
  expect(violation?.check).toBe('linearizability')
  expect(story).toMatch(/is paused[^]*the request passed through leader\.prove/)
})

it('reports an Engine that throws, although a restart would repair its region', async () => {
  const { violation } = await simulate([['this.writesInFlight -= 1', "throw new Error('planted')"]], '4')
  expect(violation).toMatchObject({ check: 'no-exception', message: expect.stringContaining('planted') })
})

it('finds nothing in the unchanged template with the same seed', async () => {
  const { violation, run } = await simulate([], '4')
  expect(violation).toBeUndefined()
  expect(run.actions.map(({ action }) => action.form)).toEqual(
    expect.arrayContaining(['split KEY', 'merge KEY', 'finish']),
  )
})

it('gives the Engine one choice of each setting that it varies, unless the user has set it', async () => {
  const loaded = await loadTemplate(
    [...KEEPS_CACHE_OF_OLD_TERM, ['replicated: true,', 'replicated: true, vary: { a: [7], b: [8] },']],
    'replicated',
  )
  const engines = { added: [loaded], settings: { addedEngines: [loaded.module.name], engineSettings: { b: '9' } } }
  const { run } = await simulateCluster('4', 1, { engines })
  expect(run.settings.engineSettings).toEqual({ a: '7', b: '9' })
})
