import type { Clock } from './clock'

/** Unlike a sleep, it also resolves while the clock is paused. */
export function endOfTurn(clock: Pick<Clock, 'atEndOfTurn'>): Promise<void> {
  return new Promise((resolve) => {
    clock.atEndOfTurn(resolve)
  })
}
