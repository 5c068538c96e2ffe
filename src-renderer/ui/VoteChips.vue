<script setup lang="ts">
// Shows the progress towards a majority: which stores have saved an entry, or have voted.

/** One store's contribution to a majority. */
export interface VoteChip {
  readonly storeId: number
  readonly name: string
  readonly state: 'yes' | 'no' | 'open'
}

defineProps<{ chips: readonly VoteChip[]; label?: string; needs: string }>()
</script>

<template>
  <p class="row gap-1 nowrap" :class="{ many: chips.length > 3 }">
    <span v-if="label" class="label">{{ label }}</span>
    <span v-for="{ storeId, name, state } in chips" :key="storeId" class="chip inline-row quiet bold" :class="state">
      <svg v-if="state === 'yes'" viewBox="0 0 24 24" aria-hidden="true"><path d="m20 6-11 11-5-5" /></svg>{{ name }}
    </span>
    <span v-if="chips.length < 6" class="needs at-end clipped">{{ needs }}</span>
  </p>
</template>

<style scoped>
/* Whole or not at all: without room, it wraps to a line that is hidden. */
.needs {
  display: flex;
  flex-wrap: wrap;
  height: 20px;
  line-height: 20px;
}

.needs::before {
  width: 1px;
  height: 100%;
  content: '';
}

@container card (max-width: 200px) {
  .label,
  .needs {
    display: none;
  }
}

.chip {
  gap: 2px;
  height: 20px;
  padding: 0 3px;
  border: 1.5px dashed color-mix(in srgb, var(--color-line-strong) 55%, transparent);
  border-radius: 10px;
  font-size: max(11.5px, var(--text-least));
}

.many {
  gap: 2px;
}

.many .chip {
  gap: 1px;
  padding: 0 2px;
}

.yes {
  border: 1.5px solid var(--color-text);
  background: var(--color-text);
  color: var(--color-surface);
}

.no {
  border: 1.5px solid transparent;
  background: var(--color-hover);
  text-decoration: line-through;
}

svg {
  width: 10px;
  height: 10px;
  fill: none;
  stroke: currentcolor;
  stroke-linecap: round;
  stroke-linejoin: round;
  stroke-width: 3.5;
}
</style>
