<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import ActionButton from '#renderer/ui/ActionButton.vue'

/** A notice that asks before saved code is tested again, because its last test may have crashed the page. */
const emit = defineEmits<{ run: [] }>()
const { t } = useI18n()
</script>

<template>
  <section class="stack gap-2">
    <h2 class="headline">{{ t('shell.unfinishedTest.title') }}</h2>
    <p class="quiet">{{ t('shell.unfinishedTest.text') }}</p>
    <div class="flex">
      <ActionButton large @click="emit('run')">{{ t('shell.unfinishedTest.run') }}</ActionButton>
    </div>
  </section>
</template>
