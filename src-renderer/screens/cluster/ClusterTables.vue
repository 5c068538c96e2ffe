<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useHeartbeatAge } from '../../services/heartbeat-age'
import { useSessionStore } from '../../services/session-store'
import DropdownMenu from '../../ui/DropdownMenu.vue'
import EntityChip from '../../services/EntityChip.vue'
import { formatBytes, formatCount, formatTime, formatDurationMs } from '../../ui/format'
import { allNodes, ROLE_LETTERS } from './cluster-picture'
import type { ClusterPicture, PictureNode } from './cluster-picture'
import { nodeEntity } from './node-entity'
import NodeConditionBadge from './NodeConditionBadge.vue'
import { useNodeMenu } from './use-node-menu'

/** The same data as the picture. */
const { picture } = defineProps<{ picture: ClusterPicture }>()

const { t, locale } = useI18n()
const session = useSessionStore()
const { itemsOf } = useNodeMenu()
const heartbeatAge = useHeartbeatAge()

const nodes = computed(() => allNodes(picture))
const cutLinks = computed(() => session.view?.cutLinks ?? [])
const delayedLinks = computed(() => session.view?.delayedLinks ?? [])
const ordered = computed(() => new Map(nodes.value.map((node) => [node.nodeId, node])))

function raftOf(node: PictureNode): string {
  if (node.role === 'store' || node.isStale || node.view === undefined) return ''
  const standing = node.isLeader ? t('cluster.leader') : t('cluster.follower')
  return node.view.term === undefined ? standing : `${standing}, ${t('cluster.term', { term: node.view.term })}`
}

function diskOf(node: PictureNode): string {
  if (node.role === 'coordinator' || node.view === undefined) return ''
  const { freeBytes: free, totalBytes: total } = node.view
  if (free === undefined || total === undefined) return node.isStale ? '' : t('reported.notYet')
  return t('cluster.diskFree', { free: formatBytes(free, locale.value), total: formatBytes(total, locale.value) })
}

function heartbeatOf(node: PictureNode): string {
  if (node.role === 'coordinator' || node.view?.heartbeatAgeMs === undefined) return ''
  if (node.isStale && node.lastHeardMs !== undefined) {
    return t('cluster.lastSeen', { time: formatTime(node.lastHeardMs, locale.value) })
  }
  return heartbeatAge(node.view.heartbeatAgeMs)
}
const figure = (count: number | undefined) => (count === undefined ? '' : formatCount(count, locale.value))
</script>

<template>
  <div class="tables stack">
    <div class="scrolled" tabindex="0" role="region" :aria-label="t('cluster.column.node')">
      <table>
        <caption>
          {{ t('cluster.column.node') }}
          <span>{{ nodes.length }}</span>
        </caption>
        <thead>
          <tr>
            <th scope="col">{{ t('cluster.column.node') }}</th>
            <th scope="col">{{ t('cluster.column.state') }}</th>
            <th scope="col">{{ t('cluster.column.raft') }}</th>
            <th scope="col" class="figure">{{ t('cluster.column.heartbeat') }}</th>
            <th scope="col" class="figure">{{ t('cluster.column.regions') }}</th>
            <th scope="col" class="figure">{{ t('cluster.column.leaders') }}</th>
            <th scope="col">{{ t('cluster.column.disk') }}</th>
            <th scope="col">{{ t('cluster.column.address') }}</th>
            <th scope="col">{{ t('cluster.column.raftAddress') }}</th>
            <th scope="col">{{ t('cluster.column.actions') }}</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="node in nodes" :key="node.nodeId">
            <th scope="row"><EntityChip :entity="nodeEntity(node)" /> <span class="mono">{{ node.nodeId }}</span></th>
            <td><NodeConditionBadge :condition="node.condition" /></td>
            <td>{{ raftOf(node) }}</td>
            <td class="mono figure">{{ heartbeatOf(node) }}</td>
            <td class="mono figure">{{ node.role === 'store' ? figure(node.view?.regionCount) : '' }}</td>
            <td class="mono figure">{{ node.role === 'store' ? figure(node.view?.leaderCount) : '' }}</td>
            <td class="mono">{{ diskOf(node) }}</td>
            <td class="mono">{{ node.serverAddress }}</td>
            <td class="mono">{{ node.raftAddress }}</td>
            <td>
              <DropdownMenu :label="t('cluster.menu', { node: node.name })" :items="itemsOf(node)">…</DropdownMenu>
            </td>
          </tr>
        </tbody>
      </table>
    </div>

    <table v-if="cutLinks.length > 0">
      <caption>
        {{ t('cluster.links') }}
        <span>{{ t('cluster.linksCount', { count: cutLinks.length }) }}</span>
      </caption>
      <thead>
        <tr>
          <th scope="col">{{ t('cluster.column.from') }}</th>
          <th scope="col">{{ t('cluster.column.to') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ from, to } in cutLinks" :key="`${from}-${to}`">
          <td v-for="end in [from, to]" :key="end">{{ ordered.get(end)?.mark ?? end }}</td>
        </tr>
      </tbody>
    </table>
    <p v-else class="quiet">{{ t('cluster.noCutLinks') }}</p>

    <table v-if="delayedLinks.length > 0">
      <caption>
        {{ t('cluster.delayedLinks') }}
        <span>{{ t('cluster.delayedLinksCount', { count: delayedLinks.length }) }}</span>
      </caption>
      <thead>
        <tr>
          <th scope="col">{{ t('cluster.column.from') }}</th>
          <th scope="col">{{ t('cluster.column.to') }}</th>
          <th scope="col">{{ t('cluster.column.delay') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ from, to, delayMs } in delayedLinks" :key="`${from}-${to}`">
          <td v-for="end in [from, to]" :key="end">{{ ordered.get(end)?.mark ?? end }}</td>
          <td class="mono">{{ formatDurationMs(delayMs, locale) }}</td>
        </tr>
      </tbody>
    </table>

    <div
      v-if="picture.regions.length > 0"
      class="scrolled"
      tabindex="0"
      role="region"
      :aria-label="t('cluster.column.regions')"
    >
      <table>
        <caption>
          {{ t('cluster.column.replicas') }}
          <span>{{ t('cluster.regionCount', { count: formatCount(picture.regions.length, locale) }) }}</span>
        </caption>
        <thead>
          <tr>
            <th scope="col">{{ t('cluster.column.region') }}</th>
            <th scope="col">{{ t('cluster.column.table') }}</th>
            <th scope="col" class="figure">{{ t('cluster.column.term') }}</th>
            <th v-for="store in picture.stores" :key="store.nodeId" scope="col">{{ store.mark }}</th>
            <th scope="col">{{ t('cluster.column.concerns') }}</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="{ tile, roles } in picture.regions" :key="tile.regionId">
            <th scope="row"><EntityChip :entity="{ kind: 'region', regionId: tile.regionId }" /></th>
            <td>{{ tile.tableName ?? tile.name }}</td>
            <td class="mono figure">{{ figure(tile.term) }}</td>
            <td v-for="store in picture.stores" :key="store.nodeId" class="mono" :class="{ stale: store.isStale }">
              <abbr
                v-if="roles.get(store.nodeId)"
                :title="t(`cluster.role.${roles.get(store.nodeId) ?? 'follower'}`)"
                >{{ ROLE_LETTERS[roles.get(store.nodeId) ?? 'follower'] }}</abbr
              >
            </td>
            <td :class="{ alarm: tile.concerns.length > 0 }">
              {{ tile.concerns.map((concern) => t(`problem.${concern}.label`)).join(', ') || t('cluster.none') }}
            </td>
          </tr>
        </tbody>
      </table>
    </div>
  </div>
</template>

<style scoped>
.tables {
  gap: var(--space-6);
}

.scrolled {
  overflow-x: auto;
}

table {
  justify-self: start;
  user-select: text;
}

caption {
  padding-bottom: var(--space-2);
  font-weight: 600;
  text-align: left;
  white-space: nowrap;
}

caption span,
.quiet {
  color: var(--color-text-muted);
  font-weight: 400;
}

caption span {
  margin-left: var(--space-2);
  font-size: var(--text-small);
}

th,
td {
  height: var(--row);
  padding: 0 var(--space-4) 0 0;
  border-bottom: 1px solid var(--color-line);
  text-align: left;
  white-space: nowrap;
}

thead th {
  color: var(--color-text-muted);
  font-size: var(--text-small);
}

.mono {
  font-size: var(--text-small);
}

.figure {
  text-align: right;
}

abbr {
  text-decoration: none;
}

.stale {
  color: var(--color-stale);
}
</style>
