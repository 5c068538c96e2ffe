<script setup lang="ts">
// Shows the latest notice, until it times out, a newer one replaces it, or the cluster changes.

import { X } from '@lucide/vue'
import { useTimeoutFn } from '@vueuse/core'
import { watch } from 'vue'
import { useI18n } from 'vue-i18n'
import AdviceText from '../parts/notices/AdviceText.vue'
import ErrorCard from '../parts/notices/ErrorCard.vue'
import { notice, type Notice } from '../services/notice'
import { useSessionStore } from '../services/stores/session-store'
import ActionButton from '../ui/ActionButton.vue'
import IconButton from '../ui/IconButton.vue'

const NOTICE_DURATION_MS = 6_000
/** A notice with a button stays longer, because users need time to decide, and see their mistakes late. */
const ACTION_NOTICE_DURATION_MS = 15_000

const { t } = useI18n()
const session = useSessionStore()
const hide = () => (notice.value = undefined)
const hasButton = (currentNotice: Notice | undefined) =>
  currentNotice?.kind === 'undo' || (currentNotice?.kind === 'error' && currentNotice.force !== undefined)
const timeout = useTimeoutFn(hide, () => (hasButton(notice.value) ? ACTION_NOTICE_DURATION_MS : NOTICE_DURATION_MS), {
  immediate: false,
})
watch(notice, (currentNotice) => (currentNotice === undefined ? timeout.stop() : timeout.start()), { immediate: true })
// A notice from page load is not about a cluster, so it must stay when a cluster starts.
const startupNotice = notice.value
watch([() => session.generation, () => session.isRunning], () => {
  if (notice.value !== startupNotice) hide()
})

function undo(): void {
  const currentNotice = notice.value
  hide()
  if (currentNotice?.kind === 'undo') currentNotice.undo()
}

function force(): void {
  const currentNotice = notice.value
  hide()
  if (currentNotice?.kind === 'error') currentNotice.force?.()
}
</script>

<template>
  <div
    v-if="notice"
    class="notice framed"
    role="status"
    :aria-label="notice.title"
    @pointerenter="timeout.stop()"
    @pointerleave="timeout.start()"
    @focusin="timeout.stop()"
    @focusout="timeout.start()"
  >
    <header class="row spread">
      <strong class="clipped shrinkable ellipsis">{{ notice.title }}</strong>
      <ActionButton v-if="notice.kind === 'undo'" quiet class="undo" @click="undo">{{ t('action.undo') }}</ActionButton>
      <IconButton :label="t('action.close')" :icon="X" @click="hide" />
    </header>
    <p v-if="notice.kind !== 'error' && notice.text" class="quiet"><AdviceText :text="notice.text" /></p>
    <ErrorCard v-if="notice.kind !== 'reason' && notice.error" :error="notice.error" />
    <ActionButton v-if="notice.kind === 'error' && notice.force" danger class="mt-2" @click="force">{{
      t('action.force')
    }}</ActionButton>
  </div>
</template>

<style scoped>
/* A notice of one line fits below the toolbar of faults. */
.notice {
  position: fixed;
  right: var(--space-4);
  bottom: var(--space-2);
  z-index: 15;
  width: min(560px, calc(100vw - 32px));
  padding: var(--space-1) var(--space-2) var(--space-3) var(--space-4);
  background: var(--color-raised);
  box-shadow: 0 6px 20px var(--color-shade);
}

header {
  min-height: 28px;
}

header > .undo {
  margin: 0 auto 0 var(--space-2);
  color: var(--color-accent);
}
</style>
