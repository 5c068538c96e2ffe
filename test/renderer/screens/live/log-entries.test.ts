import { mount } from '@vue/test-utils'
import { describe, expect, it } from 'vitest'
import { logColumns } from '#renderer/parts/diagram/log-columns'
import LogEntries from '#renderer/parts/diagram/LogEntries.vue'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { LogEntrySummary } from '#tools/inspection/regions/log-entry'

const row = (index: number, key: string, value: string | undefined, kind: LogEntrySummary['kind'] = 'put') => ({
  index,
  term: 2,
  key,
  value,
  kind: value === undefined ? 'delete' : kind,
})
const internal = (index: number, kind: LogEntrySummary['kind'], key?: string): LogEntrySummary => ({
  index,
  term: 2,
  kind,
  key,
  value: undefined,
})

function replicaOf(entries: readonly LogEntrySummary[], ends: Partial<ReplicaMoment> = {}): ReplicaMoment {
  const lastIndex = entries.at(-1)?.index ?? 0
  const all = { entries, firstIndex: 1, lastIndex, savedIndex: lastIndex, committedIndex: lastIndex }
  return { ...all, ...ends } as ReplicaMoment
}

/** Returns the texts on the tiles of the first replica. */
function tilesOf(replicas: readonly ReplicaMoment[], own: { ownIndex?: number } = {}) {
  const [replica = replicaOf([])] = replicas
  const columns = logColumns(replicas, 288)
  const props = { replica, columns, ownIndex: own.ownIndex }
  const log = mount(LogEntries, { props, global: { plugins: [new FakeApi().plugin()] } })
  return log.findAll('li').map((tile) => {
    const entry = tile.get('.entry')
    const states = ['committed', 'saved', 'saving', 'missing', 'snapshot', 'thin', 'own', 'deleted']
    const looks = states.filter((each) => entry.classes(each)).join(' ')
    return [tile.get('small').text(), entry.text(), looks, tile.attributes('aria-label')].join(' | ')
  })
}

const log = [row(4, 'alan', 'green'), internal(5, 'term-start'), row(6, 'donald', 'red'), row(7, 'ada', 'blue')]

describe('the log of a store', () => {
  it('says what each entry writes, and labels those without a row', () => {
    expect(tilesOf([replicaOf(log, { committedIndex: 6 })], { ownIndex: 7 })).toEqual([
      '4 | alan = green | committed | Entry 4: alan = green, committed',
      '5 | empty entry | committed thin | Entry 5: term 2 begins, committed',
      '6 | donald = red | committed | Entry 6: donald = red, committed',
      '7 | ada = blue | saved own | Entry 7: ada = blue, on disk, not committed',
    ])
  })

  it('names a large batch by the number of its rows', () => {
    expect(tilesOf([replicaOf([{ ...row(4, 'ada', 'blue'), rowCount: 1000 }])])).toEqual([
      '4 | 1,000 rows | committed | Entry 4: 1,000 rows, committed',
    ])
  })

  it('shows the entries before one that no store has described yet', () => {
    expect(tilesOf([replicaOf(log, { lastIndex: 8 })])).toHaveLength(4)
  })

  it('still shows the last row after many elections', () => {
    const elections = Array.from({ length: 20 }, (_, at) => internal(8 + at, 'term-start'))
    const tiles = tilesOf([replicaOf([...log, ...elections])])
    expect(tiles.filter((tile) => tile.includes('ada = blue'))).toHaveLength(1)
    expect(tiles.at(-1)).toMatch(/^27 /)
  })

  it('marks the place at which it leaves entries out', () => {
    const elections = Array.from({ length: 7 }, (_, at) => internal(8 + at, 'term-start'))
    const entries = [...log, ...elections]
    expect(tilesOf([replicaOf(entries)]).slice(-7, -4)).toEqual([
      '7 | ada = blue | committed | Entry 7: ada = blue, committed',
      ' | ⋯ |  | 2 entries are not shown',
      '10 |  | committed thin | Entry 10: term 2 begins, committed',
    ])
    expect(tilesOf([replicaOf(elections)]).join()).not.toContain('not shown')
  })

  it('leaves out an old entry that only a killed store still reports', () => {
    const killed = replicaOf(log)
    const running = replicaOf([...log.slice(1), internal(8, 'term-start')])
    expect(tilesOf([running, killed]).map((tile) => tile.charAt(0))).toEqual(['5', '6', '7', '8'])
  })

  it('shows the write of the user in the log of the leader before it is on disk', () => {
    const leader = replicaOf([...log, row(8, 'ada', 'green')], { savedIndex: 7, committedIndex: 7 })
    const own = '8 | ada = green | saving own | Entry 8: ada = green, not on disk yet'
    expect(tilesOf([leader], { ownIndex: 8 }).at(-1)).toBe(own)
  })

  it('leaves room for entries that this store lacks, also for the entry of the user', () => {
    const behind = replicaOf(log.slice(0, 3))
    expect(tilesOf([behind, replicaOf(log)]).at(-1)).toBe('7 |  | missing | missing here')
    expect(tilesOf([behind, replicaOf(log)], { ownIndex: 7 }).at(-1)).toBe('7 |  | missing own | missing here')
  })

  it('shows the locked row of a transaction, and only a word for its commit', () => {
    const entries = [row(1, 'anna', '70', 'prewrite'), internal(2, 'commit', 'anna'), row(3, 'ben', undefined)]
    expect(tilesOf([replicaOf(entries)])).toEqual([
      '1 | anna = 70 | committed | Entry 1: anna = 70, locked until its transaction ends, committed',
      '2 | commit | committed thin | Entry 2: anna is committed, committed',
      '3 | ben | committed deleted | Entry 3: ben is deleted, committed',
    ])
  })

  it('draws one snapshot instead of the entries that it has replaced', () => {
    const restored = (firstIndex: number) => replicaOf(log.slice(firstIndex - 4), { firstIndex })
    const title = 'Rows up to entry 6 are in a snapshot'
    expect(tilesOf([restored(7), replicaOf(log)])).toEqual([
      `6 | ${title} | snapshot | ${title}`,
      '7 | ada = blue | committed | Entry 7: ada = blue, committed',
    ])
    expect(tilesOf([restored(5), replicaOf(log)])[0]).toMatch(/^4 \| Snapshot up to 4 \| snapshot \|/)
  })

  it('leaves out numbers that would overlap', () => {
    const numbersFrom = (first: number) => {
      const thin = [1, 2, 3, 4].map((at) => internal(first + at, 'term-start'))
      return tilesOf([replicaOf([row(first - 1, 'ben', 'red'), row(first, 'ada', 'blue'), ...thin])]).map(
        (tile) => tile.split(' | ')[0],
      )
    }
    expect(numbersFrom(10)).toEqual(['9', '10', '11', '12', '13', '14'])
    expect(numbersFrom(1000)).toEqual(['999', '1000', '', '1002', '1003', '1004'])
  })

  it('names both entries where logs disagree', () => {
    const other = [...log.slice(0, 3), internal(7, 'term-start')]
    expect(tilesOf([replicaOf(other), replicaOf(log)]).at(-1)).toMatch(/^7 \| empty entry \| committed \|/)
  })
})
