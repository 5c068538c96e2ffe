<script setup lang="ts">
import { computed, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { withoutFolders } from '../../../../src-main/base/strings/command-name'
import type { StageCode } from '../../../../src-main/app/browser/common/stage-code'
import { useApiClient } from '../../../services/connection/api-client'
import { runAction } from '../../../services/commands/run-command'
import CopyButton from '../../../ui/CopyButton.vue'
import ModalDialog from '../../../ui/overlays/ModalDialog.vue'
import CodeLines from './CodeLines.vue'

/** The lines around a marked one. A click shows the whole function. */
const { code } = defineProps<{
  code: StageCode
  /** Whether the program runs from a checkout, in its own window. */
  hasEditor: boolean
}>()

const LINES = 9

const { t } = useI18n()
const client = useApiClient()
const isWide = ref(false)
const place = computed(() => `${code.file}:${code.line}`)

const openInEditor = () =>
  runAction(t('stageCode.openInEditor'), () => client.system.openSource.mutate({ file: code.file, line: code.line }))

/** Selecting text also ends with a click. */
function widen(): void {
  if (window.getSelection()?.isCollapsed !== false) isWide.value = true
}

const whole = useTemplateRef('whole')
watch(whole, (shown) => shown?.querySelector('[aria-current]')?.scrollIntoView({ block: 'center' }), { flush: 'post' })
</script>

<template>
  <div class="code-excerpt column gap-2">
    <div class="above flex wrap">
      <span class="mono breaks copyable" :title="place">{{ withoutFolders(place) }}</span>
      <button v-if="hasEditor" type="button" @click="openInEditor">{{ t('stageCode.openInEditor') }}</button>
    </div>
    <CodeLines class="short" :code :most="LINES" @click="widen" />
    <button type="button" class="widen" @click="isWide = true">{{ t('stageCode.wholeFunction') }}</button>
    <ModalDialog v-model:open="isWide" :title="code.name" wide reading>
      <div ref="whole"><CodeLines :code /></div>
      <template #footer>
        <span class="place mono quiet breaks copyable grow">{{ place }}</span>
        <CopyButton :text="place" :label="t('stageCode.copyPath')" :done-label="t('action.copied')" />
      </template>
    </ModalDialog>
  </div>
</template>

<style scoped>
.code-excerpt {
  font-size: 12.5px;
}

.above {
  align-items: baseline;
  justify-content: space-between;
  gap: 2px 10px;
}

.place {
  align-self: center;
}

.short {
  cursor: zoom-in;
}

.above button,
.widen {
  align-self: start;
  color: var(--color-accent);
  font-weight: 550;
}
</style>
