<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { describeError } from '#renderer/services/messages/describe-error'
import { translateText } from '#renderer/services/messages/translate-text'
import { describeRefusedLines, type RowRefusal } from '#tools/row-files/common/refused-row-groups'

/** Lists why rows of a file cannot be written, each reason once. */
defineProps<{ refusals: readonly RowRefusal[] }>()

const { t } = useI18n()

function reasonOf({ error }: RowRefusal): string {
  const { why, next } = describeError(t, error)
  return error.advice === undefined ? why : t('sentences', { first: why, second: next })
}
</script>

<template>
  <ul v-if="refusals.length > 0" class="refused small scroll" tabindex="0" :aria-label="t('data.files.refusedList')">
    <li v-for="(refusal, index) in refusals" :key="index">
      <span class="quiet">{{ translateText(t, describeRefusedLines(refusal)) }}</span> {{ reasonOf(refusal) }}
    </li>
  </ul>
</template>

<style scoped>
.refused {
  max-height: 200px;
}
</style>
