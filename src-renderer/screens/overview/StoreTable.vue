<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { maxOf } from '../../../src-main/shared/collections'
import type { StoreView } from '../../../src-main/inspection/overview'
import { useHeartbeatAge } from '../../services/heartbeat-age'
import { FULL_DISK } from '../../../src-main/shared/verdict'
import { formatCount } from '../../ui/format'
import { roleOfStore } from '../../../src-main/shared/model/store'

/** Leaders, disk and heartbeat of each store. Arrow keys select, Enter shows its regions. */
const { stores } = defineProps<{ stores: readonly StoreView[] }>()
const selectedId = defineModel<number | undefined>('selected', { required: true })

const { t, locale } = useI18n()
const router = useRouter()
const heartbeatAge = useHeartbeatAge()
const mostLeaders = computed(() =>
  maxOf(
    stores.map(({ leaderCount }) => leaderCount),
    1,
  ),
)
const rows = computed(() =>
  stores.map((store) => {
    const { freeBytes, totalBytes, leaderCount, heartbeatAgeMs } = store
    const isNormal = store.state === 'STORE_NORMAL'
    const used = freeBytes === undefined || totalBytes === undefined ? undefined : 1 - freeBytes / totalBytes
    // The coordinators still name it as the leader of its regions.
    const leaders = isNormal ? leaderCount : 0
    return {
      storeId: store.storeId,
      address: store.serverAddress,
      role: roleOfStore(store),
      isNormal,
      answers: store.answers,
      leads:
        leaders === 0
          ? t('overview.stores.none')
          : t('overview.regions', { count: formatCount(leaders, locale.value) }, leaders),
      leadsPart: (90 * leaders) / mostLeaders.value,
      used: used === undefined ? undefined : Math.round(100 * used),
      isFull: (used ?? 0) >= FULL_DISK,
      heartbeat: heartbeatAgeMs === undefined ? t('overview.stores.never') : heartbeatAge(heartbeatAgeMs),
    }
  }),
)
const focusableId = computed(() => selectedId.value ?? rows.value[0]?.storeId)

function toggle(storeId: number): void {
  selectedId.value = storeId === selectedId.value ? undefined : storeId
}

function onKey(event: KeyboardEvent, at: number): void {
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: rows.value.length - 1 }[event.key]
  if (event.key === 'Enter') {
    void router.push({ path: '/regions', query: { view: 'table', store: rows.value[at]?.storeId } })
  } else if (to === undefined || !(event.currentTarget instanceof HTMLElement)) return
  else {
    const next = event.currentTarget.parentElement?.children[Math.max(0, Math.min(rows.value.length - 1, to))]
    selectedId.value = rows.value[Math.max(0, Math.min(rows.value.length - 1, to))]?.storeId
    if (next instanceof HTMLElement) next.focus()
  }
  event.preventDefault()
}
</script>

<template>
  <div class="stores">
    <table class="numbers full-width" role="grid" :aria-label="t('overview.stores.label')">
      <thead>
        <tr>
          <th scope="col">{{ t('overview.stores.store') }}</th>
          <th scope="col">{{ t('overview.stores.address') }}</th>
          <th scope="col">{{ t('overview.stores.leads') }}</th>
          <th scope="col">{{ t('overview.stores.disk') }}</th>
          <th scope="col" class="end">{{ t('overview.stores.heartbeat') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr
          v-for="(row, at) in rows"
          :key="row.storeId"
          :aria-selected="row.storeId === selectedId"
          :class="{
            selected: row.storeId === selectedId,
            troubled: !row.isNormal || !row.answers,
            offline: !row.isNormal,
          }"
          :tabindex="row.storeId === focusableId ? 0 : -1"
          @click="toggle(row.storeId)"
          @keydown="onKey($event, at)"
        >
          <td class="id bold">{{ row.storeId }}</td>
          <td class="address quiet">
            <span class="mono">{{ row.address }}</span>
            <strong v-if="!row.answers" class="medium">{{ t('overview.stores.silent') }}</strong>
            <span v-if="row.role !== 'store'" class="kind small">{{ t(`overview.stores.kind.${row.role}`) }}</span>
          </td>
          <td>
            <span class="figure leads">{{ row.leads }}</span
            ><span class="meter"><i :style="{ width: `${row.leadsPart}%` }" /></span>
          </td>
          <td>
            <span v-if="row.used !== undefined && !row.isNormal" class="quiet">{{
              t('overview.stores.was', { share: row.used })
            }}</span>
            <template v-else-if="row.used !== undefined">
              <span class="figure" :class="{ full: row.isFull }">{{ row.used }} %</span
              ><span class="meter"><i :style="{ width: `${row.used}%` }" /></span>
            </template>
            <span v-else class="quiet">{{ t(row.isNormal ? 'reported.notYet' : 'overview.stores.unknown') }}</span>
          </td>
          <td class="end heartbeat">{{ row.heartbeat }}</td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.stores {
  margin-top: 14px;
  container-type: inline-size;
}

table {
  border-spacing: 0;
  border-collapse: separate;
  table-layout: fixed;
}

th,
td {
  height: 29px;
  padding: 0 8px;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}

th {
  height: 26px;
  color: var(--color-text-muted);
  font-size: var(--text-small);
  font-weight: 400;
}

th:nth-child(1) {
  width: 78px;
}

th:nth-child(2) {
  width: 232px;
}

th:nth-child(4) {
  width: 206px;
}

th:nth-child(5) {
  width: 136px;
}

td:first-child {
  padding-left: 10px;
  border-radius: 7px 0 0 7px;
}

td:last-child {
  padding-right: 10px;
  border-radius: 0 7px 7px 0;
}

tbody tr:hover td {
  background: var(--color-canvas);
}

tbody .selected td,
tbody .selected:hover td {
  background: var(--color-selected);
}

tr:focus-visible {
  outline-offset: -2px;
}

.end {
  text-align: end;
}

.address strong,
.kind {
  margin-left: var(--space-2);
}

.figure {
  display: inline-block;
  width: 46px;
}

.leads {
  width: 100px;
}

.meter {
  display: inline-block;
  width: calc(100% - 58px);
  max-width: 150px;
  height: 6px;
  overflow: hidden;
  border-radius: 3px;
  background: var(--color-hover);
  vertical-align: middle;
}

.leads + .meter {
  width: calc(100% - 108px);
}

.meter i {
  display: block;
  height: 100%;
  border-radius: 3px;
  background: var(--color-text-muted);
}

.full + .meter i {
  background: var(--color-alarm);
}

.full,
.troubled .id,
.troubled strong,
.offline .heartbeat {
  color: var(--color-alarm);
  font-weight: 600;
}

/* Figures without their bars. */
@container (max-width: 780px) {
  .meter {
    display: none;
  }

  th:nth-child(1) {
    width: 66px;
  }

  th:nth-child(2) {
    width: auto;
  }

  th:nth-child(3) {
    width: 100px;
  }

  th:nth-child(4) {
    width: 70px;
  }
}
</style>
