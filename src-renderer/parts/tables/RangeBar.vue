<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { storeHue } from '#renderer/ui/store-hue'
import type { KeySegment } from '#tools/inspection/keys/key-line'
import StoreBadge from '../nodes/StoreBadge.vue'
import type { TableRegions } from './use-regions'

/** Draws the regions as a bar in key order, tinted by leader. If there are many, one box represents several. */
const { regions, selectedId } = defineProps<{
  regions: TableRegions
  selectedId: number | undefined
}>()
const emit = defineEmits<{ select: [regionId: number] }>()

const MAX_BOXES = 100
/** More boxes would be too narrow for text. */
const MAX_LABELLED_BOXES = 8

const { t } = useI18n()
const overview = useOverviewStore()
const bar = useTemplateRef<HTMLElement>('bar')
const focusedIndex = ref(0)

const boxes = computed(() => {
  const all = regions.segments.value
  const size = Math.ceil(all.length / MAX_BOXES)
  return Array.from({ length: Math.ceil(all.length / size) }, (_, index) => all.slice(index * size, (index + 1) * size))
})
const isLabelled = computed(() => boxes.value.length <= MAX_LABELLED_BOXES)
const isSelected = (box: readonly KeySegment[]) => box.some(({ regionId }) => regionId === selectedId)
const leaderOf = ([firstSegment]: readonly KeySegment[]) => firstSegment?.leaderStoreId

function styleOf(box: readonly KeySegment[]) {
  const leaderStoreId = leaderOf(box)
  if (leaderStoreId === undefined || box.length > 1) return undefined
  const { fill, line } = storeHue(overview.storesById.get(leaderStoreId)?.ordinal ?? 0)
  return { '--fill': fill, '--edge': line }
}

function describeBox(box: readonly KeySegment[]): string {
  const [firstSegment] = box
  if (firstSegment === undefined) return ''
  if (box.length > 1) return t('data.bar.several', { count: box.length, region: firstSegment.regionId })
  const store = regions.storeSentence(firstSegment)
  return `${t('data.region', { region: firstSegment.regionId })}, ${regions.keysSentence(firstSegment)}, ${store}`
}

async function moveFocus(targetIndex: number): Promise<void> {
  focusedIndex.value = Math.max(0, Math.min(boxes.value.length - 1, targetIndex))
  await nextTick()
  bar.value?.querySelector<HTMLElement>('[tabindex="0"]')?.focus()
}
</script>

<template>
  <div
    ref="bar"
    class="bar flex gap-1"
    :class="{ many: !isLabelled }"
    role="toolbar"
    :aria-label="t('data.bar.label')"
    @keydown.left.prevent="moveFocus(focusedIndex - 1)"
    @keydown.right.prevent="moveFocus(focusedIndex + 1)"
    @keydown.home.prevent="moveFocus(0)"
    @keydown.end.prevent="moveFocus(boxes.length - 1)"
  >
    <button
      v-for="(box, index) in boxes"
      :key="box[0]?.regionId"
      class="row gap-2 medium clipped nowrap shrinkable"
      type="button"
      :class="{ selected: isSelected(box) }"
      :style="styleOf(box)"
      :tabindex="index === Math.min(focusedIndex, boxes.length - 1) ? 0 : -1"
      :aria-label="isLabelled ? undefined : describeBox(box)"
      :title="describeBox(box)"
      @focus="focusedIndex = index"
      @click="box[0] && emit('select', box[0].regionId)"
    >
      <template v-if="isLabelled && box[0]">
        <StoreBadge
          v-if="box[0].leaderStoreId !== undefined"
          :store-id="box[0].leaderStoreId"
          :class="{ long: overview.storeName(box[0].leaderStoreId).length > 3 }"
          nested
        />
        <span class="range clipped ellipsis">{{ regions.rangeText(box[0]) }}</span>
      </template>
    </button>
  </div>
</template>

<style scoped>
.bar {
  padding: 18px 0 14px;
}

.many {
  gap: 1px;
}

button {
  flex: 1 1 0;
  height: 36px;
  padding: 0 10px;
  border-radius: 9px;
  background: var(--fill, var(--color-hover));
  color: var(--color-text);
  font-size: 12.5px;
  container-type: inline-size;
}

.many button {
  height: 24px;
  padding: 0;
  border-radius: 2px;
}

/* Only a sliver of a letter would fit. Screen readers still get the text. */
@container (max-width: 56px) {
  .range {
    opacity: 0;
  }
}

/* A store's id that is cut off would name another store. The box's tooltip has it. */
@container (max-width: 40px) {
  .long {
    opacity: 0;
  }
}

button:hover,
.selected {
  box-shadow: inset 0 0 0 2px var(--edge, var(--color-line-strong));
}

button:not(.selected):hover {
  box-shadow: inset 0 0 0 1px var(--edge, var(--color-line-strong));
}
</style>
