import { describe, expect, it } from 'vitest'
import { bestMatches } from '#renderer/shell/search/best-matches'
import { unlistedRegionItems, clusterItems } from '#renderer/shell/search/navigation-items'
import { keySearches, parseHexKey } from '#renderer/shell/search/typed-keys'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import type { TableNode } from '#tools/inspection/tables/table-view-types'

const tables = [{ tableId: 60001, name: 'users', schema: 'DINGO' }] as unknown as readonly TableNode[]
const overview = {
  stores: [{ storeId: 20001, name: 'S1', serverAddress: '127.0.0.1:20001' }],
  coordinators: [{ nodeId: 22001, serverAddress: '127.0.0.1:22001' }],
  tiles: [{ regionId: 80001, name: 'T_users' }],
  regionCount: 1,
} as unknown as ClusterOverview
const find = (typed: string) =>
  bestMatches(
    typed,
    clusterItems(overview, tables, (kind) => kind),
  )

describe('places of the search', () => {
  it.each([
    ['users', '/data/60001'],
    ['R80001', '/regions/80001'],
    ['80001', '/regions/80001'],
    ['S1', '/stores?store=20001'],
    ['store-1', '/stores?store=20001'],
    ['20001', '/stores?store=20001'],
    ['C1', '/live?inspect=coordinator-22001'],
  ])('%s leads to %s', (typed, address) => {
    expect(find(typed)[0]?.address).toBe(address)
  })

  it('offers a typed region that the overview of a large cluster lacks', () => {
    const addresses = (typed: string, regionCount: number) =>
      unlistedRegionItems(typed, { ...overview, regionCount }, 'Region').map(({ address }) => address)
    expect(addresses('r99999', 2)).toEqual(['/regions/99999'])
    expect(addresses('r99999', 1)).toEqual([])
    expect(addresses('80001', 2)).toEqual([])
  })

  it('searches in all tables, or in the one that is named', () => {
    expect(keySearches('ada', tables)).toEqual([{ text: 'ada' }])
    expect(keySearches('orders/42', tables)).toEqual([{ text: 'orders/42' }])
    expect(keySearches('users/42', tables)).toEqual([{ tableIds: [60001], text: '42' }])
    expect(keySearches('users/', tables)).toEqual([{ tableIds: [60001], text: '' }])
    expect(keySearches('  ', tables)).toEqual([])
  })

  it('searches a key that looks like hex as text and as bytes', () => {
    expect(keySearches('users/0x5290', tables)).toEqual([
      { tableIds: [60001], text: '0x5290' },
      { tableIds: [60001], text: { hex: '0x5290' } },
    ])
  })

  it('recognizes a whole key in hex', () => {
    expect(parseHexKey('0x72 00')).toBe('7200')
    expect(parseHexKey('7200ea61')).toBe('7200ea61')
    for (const other of ['users/42', '80001', '0x720']) expect(parseHexKey(other)).toBeUndefined()
  })
})
