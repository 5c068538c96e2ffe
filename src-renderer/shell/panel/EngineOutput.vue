<script setup lang="ts">
// Shows the last lines that the user's engines have printed in the nodes of the open cluster.

import { useI18n } from 'vue-i18n'
import type { PrintedLine } from '#database/cluster/engines/user-code'
import { shortNodeName } from '#database/model/node-number'

defineProps<{ lines: readonly PrintedLine[] }>()
const { t } = useI18n()
</script>

<template>
  <p v-if="lines.length === 0" class="panel-note">{{ t('panel.noOutput') }}</p>
  <div v-else class="output scroll full-height" tabindex="0" role="log" :aria-label="t('panel.output')">
    <ol class="mono small copyable">
      <li v-for="({ nodeId, line }, at) in lines" :key="at" class="flex gap-3">
        <span class="quiet rigid">{{ shortNodeName(nodeId) }}</span><span class="line breaks">{{ line }}</span>
      </li>
    </ol>
  </div>
</template>

<style scoped>
.output {
  display: flex;
  /* The view then stays at the newest line, unless the user scrolls up. */
  flex-direction: column-reverse;
  padding: var(--space-2) 24px;
}

ol {
  margin-bottom: auto;
}

.line {
  white-space: pre-wrap;
}
</style>
