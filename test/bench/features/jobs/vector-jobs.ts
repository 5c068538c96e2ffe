// Searching vectors. The table has one vector for every twenty rows of the input.
import { SeededRandom } from '#base/env'
import { check, timed, type Job } from '../job'
import type { Site } from '../site'

const DIMENSION = 128
const ROWS_PER_VECTOR = 20
const NEAREST = 10
const NAME = 'vectors'

/** Fills the table, and finds the nearest vectors by comparing all of them. */
const vectorTable = (site: Site) =>
  site.once(NAME, async () => {
    const random = new SeededRandom(site.seed)
    // With small whole numbers, distances are exact in 32 bits.
    const draw = () => Array.from({ length: DIMENSION }, () => random.integer(0, 255))
    const query = draw()
    const rows = Array.from({ length: site.people.length / ROWS_PER_VECTOR }, (_, index) => ({
      id: index + 1,
      vector: draw(),
      parity: index % 2,
    }))
    const distanceOf = (vector: readonly number[]) =>
      vector.reduce((sum, value, index) => sum + (value - (query[index] ?? NaN)) ** 2, 0)
    const nearestOf = (candidates: typeof rows) =>
      candidates
        .map(({ id, vector }) => ({ id, distance: distanceOf(vector) }))
        .sort((one, other) => one.distance - other.distance)
        .slice(0, NEAREST)
        .map(({ id }) => String(id))
    const path = await site.file('vectors.jsonl', () => rows.map((row) => `${JSON.stringify(row)}\n`).join(''))
    await site.command(['table', 'create', NAME, '--vector', String(DIMENSION), '--column', 'parity:BIGINT'])
    const imported = await site.command(['table', 'import', NAME, path])
    await site.command(['scan', '--count', '--table', NAME], { prints: `${rows.length}\n` })
    await site.settle()
    return {
      imported,
      query,
      nearest: nearestOf(rows),
      nearestOdd: nearestOf(rows.filter(({ parity }) => parity === 1)),
    }
  })

function search(site: Site, query: readonly number[], ids: readonly string[], ...more: readonly string[]) {
  const idsOf = (output: string) =>
    (JSON.parse(output) as { results: Array<{ id: string }> }).results.map(({ id }) => id)
  return site.command(['search', NAME, '--vector', JSON.stringify(query), '--json', ...more], {
    prints: (output) => check<readonly string[]>(idsOf(output), ids),
  })
}

export const vectorJobs: readonly Job[] = [
  { name: 'import vectors', command: async (site) => (await vectorTable(site)).imported },
  {
    name: 'search vectors',
    async command(site) {
      const { query, nearest } = await vectorTable(site)
      return search(site, query, nearest)
    },
    async API(site) {
      const { query, nearest } = await vectorTable(site)
      const { api } = await site.cluster()
      const input = { tableId: await site.tableIdOf(NAME), like: { values: query }, count: NEAREST }
      return timed(
        () => api.vectors.search.query(input),
        (found) => check(found.waitsFor ?? found.rows.map(({ id }) => String(id)), nearest),
      )
    },
  },
  {
    name: 'search vectors with a condition',
    async command(site) {
      const { query, nearestOdd } = await vectorTable(site)
      return search(site, query, nearestOdd, '--where', 'parity=1')
    },
  },
]
