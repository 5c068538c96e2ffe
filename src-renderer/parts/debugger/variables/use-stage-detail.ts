import { computed, type ComputedRef } from 'vue'
import { stageId } from '#database/tracing/common/trace-order'
import type { StageDatum, StageEvent } from '#database/tracing/stage-event'
import { useApiQuery } from '#renderer/services/connection/queries'

const isComplete = ({ bytes, length }: StageDatum) => bytes.length >= length

/** Loads the full data of a stage, and returns the stage with its truncated data until then. */
export function useStageDetail(getStage: () => StageEvent | undefined): ComputedRef<StageEvent | undefined> {
  // After an error, the truncated data stays. The shell reports a lost connection to the server.
  const { data: detail } = useApiQuery('tracing.stage', {
    input: () => {
      const event = getStage()
      if (event?.traceId === undefined || [...event.before, ...event.after].every(isComplete)) return undefined
      return { traceId: event.traceId, stageId: stageId(event) }
    },
    reloadOn: getStage,
    staysFresh: true,
  })
  return computed(() => detail.value ?? getStage())
}
