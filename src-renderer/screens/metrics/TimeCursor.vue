<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatTime } from '#renderer/ui/format'
import { useMetricsWindow } from './metrics-window'
import { useSlowRequestsRoute } from './slow-requests/slow-requests-route'

/** Keyboard control for the charts' cursor: arrow keys move it, with Shift they select a period, and Enter opens its slow requests. */
const { t, locale } = useI18n()
const { samples, at, cursorAtMs, selectedPeriod } = useMetricsWindow()
const slowRequests = useSlowRequestsRoute()
/** The time at which the selection begins. */
let anchorMs: number | undefined

const text = computed(() => {
  const time = formatTime(samples.value[at.value]?.atMs ?? 0, locale.value)
  return t(cursorAtMs.value === undefined ? 'metrics.cursorNewest' : 'metrics.cursorAt', { time })
})

function beginSelection(): void {
  anchorMs ??= samples.value[at.value]?.atMs
}
function endSelection(): void {
  anchorMs = undefined
}
function showRequests(): void {
  const sample = samples.value[at.value]
  slowRequests.show(selectedPeriod.value ?? (sample && { fromMs: sample.atMs - sample.intervalMs, toMs: sample.atMs }))
}
function onInput(event: Event): void {
  const sampleIndex = (event.target as HTMLInputElement).valueAsNumber
  const atMs = samples.value[sampleIndex]?.atMs
  cursorAtMs.value = sampleIndex === samples.value.length - 1 ? undefined : atMs
  if (anchorMs === undefined || atMs === undefined) return
  selectedPeriod.value =
    anchorMs === atMs ? undefined : { fromMs: Math.min(anchorMs, atMs), toMs: Math.max(anchorMs, atMs) }
}
</script>

<template>
  <input
    type="range"
    min="0"
    :max="samples.length - 1"
    step="1"
    :value="at"
    :aria-label="t('metrics.cursor')"
    :aria-valuetext="text"
    @input="onInput"
    @keydown.shift="beginSelection"
    @keydown.enter.exact="showRequests"
    @keyup.exact="endSelection"
  />
</template>

<style scoped>
/* The charts show the cursor, and its focus. */
input {
  position: absolute;
  width: 1px;
  height: 1px;
  opacity: 0;
  pointer-events: none;
}
</style>
