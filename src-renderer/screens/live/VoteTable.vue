<script setup lang="ts">
import { Check, X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import type { LiveVote } from './use-vote'

/** Lists each store's response to a candidate's vote request. */
defineProps<{ title: string; ballots: LiveVote['ballots']['value'] }>()

const { t } = useI18n()
</script>

<template>
  <table class="full-width">
    <caption class="subheading">
      {{ title }}
    </caption>
    <tbody>
      <tr
        v-for="{ storeId, isRunning, isGranted, reason, isNewest } in ballots"
        :key="storeId"
        :class="{ newest: isNewest, down: !isRunning }"
      >
        <th scope="row"><StoreBadge :store-id is-past /></th>
        <td v-if="isGranted === undefined" class="quiet">–</td>
        <td v-else class="heavy">
          <component :is="isGranted ? Check : X" :size="13" aria-hidden="true" />{{
            t(isGranted ? 'live.yes' : 'live.no')
          }}
        </td>
        <td class="quiet">{{ reason }}</td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
table {
  border-spacing: 0;
  font-size: 12.5px;
}

caption {
  padding-bottom: 8px;
  text-align: start;
}

th,
td {
  height: 30px;
  padding: 0 6px 0 0;
  text-align: start;
}

th {
  width: 40px;
}

td:nth-child(2) {
  width: 76px;
}

svg {
  margin-right: 5px;
  vertical-align: -2px;
}

.down :deep(.store-mark) {
  --hue: var(--color-stale) !important;
  --hue-soft: var(--color-hover) !important;
}

.newest > * {
  background: var(--color-canvas);
  color: var(--color-text);
}
</style>
