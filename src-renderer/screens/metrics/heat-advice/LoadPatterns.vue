<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { loadPatterns } from '../../../../src-main/shared/write-load'
import type { LoadPattern } from '../../../../src-main/shared/write-load'
import { useApiClient } from '../../../services/api-client'
import { runAction } from '../../../services/commands/run-command'
import { useExampleTable } from '../../../services/first-row'
import { useSessionStore } from '../../../services/session-store'
import SegmentedControl from '../../../ui/SegmentedControl.vue'

/** Starts, switches and stops the patterns of the write load. Nothing for a cluster that this program does not run. */
const { t } = useI18n()
const { writeLoad } = useApiClient()
const session = useSessionStore()
const exampleTable = useExampleTable()

const options = computed(() =>
  (['off', ...loadPatterns] as const).map((value) => ({ value, label: t(`heatAdvice.load.${value}`) })),
)
/** `other` is the load without a pattern, which is none of the options. */
const chosen = computed<LoadPattern | 'off' | 'other'>({
  get: () => (session.view?.writeLoad === undefined ? 'off' : (session.view.writeLoad.pattern ?? 'other')),
  set: (pattern) =>
    void runAction(t('metrics.load.title'), async () => {
      if (pattern === 'off' || pattern === 'other') await writeLoad.stop.mutate()
      else await writeLoad.start.mutate({ tableId: await exampleTable(), rate: 'steady', pattern })
    }),
})
</script>

<template>
  <div v-if="!session.remote" class="row wrap gap-2" :title="t('heatAdvice.load.hint')">
    <span class="quiet" aria-hidden="true">{{ t('heatAdvice.load.title') }}</span>
    <SegmentedControl v-model="chosen" class="wrap" :label="t('heatAdvice.load.title')" :options />
  </div>
</template>
