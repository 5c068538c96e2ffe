import { flushPromises, mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import ReadPathPicture from '#renderer/parts/engines/ReadPathPicture.vue'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { ReadPathView } from '#tools/inspection/engines/common/read-path-table'

const block = { number: 3, count: 7, offset: 0, bytes: 8_000 }
const path: ReadPathView = {
  engine: 'RocksDB',
  way: 'seek',
  places: [
    { level: 0, pointRead: 'absent', seek: 'absent' },
    { file: 21, level: 0, pointRead: 'filtered', seek: 'read', block },
    { file: 15, level: 6, pointRead: 'found', seek: 'found', block },
  ],
  pointReadBlocks: 1,
  seekBlocks: 2,
  hasChanged: false,
}

async function draw(given: Partial<ReadPathView>) {
  const api = new FakeApi()
  api.answers.set('inspection.readPath', () => ({ ...path, ...given }))
  const props = { nodeId: 20_001, traceId: 'trace' }
  const picture = mount(ReadPathPicture, { props, global: { plugins: [api.plugin()] } })
  await flushPromises()
  return picture
}

it('draws both ways of a get, with the source of each fact', async () => {
  const picture = await draw({})
  expect(picture.get('th:has(.taken)').text()).toMatch(/^Seek/)
  expect(picture.findAll('.cell').map((cell) => cell.findAll('span span').map((part) => part.text()))).toEqual([
    ['Searched: not here', 'measured'],
    ['Searched: not here', 'measured'],
    ['Skipped by its Bloom filter', 'measured'],
    ['Reads block 3 of 7 in vain', 'from the files'],
    ['Has the newest version', 'measured'],
    ['Newest version: block 3 of 7', 'from the files'],
  ])
  expect(picture.findAll('.total b').map((each) => each.text())).toEqual(['1', '2'])
})

it.each<[Partial<ReadPathView>, string]>([
  [{ engine: 'LevelDB', places: [], seekBlocks: undefined }, 'Nothing is known of what LevelDB did inside.'],
  [{ way: undefined, places: [], seekBlocks: undefined }, 'The store has no record of this read.'],
  [{ seekBlocks: undefined }, 'Unknown: other reads disturbed the count'],
  [{ seekBlocks: 3 }, 'more blocks than are named here'],
  [{ hasChanged: true }, 'This is the path of a later read.'],
  [{ places: [{ level: 0, seek: 'absent' }], pointReadBlocks: undefined, seekBlocks: 0 }, 'Not possible'],
])('says what is not known of %o', async (given, sentence) => {
  expect((await draw(given)).text()).toContain(sentence)
})
