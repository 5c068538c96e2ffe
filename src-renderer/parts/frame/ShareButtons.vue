<script setup lang="ts">
import { CodeXml, Link } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import IconButton from '../../ui/IconButton.vue'
import { onWebsite } from '../../services/commands/platform'
import { runCommand } from '../../services/commands/run-command'

/** "Copy link" and "Copy embed code" as icons, only on the website. */
const { t } = useI18n()
</script>

<template>
  <template v-if="onWebsite()">
    <IconButton :label="t('lab.copyLink')" :icon="Link" @click="runCommand('view.copyLink')" />
    <IconButton :label="t('sharing.copyEmbed')" :icon="CodeXml" @click="runCommand('view.copyEmbed')" />
  </template>
</template>
