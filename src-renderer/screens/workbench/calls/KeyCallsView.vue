<script setup lang="ts">
import { computed, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { hexToBytes } from '#base/bytes/hex'
import { useEngineName } from '#renderer/parts/nodes/engine-name'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { formatCount, formatMoment } from '#renderer/ui/format'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { saveFile } from '#renderer/ui/save-file'
import { useEngineMessages } from '../use-engine-messages'

/** The recorded calls of a node's raw engine that touched one stored key. */
const { nodeId, columnFamily, keyHex } = defineProps<{ nodeId: number; columnFamily: string; keyHex: string }>()
const emit = defineEmits<{ all: [] }>()

const FILE_NAME = 'calls.ops'

const { t, locale } = useI18n()
const client = useApiClient()
const session = useSessionStore()
const engineName = useEngineName()
const engineText = useEngineMessages()
const isSaving = shallowRef(false)
const input = computed(() => ({ nodeId, columnFamily, key: hexToBytes(keyHex) ?? new Uint8Array() }))
const engine = computed(() => session.engineOf(nodeId))

const {
  data: keyCalls,
  error,
  load: search,
} = useApiQuery('workbench.keyCalls', {
  input: () => input.value,
  isEnabled: () => session.isRunning,
  staysFresh: true,
})

async function save(): Promise<void> {
  isSaving.value = true
  await runAction(t('workbench.keyCalls.save'), async () => {
    saveFile(FILE_NAME, await client.workbench.keyCallsFile.query(input.value), 'text/plain')
  })
  isSaving.value = false
}
</script>

<template>
  <EmptyState
    v-if="!session.isRunning"
    :title="t('workbench.calls.noCluster')"
    :text="t('workbench.calls.noClusterText')"
  />
  <ErrorCard v-else-if="error" :error :retry="search" />
  <LoadingNote v-else-if="!keyCalls" :text="t('workbench.keyCalls.searching')" />
  <section v-else class="stack gap-2">
    <p v-if="engine" class="quiet">{{ t('workbench.calls.about', { engine: engineName(engine) }) }}</p>
    <h2 class="headline breaks">{{ engineText(keyCalls.headline) }}</h2>
    <ol v-if="keyCalls.calls.length > 0" class="canvas stack gap-3">
      <li v-for="(call, at) in keyCalls.calls" :key="at" class="stack breaks copyable">
        <span class="row gap-2">
          <strong v-if="call.write && call.operation">{{
            t('workbench.keyCalls.write', { number: formatCount(call.write, locale) })
          }}</strong>
          <span :class="{ quiet: !call.operation }">{{ t(`workbench.keyCalls.kind.${call.kind}`) }}</span>
          <span class="quiet small numbers nowrap at-end">{{ formatMoment(call.atMs, locale) }}</span>
        </span>
        <span v-if="keyCalls.values[at]">{{ keyCalls.keyText }}: {{ engineText(keyCalls.values[at]) }}</span>
        <span v-if="call.operation" data-bytes class="mono small quiet">{{ call.operation }}</span>
        <span v-if="call.answer" data-bytes class="mono small" :class="{ alarm: call.kind !== 'get' }">{{
          call.answer
        }}</span>
      </li>
    </ol>
    <p v-for="note in keyCalls.notes" :key="note.id">{{ engineText(note) }}</p>
    <div class="row gap-2 wrap">
      <ActionButton v-if="keyCalls.isRecorded" primary :disabled="isSaving" @click="save">{{
        t('workbench.keyCalls.save')
      }}</ActionButton>
      <ActionButton @click="emit('all')">{{ t('workbench.calls.all') }}</ActionButton>
    </div>
    <p v-if="keyCalls.isRecorded" class="quiet copyable">{{ t('workbench.keyCalls.replay', { file: FILE_NAME }) }}</p>
  </section>
</template>

<style scoped>
ol {
  margin: var(--space-2) 0;
  padding: var(--space-4);
}
</style>
