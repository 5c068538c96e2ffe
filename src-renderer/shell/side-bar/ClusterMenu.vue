<script setup lang="ts">
// Shows the open cluster in the sidebar, with a menu to switch, create, connect, save or delete one.

import { ChevronsUpDown, Lock, LockOpen } from '@lucide/vue'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import ConnectionDot from '#renderer/parts/frame/ConnectionDot.vue'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { onWebsite } from '#renderer/services/commands/platform'
import { runAction, runCommand } from '#renderer/services/commands/run-command'
import { useFolders } from '#renderer/services/folders'
import { usePastMoment } from '#renderer/services/host-age'
import { routeOfLesson, useSwitchLesson } from '#renderer/services/lessons'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { notice } from '#renderer/services/notice'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useRemoteConnectionsStore } from '#renderer/services/stores/remote-connections-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useWorkspacesStore } from '#renderer/services/stores/workspaces-store'
import ClusterIcon from '#renderer/ui/ClusterIcon.vue'
import ConfirmDialog from '#renderer/ui/overlays/ConfirmDialog.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import AllowWritingDialog from '../remote/AllowWritingDialog.vue'

const { t } = useI18n()
const session = useSessionStore()
const lesson = useLessonStore()
const switchLesson = useSwitchLesson()
const lab = useLabStore()
const workspaces = useWorkspacesStore()
const connections = useRemoteConnectionsStore()
const router = useRouter()
const folders = useFolders()
const savedAt = usePastMoment()
const isDeleteDialogOpen = ref(false)
const isAllowWritingDialogOpen = ref(false)

const isOpen = computed(() => session.view !== undefined && session.view.phase !== 'closed')
const name = computed(() => {
  if (session.view === undefined) return ''
  if (!isOpen.value) return t('clusterMenu.none')
  if (session.labEvent !== undefined) return t('lab.run')
  if (session.isLesson) return t('clusterMenu.lesson')
  if (session.isOfTest && session.remote === undefined) return t('clusterMenu.test')
  return session.remote?.name ?? session.view?.workspace?.name ?? t('clusterMenu.temporary')
})
const about = computed(() => {
  if (connections.openingId !== undefined) return t('clusterMenu.connecting')
  if (session.isDisconnected) return t('clusterMenu.reconnecting')
  if (savedAt.value !== undefined) return savedAt.value
  if (session.remote !== undefined) return t(session.remote.isReadOnly ? 'clusterMenu.readOnly' : 'clusterMenu.writing')
  const stores = session.view?.topology?.stores
  return isOpen.value && stores !== undefined ? t(onWebsite() ? 'clusterMenu.inTab' : 'clusterMenu.local', stores) : ''
})
const directory = computed(() => session.view?.workspace?.directory)

watch(
  () => session.view?.phase,
  () => {
    void workspaces.load()
    void connections.load()
  },
  { immediate: true },
)

const isDataLossDialogOpen = ref(false)
/** The action to run once the user has agreed to delete the temporary cluster's data. */
let pendingOpen: () => unknown

function switchCluster(open: () => unknown): void {
  pendingOpen = open
  const hidden = session.view?.hiddenWorkspace
  const isLocal = hidden !== undefined || (isOpen.value && session.remote === undefined)
  isDataLossDialogOpen.value = isLocal && (hidden?.directory ?? directory.value) === undefined
  if (!isDataLossDialogOpen.value) open()
}

/** Connects to a cluster. If that fails, the connection test shows why. */
async function connect(connectionId: string): Promise<void> {
  const isConnected = await connections.open(connectionId)
  await router.push(isConnected ? '/overview' : { path: '/connect', query: { connection: connectionId } })
}

provideCommands(
  [
    {
      id: 'session.connect',
      title: () => t('command.connect'),
      group: 'file',
      run: () => void router.push('/connect'),
    },
  ],
  () => !onWebsite() && !session.isOfTest,
)
provideCommands(
  [
    {
      id: 'session.allowWriting',
      title: () => t('remote.allow.command'),
      group: 'cluster',
      run: () => {
        isAllowWritingDialogOpen.value = true
      },
    },
  ],
  () => session.remote?.isReadOnly === true && session.capabilities.live,
)
provideCommands(
  [
    {
      id: 'session.readOnly',
      title: () => t('remote.makeReadOnly'),
      group: 'cluster',
      run: connections.makeReadOnly,
    },
  ],
  () => session.remote?.isReadOnly === false,
)

const remoteItems = computed<readonly MenuItem[]>(() => {
  const { remote } = session
  if (remote === undefined || !session.capabilities.live) return []
  const writeAccessItem = remote.isReadOnly
    ? { label: t('remote.allow.command'), run: () => (isAllowWritingDialogOpen.value = true) }
    : {
        label: t('remote.makeReadOnly'),
        run: () => void runAction(t('remote.makeReadOnly'), connections.makeReadOnly),
      }
  return [
    { id: 'writing', separated: true, ...writeAccessItem },
    {
      id: 'edit',
      label: t('clusterMenu.edit'),
      run: () => void router.push({ path: '/connect', query: { connection: remote.connectionId } }),
    },
  ]
})

const leaveLabItem = computed<MenuItem>(() => ({
  id: 'leave',
  label: t('lab.leave'),
  separated: true,
  run: () => void runAction(t('lab.leave'), lab.leave),
}))

const lessonItems = computed<readonly MenuItem[]>(() => [
  { id: 'lesson', label: t('frame.toLesson'), run: () => void router.push(routeOfLesson(lesson.progress)) },
  { id: 'end', label: t('live.lesson.end'), run: () => void runAction(t('live.lesson.end'), () => switchLesson()) },
])

const items = computed<readonly MenuItem[]>(() => [
  ...(workspaces.recent ?? [])
    .filter(({ state }) => state === 'usable' || state === 'refused')
    .slice(0, 8)
    .map((workspace) => ({
      id: workspace.directory,
      label: workspace.name,
      disabledReason: workspace.reason && errorMessageOf(t, workspace.reason),
      run: () => switchCluster(() => workspaces.openFolder(workspace.directory)),
    })),
  ...(connections.savedConnections ?? [])
    .filter(({ connectionId }) => connectionId !== session.remote?.connectionId)
    .slice(0, 8)
    .map((connection, index) => ({
      id: connection.connectionId,
      label: t('clusterMenu.saved', { name: connection.name }),
      separated: index === 0,
      run: () => switchCluster(() => connect(connection.connectionId)),
    })),
  { id: 'new', label: t('command.newCluster'), separated: true, run: () => void runCommand('session.new') },
  ...(onWebsite()
    ? []
    : [{ id: 'connect', label: t('command.connect'), run: () => void runCommand('session.connect') }]),
  ...remoteItems.value,
  ...(session.labEvent === undefined ? [] : [leaveLabItem.value]),
  ...(session.folders ? [{ id: 'closeFolders', label: t('openFolders.close'), run: folders.close }] : []),
  ...(isOpen.value && session.labEvent === undefined && !session.folders
    ? [
        {
          id: 'close',
          label: t(session.remote ? 'command.disconnect' : 'command.closeCluster'),
          run: () => void runCommand('session.close'),
        },
      ]
    : []),
  ...(session.isRunning && !session.capabilities.recorded && session.remote?.state !== 'stores-alone'
    ? [{ id: 'save', label: t('savedCluster.save'), separated: true, run: () => void runCommand('session.save') }]
    : []),
  { id: 'openFile', label: t('openFile.title'), run: () => void runCommand('file.open') },
  ...(isOpen.value && directory.value !== undefined
    ? [{ id: 'delete', label: t('clusterMenu.delete'), danger: true, run: () => (isDeleteDialogOpen.value = true) }]
    : []),
])

const TEST_ITEM_IDS = new Set(['leave', 'closeFolders', 'save', 'openFile'])
const shownItems = computed(() => {
  if (session.isLesson && !session.remote) return lessonItems.value
  if (!session.isOfTest) return items.value
  return items.value.filter(({ id }) => TEST_ITEM_IDS.has(id)).map((item) => ({ ...item, separated: false }))
})

// The confirmation was about the previous cluster, and must not delete the new one.
watch(directory, () => (isDeleteDialogOpen.value = false))

async function deleteFromDisk(): Promise<void> {
  if (directory.value === undefined || (await workspaces.remove(directory.value))) return
  const { error } = workspaces
  if (error !== undefined) notice.value = { kind: 'error', title: t('clusterMenu.delete'), error }
}
</script>

<template>
  <div class="cluster-menu">
    <DropdownMenu :label="t('clusterMenu.label', { name, about })" :items="shownItems">
      <span class="mark stack rigid">
        <Lock v-if="session.remote?.isReadOnly" :size="16" aria-hidden="true" />
        <LockOpen v-else-if="session.remote" :size="16" aria-hidden="true" />
        <ClusterIcon v-else :size="16" aria-hidden="true" />
      </span>
      <span class="words stack shrinkable">
        <!-- The space separates the words for speech input. -->
        <strong class="clipped breaks"
          ><ConnectionDot v-if="session.remote" class="dot" :colour="session.remote.colour" />{{ name }}</strong
        >{{ ' ' }}<span class="quiet">{{ about }}</span>
        <i v-if="session.view === undefined" class="loading-shape" />
      </span>
      <ChevronsUpDown class="arrows at-end rigid quiet" :size="14" aria-hidden="true" />
    </DropdownMenu>
  </div>
  <ConfirmDialog
    v-model:open="isDeleteDialogOpen"
    danger
    :title="t('clusterMenu.deleteTitle', { name })"
    :text="t('clusterMenu.deleteText', { directory })"
    :confirm-label="t('clusterMenu.deleteConfirm')"
    @confirm="deleteFromDisk"
  />
  <ConfirmDialog
    v-model:open="isDataLossDialogOpen"
    danger
    :title="t('clusterMenu.losesTitle')"
    :text="t('newCluster.closesTemporary')"
    :confirm-label="t('clusterMenu.losesConfirm')"
    @confirm="pendingOpen()"
  />
  <AllowWritingDialog v-if="session.remote" v-model:open="isAllowWritingDialogOpen" :name="session.remote.name" />
</template>

<style scoped>
.cluster-menu :deep(.menu-button) {
  display: flex;
  gap: 10px;
  justify-content: flex-start;
  width: 100%;
  height: auto;
  padding: 6px 8px;
  border: 0;
  border-radius: 9px;
  text-align: start;
}

.mark {
  place-items: center;
  width: 28px;
  height: 28px;
  border-radius: 8px;
  background: var(--color-text);
  color: var(--color-bar);
}

.words {
  align-content: center;
  min-height: 32px;
}

.loading-shape {
  width: 96px;
  height: 16px;
}

strong {
  display: -webkit-box;
  line-height: 17px;
  white-space: normal;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 2;
}

.words span {
  font-size: max(11.5px, var(--text-least));
  font-weight: 400;
  line-height: 15px;
  white-space: normal;
}

.dot {
  margin-right: 6px;
}

.arrows {
  width: 14px;
  height: 14px;
}

@media (min-width: 600px) and (max-width: 1099px) and (min-height: 480px) {
  .cluster-menu :deep(.menu-button) {
    justify-content: center;
    padding: 6px 0;
  }

  .words,
  .arrows {
    display: none;
  }
}
</style>
