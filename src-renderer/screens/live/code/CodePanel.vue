<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { StageCode } from '#app/browser/common/stage-code'
import { lastPathSegment } from '#base/strings/command-name'
import type { StageEvent } from '#database/tracing/stage-event'
import { inBrowser } from '#renderer/services/commands/platform'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import CopyButton from '#renderer/ui/CopyButton.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import CodeLines from './CodeLines.vue'
import { useStageCode } from './use-stage-code'

/** Shows the source code of a stage, in all the height that the right column has left. */
const { stage } = defineProps<{ stage: StageEvent }>()

const { t } = useI18n()
const client = useApiClient()
const { code, authorCode, driver, hasFailed } = useStageCode(() => stage)
const selectedName = ref<string>()
const excerpts = computed(() => [code.value, driver.value].filter((excerpt) => excerpt !== undefined))
const shownExcerpt = computed(() => excerpts.value.find(({ name }) => name === selectedName.value) ?? excerpts.value[0])
const isWhole = ref(false)
const placeOf = ({ file, line }: StageCode) => `${file}:${line}`

const isOfAuthor = computed(() => shownExcerpt.value === authorCode.value)

// If one of these queries fails, the code is shown without the button.
/** Whether the program runs on the desktop, from a source checkout. */
const { data: hasSources } = useApiQuery('system.hasSources', { isEnabled: () => !inBrowser(), staysFresh: true })
const { data: workbench } = useApiQuery('workbench.get', {
  isEnabled: () => !inBrowser() && stage.source !== undefined,
  reloadOn: () => stage.source?.path,
})
/** The engine whose file is shown, if the user has allowed it. A node can report any path, so the page opens only ids. */
const allowedEngine = computed(() =>
  workbench.value?.engines.find(({ isModule, location }) => isModule && location === stage.source?.path),
)
const hasEditor = computed(() => (isOfAuthor.value ? allowedEngine.value !== undefined : hasSources.value))

const openInEditor = ({ file, line }: StageCode) =>
  runAction(t('stageCode.openInEditor'), () =>
    isOfAuthor.value
      ? client.workbench.openCode.mutate({ engineId: allowedEngine.value?.engineId, line })
      : client.system.openSource.mutate({ file, line }),
  )
</script>

<template>
  <section class="code-panel column" :aria-label="t('live.tab.code')">
    <header class="row wrap rigid small">
      <button
        v-for="excerpt in excerpts"
        :key="excerpt.name"
        type="button"
        class="mono one-line"
        :title="placeOf(excerpt)"
        :aria-pressed="excerpt === shownExcerpt"
        @click="selectedName = excerpt.name"
      >
        {{ lastPathSegment(placeOf(excerpt)) }}
      </button>
      <span class="grow" />
      <template v-if="shownExcerpt">
        <button v-if="hasEditor" type="button" class="link one-line" @click="openInEditor(shownExcerpt)">
          {{ t('stageCode.openInEditor') }}
        </button>
        <button type="button" class="link one-line" @click="isWhole = true">
          {{ t(isOfAuthor ? 'stageCode.moreLines' : 'stageCode.wholeFunction') }}
        </button>
      </template>
    </header>
    <template v-if="shownExcerpt">
      <CodeLines class="lines" :code="shownExcerpt" />
      <ModalDialog v-model:open="isWhole" :title="shownExcerpt.name" wide reading>
        <CodeLines :code="shownExcerpt" />
        <template #footer>
          <span class="place mono quiet breaks copyable grow">{{ placeOf(shownExcerpt) }}</span>
          <CopyButton :text="placeOf(shownExcerpt)" :label="t('stageCode.copyPath')" :done-label="t('action.copied')" />
        </template>
      </ModalDialog>
    </template>
    <p v-else-if="hasFailed" role="alert">{{ t('stageCode.notLoaded') }}</p>
    <LoadingNote v-else :text="t('shell.askingSession')" />
  </section>
</template>

<style scoped>
.code-panel {
  flex: 1;
}

.code-panel .lines {
  flex: 1 1 0;
  min-height: 160px;
  max-height: none;
}

header {
  gap: 0 14px;
  line-height: 26px;
}

[aria-pressed='true'] {
  color: var(--color-text);
  font-weight: 600;
}

.link,
[aria-pressed='false'] {
  color: var(--color-accent);
  font-weight: 550;
}

.place {
  align-self: center;
}
</style>
