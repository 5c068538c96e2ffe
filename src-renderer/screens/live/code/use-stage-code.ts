import { computedAsync } from '@vueuse/core'
import { computed, ref, shallowRef } from 'vue'
import type { StageCodes } from '#app/browser/common/stage-code'
import { storageModeOf } from '#database/tracing/common/request-engine'
import type { StageEvent } from '#database/tracing/stage-event'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { codeOfAuthor, codeOfDriver, codeOfStage } from './code-of-stage'
import { dingoDbSourceOf } from './dingodb-source'

const plainLines = (code: string) => code.split('\n').map((line) => [[line] as const])

/** Loads the source code that implements a stage of the shown request. `driver` is the raw engine's code. */
export function useStageCode(stage: () => StageEvent) {
  const live = useLiveStore()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const codes = shallowRef<StageCodes>()
  const hasFailed = ref(false)
  import('virtual:stage-code').then(
    (codeModule) => (codes.value = codeModule.default),
    () => (hasFailed.value = true),
  )

  const stages = computed(() => live.shown?.request?.stages ?? [])
  // Pass the region too, because a transaction's stages do not say which engine without Raft it uses.
  const storageMode = computed(() => {
    const region = overview.overview?.tiles.find(({ regionId }) => regionId === stage().regionId)
    return storageModeOf(stages.value, region)
  })
  // The parser is large, so it loads only for an author's code. Until then, or if that fails, the code has no colours.
  const highlight = computedAsync(
    async () => stage().source && (await import('#app/browser/common/highlight-code')).highlightedLines,
  )
  const authorCode = computed(() => codeOfAuthor(stage(), highlight.value ?? plainLines))
  return {
    hasFailed,
    stages,
    authorCode,
    code: computed(() => authorCode.value ?? (codes.value && codeOfStage(codes.value, stage(), stages.value))),
    driver: computed(
      () => codes.value && codeOfDriver(codes.value, stage(), storageMode.value, session.engineOf(stage().nodeId)),
    ),
    dingoDbSource: computed(() => dingoDbSourceOf(stage(), storageMode.value)),
  }
}
