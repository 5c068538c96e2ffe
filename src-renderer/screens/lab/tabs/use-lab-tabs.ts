import { useMediaQuery } from '@vueuse/core'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'

const tabIds = ['story', 'branches'] as const

/** Provides the tabs beside the run, the selected tab, and the width of their column in px. */
export function useLabTabs() {
  const { t } = useI18n()
  const lab = useLabStore()
  const lesson = useLessonStore()
  const tab = ref<(typeof tabIds)[number]>('story')
  const tabs = computed(() => tabIds.map((id) => ({ id, label: t(`lab.tab.${id}`) })))

  // When another run opens, show first what happened in it.
  watch(
    () => lab.view?.runId,
    () => (tab.value = 'story'),
  )
  // Open the Branches tab when a comparison begins, because it lists the differences.
  watch(
    () => lab.comparedBranch?.name,
    (name) => name !== undefined && (tab.value = 'branches'),
  )

  const isWide = useMediaQuery('(min-width: 1240px)')
  const isWider = useMediaQuery('(min-width: 1280px)')
  const asideWidth = computed((): 300 | 344 | 420 | 480 => {
    if (lesson.inLab !== undefined) return 300
    if (isWider.value) return 480
    return isWide.value ? 420 : 344
  })

  return { tab, tabs, asideWidth }
}
