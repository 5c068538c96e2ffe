import { expect, it } from 'vitest'
import { resolveLinkAnchor, linkAnchorAt } from '#renderer/screens/lab/link-anchor'
import type { NotableEvent } from '#renderer/screens/lab/region-timeline'
import type { LabBranch } from '#tools/lab/lab-view'
import { replica } from './recorded-replica'

const saved = (event: number, storeId: number, savedIndex: number): NotableEvent => ({
  event,
  kind: 'saved',
  replica: replica(event, { storeId, savedIndex }),
})
const shown = (notableEvents: readonly NotableEvent[], msPerEvent = 1) => ({
  branch: { violation: undefined } as LabBranch,
  notableEvents,
  timeAt: (event: number) => event * msPerEvent,
})
const sight = linkAnchorAt(shown([saved(90, 1, 6), saved(100, 1, 7)]), 105)!

it('prefers the same entry to a nearer one, and stays before the next news', () => {
  expect(resolveLinkAnchor(shown([saved(100, 1, 6), saved(130, 1, 7), saved(133, 2, 7)]), sight, 105)).toBe(132)
})

it('takes the nearest in time if the entries have other numbers', () => {
  expect(resolveLinkAnchor(shown([saved(100, 1, 8), saved(200, 1, 9)], 0.5), sight, 105)).toBe(205)
})

it('does not take the event of another store', () => {
  expect(resolveLinkAnchor(shown([saved(100, 2, 7)]), sight, 105)).toBeUndefined()
})
