<script setup lang="ts">
import { computed } from 'vue'
import { RouterLink } from 'vue-router'
import { describeDifferingKey, adviceForDifferingRow, type DifferingRow } from '#database/client/common/differing-rows'
import { text } from '#renderer/locales/text'
import { keyCallsLink } from '#renderer/services/key-calls-link'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatDateTime } from '#renderer/ui/format'

/** Shows the first key at which a region's replicas differ, and what each of them has stored there. */
const { row } = defineProps<{ row: DifferingRow }>()

const { t, locale } = useClusterI18n()
const overview = useOverviewStore()
const session = useSessionStore()

const note = computed(() => {
  const foundAtText = text('rowComparison.foundAt', {
    index: row.logIndex,
    time: formatDateTime(row.foundAtMs, locale.value),
  })
  return translateText(t, [foundAtText, ...adviceForDifferingRow(row).advice])
})
const callsOf = (storeId: number) => keyCallsLink(storeId, row.columnFamily, row.storedKeyHex)
</script>

<template>
  <div class="difference stack gap-2 breaks">
    <p class="heavy">{{ translateText(t, describeDifferingKey(row)) }}</p>
    <table v-if="row.replicas.length > 0" :aria-label="t('regions.rowCheck.label')">
      <tbody>
        <tr v-for="{ storeId, engine, version, isSuspect } in row.replicas" :key="storeId">
          <th class="nowrap medium" scope="row">
            {{ overview.names.short(storeId) }} <span class="quiet">{{ engine }}</span>
          </th>
          <td :class="{ suspect: isSuspect }">
            {{ translateText(t, version) }}
            <RouterLink v-if="isSuspect && session.remote === undefined" class="link nowrap" :to="callsOf(storeId)">{{
              t('regions.rowCheck.calls', { store: overview.names.short(storeId) })
            }}</RouterLink>
          </td>
        </tr>
      </tbody>
    </table>
    <p class="small quiet">{{ note }}</p>
  </div>
</template>

<style scoped>
.difference {
  padding: var(--space-3) var(--space-4);
  border: 1px solid var(--color-alarm-line);
  border-radius: var(--radius-panel);
}

th {
  width: 0;
  padding-right: var(--space-4);
  vertical-align: baseline;
}

th span {
  font-weight: normal;
}

td {
  vertical-align: baseline;
}

.suspect {
  color: var(--color-alarm);
}

.link {
  margin-left: var(--space-2);
  color: var(--color-accent);
  font-weight: 550;
}
</style>
