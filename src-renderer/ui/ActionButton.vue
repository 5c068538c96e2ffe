<script setup lang="ts">
// The standard text button.

import { useTemplateRef, watch } from 'vue'

const { disabled } = defineProps<{
  /** Whether the border is hidden until the pointer is over the button. */
  quiet?: boolean
  primary?: boolean
  /** Whether the action deletes or breaks something. */
  danger?: boolean
  /** Whether the button is 38 px high, as the main buttons of a screen are. */
  large?: boolean
  disabled?: boolean
}>()

// The browser takes the focus from a button that is disabled while its action runs. Give it back afterwards.
const button = useTemplateRef<HTMLElement>('button')
let hadFocus = false
watch(
  () => disabled,
  () => {
    if (disabled) hadFocus = document.activeElement === button.value
    else if (hadFocus && document.activeElement === document.body) button.value?.focus({ preventScroll: true })
  },
  { flush: 'post' },
)
</script>

<template>
  <button
    ref="button"
    class="inline-row nowrap medium"
    type="button"
    :class="{ quiet, primary, danger, large }"
    :disabled
  >
    <slot />
  </button>
</template>

<style scoped>
button {
  justify-content: center;
  gap: 7px;
  height: 32px;
  padding: 0 var(--space-3);
  border-radius: var(--radius-large);
  background: var(--color-hover);
  color: var(--color-text);
  cursor: default;
}

button:hover:enabled {
  background: color-mix(in srgb, var(--color-hover) 90%, var(--color-text));
}

button:disabled {
  color: var(--color-text-muted);
}

.large {
  height: 38px;
  padding: 0 var(--space-4);
  border-radius: 9px;
  font-size: 13.5px;
}

.primary:enabled {
  background: var(--color-accent);
  color: var(--color-on-accent);
}

.primary:hover:enabled {
  background: var(--color-accent-strong);
}

.danger:enabled {
  color: var(--color-alarm);
}

.danger:hover:enabled {
  background: var(--color-alarm-surface);
}

.quiet {
  background: transparent;
  color: var(--color-text-muted);
}

.quiet:hover:enabled {
  background: var(--color-hover);
  color: var(--color-text);
}
</style>
