<script setup lang="ts">
// Shows the latest notice, until it times out, a newer one replaces it, or the cluster changes. An error or a problem
// stays until the user closes it, or it is outdated.

import { X } from '@lucide/vue'
import { useTimeoutFn } from '@vueuse/core'
import { shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import AdviceText from '../parts/notices/AdviceText.vue'
import ErrorCard from '../parts/notices/ErrorCard.vue'
import { notice, type Notice } from '../services/notice'
import { useSessionStore } from '../services/stores/session-store'
import ActionButton from '../ui/ActionButton.vue'
import IconButton from '../ui/IconButton.vue'

const NOTICE_DURATION_MS = 6_000
/** A notice with "Undo" stays longer, because users need time to decide, and see their mistakes late. */
const UNDO_NOTICE_DURATION_MS = 15_000

const { t } = useI18n()
const session = useSessionStore()
/** The notices on the screen, newest first: the latest one, and the earlier errors and problems. */
const shownNotices = shallowRef<readonly Notice[]>([])

const errorOf = (each: Notice) => (each.kind === 'reason' ? undefined : each.error)
const stays = (each: Notice) => (each.kind === 'reason' ? each.isProblem === true : each.error !== undefined)
const keyOf = (each: Notice) =>
  `${each.title} ${each.kind === 'reason' ? JSON.stringify(each.text) : (each.error?.message ?? '')}`

const timeout = useTimeoutFn(
  () => (notice.value = undefined),
  () => (notice.value?.kind === 'undo' ? UNDO_NOTICE_DURATION_MS : NOTICE_DURATION_MS),
  { immediate: false },
)
watch(
  notice,
  (latest) => {
    const errors = shownNotices.value.filter(stays)
    shownNotices.value =
      latest === undefined ? errors : [latest, ...errors.filter((each) => keyOf(each) !== keyOf(latest))]
    timeout.start()
  },
  // Otherwise the second of two errors in one tick would hide the first.
  { immediate: true, flush: 'sync' },
)

watch(
  () => shownNotices.value.find((each) => each.kind !== 'undo' && each.isOutdated?.()),
  (outdated) => outdated && close(outdated),
)

// A notice from page load is not about a cluster, so it must stay when a cluster starts.
const startupNotice = notice.value
watch([() => session.generation, () => session.isRunning], () => {
  if (notice.value !== startupNotice) notice.value = undefined
  // An error can say why the cluster has ended, so it stays. Its buttons must not act on another cluster.
  shownNotices.value = shownNotices.value.map((each) => {
    const error = errorOf(each)
    return error === undefined ? each : { kind: 'error', title: each.title, error }
  })
})

function close(closedNotice: Notice, action?: () => void): void {
  shownNotices.value = shownNotices.value.filter((each) => each !== closedNotice)
  if (notice.value === closedNotice) notice.value = undefined
  action?.()
}
</script>

<template>
  <div
    v-if="shownNotices.length > 0"
    class="notices"
    @pointerenter="timeout.stop()"
    @pointerleave="timeout.start()"
    @focusin="timeout.stop()"
    @focusout="timeout.start()"
  >
    <div
      v-for="shown in shownNotices"
      :key="keyOf(shown)"
      class="notice framed"
      role="status"
      :aria-label="shown.title"
    >
      <header class="row spread">
        <strong class="clipped shrinkable ellipsis">{{ shown.title }}</strong>
        <ActionButton v-if="shown.kind === 'undo'" quiet class="undo" @click="close(shown, shown.undo)">{{
          t('action.undo')
        }}</ActionButton>
        <IconButton :label="t('action.close')" :icon="X" @click="close(shown)" />
      </header>
      <p v-if="shown.kind !== 'error' && shown.text" class="quiet"><AdviceText :text="shown.text" /></p>
      <ErrorCard v-if="shown.kind !== 'reason' && shown.error" :error="shown.error" />
      <ActionButton
        v-if="shown.kind === 'error' && shown.force"
        danger
        class="mt-2"
        @click="close(shown, shown.force)"
        >{{ t('action.force') }}</ActionButton
      >
    </div>
  </div>
</template>

<style scoped>
/* A notice of one line fits below the toolbar of faults. */
.notices {
  position: fixed;
  right: var(--space-4);
  bottom: var(--space-2);
  z-index: 15;
  display: flex;
  flex-direction: column-reverse;
  width: min(560px, calc(100vw - 32px));
  max-height: 70vh;
  overflow-y: auto;
  border-radius: var(--radius);
  box-shadow: 0 6px 20px var(--color-shade);
}

.notice {
  flex: none;
  padding: var(--space-1) var(--space-2) var(--space-3) var(--space-4);
  background: var(--color-raised);
}

header {
  min-height: 28px;
}

header > .undo {
  margin: 0 auto 0 var(--space-2);
  color: var(--color-accent);
}
</style>
