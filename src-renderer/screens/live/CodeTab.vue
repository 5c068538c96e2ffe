<script setup lang="ts">
import type { StageEvent } from '../../../src-main/tracing/stage-event'

/** The source that does the work of a stage. */
defineProps<{ stage: StageEvent }>()
</script>

<template>
  <p class="mono">{{ stage.stage }}</p>
</template>
