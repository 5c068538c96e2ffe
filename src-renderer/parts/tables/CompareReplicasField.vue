<script setup lang="ts">
// The checkbox that decides whether DingoDB's replicas are compared before rows are saved.

import { useI18n } from 'vue-i18n'
import { useSessionStore } from '#renderer/services/stores/session-store'
import CheckField from '#renderer/ui/fields/CheckField.vue'

const compares = defineModel<boolean>({ required: true })
const { t } = useI18n()
const session = useSessionStore()
</script>

<template>
  <CheckField
    v-if="!session.capabilities.ownNodes && !session.capabilities.recorded"
    v-model="compares"
    :label="t('rowComparison.read.option')"
    :hint="t('rowComparison.read.optionHint')"
  />
</template>
