<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { runAction } from '#renderer/services/commands/run-command'
import { useLabStore } from '#renderer/services/stores/lab-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatCount } from '#renderer/ui/format'
import type { LabSearch } from '#tools/lab/lab-view'
import LabNote from './LabNote.vue'

/** Shows the progress of a search for a failing run, and offers to open its finding. */
const { search } = defineProps<{ search: LabSearch }>()

const { t, locale } = useI18n()
const lab = useLabStore()
const text = computed(() => {
  const { runs, events, broken, actions, opened, isDone } = search
  if (broken === undefined) {
    return t(
      'lab.searching',
      { runs: formatCount(runs, locale.value), events: formatCount(events, locale.value) },
      runs,
    )
  }
  const what = t(`lab.broken.${broken}`)
  if (actions === undefined) return t(isDone ? 'lab.notShortened' : 'lab.looksFurther', { what })
  if (opened === 'shortest') return t(isDone ? 'lab.noShorter' : 'lab.stillShortening')
  if (opened === 'earlier') return t(isDone ? 'lab.simplest' : 'lab.simpler', { count: actions }, actions)
  return t(isDone ? 'lab.shortened' : 'lab.shortening', { what, count: actions }, actions)
})
const openLabel = computed(() => {
  const { broken, opened, isDone } = search
  if (broken === undefined || opened === 'shortest') return undefined
  if (opened === 'earlier') return t('lab.openSimpler')
  return t(isDone ? 'lab.openFinding' : 'lab.openShortest')
})
const stopLabel = computed(() => t(search.isDone ? 'action.close' : 'lab.stopSearch'))
</script>

<template>
  <LabNote :text :quiet="search.opened !== undefined">
    <span class="row gap-2">
      <!-- A shorter run may be minutes away. Screen readers need not announce each attempt. -->
      <span v-if="search.broken !== undefined && !search.isDone" class="quiet numbers" aria-live="off">{{
        t('lab.tried', { runs: formatCount(search.runs, locale) }, search.runs)
      }}</span>
      <ActionButton
        v-if="openLabel"
        :primary="search.opened === undefined || search.isDone"
        @click="runAction(openLabel, lab.openFinding)"
        >{{ openLabel }}</ActionButton
      >
      <ActionButton @click="runAction(stopLabel, lab.stopSearch)">{{ stopLabel }}</ActionButton>
    </span>
  </LabNote>
</template>
