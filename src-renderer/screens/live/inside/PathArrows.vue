<script setup lang="ts">
import type { PathCrossing } from './request-path'

/** The arrows between two boxes: the request going down, and the response coming up. */
defineProps<{ crossing?: PathCrossing | undefined }>()
</script>

<template>
  <div class="arrows flex rigid" aria-hidden="true">
    <i class="down" :class="{ taken: crossing?.isDown, earlier: crossing?.isUp }" />
    <i class="up" :class="{ taken: crossing?.isUp }" />
  </div>
</template>

<style scoped>
.arrows {
  justify-content: center;
  height: var(--gap);
}

i {
  width: 10px;
  clip-path: polygon(
    4px 0,
    6px 0,
    6px calc(100% - 8px),
    100% calc(100% - 8px),
    50% 100%,
    0 calc(100% - 8px),
    4px calc(100% - 8px)
  );
}

.down {
  background: color-mix(in srgb, var(--color-line-strong) 60%, transparent);
}

.up {
  margin: 0 -22px 0 12px;
  transform: scaleY(-1);
}

.taken {
  background: var(--color-done-by-person);
}

.earlier {
  opacity: 0.45;
}
</style>
