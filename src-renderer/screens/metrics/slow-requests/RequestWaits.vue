<script setup lang="ts">
// One slow request: a bar for each of its waits, and who has sent what.

import { computed } from 'vue'
import { RouterLink } from 'vue-router'
import { entityAddress } from '#renderer/services/entity'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { formatCount, formatDurationMs } from '#renderer/ui/format'
import { longestWaitOf, type SlowRequest } from '#tools/inspection/slow-requests/common/slow-request'

const { request } = defineProps<{ request: SlowRequest }>()

const { t, locale } = useClusterI18n()
const longest = computed(() => longestWaitOf(request))
const keyText = computed(() => {
  const { key, keyCount } = request
  return keyCount > 1 ? t('slowRequests.moreKeys', { key, count: formatCount(keyCount - 1, locale.value) }) : key
})
</script>

<template>
  <section class="waits column gap-3 canvas" :aria-label="request.method">
    <h3 class="row spread heavy">
      <span class="mono one-line">{{ request.method }}</span>
      <span class="numbers nowrap">{{ formatDurationMs(request.durationMs, locale) }}</span>
    </h3>
    <p v-if="request.waits.length === 0" class="small quiet">{{ t('slowRequests.noPhases') }}</p>
    <ul class="column gap-2">
      <li
        v-for="wait in request.waits"
        :key="wait.kind"
        :class="{ longest: wait === longest }"
        :title="t(`slowRequests.meaning.${wait.kind}`)"
      >
        <div class="row spread small">
          <span>{{ t(`slowRequests.wait.${wait.kind}`) }}</span>
          <span class="numbers nowrap">{{ formatDurationMs(wait.ms, locale) }}</span>
        </div>
        <div class="bar" :style="{ width: `${Math.min(100, (100 * wait.ms) / request.durationMs)}%` }" />
        <p v-if="wait === longest" class="small quiet">{{ t(`slowRequests.meaning.${wait.kind}`) }}</p>
      </li>
    </ul>
    <dl class="stack gap-1 small">
      <template v-if="keyText !== undefined">
        <dt class="quiet">{{ t('slowRequests.column.key') }}</dt>
        <dd class="mono breaks copyable">{{ keyText }}</dd>
      </template>
      <template v-if="request.table !== undefined">
        <dt class="quiet">{{ t('slowRequests.column.table') }}</dt>
        <dd class="breaks">{{ request.table }}</dd>
      </template>
      <dt class="quiet">{{ t('slowRequests.column.region') }}</dt>
      <dd>
        <RouterLink class="accent" :to="entityAddress({ kind: 'region', regionId: request.regionId })">
          {{ request.regionId }}
        </RouterLink>
      </dd>
      <template v-if="request.client ?? request.userAgent">
        <dt class="quiet">{{ t('slowRequests.column.client') }}</dt>
        <dd class="breaks copyable">{{ request.client }} <span class="quiet">{{ request.userAgent }}</span></dd>
      </template>
      <dt class="quiet">{{ t('slowRequests.column.result') }}</dt>
      <dd class="breaks" :class="{ alarm: request.outcome !== 'served' }">
        {{ request.error ? errorMessageOf(t, request.error) : t(`slowRequests.outcome.${request.outcome}`) }}
      </dd>
    </dl>
    <p v-if="request.attempts > 1" class="small quiet">{{ t('slowRequests.attempts', { count: request.attempts }) }}</p>
  </section>
</template>

<style scoped>
.waits {
  padding: 14px 16px;
}

.bar {
  min-width: 2px;
  height: 6px;
  margin: 2px 0;
  border-radius: 3px;
  background: var(--color-line-strong);
}

.longest .row {
  font-weight: 600;
}

.longest .bar {
  background: var(--color-accent);
}

dl {
  grid-template-columns: auto minmax(0, 1fr);
  column-gap: var(--space-3);
  padding-top: var(--space-3);
  border-top: 1px solid var(--color-line);
}
</style>
