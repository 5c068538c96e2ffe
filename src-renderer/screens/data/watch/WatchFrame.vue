<script setup lang="ts">
import { ChevronLeft } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import ScreenFrame from '../../../services/ScreenFrame.vue'
import ActionButton from '../../../ui/ActionButton.vue'
import { useWatchAddress } from './watch-address'

/** The frame of Data while a search is watched. */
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
    </template>
    <slot />
    <template v-if="$slots['aside']" #aside><slot name="aside" /></template>
  </ScreenFrame>
</template>
