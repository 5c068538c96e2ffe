<script setup lang="ts" generic="Choice extends string">
import { useId } from 'vue'

defineProps<{
  label: string
  choices: ReadonlyArray<{
    readonly value: Choice
    readonly name: string
    readonly text: string
    /** Why it is disabled. */
    readonly disabledReason?: string | undefined
  }>
}>()
const chosen = defineModel<Choice>({ required: true })

const name = useId()
</script>

<template>
  <fieldset>
    <legend class="quiet small">{{ label }}</legend>
    <div class="choices stack gap-2">
      <label
        v-for="choice in choices"
        :key="choice.value"
        class="flex gap-2"
        :class="{ chosen: choice.value === chosen, disabled: choice.disabledReason }"
      >
        <input
          v-model="chosen"
          class="rigid"
          type="radio"
          :name
          :value="choice.value"
          :disabled="choice.disabledReason !== undefined"
        />
        <span>
          <span class="name bold">{{ choice.name }}</span>
          <span class="text small quiet">{{ choice.disabledReason ?? choice.text }}</span>
        </span>
      </label>
    </div>
  </fieldset>
</template>

<style scoped>
legend {
  margin-bottom: var(--space-1);
}

.choices {
  grid-template-columns: repeat(3, minmax(0, 1fr));
}

@container form (max-width: 560px) {
  .choices {
    grid-template-columns: minmax(0, 1fr);
  }
}

label {
  padding: var(--space-2) var(--space-3) var(--space-2) var(--space-2);
  border: 1px solid var(--color-line);
  border-radius: var(--radius);
}

label:hover:not(.disabled) {
  background: var(--color-hover);
}

.chosen {
  border-color: var(--color-accent);
  box-shadow: inset 0 0 0 1px var(--color-accent);
}

input {
  width: 14px;
  height: 14px;
  margin: 3px 0 0;
  accent-color: var(--color-accent);
}

.name,
.text {
  display: block;
}

.text {
  line-height: 16px;
}

.disabled .name {
  color: var(--color-text-muted);
  font-weight: 400;
}
</style>
