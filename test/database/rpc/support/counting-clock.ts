/** A clock whose turns end at once, and which counts how often a codec yields. */
export function countingClock() {
  const clock = {
    turns: 0,
    atEndOfTurn: (callback: () => void) => {
      clock.turns += 1
      queueMicrotask(callback)
    },
  }
  return clock
}
