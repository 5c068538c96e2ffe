<script setup lang="ts">
import { Crown, Ellipsis } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { roleOfStore } from '#database/model/store'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import {
  healthOf,
  type ClusterPicture,
  type PictureCoordinator,
  type PictureStore,
} from '#renderer/parts/nodes/cluster-picture'
import { useEngineName } from '#renderer/parts/nodes/engine-name'
import { nodeEntity } from '#renderer/parts/nodes/node-entity'
import NodeConditionBadge from '#renderer/parts/nodes/NodeConditionBadge.vue'
import { useNodeMenu } from '#renderer/parts/nodes/use-node-menu'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatBytes, formatCount, formatTime } from '#renderer/ui/format'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { FULL_DISK_RATIO } from '#tools/inspection/overview/common/full-disk'

/**
 * Lists the stores and coordinators, with action menus in a local cluster. Arrow keys select a store, and Enter shows
 * its regions.
 */
const { picture } = defineProps<{ picture: ClusterPicture }>()
const selectedId = defineModel<number | undefined>('selected', { required: true })

const { t, locale } = useI18n()
const router = useRouter()
const heartbeatAge = useHeartbeatAge()
const session = useSessionStore()
const overview = useOverviewStore()
const engineName = useEngineName()
const { itemsOf } = useNodeMenu()
const isOwn = computed(() => session.remote === undefined)
const noHeartbeatText = computed(() => (session.remote?.state === 'stores-alone' ? '–' : t('overview.stores.never')))
const countText = (value: number) => formatCount(value, locale.value)

function rowOf(node: PictureStore) {
  const { freeBytes, totalBytes, leaderCount = 0, regionCount = 0 } = node.view ?? {}
  const heartbeatAgeMs = overview.heartbeatAgeOf(node.view)
  const isKnown = healthOf(node, picture) !== 'unknown'
  const isNormal = isKnown && node.view?.state === 'STORE_NORMAL' && !(isOwn.value && node.isStale)
  const usedShare = freeBytes === undefined || totalBytes === undefined ? undefined : 1 - freeBytes / totalBytes
  // The coordinators still list a store that is down as the leader of its regions.
  const leaders = isNormal ? leaderCount : 0
  const [free, total] = [freeBytes, totalBytes].map((bytes) => formatBytes(bytes ?? 0, locale.value))
  return {
    node,
    storeId: node.nodeId,
    role: roleOfStore(node.view ?? {}),
    isNormal,
    engine: session.hasMixedEngines ? engineName(session.engineOf(node.nodeId) ?? '') : undefined,
    leads: !isKnown ? '–' : t('overview.stores.leadsOf', { leaders: countText(leaders), all: countText(regionCount) }),
    leadsPart: (100 * leaders) / Math.max(1, regionCount),
    used: usedShare === undefined ? undefined : Math.round(100 * usedShare),
    free: usedShare === undefined ? undefined : t('overview.stores.free', { free, total }),
    isFull: (usedShare ?? 0) >= FULL_DISK_RATIO,
    heartbeat: heartbeatAgeMs === undefined ? noHeartbeatText.value : heartbeatAge(heartbeatAgeMs),
    lastHeard: node.lastHeardMs === undefined ? undefined : formatTime(node.lastHeardMs, locale.value),
  }
}

function raftStateText({ isStale, isLeader, view }: PictureCoordinator): string {
  if (isStale || view === undefined || picture.unknownRoles.includes('coordinator')) return ''
  const role = isLeader ? t('cluster.leader') : t('cluster.follower')
  if (view.term === undefined) return role
  return t('overview.twoFacts', { first: role, second: t('cluster.term', { term: view.term }) })
}

const rows = computed(() => picture.stores.map(rowOf))
const raftTitle = (address: string) => (address === '' ? undefined : t('overview.stores.raft', { address }))
const focusableId = computed(() => selectedId.value ?? rows.value[0]?.storeId)

function toggleSelection(storeId: number): void {
  selectedId.value = storeId === selectedId.value ? undefined : storeId
}

function onKey(event: KeyboardEvent, rowIndex: number): void {
  // The name and the menu handle their own keyboard events.
  if (event.target !== event.currentTarget) return
  const targetIndex = { ArrowDown: rowIndex + 1, ArrowUp: rowIndex - 1, Home: 0, End: rows.value.length - 1 }[event.key]
  if (event.key === 'Enter') {
    void router.push({ path: '/regions', query: { view: 'table', store: rows.value[rowIndex]?.storeId } })
  } else if (targetIndex === undefined || !(event.currentTarget instanceof HTMLElement)) return
  else {
    const next = event.currentTarget.parentElement?.children[Math.max(0, Math.min(rows.value.length - 1, targetIndex))]
    selectedId.value = rows.value[Math.max(0, Math.min(rows.value.length - 1, targetIndex))]?.storeId
    if (next instanceof HTMLElement) next.focus()
  }
  event.preventDefault()
}
</script>

<template>
  <div class="nodes stack" :class="{ own: isOwn, mixed: session.hasMixedEngines }">
    <table class="stores numbers full-width" role="grid" :aria-label="t('overview.stores.label')">
      <thead>
        <tr>
          <th scope="col">{{ t('overview.stores.label') }}</th>
          <th scope="col">{{ t('overview.stores.address') }}</th>
          <th scope="col">{{ t('overview.stores.state') }}</th>
          <th scope="col">{{ t('overview.stores.leads') }}</th>
          <th scope="col" class="disk">{{ t('overview.stores.disk') }}</th>
          <th scope="col" class="end last-heard">{{ t('overview.stores.heartbeat') }}</th>
          <th v-if="isOwn" scope="col" class="actions"><span class="unseen">{{ t('cluster.actions') }}</span></th>
        </tr>
      </thead>
      <tbody>
        <tr
          v-for="(row, rowIndex) in rows"
          :key="row.storeId"
          :aria-selected="row.storeId === selectedId"
          :class="{ selected: row.storeId === selectedId, offline: !isOwn && !row.isNormal }"
          :tabindex="row.storeId === focusableId ? 0 : -1"
          @click="toggleSelection(row.storeId)"
          @keydown="onKey($event, rowIndex)"
        >
          <td :title="row.engine">
            <EntityChip :entity="nodeEntity(row.node)" />
            <span v-if="row.engine" class="kind engine small quiet">{{ row.engine }}</span>
          </td>
          <td :title="raftTitle(row.node.raftAddress)">
            <span class="address mono">{{ row.node.serverAddress }}</span>
            <span v-if="row.role !== 'store'" class="kind small quiet">{{
              t(`overview.stores.kind.${row.role}`)
            }}</span>
          </td>
          <td><NodeConditionBadge :condition="healthOf(row.node, picture)" /></td>
          <td>
            <span class="figure leads">{{ row.leads }}</span
            ><span class="meter"><i :style="{ width: `${row.leadsPart}%` }" /></span>
          </td>
          <td :title="row.free">
            <span v-if="row.used !== undefined && !row.isNormal" class="quiet">{{
              t('overview.stores.was', { share: row.used })
            }}</span>
            <template v-else-if="row.used !== undefined">
              <span class="figure" :class="{ full: row.isFull }">{{ row.used }} %</span
              ><span class="meter"><i :style="{ width: `${row.used}%` }" /></span>
            </template>
            <span v-else class="quiet">{{ t(row.isNormal ? 'reported.notYet' : 'overview.stores.unknown') }}</span>
          </td>
          <td class="end heartbeat quiet" :title="row.lastHeard">{{ row.heartbeat }}</td>
          <td v-if="isOwn" class="end" @click.stop>
            <DropdownMenu :label="t('cluster.menu', { node: row.node.mark })" :items="itemsOf(row.node)">
              <Ellipsis :size="16" aria-hidden="true" />
            </DropdownMenu>
          </td>
        </tr>
      </tbody>
    </table>
    <table
      v-if="picture.coordinators.length > 0"
      class="coordinators numbers full-width"
      :aria-label="t('overview.stores.coordinators')"
    >
      <thead>
        <tr>
          <th scope="col">{{ t('overview.stores.coordinators') }}</th>
          <th scope="col">{{ t('overview.stores.address') }}</th>
          <th scope="col">{{ t('overview.stores.state') }}</th>
          <th scope="col">{{ t('overview.stores.role') }}</th>
          <th v-if="isOwn" scope="col" class="actions"><span class="unseen">{{ t('cluster.actions') }}</span></th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="node in picture.coordinators" :key="node.nodeId">
          <td><EntityChip :entity="nodeEntity(node)" /></td>
          <td :title="raftTitle(node.raftAddress)">
            <span v-if="node.serverAddress" class="address mono">{{ node.serverAddress }}</span>
            <span v-else class="quiet">{{ t('overview.noAddress') }}</span>
          </td>
          <td><NodeConditionBadge :condition="healthOf(node, picture)" /></td>
          <td :class="{ quiet: !node.isLeader }">
            <span class="inline-row gap-2"
              >{{ raftStateText(node)
              }}<Crown v-if="node.isLeader && raftStateText(node)" :size="13" aria-hidden="true"
            /></span>
          </td>
          <td v-if="isOwn" class="end">
            <DropdownMenu :label="t('cluster.menu', { node: node.mark })" :items="itemsOf(node)">
              <Ellipsis :size="16" aria-hidden="true" />
            </DropdownMenu>
          </td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.nodes {
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-6);
  margin-top: var(--space-6);
  overflow-x: auto;
  container-type: inline-size;
}

table {
  min-width: 740px;
  border-spacing: 0;
  border-collapse: separate;
  table-layout: fixed;
}

th,
td {
  height: 34px;
  padding: 0 8px;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}

th {
  border-bottom: 1px solid var(--color-line);
  color: var(--color-text-muted);
  font-size: var(--text-small);
}

th:nth-child(1) {
  width: 112px;
  color: var(--color-text);
  font-size: inherit;
  font-weight: 620;
}

.mixed th:nth-child(1) {
  width: 140px;
}

th:nth-child(2) {
  width: 232px;
}

.own th:nth-child(2) {
  width: 160px;
}

th:nth-child(3) {
  width: 124px;
}

.disk {
  width: 120px;
}

.last-heard {
  width: 116px;
}

/* The ages in a saved cluster need two lines. */
.heartbeat {
  line-height: 16px;
  white-space: normal;
}

.actions {
  position: relative;
  width: 36px;
}

td:first-child {
  border-radius: 7px 0 0 7px;
}

td:last-child {
  padding-right: 10px;
  border-radius: 0 7px 7px 0;
}

tbody::before {
  display: block;
  height: 4px;
  content: '';
}

.stores tbody tr:hover td {
  background: var(--color-canvas);
}

.stores tbody .selected td,
.stores tbody .selected:hover td {
  background: var(--color-selected);
}

tr:focus-visible {
  outline-offset: -2px;
}

.end {
  text-align: end;
}

.address {
  user-select: text;
}

.coordinators :deep(.chip) {
  justify-content: center;
  min-width: 26px;
  border-color: var(--color-line-strong);
  border-radius: 6px;
  font: 650 max(11.5px, var(--text-least)) / 1 var(--font-ui);
}

.own td:last-child {
  padding: 0 4px;
}

td :deep(.menu-button) {
  vertical-align: middle;
}

.kind {
  margin-left: var(--space-2);
}

.figure {
  display: inline-block;
  width: 46px;
}

.leads {
  min-width: 56px;
  width: auto;
}

.nodes:not(.own) .leads {
  min-width: 96px;
}

.nodes:not(.own) .leads + .meter {
  width: calc(100% - 104px);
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
  width: calc(100% - 64px);
}

.meter i {
  display: block;
  height: 100%;
  border-radius: 3px;
  background: var(--color-line-strong);
}

.full + .meter i {
  background: var(--color-alarm);
}

.full,
.offline .heartbeat {
  color: var(--color-alarm);
  font-weight: 600;
}

/* Figures without their bars. */
@container (max-width: 850px) {
  .meter {
    display: none;
  }

  .disk {
    width: 100px;
  }

  /* All columns stay in view on a laptop. */
  table {
    min-width: 690px;
  }

  th {
    line-height: 16px;
    white-space: normal;
  }

  .nodes:not(.own) th:nth-child(2) {
    width: clamp(160px, 100cqw - 548px, 232px);
  }

  .nodes:not(.own) .leads {
    min-width: 0;
  }

  .own th:nth-child(2) {
    width: 140px;
  }
}

/* Beside the right column of a small window, these headings take two lines. */
@container (max-width: 690px) {
  .nodes:not(.own) table {
    min-width: 620px;
  }

  .nodes:not(.own) th:nth-child(2) {
    width: 148px;
  }

  :is(.disk, .last-heard) {
    width: 78px;
  }

  /* The address makes way for the state and the actions. Stores shows it, too. */
  .own table {
    min-width: 520px;
  }

  .own :is(th, td):nth-child(2) {
    display: none;
  }
}

@container (max-width: 620px) {
  .nodes:not(.own) table {
    min-width: 480px;
  }

  :is(th, td):nth-child(2) {
    display: none;
  }
}
</style>
