import { expect, it } from 'vitest'
import type { ClientCore } from '#database/client/client-core'
import { forEachRegion } from '#database/client/kv-client'
import type { RegionRoute } from '#database/client/regions/region-route'
import { upTo } from '#test/support/turns'

it('sends many items to one region in full calls, and looks at each item only a few times', async () => {
  const route = { id: 1, range: { start: Uint8Array.of(0), end: Uint8Array.of(2) } } as RegionRoute
  const core = { deadline: () => undefined, routeOf: () => Promise.resolve(route) } as unknown as ClientCore
  const items = upTo(2_005)
  let lookCount = 0
  const keyOf = () => ((lookCount += 1), Uint8Array.of(1))
  const calls: number[][] = []
  await forEachRegion(core, items, keyOf, {}, (take) => Promise.resolve(void calls.push(take(route))), 10)
  expect([calls.length, calls.flat()]).toEqual([201, items])
  expect(lookCount).toBeLessThan(4 * items.length)
})
