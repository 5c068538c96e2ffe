<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import type { RegionDetail } from '../../../../src-main/inspection/region-detail'
import ActionButton from '../../../ui/ActionButton.vue'
import EmptyState from '../../../ui/EmptyState.vue'

/** For regions whose engine does not use Raft. */
const { detail } = defineProps<{ detail: RegionDetail }>()

const { t } = useI18n()
const router = useRouter()
const storeId = computed(() => detail.row.leaderStoreId ?? detail.row.storeIds[0])
</script>

<template>
  <EmptyState :title="t('regions.more.withoutRaft.title')" :text="t('regions.more.withoutRaft.text')">
    <ActionButton
      v-if="storeId !== undefined && detail.row.storeEngine !== 'STORE_ENG_MEMORY'"
      @click="router.push(`/storage?store=${storeId}`)"
    >
      {{ t('regions.more.withoutRaft.engine') }}
    </ActionButton>
  </EmptyState>
</template>
