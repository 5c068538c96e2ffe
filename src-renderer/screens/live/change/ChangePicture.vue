<script setup lang="ts">
import { Merge, Scissors } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { useLiveStore } from '#renderer/services/live/live-store'
import type { KnownRanges } from '#tools/inspection/changes/known-ranges'
import { changeActivityOf } from './change-activity'
import NodeRow from './NodeRow.vue'

/** A split, merge or move: one bar of the key range for the coordinators, and one for each store. The slot is below them. */
const { ranges } = defineProps<{ ranges: KnownRanges }>()

const { t } = useI18n()
const live = useLiveStore()
const keysText = useRegionKeysText()
const request = computed(() => live.shown?.request)
const isSplit = computed(() => request.value?.summary.operation === 'SplitRegion')
const labels = computed(() => ranges.columns.map((keys) => (keys === undefined ? '' : keysText(keys, 'sentence'))))
const storeIds = computed(() => ranges.nodes.map(({ storeId }) => storeId))
const activity = computed(() => changeActivityOf(request.value, storeIds.value))
const isBoundaryStep = computed(() => ['split', 'merge', 'update-map'].includes(request.value?.step?.kind ?? ''))
</script>

<template>
  <div
    class="change-picture canvas column"
    :style="{ '--columns': ranges.columns.length, '--rows': ranges.nodes.length }"
    data-place="key-ranges"
    role="group"
    :aria-label="t('changePicture.label')"
  >
    <p class="caption small quiet one-line">{{ t('changePicture.label') }}</p>
    <div class="rows stack full-width">
      <ol class="axis small stack">
        <li v-for="(label, at) in labels" :key="at" class="relative medium">
          <component :is="isSplit ? Scissors : Merge" v-if="at === ranges.cutAt" :size="16" aria-hidden="true" />
          <p class="one-line" :title="label">{{ label }}</p>
        </li>
      </ol>
      <NodeRow
        v-for="(node, row) in ranges.nodes"
        :key="node.storeId ?? 0"
        :style="{ gridArea: `${row + 2} / 2` }"
        :node
        :is-active="activity.rows.has(row)"
        :cut-at="isBoundaryStep && activity.rows.has(row) ? ranges.cutAt : undefined"
      />
      <div
        v-for="({ from, to }, columnIndex) in activity.arrows"
        :key="`arrow-${columnIndex}`"
        class="arrow relative by-user"
        :class="{ up: to < from }"
        :style="{
          gridRow: `${Math.min(from, to) + 2} / ${Math.max(from, to) + 3}`,
          '--spanned': Math.abs(to - from) + 1,
        }"
      >
        <i />
      </div>
    </div>
    <div class="below flex"><slot /></div>
  </div>
</template>

<style scoped>
.change-picture {
  flex: 1 0 auto;
  container: change / inline-size;
}

.caption {
  padding: 12px 130px 0 28px;
}

.rows {
  --names: 132px;
  --cut: 10px;
  flex: 1;
  grid-template: 28px repeat(var(--rows), minmax(58px, 1fr)) / 28px minmax(0, 1fr);
  max-width: 1100px;
  max-height: calc(28px + var(--rows) * 96px);
  margin: auto;
  padding-right: 28px;
}

.axis {
  grid-area: 1 / 2;
  grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
  gap: var(--cut);
  padding: 0 6px 2px var(--names);
}

.axis li {
  padding: 0 14px;
  text-align: center;
}

.axis li::after {
  position: absolute;
  inset: auto 0 0;
  height: 4px;
  border: 1px solid color-mix(in srgb, var(--color-line-strong) 55%, transparent);
  border-bottom: 0;
  content: '';
}

.axis svg {
  position: absolute;
  top: 2px;
  left: calc(-8px - var(--cut) / 2);
  color: var(--color-done-by-person);
  rotate: 180deg;
}

.axis .lucide-scissors {
  rotate: 90deg;
}

.arrow {
  grid-column: 1;
}

.up {
  scale: 1 -1;
}

/* From the middle of the first row to the middle of the last. */
.arrow i {
  position: absolute;
  inset: calc(50% / var(--spanned) - 1px) 4px calc(50% / var(--spanned) - 1px) 25%;
  border: 2px solid;
  border-right: 0;
  border-radius: 10px 0 0 10px;
}

.arrow i::after {
  position: absolute;
  right: -2px;
  bottom: -6px;
  width: 9px;
  height: 10px;
  background: currentcolor;
  clip-path: polygon(0 0, 100% 50%, 0 100%);
  content: '';
}

.below {
  justify-content: center;
  min-height: 56px;
  padding: 6px 14px 12px;
  container-type: inline-size;
}

@container change (max-width: 520px) {
  .rows {
    --names: 6px;

    grid-template: 28px repeat(var(--rows), 1fr) / 18px minmax(0, 1fr);
    max-height: none;
    padding-right: 8px;
  }
}
</style>
