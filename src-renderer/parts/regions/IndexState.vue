<script setup lang="ts">
import { computed } from 'vue'
import { isIndexSearchable, type IndexSummary } from '#database/model/index-summary'
import { useIndexMessages } from '#renderer/services/messages/index-messages'
import StatusBadge from '#renderer/ui/StatusBadge.vue'

/** A badge with the state of a vector index, such as `ready, 139 vectors`. */
const { index } = defineProps<{ index: IndexSummary }>()

const messages = useIndexMessages()
const badgeState = computed(() => {
  if (['failed', 'rebuild-failed', 'not-ready', 'incomplete'].includes(index.state)) return 'alarm'
  return isIndexSearchable(index) ? 'ok' : 'waiting'
})
</script>

<template>
  <StatusBadge :state="badgeState">{{ messages.state(index) }}</StatusBadge>
</template>
