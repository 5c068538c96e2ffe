<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import EmbedFrame from './EmbedFrame.vue'

const { t } = useI18n()
</script>

<template>
  <EmbedFrame :text="t('inFrame.unknown')" />
</template>
