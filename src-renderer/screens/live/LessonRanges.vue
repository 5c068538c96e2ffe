<script setup lang="ts">
import { watch } from 'vue'
import { useRouter } from 'vue-router'
import { useKeyLineStore } from '../../parts/tables/key-line-store'
import { useOverviewStore } from '../../services/stores/overview-store'
import RangeBar from '../../parts/tables/RangeBar.vue'
import { useRegions } from '../../parts/tables/use-regions'
import { onlyInView } from '../../ui/in-view'

/** The regions of a table, for lessons about splits. */
const { tableId } = defineProps<{ tableId: number | undefined }>()

const router = useRouter()
const line = useKeyLineStore()
const overview = useOverviewStore()
const regions = useRegions(() => tableId)

onlyInView(
  watch([() => tableId, () => overview.overview], () => void line.open(tableId, undefined), { immediate: true }),
)
</script>

<template>
  <RangeBar :regions="regions" :selected-id="undefined" @select="router.push(`/regions/${$event}`)" />
</template>
