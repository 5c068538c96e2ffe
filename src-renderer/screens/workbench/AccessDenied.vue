<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { runAction } from '#renderer/services/commands/run-command'
import { useWorkbenchStore } from '#renderer/services/stores/workbench-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { useEngineMessages } from './use-engine-messages'

/** Names the access that was denied to an engine, and lets the user allow it. */
const { stopped } = defineProps<{ name: string; error: SerializedSandboxError; stopped: 'tests' | 'file' }>()

const { t } = useI18n()
const workbench = useWorkbenchStore()
const engineText = useEngineMessages()
const allow = (scope: 'path' | 'all') =>
  runAction(t(`workbench.denied.${scope}`), () => workbench.allowAccess(stopped, scope))
</script>

<template>
  <section role="alert">
    <h2 class="headline breaks">{{ t('workbench.denied.title', { name }) }}</h2>
    <p class="breaks copyable">{{ engineText(error.text ?? error.message) }}</p>
    <p class="quiet mt-2">{{ t('workbench.denied.next') }}</p>
    <div class="row gap-2 wrap mt-5">
      <ActionButton v-if="error.details['path']" large @click="allow('path')">{{
        t('workbench.denied.path')
      }}</ActionButton>
      <ActionButton large @click="allow('all')">{{ t('workbench.denied.all') }}</ActionButton>
    </div>
  </section>
</template>
