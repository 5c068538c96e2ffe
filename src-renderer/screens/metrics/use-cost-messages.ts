import { useI18n } from 'vue-i18n'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { formatCount, formatDurationMs, formatMeasurement, formatPeriod } from '#renderer/ui/format'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import type { FaultCost, DisturbingChange, PeriodMetrics, Phase } from './fault-cost'

/** The factor by which latency must grow before the headline mentions it. */
const MIN_SLOWDOWN_FACTOR = 2
const MIN_SLOWDOWN_MS = 2
/** The share of the earlier rate below which the headline says that there were fewer writes. */
const MIN_WRITES_SHARE = 0.5
/** A shorter time would read "0.0 seconds". */
const MIN_SHOWN_MS = 50

/** Provides sentences about the cost of a fault, such as "Killing S1 stopped writes for 1.6 seconds". */
export function useCostMessages() {
  const { t, locale } = useI18n()
  const overview = useOverviewStore()
  const { runningMs } = useTracingStore()
  const nameOf = (nodeId: number | undefined) => nodeLabel(nodeId ?? 0, overview.overview) ?? ''
  const countText = (value: number) => formatCount(Math.round(value), locale.value)
  /** Keeps the decimals of a low rate, because a few single writes must not become 0. */
  const rateText = (rate: number) => (rate < 1 ? formatMeasurement(rate, locale.value) : countText(rate))

  function timeText(ms: number): string {
    if (ms >= 59_950) return formatPeriod(ms, locale.value)
    const seconds = new Intl.NumberFormat(locale.value, { minimumFractionDigits: 1, maximumFractionDigits: 1 })
    return t('metrics.seconds', { seconds: seconds.format(ms / 1000) }, seconds.format(ms / 1000) === '1' ? 1 : 2)
  }

  function causeText({ kind, nodeIds, links = [] }: TimelineEvent): string {
    const ends = links.map(({ from, to }) => [from, to])
    const isolated = ends[0]?.find((id) => new Set(ends.flat()).size > 2 && ends.every((pair) => pair.includes(id)))
    const node = nameOf(links.length === 0 ? nodeIds[0] : isolated)
    switch (kind) {
      case 'node-killed':
      case 'node-stopped':
      case 'node-failed':
      case 'node-paused':
      case 'links-slowed':
      case 'disk-slowed':
        return t(`metrics.cause.${kind}`, { node })
      default:
        return t(isolated === undefined ? 'metrics.cause.links-cut' : 'metrics.cause.isolated', { node })
    }
  }

  /** Sums up the cost of a fault or, without one, the metrics of the whole period. */
  function headline(cost: FaultCost | undefined, periodMetrics: PeriodMetrics, during?: DisturbingChange): string {
    if (cost === undefined) {
      const errors = Math.round(periodMetrics.errors ?? 0)
      const parameters = { writes: rateText(periodMetrics.writesPerSecond ?? 0), errors: countText(errors) }
      if (errors === 0) return t(periodMetrics.writesPerSecond ? 'metrics.steady' : 'metrics.noWrites', parameters)
      const formatMetrics = t('metrics.steadyErrors', parameters, errors)
      return during === undefined ? formatMetrics : t(`metrics.during.${during}`, { figures: formatMetrics })
    }
    const cause = causeText(cost.event)
    const phaseOf = (id: Phase['id']) => cost.phases.find((phase) => phase.id === id)
    const writesBefore = phaseOf('before')?.writesPerSecond ?? 0
    const { leaderless } = cost
    if (leaderless !== undefined) {
      const { regionCount, isOver } = leaderless
      const leaderlessMs = runningMs(leaderless.fromMs, leaderless.toMs)
      const time = timeText(leaderlessMs)
      const wait = t(leaderlessMs < MIN_SHOWN_MS ? 'metrics.cost.noLeaderYet' : 'metrics.cost.noLeaderFor', { time })
      const allRegions = overview.overview?.regionCount
      const parameters = { cause, time, wait, count: regionCount, all: allRegions }
      if (writesBefore < 1 || allRegions === undefined)
        return t(isOver ? 'metrics.cost.leaderless' : 'metrics.cost.leaderlessStill', parameters, regionCount)
      // Other regions may have had a leader all the time.
      const affectsAllRegions = regionCount >= allRegions
      const hasStopped = affectsAllRegions || (phaseOf('leaderless')?.writesPerSecond ?? Infinity) < writesBefore / 10
      if (hasStopped) return t(isOver ? 'metrics.cost.stopped' : 'metrics.cost.stoppedStill', parameters)
      return t(isOver ? 'metrics.cost.stoppedSome' : 'metrics.cost.stoppedSomeStill', parameters)
    }
    const sharedCause = cost.faultCount > 1 ? t('metrics.cause.several', { count: cost.faultCount }) : cause
    const writesDuring = phaseOf('disturbed')?.writesPerSecond
    const before = phaseOf('before')?.lastingMs ?? 0
    const latencyAfterMs = phaseOf('disturbed')?.lastingMs ?? 0
    if (before > 0 && latencyAfterMs > before * MIN_SLOWDOWN_FACTOR && latencyAfterMs > before + MIN_SLOWDOWN_MS) {
      const [from, to] = [before, latencyAfterMs].map((ms) => formatDurationMs(ms, locale.value))
      return t('metrics.cost.slower', { cause: sharedCause, from, to })
    }
    if (writesDuring !== undefined && writesBefore >= 1 && writesDuring < writesBefore * MIN_WRITES_SHARE)
      return t('metrics.cost.fewer', { cause: sharedCause, from: rateText(writesBefore), to: rateText(writesDuring) })
    // Only writes that succeeded during the fault show that it did not stop them.
    if (!writesDuring) return t('metrics.cost.unknown', { cause })
    // Only the tiles name the regions without Raft, and the overview of a large cluster leaves some out.
    const { tiles = [], regionCount = 0 } = overview.overview ?? {}
    return t(tiles.length < regionCount ? 'metrics.cost.nothingWithRaft' : 'metrics.cost.nothing', { cause })
  }

  function phaseText({ id, storeCount }: Phase, { kind, nodeIds, links }: TimelineEvent): string {
    const [nodeId] = links === undefined ? nodeIds : []
    const node = nameOf(nodeId)
    if (id === 'before' || id === 'leaderless') return t(`metrics.phase.${id}`)
    if (nodeId === undefined || kind === 'disk-slowed')
      return t(id === 'repaired' ? 'metrics.phase.afterRepair' : `metrics.phase.${kind as 'links-cut'}`)
    if (id === 'repaired') return t('metrics.phase.back', { node })
    // A short phase has no sample that counts the stores.
    const hasStoreCount = overview.storesById.has(nodeId) && storeCount > 0
    return hasStoreCount
      ? t('metrics.phase.stores', { count: storeCount }, storeCount)
      : t('metrics.phase.without', { node })
  }

  const formatMetrics = ({ writesPerSecond, errors, slowestMs }: PeriodMetrics) => ({
    writes: writesPerSecond === undefined ? '–' : rateText(writesPerSecond),
    errors: errors === undefined ? '–' : countText(errors),
    slowest: slowestMs === undefined ? '–' : formatDurationMs(slowestMs, locale.value),
  })

  return { headline, phaseText, formatMetrics }
}
