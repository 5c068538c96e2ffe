<script setup lang="ts">
import { RouterLink } from 'vue-router'
import type { DocumentPath } from '#app/session/common/documents'

/** A link to a document. */
defineProps<{ path: DocumentPath }>()
</script>

<template>
  <RouterLink :to="`/${path}`"><slot /></RouterLink>
</template>

<style scoped>
a {
  color: var(--color-accent);
  text-decoration: underline;
  text-underline-offset: 2px;
}
</style>
