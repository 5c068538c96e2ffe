<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RegionDetail } from '../../../../src-main/inspection/region-detail'
import EntityChip from '../../../services/EntityChip.vue'
import IndexState from '../../../services/IndexState.vue'
import { isMissing } from '../../../services/region-problems'
import { compareReplicas } from './comparison'

const { detail } = defineProps<{ detail: RegionDetail }>()

const { t } = useI18n()
const rows = computed(() => compareReplicas(detail))
const missing = computed(() => detail.replicas.filter(isMissing))
const silent = computed(() => detail.replicas.filter((each) => each.fields === undefined && !isMissing(each)))
</script>

<template>
  <div class="comparison">
    <p class="verdict quiet" :class="{ disputed: detail.differing.length > 0 || missing.length > 0 }">
      {{
        missing.length > 0
          ? t('regions.more.replicas.missing', { count: missing.length }, missing.length)
          : detail.differing.length > 0
            ? t('regions.more.replicas.disputed', { count: detail.differing.length })
            : silent.length > 0
              ? t('regions.more.replicas.agreedButSilent', { count: silent.length })
              : t('regions.more.replicas.agreed')
      }}
    </p>
    <div class="scroll" tabindex="0" role="group" :aria-label="t('regions.more.replicas.label')">
      <table class="full-width">
        <caption class="unseen">
          {{ t('regions.more.replicas.label') }}
        </caption>
        <thead>
          <tr>
            <th scope="col">{{ t('regions.more.replicas.field') }}</th>
            <th scope="col">{{ t('regions.more.coordinators') }}</th>
            <th
              v-for="replica in detail.replicas"
              :key="replica.storeId"
              scope="col"
              :class="{ silent: replica.fields === undefined }"
            >
              <EntityChip :entity="{ kind: 'store', storeId: replica.storeId }" />
              <span class="role small">{{ t(`regions.more.role.${replica.role}`) }}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="(row, at) in rows" :key="row.field">
            <th scope="row" class="mono">{{ row.fieldName }}</th>
            <td class="mono">{{ row.coordinator.text }}</td>
            <template v-for="(replica, place) in detail.replicas" :key="replica.storeId">
              <td v-if="row.replicas[place]" class="mono" :class="{ differs: row.replicas[place]?.differs }">
                <template v-if="row.replicas[place]?.differs">
                  <span aria-hidden="true">≠ </span
                  ><span class="unseen">{{ t('regions.more.replicas.differs') }} </span>
                </template>
                {{ row.replicas[place]?.text }}
              </td>
              <td v-else-if="at === 0" class="silent" :rowspan="rows.length">
                <strong>{{
                  t(isMissing(replica) ? 'problem.missing-replica.label' : 'regions.more.replicas.silent')
                }}</strong>
                <p>{{ replica.error?.message }}</p>
                <code v-if="replica.error" class="small">{{ replica.error.code }}</code>
              </td>
            </template>
          </tr>
          <tr v-if="detail.row.index">
            <th scope="row">{{ t('indexState.title') }}</th>
            <td>–</td>
            <td v-for="{ storeId, index } in detail.replicas" :key="storeId">
              <IndexState v-if="index" class="index" :index />
              <template v-else>–</template>
            </td>
          </tr>
        </tbody>
      </table>
    </div>
  </div>
</template>

<style scoped>
.verdict {
  padding: 0 0 var(--space-2);
}

.verdict.disputed {
  color: var(--color-alarm);
}

.scroll {
  border: 1px solid var(--color-line);
  border-radius: var(--radius);
  background: var(--color-surface);
}

th,
td {
  min-width: 148px;
  max-width: 320px;
  padding: var(--space-1) var(--space-3);
  border-bottom: 1px solid var(--color-line);
  text-align: left;
  font-weight: 400;
  vertical-align: top;
  overflow-wrap: anywhere;
}

tbody tr:last-child > * {
  border-bottom: 0;
}

thead th {
  height: 32px;
  background: var(--color-bar);
  color: var(--color-text-muted);
  vertical-align: middle;
  white-space: nowrap;
}

th[scope='row'] {
  white-space: nowrap;
  color: var(--color-text-muted);
}

.mono {
  font-size: var(--text-small);
  user-select: text;
}

/* On one line, it would push the last replica out of sight. */
td .index {
  white-space: normal;
}

.role {
  margin-left: var(--space-2);
}

.differs {
  background: var(--color-alarm-surface);
  box-shadow: inset 2px 0 0 var(--color-alarm);
  color: var(--color-alarm);
}

td.silent {
  border-left: 1px dashed var(--color-line-strong);
  color: var(--color-stale);
}
</style>
