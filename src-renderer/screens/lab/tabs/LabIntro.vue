<script setup lang="ts">
import { Play } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import ActionButton from '#renderer/ui/ActionButton.vue'

/** Explains what to do with an example that the user has not played yet. */
const emit = defineEmits<{ play: [] }>()
const { t } = useI18n()
</script>

<template>
  <div class="intro stack">
    <section v-for="part in ['watch', 'change', 'compare']" :key="part" class="stack gap-1">
      <h3>{{ t(`lab.intro.${part}.title`) }}</h3>
      <p class="prose quiet">{{ t(`lab.intro.${part}.text`) }}</p>
      <div v-if="part === 'watch'" class="flex mt-2">
        <ActionButton primary large @click="emit('play')">
          <Play :size="14" aria-hidden="true" />{{ t('lab.intro.play') }}
        </ActionButton>
      </div>
    </section>
  </div>
</template>

<style scoped>
.intro {
  gap: var(--space-6);
  margin: 14px 12px 0 0;
}
</style>
