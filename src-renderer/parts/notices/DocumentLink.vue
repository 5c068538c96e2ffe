<script setup lang="ts">
import { computed } from 'vue'
import type { DocumentPath } from '../../../src-main/app/session/common/documents'
import { documentUrl } from '../../../src-main/app/session/common/documents'

/** The path of a page. It is a link if the repository has an address. */
const { path, repository } = defineProps<{ path: DocumentPath; repository: string | undefined }>()

const url = computed(() => documentUrl(path, repository))
</script>

<template>
  <a v-if="url" class="mono breaks" :href="url" target="_blank" rel="noopener">{{ path }}</a>
  <span v-else class="mono breaks copyable">{{ path }}</span>
</template>

<style scoped>
a {
  text-decoration: underline;
}
</style>
