<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { Text } from '#locales/text'
import type { EngineNode } from '#renderer/parts/nodes/engine-nodes'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useFolders } from '#renderer/services/folders'
import { useUpdatedAgo } from '#renderer/services/host-age'
import { translateText } from '#renderer/services/messages/translate-text'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'

/** The top of a tab: one sentence about the store and its age, or the reason why the store could not be read. */
const { takenAtMs, node } = defineProps<{
  node: EngineNode
  /** The part of the store that the tab shows, if it is not the whole store. */
  subject?: string
  headline: Text | undefined
  takenAtMs: number | undefined
  error: SerializedSandboxError | undefined
  refresh: () => Promise<void>
}>()

const { t } = useI18n()
const session = useSessionStore()
const nodeControl = useNodeControlStore()
const folders = useFolders()
const directory = computed(() => session.view?.nodes.find(({ nodeId }) => nodeId === node.nodeId)?.directory)
const updated = useUpdatedAgo(() => takenAtMs)
</script>

<template>
  <header>
    <div class="row wrap gap-3">
      <p class="quiet">{{ t(`stores.node.${node.role}`, { name: node.label }) }}{{ subject && ` · ${subject}` }}</p>
      <template v-if="takenAtMs !== undefined">
        <span class="small quiet at-end numbers">{{ updated }}</span>
        <button v-if="session.capabilities.live" class="text-button small" type="button" @click="refresh">
          {{ t('regions.refresh') }}
        </button>
      </template>
    </div>
    <h2 v-if="error" class="headline">
      {{ t(node.isDown ? 'stores.silent' : 'stores.unread', { store: node.label }) }}
    </h2>
    <h2 v-else-if="headline" class="headline numbers">{{ translateText(t, headline) }}</h2>
  </header>
  <div v-if="error && node.isDown && session.capabilities.control" class="row wrap gap-2">
    <ActionButton primary @click="nodeControl.runNodeAction('start', node.nodeId)">
      {{ t('storage.start', { node: node.label }) }}
    </ActionButton>
    <ActionButton
      v-if="directory && folders.areReadable"
      @click="folders.offer(directory, `/stores?store=${node.nodeId}`)"
    >
      {{ t('openFolders.ofStore') }}
    </ActionButton>
  </div>
  <ErrorCard v-else-if="error" :error :retry="refresh" />
  <LoadingNote v-else-if="!headline" :text="t('stores.loading')" />
</template>
