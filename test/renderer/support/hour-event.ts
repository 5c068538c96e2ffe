import type { HourEvent } from '#tools/inspection/last-hour/common/last-hour'

/** By default, store 20001 was silent for 30 to 50 s. */
export const someHourEvent = (given: Partial<HourEvent> = {}): HourEvent => ({
  id: 1,
  kind: 'store-down',
  subject: '20001',
  count: 1,
  afterMs: 0,
  fromMs: 10_000,
  lastMs: 40_000,
  toMs: 50_000,
  isLasting: false,
  hasVaried: false,
  hasPast: true,
  ...given,
})
