<script setup lang="ts">
import { LockKeyhole } from '@lucide/vue'
import { useI18n } from 'vue-i18n'

/** Marks a row that a transaction has locked. */
const { t } = useI18n()
</script>

<template>
  <span class="quiet" role="img" :aria-label="t('data.locked')" :title="t('data.locked')"
    ><LockKeyhole :size="12" aria-hidden="true"
  /></span>
</template>

<style scoped>
span {
  display: inline-block;
  padding-right: var(--space-1);
  vertical-align: -1px;
}
</style>
