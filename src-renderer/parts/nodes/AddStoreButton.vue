<script setup lang="ts">
import { Plus } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'

/** The button that adds a store. It is hidden for a cluster that this program does not run. */
const { t } = useI18n()
const session = useSessionStore()
const control = useNodeControlStore()
</script>

<template>
  <ActionButton v-if="session.capabilities.control" :disabled="control.isAddingStore" @click="control.addStore()">
    <Plus :size="15" aria-hidden="true" />{{ t(control.isAddingStore ? 'cluster.store.adding' : 'cluster.store.add') }}
  </ActionButton>
</template>
