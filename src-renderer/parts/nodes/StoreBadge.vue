<script setup lang="ts">
import StoreMark from '../../ui/StoreMark.vue'
import { useOverviewStore } from '../../services/stores/overview-store'

/** A store by name, in its colour. */
defineProps<{ storeId: number }>()
const overview = useOverviewStore()
</script>

<template>
  <StoreMark :ordinal="overview.storesById.get(storeId)?.ordinal ?? 0" :label="overview.storeName(storeId)" />
</template>
