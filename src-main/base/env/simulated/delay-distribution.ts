import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'
import type { Random } from '../random'

/** A simulated delay in ms. Exponential delays are added to the minimum. */
export type DelayDistribution =
  | number
  | { readonly kind: 'uniform'; readonly minMs: number; readonly maxMs: number }
  | { readonly kind: 'exponential'; readonly minMs: number; readonly meanMs: number }

/**
 * Checks that the bounds of a distribution are finite, not negative and ascending.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function checkDelayDistribution(distribution: DelayDistribution): void {
  const [low, high] =
    typeof distribution === 'number'
      ? [distribution, distribution]
      : [distribution.minMs, distribution.kind === 'uniform' ? distribution.maxMs : distribution.meanMs]
  if (low >= 0 && high >= low && high < Infinity) return
  throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.delayBounds', { low, high }))
}

/** Draws a delay from the distribution. A constant delay does not advance the generator. */
export function drawDelayMs(distribution: DelayDistribution, random: Random): number {
  if (typeof distribution === 'number') return distribution
  const { minMs } = distribution
  if (distribution.kind === 'uniform') return minMs + random.fraction() * (distribution.maxMs - minMs)
  return minMs + drawExponential(distribution.meanMs - minMs, random)
}

/** Draws an exponentially distributed number from 0 up, with the given mean. */
export function drawExponential(mean: number, random: Random): number {
  return -naturalLogarithm(1 - random.fraction()) * mean
}

/** Returns the logarithm of a number in `(0, 1]`. `Math.log` may differ in the last bit between versions of V8. */
function naturalLogarithm(number: number): number {
  let mantissa = number
  let halvings = 0
  for (; mantissa < 0.5; mantissa *= 2) halvings += 1
  // ln x = 2 (y + y³/3 + y⁵/5 + …) with y = (x - 1) / (x + 1), which is at most 1/3.
  const y = (mantissa - 1) / (mantissa + 1)
  let power = y
  let sum = 0
  for (let exponent = 1; exponent < 35; exponent += 2) {
    sum += power / exponent
    power *= y * y
  }
  return 2 * sum - halvings * Math.LN2
}
