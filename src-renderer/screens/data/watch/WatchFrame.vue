<script setup lang="ts">
import { ChevronLeft, Link } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import RunCommand from '#renderer/parts/notices/RunCommand.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { useWatchAddress } from './watch-address'

/** The frame of the Data screen while it replays a vector search. */
defineProps<{ table: string }>()
const isDrawerOpen = defineModel<boolean>('drawer', { default: false })

const { t } = useI18n()
const { leave } = useWatchAddress()
</script>

<template>
  <ScreenFrame v-model:drawer="isDrawerOpen" :title="t('screen.data')" :aside-label="t('live.explanation')" flush>
    <template #about><span class="quiet medium one-line">{{ table }}</span></template>
    <template #commands>
      <ActionButton quiet @click="leave"
        ><ChevronLeft :size="15" aria-hidden="true" />{{ t('watchSearch.toSearch') }}</ActionButton
      >
      <RunCommand class="share" :label="t('lab.copyLink')" :icon="Link" @click="runCommand('view.copyLink')" />
    </template>
    <slot />
    <template v-if="$slots['aside']" #aside><slot name="aside" /></template>
  </ScreenFrame>
</template>

<style scoped>
/* They would push the button of the explanation out of view. Search has them, too. */
@media (max-width: 599px) {
  .title-row .share {
    display: none;
  }
}
</style>
