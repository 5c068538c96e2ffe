<script setup lang="ts">
import { ChevronLeft, ChevronRight, Pause, Play, SkipBack } from '@lucide/vue'
import { useEventListener } from '@vueuse/core'
import { computed, inject, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { usePlayback } from '../../screens/lab/use-playback'
import { screenInViewKey } from '../../services/screen-in-view'
import ActionButton from '../../ui/ActionButton.vue'
import IconButton from '../../ui/IconButton.vue'

/** The buttons and keys that move between steps. */
const { stops } = defineProps<{
  /** The positions that have a text, in order. */
  stops: readonly number[]
}>()
const at = defineModel<number>({ required: true })

const { t } = useI18n()
const { isPlaying, toggle, pause, seek, next, before, onKey } = usePlayback({
  at: () => at.value,
  range: () => ({ firstEvent: stops[0] ?? 0, lastEvent: stops.at(-1) ?? 0 }),
  stops: () => stops,
  goTo: (to) => (at.value = to),
})
const step = computed(() => stops.findLastIndex((each) => each <= at.value) + 1)
useEventListener('keydown', onKey)
const isInView = inject(screenInViewKey, undefined)
watch(() => isInView?.value, pause)

function go(to: number | undefined): void {
  pause()
  seek(to)
}
</script>

<template>
  <IconButton :label="t('inFrame.toStart')" :icon="SkipBack" :aria-disabled="step <= 1" @click="go(stops[0])" />
  <ActionButton :aria-disabled="before() === undefined" @click="go(before())">
    <ChevronLeft :size="14" aria-hidden="true" />{{ t('live.back') }}
  </ActionButton>
  <ActionButton primary :aria-disabled="next() === undefined" @click="go(next())">
    {{ t('live.next') }}<ChevronRight :size="14" aria-hidden="true" />
  </ActionButton>
  <IconButton :label="t(isPlaying ? 'lab.pause' : 'lab.play')" :icon="isPlaying ? Pause : Play" @click="toggle" />
  <span class="small quiet numbers" role="img" :aria-label="t('inFrame.step', { step, count: stops.length })">
    {{ step }}/{{ stops.length }}
  </span>
</template>
