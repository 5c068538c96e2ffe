import { expect, it } from 'vitest'
import { BytesMap, fnvHash } from '#base/bytes/bytes-map'
import { SeededRandom } from '#base/env'

const bytes = (text: string) => new TextEncoder().encode(text)

it('behaves like a Map of strings, also for keys whose hashes collide', () => {
  const names = ['key17970', 'key153101', '', 'a', 'ab']
  expect(fnvHash(bytes('key17970')) >> 1).toBe(fnvHash(bytes('key153101')) >> 1)
  const random = new SeededRandom(1)
  const map = new BytesMap<number>()
  const expected = new Map<string, number>()
  for (let step = 0; step < 500; step += 1) {
    const name = random.pick(names)
    const action = random.pick(['set', 'setIfAbsent', 'delete'] as const)
    map[action](bytes(name), step)
    if (action === 'delete') expected.delete(name)
    else if (action === 'set' || !expected.has(name)) expected.set(name, step)
    expect([map.size, map.values()]).toEqual([expected.size, [...expected.values()]])
    expect(names.map((each) => [map.has(bytes(each)), map.get(bytes(each))])).toEqual(
      names.map((each) => [expected.has(each), expected.get(each)]),
    )
  }
})
