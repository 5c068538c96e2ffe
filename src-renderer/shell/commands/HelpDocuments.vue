<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { REPOSITORY_URL } from '../../../src-main/app/session/common/documents'
import DocumentLink from '../../parts/notices/DocumentLink.vue'
import { helpPages } from './help-pages'

const { repository = REPOSITORY_URL } = defineProps<{ repository?: string }>()

const { t, locale } = useI18n()
const route = useRoute()
const pages = computed(() => helpPages(route.path, locale.value))
</script>

<template>
  <section class="help-documents">
    <h3 class="small">{{ t('documents.title') }}</h3>
    <dl>
      <div v-for="{ name, path } in pages" :key="name" class="row gap-4 spread">
        <dt>{{ t(`documents.${name}`) }}</dt>
        <dd><DocumentLink :path :repository /></dd>
      </div>
    </dl>
    <p v-if="repository === undefined" class="quiet">{{ t('documents.inSource') }}</p>
  </section>
</template>

<style scoped>
.help-documents {
  margin-bottom: var(--space-4);
}

h3 {
  padding-bottom: var(--space-1);
  border-bottom: 1px solid var(--color-line);
}

dl div {
  min-height: 26px;
}
</style>
