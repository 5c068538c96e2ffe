<script setup lang="ts">
import { useIntervalFn } from '@vueuse/core'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { maxOf, minOf } from '../../../src-main/base/collections'
import { LEAST_DIFFERENCE } from '../../../src-main/database/model/scheduling'
import { useApiClient } from '../../services/connection/api-client'
import { LatestRequest } from '../../services/connection/latest-request'
import { useOverviewStore } from '../../services/stores/overview-store'
import { useInView } from '../../ui/in-view'

/** Says that the coordinators would move leaders now if the user were not watching. */
const READ_EVERY_MS = 3_000

const { t } = useI18n()
const client = useApiClient()
const overview = useOverviewStore()
const isInView = useInView()
/** This request's error is not shown: without an answer, there is no wait to explain. */
const request = new LatestRequest()
const isWaiting = ref(false)

/** Asking the coordinators is only worthwhile if leaders are spread unevenly. */
const isUneven = computed(() => {
  const counts = (overview.overview?.stores ?? []).flatMap(({ answers, leaderCount }) => (answers ? leaderCount : []))
  return isInView.value && maxOf(counts) - minOf(counts) >= LEAST_DIFFERENCE
})

function read(): void {
  if (!isUneven.value) {
    request.forget()
    isWaiting.value = false
    return
  }
  void request.load(client.scheduling.get.query(), ({ latest, isResting }) => {
    isWaiting.value = !isResting && latest.some(({ reason }) => reason === 'watched')
  })
}
useIntervalFn(read, READ_EVERY_MS)
watch(isUneven, read, { immediate: true })
</script>

<template>
  <RouterLink v-if="isWaiting" to="/regions?view=scheduling" :title="t('regions.scheduling.kept.text')">
    {{ t('regions.scheduling.kept.title') }}
  </RouterLink>
</template>

<style scoped>
/* Shrinks instead of wrapping the row, which would move the picture. */
a {
  flex: 100 1 0;
  max-width: max-content;
  overflow: hidden;
  text-overflow: ellipsis;
}
</style>
