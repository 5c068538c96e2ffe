<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf } from '../../../../src-main/shared/collections'
import type { RegionDetail, ReplicaView } from '../../../../src-main/inspection/region-detail'
import type { FollowerView, ReplicaRaft } from '../../../../src-main/inspection/replica-raft'
import EntityChip from '../../../services/EntityChip.vue'
import { useOverviewStore } from '../../../services/overview-store'
import { formatCount } from '../../../ui/format'
import SilentReplicas from './SilentReplicas.vue'
import TableCard from './TableCard.vue'

const { detail } = defineProps<{ detail: RegionDetail }>()

/** In the log, lowest first. */
const positions = ['firstIndex', 'appliedIndex', 'committedIndex', 'savedIndex', 'lastIndex'] as const

const { t, locale } = useI18n()
const overview = useOverviewStore()
const answering = computed(() =>
  detail.replicas.filter(
    (replica): replica is ReplicaView & { readonly raft: ReplicaRaft } => replica.raft !== undefined,
  ),
)
const isOnKnownStore = (follower: FollowerView): follower is FollowerView & { readonly storeId: number } =>
  follower.storeId !== undefined
const leaders = computed(() =>
  answering.value
    .map(({ storeId, raft }) => ({ storeId, raft, followers: raft.followers.filter(isOnKnownStore) }))
    .filter(({ followers }) => followers.length > 0),
)
const newestTerm = computed(() =>
  maxOf(
    answering.value.map(({ raft }) => raft.term),
    0,
  ),
)
const count = (number: number) => formatCount(number, locale.value)
const behind = ({ nextIndex }: FollowerView, { lastIndex }: ReplicaRaft) => Math.max(0, lastIndex + 1 - nextIndex)
</script>

<template>
  <div class="stack gap-3">
    <SilentReplicas :replicas="detail.replicas.filter(({ raft }) => raft === undefined)" />
    <p v-if="answering.length === 0" class="quiet">{{ t('regions.more.raft.nobody') }}</p>
    <template v-else>
      <TableCard
        :title="t('regions.more.raft.nodes')"
        :note="t('regions.more.raft.nodesNote', { count: answering.length })"
        :headings="[
          t('regions.more.store'),
          t('regions.more.raft.state'),
          t('regions.more.raft.term'),
          t('regions.more.raft.votedFor'),
          t('regions.more.raft.follows'),
          ...positions.map((position) => t(`regions.more.raft.position.${position}`)),
          t('regions.more.raft.pending'),
          t('regions.more.raft.readonly'),
        ]"
      >
        <tr v-for="{ storeId, raft, votedFor } in answering" :key="storeId">
          <th scope="row"><EntityChip :entity="{ kind: 'store', storeId }" /></th>
          <td class="mono">{{ raft.state.replace(/^STATE_/, '') }}</td>
          <td class="mono">
            {{ count(raft.term) }}
            <span v-if="raft.term < newestTerm" class="quiet">{{ t('regions.more.raft.olderTerm') }}</span>
          </td>
          <td>
            <EntityChip v-if="votedFor" :entity="{ kind: 'store', storeId: votedFor }" />
            <span v-else class="quiet">–</span>
          </td>
          <td>
            <EntityChip v-if="raft.leaderStoreId" :entity="{ kind: 'store', storeId: raft.leaderStoreId }" />
            <span v-else class="quiet">{{ t('regions.more.raft.nobodyFollowed') }}</span>
          </td>
          <td v-for="position in positions" :key="position" class="mono">{{ count(raft[position]) }}</td>
          <td class="mono">{{ count(raft.pendingQueueSize) }}</td>
          <td>{{ t(raft.readonly ? 'regions.yes' : 'regions.no') }}</td>
        </tr>
      </TableCard>
      <TableCard
        v-for="{ storeId, raft, followers } in leaders"
        :key="storeId"
        :title="t('regions.more.raft.followers', { leader: overview.storeName(storeId) })"
        :note="t('regions.more.raft.followersNote', { count: followers.length })"
        :headings="[
          t('regions.more.raft.follower'),
          t('regions.more.raft.condition'),
          t('regions.more.raft.nextIndex'),
          t('regions.more.raft.behind'),
          t('regions.more.raft.snapshot'),
          t('regions.more.raft.errors'),
        ]"
      >
        <tr v-for="follower in followers" :key="follower.storeId">
          <th scope="row"><EntityChip :entity="{ kind: 'store', storeId: follower.storeId }" /></th>
          <td>{{ t(follower.isStable ? 'regions.more.raft.stable' : 'regions.more.raft.unstable') }}</td>
          <td class="mono">{{ count(follower.nextIndex) }}</td>
          <td class="mono">{{ count(behind(follower, raft)) }}</td>
          <td>{{ t(follower.installingSnapshot ? 'regions.yes' : 'regions.no') }}</td>
          <td class="mono">{{ count(follower.consecutiveErrorTimes) }}</td>
        </tr>
      </TableCard>
    </template>
  </div>
</template>
