<script setup lang="ts">
/** A field that filters a list by ids. */
defineProps<{ label: string }>()
const text = defineModel<string>({ required: true })
</script>

<template>
  <input
    v-model.trim="text"
    class="rigid"
    type="search"
    inputmode="numeric"
    maxlength="20"
    :placeholder="label"
    :aria-label="label"
  />
</template>

<style scoped>
input {
  width: 200px;
  height: 30px;
  padding: 0 10px;
  border: 1px solid var(--color-line);
  border-radius: var(--radius-large);
  background: none;
  color: inherit;
  font: inherit;
}

input::placeholder {
  color: var(--color-text-muted);
}
</style>
