<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { DesignStatement } from '#app/browser/common/design-statements'
import type { StageCodes } from '#app/browser/common/stage-code'
import CodeLines from '#renderer/screens/live/code/CodeLines.vue'
import CopyButton from '#renderer/ui/CopyButton.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import TabStrip from '#renderer/ui/TabStrip.vue'

/** Shows the code that implements a statement of the design document. The slot is in the footer. */
const { statement } = defineProps<{ statement: DesignStatement }>()
defineEmits<{ close: [] }>()

const { t } = useI18n()
const codes = shallowRef<StageCodes>()
const hasFailed = ref(false)
import('virtual:statement-code').then(
  (codeModule) => (codes.value = codeModule.default),
  () => (hasFailed.value = true),
)

const tabs = computed(() => Object.keys(statement.code).map((id) => ({ id, label: id })))
const name = ref(tabs.value[0]?.id ?? '')
const code = computed(() => codes.value?.[name.value])
const place = computed(() => code.value && `${code.value.file}:${code.value.line}`)
const textOf = (part: 'title' | 'says' | 'look') => t(`tour.statement.${statement.id}.${part}`)
</script>

<template>
  <ModalDialog open :title="`${statement.number}. ${textOf('title')}`" wide @update:open="$emit('close')">
    <div class="stack one-column gap-2">
      <p>{{ textOf('says') }}</p>
      <p v-if="!statement.place" class="quiet">{{ textOf('look') }}</p>
      <TabStrip v-if="tabs.length > 1" v-model="name" :tabs :label="t('tour.code')" />
      <CodeLines v-if="code" class="code" :code />
      <p v-else-if="hasFailed" role="alert">{{ t('stageCode.notLoaded') }}</p>
      <LoadingNote v-else class="code" :text="t('shell.askingSession')" />
    </div>
    <template #footer>
      <span class="place mono small quiet breaks copyable grow">{{ place }}</span>
      <CopyButton v-if="place" :text="place" :label="t('stageCode.copyPath')" :done-label="t('action.copied')" />
      <slot />
    </template>
  </ModalDialog>
</template>

<style scoped>
.code {
  height: 46vh;
}

.place {
  align-self: center;
}
</style>
