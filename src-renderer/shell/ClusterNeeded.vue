<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import ScreenFrame from '../parts/frame/ScreenFrame.vue'
import ErrorCard from '../parts/notices/ErrorCard.vue'
import { runCommand } from '../services/commands/run-command'
import { useFolders } from '../services/folders'
import { useProgressText } from '../services/messages/progress-text'
import { useSessionStore } from '../services/stores/session-store'
import { useWorkspacesStore } from '../services/stores/workspaces-store'
import ActionButton from '../ui/ActionButton.vue'
import EmptyState from '../ui/EmptyState.vue'
import LoadingNote from '../ui/LoadingNote.vue'
import type { Screen } from './screens'

/** The placeholder for a screen that needs a cluster while none is running. It offers to open or create one. */
defineProps<{ screen: Screen['name'] }>()

const { t } = useI18n()
const session = useSessionStore()
const workspaces = useWorkspacesStore()
const progressText = useProgressText()
const error = computed(() => session.view?.error)
const folders = useFolders()
const failedDirectory = computed(() => session.view?.failedDirectory)
const last = computed(() => workspaces.recent?.find(({ state }) => state === 'usable'))
void workspaces.load()
</script>

<template>
  <ScreenFrame :title="t(`screen.${screen}`)">
    <LoadingNote v-if="session.view === undefined" :text="t('shell.askingSession')" />
    <EmptyState v-else-if="session.isLesson" :title="t('learn.inLesson')" :text="t('learn.inLessonText')" />
    <EmptyState v-else-if="session.view.phase === 'starting'" :title="t('shell.starting')" :text="progressText" />
    <template v-else>
      <ErrorCard v-if="error" :error />
      <p v-if="failedDirectory && folders.areReadable" class="row wrap gap-3 pt-2">
        <ActionButton @click="folders.offer(failedDirectory)">{{ t('openFolders.ofWorkspace') }}</ActionButton>
        <span class="quiet">{{ t('openFolders.ofWorkspaceHint') }}</span>
      </p>
      <EmptyState :title="t('shell.noCluster')" :text="t('shell.noClusterText')">
        <ActionButton v-if="last" primary @click="workspaces.openFolder(last.directory)">
          {{ t('clusterMenu.open', { name: last.name }) }}
        </ActionButton>
        <ActionButton :primary="!last" @click="runCommand('session.new')">{{ t('command.newCluster') }}</ActionButton>
      </EmptyState>
    </template>
  </ScreenFrame>
</template>
