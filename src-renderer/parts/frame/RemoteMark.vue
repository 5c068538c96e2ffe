<script setup lang="ts">
import { Lock, LockOpen } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { runAction, runCommand } from '#renderer/services/commands/run-command'
import { useRemoteConnectionsStore } from '#renderer/services/stores/remote-connections-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ConnectionDot from './ConnectionDot.vue'
import ReadOnlyMark from './ReadOnlyMark.vue'

/** Says on every screen that the open cluster is a remote one, and whether this program may change it. */
const { t } = useI18n()
const session = useSessionStore()
const connections = useRemoteConnectionsStore()
</script>

<template>
  <template v-if="session.remote">
    <ReadOnlyMark v-if="!session.capabilities.live" :title="t('remote.readOnlyHint', { name: session.remote.name })" />
    <button
      v-else-if="session.remote.isReadOnly"
      class="inline-row rigid nowrap quiet"
      type="button"
      :title="t('remote.allow.command')"
      @click="runCommand('session.allowWriting')"
    >
      <Lock :size="12" aria-hidden="true" />{{ t('remote.readOnly') }}
    </button>
    <button
      v-else
      class="writing inline-row rigid nowrap quiet"
      type="button"
      :title="t('remote.makeReadOnly')"
      @click="runAction(t('remote.makeReadOnly'), connections.makeReadOnly)"
    >
      <LockOpen :size="12" aria-hidden="true" />{{ t('remote.writing') }}
    </button>
    <span class="name inline-row nowrap quiet shrinkable"
      ><ConnectionDot :colour="session.remote.colour" />{{
        session.labEvent === undefined ? session.remote.name : t('lab.run')
      }}</span
    >
  </template>
</template>

<style scoped>
button {
  gap: 6px;
  height: 24px;
  padding: 0 9px;
  border-radius: 12px;
  background: var(--color-hover);
  font: 550 var(--text-small) / 1 var(--font-ui);
}

button:hover {
  color: var(--color-text);
}

.writing,
.writing:hover {
  background: var(--color-alarm);
  color: var(--color-surface);
  font-weight: 600;
}

.name {
  gap: 6px;
}
</style>
