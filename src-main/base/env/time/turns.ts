/** Calls back when this turn is over, and others have had theirs. */
export const atNextTurn = (callback: () => void): void => void setImmediate(callback)

/** Calls back when no promise callback is left that could run now. */
export const afterPromises = (callback: () => void): void => {
  process.nextTick(callback)
}
