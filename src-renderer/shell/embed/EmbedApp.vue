<script setup lang="ts">
import { RouterView } from 'vue-router'
import FailureBoundary from '../../services/FailureBoundary.vue'
</script>

<template>
  <FailureBoundary><RouterView /></FailureBoundary>
</template>

<style>
[data-embed] body {
  background: var(--color-surface);

  /* The wheel scrolls the page around the frame. */
  overscroll-behavior-y: auto;
}
</style>
