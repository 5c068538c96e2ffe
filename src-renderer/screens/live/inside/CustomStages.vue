<script setup lang="ts">
import { Check, X } from '@lucide/vue'
import { computed } from 'vue'
import { formatSourceLine } from '#base/user-source'
import { CUSTOM_STAGE, stageTitle } from '#database/tracing/common/stages'
import type { InsideView } from './use-inside-view'

/** Lists the last stages that the request has reached in the code of an added Engine, each with its line. */
const { view } = defineProps<{ view: InsideView }>()

const MAX_LISTED = 3
const stages = computed(() =>
  view.visit.value.reachedStages.filter(({ stage }) => stage === CUSTOM_STAGE).slice(-MAX_LISTED),
)
</script>

<template>
  <ol class="custom-stages" translate="no">
    <li
      v-for="stage in stages"
      :key="stage.sequence"
      class="row gap-1"
      :class="{ 'by-user': stage === view.visit.value.now }"
    >
      <X v-if="stage.error" class="rigid" :size="12" aria-hidden="true" />
      <Check
        v-else
        class="rigid"
        :class="{ pending: !view.visit.value.passedStages.includes(stage) }"
        :size="12"
        aria-hidden="true"
      />
      <span class="name one-line medium">{{ stageTitle(stage) }}</span>
      <span v-if="stage.source" class="place one-line">{{ formatSourceLine(stage.source) }}</span>
    </li>
  </ol>
</template>

<style scoped>
/* The room for all lines is kept, so that the boxes below do not move. */
.custom-stages {
  min-height: 51px;
}

.pending {
  visibility: hidden;
}

.place {
  flex: 1 1 0;
  text-align: end;
}
</style>
