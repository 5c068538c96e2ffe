// The random choices that all generators of operations share.
//
// An engine changes its behaviour at sizes that a test cannot know, so sizes are drawn from all orders of magnitude. And
// one kind of operation can hide the defect of another, as a flush hides a missing sync, so each list leaves some kinds
// out (Groce et al., "Swarm Testing", 2012).

import type { Random } from '#base/env'

/** The most bytes that a record is assumed to add to its value, and with which it fills a block exactly. */
const MAX_HEADER_BYTES = 100
/** The probabilities with which a swarm keeps each kind. Some defects need nearly all kinds together. */
const keepProbabilities = [0.5, 0.75, 1] as const
/** The sum of a list's large sizes, as a multiple of the largest. */
const BUDGET_FACTOR = 2.5

/**
 * Draws an integer from `min` to `max` from a heavy-tailed distribution, in which each doubling is equally likely. Half
 * of the results are a power of two or next to one, and some more are just below one.
 */
export function drawSize(random: Random, min: number, max: number): number {
  const exponent = random.integer(Math.ceil(Math.log2(Math.max(1, min))), Math.ceil(Math.log2(Math.max(1, min, max))))
  const power = Math.min(max, 2 ** exponent)
  const maxDistance = random.chance(0.3) ? Math.min(power >> 1, MAX_HEADER_BYTES) : power >> 1
  const size = power + (random.chance(0.5) ? random.integer(-1, 1) : -random.integer(0, maxDistance))
  return Math.min(max, Math.max(min, size))
}

/** Returns each power of two and its two neighbours, from 1 to `max`. */
export function boundarySizes(max: number): readonly number[] {
  const sizes = new Set<number>()
  for (let power = 2; power - 1 <= max; power *= 2)
    sizes
      .add(power - 1)
      .add(power)
      .add(power + 1)
  return [...sizes].filter((size) => size <= max)
}

/** The range of one kind of size, such as the length of a key. Sizes above `usual` take noticeable time. */
export interface SizeRange {
  readonly min: number
  readonly usual: number
  readonly max: number
}

/**
 * Returns a function that draws the sizes of one list. Its first size is close to `max`, and so crosses every lower
 * threshold. Half of the later ones can be large, too, until they have used up a budget.
 */
export function stretchedSizes(random: Random, { min, usual, max }: SizeRange): () => number {
  let usedBudget = 0
  return () => {
    const affordable = Math.floor((BUDGET_FACTOR * max - usedBudget) / 2)
    const size =
      usedBudget === 0
        ? random.pick([max, random.integer(Math.ceil(0.9 * max), max)])
        : drawSize(random, min, Math.min(max, random.chance(0.5) ? usual : Math.max(usual, affordable)))
    usedBudget += size
    return size
  }
}

/** The relative frequency of each kind. A kind without a weight, or with 0, is never drawn. */
export type Weights<Kind extends string> = Readonly<Partial<Record<Kind, number>>>

/** Returns a random subset of the kinds with their weights. It has the `required` kinds, and at least one. */
export function drawSwarm<Kind extends string>(
  random: Random,
  weights: Weights<Kind>,
  required: ReadonlyArray<NoInfer<Kind>> = [],
): Weights<Kind> {
  const keepProbability = random.pick(keepProbabilities)
  const entries = positiveEntries(weights)
  const kept = entries.filter(([kind]) => required.includes(kind) || random.chance(keepProbability))
  return Object.fromEntries(kept.length > 0 ? kept : [random.pick(entries)]) as Weights<Kind>
}

/** Draws a kind with a probability that is proportional to its weight. */
export function drawWeighted<Kind extends string>(random: Random, weights: Weights<Kind>): Kind {
  const entries = positiveEntries(weights)
  let remainingWeight = random.fraction() * entries.reduce((sum, [, weight]) => sum + weight, 0)
  return (entries.find(([, weight]) => (remainingWeight -= weight) < 0) ?? random.pick(entries))[0]
}

const positiveEntries = <Kind extends string>(weights: Weights<Kind>) =>
  (Object.entries(weights) as Array<[Kind, number]>).filter(([, weight]) => weight > 0)

/** Returns the item of a seed, round-robin: any `items.length` consecutive seeds get all items. Seed 1 gets the first. */
export const itemOfSeed = <Item>(items: readonly Item[], seed: number): Item =>
  items.at((seed - 1) % items.length) as Item
