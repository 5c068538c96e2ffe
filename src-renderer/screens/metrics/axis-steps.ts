import type { FigureUnit } from './metrics-figures'

/** 1, 2 and 5 times each power of ten. */
function decimalSteps(from: number, to: number): number[] {
  const steps: number[] = []
  for (let power = from; power <= to; power++) for (const step of [1, 2, 5]) steps.push(Number(`${step}e${power}`))
  return steps
}

const fractions = decimalSteps(-4, 9)
const wholes = decimalSteps(0, 9)
/** Units are powers of 1024. */
const binary = Array.from({ length: 50 }, (_none, power) => 2 ** power)

/** Steps for round labels. */
export function axisSteps(unit: FigureUnit): number[] {
  switch (unit) {
    case 'bytes':
      return binary
    case 'count':
    case 'entries':
      return wholes
    case 'perSecond':
    case 'ms':
    case 'share':
      return fractions
  }
}

/** Returns the top of an axis whose values are all 0. */
export function leastTop(unit: FigureUnit): number {
  return unit === 'bytes' ? 1024 : 1
}
