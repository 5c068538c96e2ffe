<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatCount } from '#renderer/ui/format'
import { formatTimeLeft, type RowProgress } from '#tools/row-files/common/row-meter'
import WaitReason from '../WaitReason.vue'

/**
 * The progress bar of an import or export, with rows, rate and time left. It is not an ARIA live region, because it
 * changes several times a second.
 */
const { progress, rows } = defineProps<{
  progress: RowProgress | undefined
  /** The formatted count, such as `1,200 rows written`. */
  rows: string
}>()

const { t, locale } = useI18n()
const statsText = computed(() => {
  const { rowsPerSecond, secondsLeft } = progress ?? {}
  const textParts = [rows]
  if (rowsPerSecond !== undefined) {
    textParts.push(t('data.files.rate', { count: formatCount(rowsPerSecond, locale.value) }, rowsPerSecond))
  }
  if (secondsLeft !== undefined) textParts.push(t('data.files.left', { time: formatTimeLeft(secondsLeft) }))
  return textParts.join(' · ')
})
</script>

<template>
  <div class="stack gap-1">
    <progress v-if="progress?.share === undefined" :aria-label="rows" />
    <progress v-else :value="progress.share" :aria-label="rows" />
    <p class="numbers">{{ statsText }}</p>
    <WaitReason />
  </div>
</template>

<style scoped>
progress {
  width: 100%;
  accent-color: var(--color-accent);
}
</style>
