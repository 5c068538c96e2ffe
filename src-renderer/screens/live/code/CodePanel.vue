<script setup lang="ts">
import { X } from '@lucide/vue'
import { computedAsync } from '@vueuse/core'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { StageCode } from '#app/browser/common/stage-code'
import { lastPathSegment } from '#base/strings/command-name'
import type { StageEvent } from '#database/tracing/stage-event'
import { inBrowser } from '#renderer/services/commands/platform'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import CopyButton from '#renderer/ui/CopyButton.vue'
import IconButton from '#renderer/ui/IconButton.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import CodeLines from './CodeLines.vue'
import { useStageCode } from './use-stage-code'

/** Shows the source code of a stage, at full width because the right column would clip most lines. */
const { stage } = defineProps<{ stage: StageEvent }>()
defineEmits<{ close: [] }>()

const { t } = useI18n()
const client = useApiClient()
const { code, authorCode, driver, hasFailed } = useStageCode(() => stage)
const selectedName = ref<string>()
const excerpts = computed(() => [code.value, driver.value].filter((excerpt) => excerpt !== undefined))
const shownExcerpt = computed(() => excerpts.value.find(({ name }) => name === selectedName.value) ?? excerpts.value[0])
const isWhole = ref(false)
const placeOf = ({ file, line }: StageCode) => `${file}:${line}`

const isOfAuthor = computed(() => shownExcerpt.value === authorCode.value)

/** Whether the program runs on the desktop, from a source checkout. */
const hasSources = ref(false)
if (!inBrowser()) {
  client.system.hasSources.query().then(
    (answer) => (hasSources.value = answer),
    () => {
      // The page reports a lost connection elsewhere. The code is shown without the button.
    },
  )
}

/** The engine whose file is shown, if the user has allowed it. A node can report any path, so the page opens only ids. */
const allowedEngine = computedAsync(
  async () => {
    const path = stage.source?.path
    if (path === undefined || inBrowser()) return undefined
    const { engines } = await client.workbench.get.query()
    return engines.find(({ isModule, location }) => isModule && location === path)
  },
  undefined,
  { onError: () => undefined },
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
  <section class="code-panel column rigid" :aria-label="t('live.tab.code')">
    <header class="row rigid small gap-4">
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
      <IconButton :icon="X" :label="t('action.close')" @click="$emit('close')" />
    </header>
    <template v-if="shownExcerpt">
      <CodeLines class="grow" :code="shownExcerpt" />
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
  height: var(--code-height);
  padding: 0 24px 12px;
  border-top: 1px solid var(--color-line);
}

header {
  height: 36px;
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

/* The smallest window needs its whole width for 90 characters. */
@media (max-width: 899px) {
  .code-panel {
    padding: 0;
  }

  header {
    padding: 0 12px;
  }
}
</style>
