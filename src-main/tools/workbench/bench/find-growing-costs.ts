import { formatBytes, formatThreeDigits } from '#base/strings/number-format'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { ROW_BYTES } from './bench-rows'
import { measurementOf, workloadNames, type BenchRun, type Growth, type WorkloadName } from './common/bench-report'

/**
 * The metrics that are compared, the most reliable first, with the least cost in the large database that is worth a
 * note. Caches and other programs change smaller ones too much.
 */
const minCosts = { readAmplification: 200, writeAmplification: 10, medianMs: 0.5, openMs: 100 } as const
type GrowingMetric = keyof typeof minCosts
/** The least factor between the sizes, and between the costs. A fill that runs out of time leaves less than 10. */
const MIN_FACTOR = 2

/** Names the costs that grow at least half as fast as the database, at most one for each workload. */
export function findGrowingCosts(run: BenchRun, rocksdb: BenchRun | undefined): readonly Growth[] {
  return workloadNames.flatMap((workload) => {
    for (const metric of Object.keys(minCosts) as GrowingMetric[]) {
      // The time of a sync depends on the device and on what else it has to write.
      if (workload === 'fillsync' && metric === 'medianMs') continue
      const costs = costsOf(run, workload, metric)
      if (costs === undefined || costs.large < minCosts[metric] || costs.sizeFactor < MIN_FACTOR) continue
      if (costs.large < costs.small * Math.max(MIN_FACTOR, costs.sizeFactor / 2)) continue
      if (metric.endsWith('Ms') && !isClearlySlower(run, workload)) continue
      const factor = costs.small === 0 ? null : costs.large / costs.small
      const growth = describeGrowth(workload, metric, costs)
      const { small = 0, large = 0, sizeFactor, isPartial } = costsOf(rocksdb, workload, metric) ?? {}
      // A workload that ended early has read mostly from a cold cache.
      const isComparable = factor !== null && small > 0 && sizeFactor === costs.sizeFactor && isPartial === false
      const sentence = isComparable ? text('bench.besideRocksdb', { growth, factor: format(large / small) }) : growth
      return { workload, metric, factor, sentence }
    }
    return []
  })
}

/** The least factor between the slow calls in the small database and the fast calls in the large one. */
const MIN_TIME_FACTOR = 3

/** Whether the times differ by more than they vary. Other programs can make a single call many times as slow. */
function isClearlySlower(run: BenchRun, workload: WorkloadName): boolean {
  const [, slowInSmall = Infinity] = measurementOf(run, workload, 'small')?.usualMs ?? []
  const [fastInLarge = 0] = measurementOf(run, workload, 'large')?.usualMs ?? []
  return fastInLarge >= MIN_TIME_FACTOR * slowInSmall
}

interface Costs {
  readonly small: number
  readonly large: number
  readonly sizeFactor: number
  readonly isPartial: boolean
}

function costsOf(run: BenchRun | undefined, workload: WorkloadName, metric: GrowingMetric): Costs | undefined {
  const small = measurementOf(run, workload, 'small')
  const large = measurementOf(run, workload, 'large')
  const smallCost = small?.metrics[metric]
  const largeCost = large?.metrics[metric]
  if (!small || !large || typeof smallCost !== 'number' || typeof largeCost !== 'number') return undefined
  const isPartial = [small, large].some(({ done, planned }) => done < planned)
  return { small: smallCost, large: largeCost, sizeFactor: large.rows / small.rows, isPartial }
}

function describeGrowth(workload: WorkloadName, metric: GrowingMetric, { small, large, sizeFactor }: Costs): Text {
  const call = text(`bench.call.${workload}`)
  const size = format(sizeFactor)
  if (metric === 'readAmplification' && small === 0)
    return text('bench.readsOnlyLarge', { call, size, bytes: formatBytes(large * ROW_BYTES, 'en') })
  if (small === 0) return text('bench.writesOnlyLarge', { call, size })
  const verb = metric === 'readAmplification' ? 'reads' : metric === 'writeAmplification' ? 'writes' : 'takes'
  return text(`bench.${verb}More`, { call, size, factor: format(large / small) })
}

const format = (factor: number): string => formatThreeDigits(factor, 'en').replace(/\.0+$/, '')
