<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { REPOSITORY_URL } from '../../../src-main/app/session/common/documents'
import { pageOfError } from '../../../src-main/app/session/common/error-pages'
import type { SerializedSandboxError } from '../../../src-main/base/errors/sandbox-error'
import DocumentLink from './DocumentLink.vue'

/** Names the page that helps with an error, if there is one. */
const { error, repository = REPOSITORY_URL } = defineProps<{ error: SerializedSandboxError; repository?: string }>()

const { t } = useI18n()
const path = computed(() => pageOfError(error))
</script>

<template>
  <p v-if="path" class="error-document small quiet">
    {{ t(repository === undefined ? 'error.moreInSource' : 'error.more') }} <DocumentLink :path :repository />
  </p>
</template>

<style scoped>
p {
  margin-top: var(--space-1);
}
</style>
