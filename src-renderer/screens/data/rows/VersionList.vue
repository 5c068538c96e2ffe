<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { decodeRow } from '#database/model/rows/decode-row'
import { rowFormatOf } from '#database/model/rows/row-columns'
import { TimeZone } from '#database/model/rows/time-zone'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { rawKey } from '#renderer/parts/tables/row-store'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatDateTime } from '#renderer/ui/format'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { RowTable } from '#tools/inspection/keys/row-view'
import { previewOfValue, previewOfCell } from '../values/value-preview'

/**
 * Lists the lock and all MVCC versions of a key. For remote clusters it loads them only on request, because DingoDB's
 * stores write them to their log files.
 */
const { keyView, table } = defineProps<{
  keyView: KeyView
  /** The table's column definitions, or undefined for values without columns. */
  table?: RowTable | undefined
}>()

const { t, locale } = useI18n()
const session = useSessionStore()
const isHarmless = computed(() => session.remote === undefined || session.folders !== undefined)
const {
  data: keyVersions,
  error,
  isLoading,
  load: read,
} = useApiQuery('inspection.keyVersions', {
  input: () => ({ key: rawKey(keyView.bytes) }),
  isEnabled: () => isHarmless.value,
  // `keyView` is a new object after each read of the row, which may show another client's write.
  reloadOn: () => isHarmless.value && keyView,
})
const rowFormat = computed(() => table && rowFormatOf(table.columns, new TimeZone(table.timeZone)))
const timeText = (atMs: number) => formatDateTime(atMs, locale.value)

/** Formats a version's value without the key, which all versions share. */
function valueText(value: Uint8Array): string {
  const userKey = keyView.parts.find(({ kind }) => kind === 'user')
  const row = rowFormat.value && userKey && decodeRow(rowFormat.value, keyView.bytes.subarray(userKey.start), value)
  if (row === undefined || rowFormat.value === undefined) return previewOfValue(value)
  return rowFormat.value.valueColumns.map((index) => previewOfCell(row.cells[index] ?? null)).join(', ')
}

const lock = computed(() => {
  const { lock: keyLock } = keyVersions.value ?? {}
  if (keyLock === undefined) return undefined
  const startParameters = { time: timeText(keyLock.startedAtMs) }
  return {
    title: t(`data.versions.lock.${keyLock.operation}`),
    since:
      keyLock.expiresAtMs === undefined
        ? t('data.versions.lockedForEver', startParameters)
        : t('data.versions.locked', { ...startParameters, expiry: timeText(keyLock.expiresAtMs) }),
    value: keyLock.value && valueText(keyLock.value),
  }
})
const versions = computed(() =>
  (keyVersions.value?.versions ?? []).map((version) => {
    const { operation, startTs, startedAtMs, committedAtMs, value, storedIn } = version
    return {
      id: `${startTs} ${operation}`,
      title: t(`data.versions.${operation}`, { time: timeText(committedAtMs ?? startedAtMs) }),
      value: value && valueText(value),
      isRemoved: operation === 'put' && value === undefined,
      details: t(operation === 'put' ? 'data.versions.beganWithValue' : 'data.versions.began', {
        time: timeText(startedAtMs),
        family: storedIn,
      }),
    }
  }),
)
</script>

<template>
  <section>
    <h3 class="heavy">{{ t('data.versions.title') }}</h3>
    <ErrorCard v-if="error" :error>
      <ActionButton v-if="isHarmless" :disabled="isLoading" @click="read">{{ t('action.retry') }}</ActionButton>
    </ErrorCard>
    <template v-if="!keyVersions && !isHarmless">
      <p>{{ t('data.versions.hint') }}</p>
      <ActionButton :disabled="isLoading" @click="read">{{ t('data.versions.show') }}</ActionButton>
    </template>
    <p v-else-if="keyVersions && !lock && versions.length === 0">{{ t('data.versions.none') }}</p>
    <ol v-else-if="keyVersions" class="stack gap-3">
      <li v-if="lock">
        <strong>{{ lock.title }}</strong>
        <code v-if="lock.value !== undefined">{{ lock.value }}</code>
        <small class="quiet">{{ lock.since }}</small>
      </li>
      <li v-for="version in versions" :key="version.id">
        <strong>{{ version.title }}</strong>
        <code v-if="version.value !== undefined">{{ version.value }}</code>
        <small v-else-if="version.isRemoved" class="quiet">{{ t('data.versions.removed') }}</small>
        <small class="quiet">{{ version.details }}</small>
      </li>
    </ol>
  </section>
</template>

<style scoped>
h3 {
  padding: 26px 0 10px;
  font-size: var(--text-large);
}

p {
  padding-bottom: var(--space-2);
  color: var(--color-text-muted);
}

code,
small {
  display: block;
  font-size: var(--text-small);
  line-height: 18px;
  overflow-wrap: anywhere;
  user-select: text;
}
</style>
