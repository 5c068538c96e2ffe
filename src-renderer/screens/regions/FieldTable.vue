<script setup lang="ts">
import { Check, Crown } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { isReplicaMissing, isReplicaSilent } from '#tools/inspection/regions/common/region-metadata'
import type { ReplicaView } from '#tools/inspection/regions/region-detail'
import type { FieldRow } from './field-row'

/** Lists a region's fields, with a column for each node. Only the differences are coloured. */
const { rows, replicas } = defineProps<{
  label: string
  rows: readonly FieldRow[]
  replicas: readonly ReplicaView[]
  leaderStoreId: number | undefined
  /** Whether the labels and values are those of the protocol. */
  isRaw?: boolean
}>()

const { t } = useI18n()
const hasCoordinators = computed(() => rows.some(({ coordinator }) => coordinator !== undefined))
const cellsOf = ({ coordinator, stores }: FieldRow) => (hasCoordinators.value ? [coordinator, ...stores] : stores)
/** Whether all stores responded. Only then may one value span all their columns. */
const haveAllResponded = computed(() => replicas.every(({ fields }) => fields !== undefined))
</script>

<template>
  <div class="scroll relative" tabindex="0" role="group" :aria-label="label">
    <table class="full-width numbers" :class="{ raw: isRaw }" :style="{ '--stores': replicas.length }">
      <thead>
        <tr>
          <th scope="col"><span class="unseen">{{ t('regions.fields.field') }}</span></th>
          <th v-if="hasCoordinators" scope="col" class="coordinators medium">{{ t('regions.fields.coordinators') }}</th>
          <th v-for="replica in replicas" :key="replica.storeId" scope="col">
            <span class="node row wrap">
              <EntityChip :entity="{ kind: 'store', storeId: replica.storeId }" />
              <small v-if="isReplicaMissing(replica)" class="small alarm">{{
                t('problem.missing-replica.label')
              }}</small>
              <span v-else-if="isReplicaSilent(replica)" class="unseen">{{ t('regions.replica.silent') }}</span>
              <Crown
                v-else-if="replica.storeId === leaderStoreId"
                class="quiet"
                :size="14"
                role="img"
                :aria-label="t('regions.replica.leader')"
              />
            </span>
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="row in rows" :key="row.label">
          <th scope="row" class="quiet">{{ row.label }}</th>
          <td v-if="row.shared && haveAllResponded" class="shared" :colspan="cellsOf(row).length">
            <span class="node row wrap">
              <StoreBadge v-for="storeId in row.shared.storeIds" :key="storeId" :store-id />
              <span :class="{ quiet: row.shared.storeIds }">{{ row.shared.text }}</span>
              <span v-if="!isRaw" class="same row gap-1 small quiet nowrap">
                <Check :size="13" aria-hidden="true" />{{ t('regions.fields.same') }}
              </span>
            </span>
          </td>
          <template v-else>
            <td v-for="(cell, at) in cellsOf(row)" :key="at" :class="{ differs: cell?.differs, quiet: !cell }">
              <span v-if="cell?.differs" class="unseen">{{ t('regions.fields.differs') }} </span>
              <StoreBadge v-if="cell?.storeId !== undefined" :store-id="cell.storeId" />
              <template v-else>{{ cell?.text ?? '–' }}</template>
            </td>
          </template>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
table {
  min-width: calc(152px + 124px + var(--stores) * 64px);
  table-layout: fixed;
}

th,
td {
  height: 36px;
  padding: var(--space-1) var(--space-2);
  border-bottom: 1px solid var(--color-line);
  overflow-wrap: anywhere;
}

th:first-child {
  width: 152px;
  padding-left: 0;
}

.coordinators {
  width: 124px;
}

td {
  user-select: text;
}

.node {
  gap: 2px 6px;
  overflow-wrap: normal;
}

.shared {
  padding-inline: 0;
}

/* One band across the columns that share the value. */
.shared > .node {
  min-height: 27px;
  padding: 2px var(--space-2);
  border-radius: var(--radius-small);
  background: var(--color-canvas);
}

.same {
  margin-left: auto;
  padding-left: var(--space-2);
}

.raw tbody {
  font-family: var(--font-mono);
  font-size: var(--text-small);
}

.differs {
  background: var(--color-alarm-surface);
  color: var(--color-alarm);
  font-weight: 600;
}
</style>
