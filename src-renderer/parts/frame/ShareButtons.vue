<script setup lang="ts">
import { Link } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { onWebsite } from '#renderer/services/commands/platform'
import { runCommand } from '#renderer/services/commands/run-command'
import IconButton from '#renderer/ui/IconButton.vue'

/** The icon button "Copy link". It appears only on the website. */
const { t } = useI18n()
</script>

<template>
  <IconButton v-if="onWebsite()" :label="t('lab.copyLink')" :icon="Link" @click="runCommand('view.copyLink')" />
</template>
