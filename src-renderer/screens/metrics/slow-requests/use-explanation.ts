import { computed, type ComputedRef } from 'vue'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { formatCount, formatPeriod } from '#renderer/ui/format'
import { longestWaitOf, type SlowRequest } from '#tools/inspection/slow-requests/common/slow-request'
import { useSlowRequestsRoute } from './slow-requests-route'
import { causeOfLatency, commonFailureOf, type ErrorSpike, type LatencySpike } from './spike'

/** The explanation of the figure that the user has clicked, or else a summary of the listed requests. */
export interface Explanation {
  readonly headline: string
  /** The cause, or that it is unknown. It can be empty. */
  readonly reason: string
  /** The request that the reason is about. */
  readonly request: SlowRequest | undefined
}

/** Explains a latency by a wait, and errors by an error. The requests begin with the slowest. */
export function useExplanation(requests: () => readonly SlowRequest[]): ComputedRef<Explanation> {
  const { t, locale } = useClusterI18n()
  const { onlyFailed, spike } = useSlowRequestsRoute()
  const timeText = (ms: number) => formatPeriod(ms, locale.value)
  const countText = (count: number) => formatCount(count, locale.value)

  function waitText(request: SlowRequest | undefined): string {
    const wait = request && longestWaitOf(request)
    if (wait === undefined) return ''
    const { kind, ms } = wait
    return t('slowRequests.reason', {
      wait: t(`slowRequests.wait.${kind}`),
      time: timeText(ms),
      meaning: t(`slowRequests.meaning.${kind}`),
    })
  }

  function explainLatency(clicked: LatencySpike | undefined): Explanation {
    const request = clicked ? causeOfLatency(requests(), clicked) : requests()[0]
    if (request !== undefined) {
      const parameters = { total: timeText(request.durationMs), store: request.storeId }
      return {
        headline: t(clicked ? 'slowRequests.headline.cause' : 'slowRequests.headline.all', parameters),
        reason: waitText(request),
        request,
      }
    }
    if (clicked === undefined) return { headline: t('slowRequests.none.all'), reason: '', request }
    const parameters = { total: timeText(clicked.ms), store: clicked.storeId }
    return {
      headline: t('slowRequests.headline.unknown', parameters),
      reason: t('slowRequests.notKept.slow', parameters),
      request,
    }
  }

  function explainErrors(clicked: ErrorSpike | undefined): Explanation {
    const { example: request, count = 0, keptCount = 0 } = commonFailureOf(requests(), clicked) ?? {}
    const failure =
      request && (request.error ? errorMessageOf(t, request.error) : t(`slowRequests.outcome.${request.outcome}`))
    const reason =
      failure && t('slowRequests.failure', { count: countText(count), kept: countText(keptCount), failure })
    if (clicked === undefined)
      return {
        headline: t(request ? 'slowRequests.headline.failed' : 'slowRequests.none.failed'),
        reason: reason ?? '',
        request,
      }
    const parameters = {
      count: countText(clicked.count),
      there: countText(clicked.countOnStore),
      store: clicked.storeId,
    }
    const headlineId =
      clicked.countOnStore < clicked.count ? 'slowRequests.headline.errorsOfStores' : 'slowRequests.headline.errors'
    return {
      headline: t(headlineId, parameters, clicked.count),
      reason: reason ?? t('slowRequests.notKept.failed', parameters),
      request,
    }
  }

  return computed(() => {
    const clicked = spike.value
    if (clicked?.kind === 'errors') return explainErrors(clicked)
    return onlyFailed.value ? explainErrors(undefined) : explainLatency(clicked)
  })
}
