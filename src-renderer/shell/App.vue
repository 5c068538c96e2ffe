<script setup lang="ts">
// The root component: sidebar, current screen, inspector, bottom panel, banners and global dialogs.

import { useTitle } from '@vueuse/core'
import { computed, defineAsyncComponent, provide, ref, watch, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { clusterArgumentsOf } from '#app/session/common/cluster-arguments'
import { shellJoin } from '#base/strings/shell-words'
import FailureBoundary from '../parts/frame/FailureBoundary.vue'
import { useClusterCommands } from '../parts/nodes/cluster-commands'
import LinkDialog from '../parts/nodes/LinkDialog.vue'
import RemoveStoreDialog from '../parts/nodes/RemoveStoreDialog.vue'
import { useKeyboard } from '../services/commands/keyboard'
import { runCommand } from '../services/commands/run-command'
import { useConnectionStore } from '../services/connection/connection-store'
import { clusterArguments, programCommand } from '../services/messages/translate-text'
import { useSessionStore } from '../services/stores/session-store'
import { useSystemStore } from '../services/stores/system-store'
import { useTourStore } from '../services/stores/tour-store'
import { afterPaint } from '../ui/after-paint'
import { clusterGenerationKey } from '../ui/overlays/closes-with-cluster'
import NewClusterDialog from './clusters/NewClusterDialog.vue'
import HelpSheet from './commands/HelpSheet.vue'
import { provideShellCommands } from './commands/shell-commands'
import DiscardDialog from './DiscardDialog.vue'
import EngineEditBanner from './EngineEditBanner.vue'
import EntityHoverCard from './EntityHoverCard.vue'
import { followCluster } from './follow-cluster'
import HostLostBanner from './HostLostBanner.vue'
import InspectorPane from './inspector/InspectorPane.vue'
import LabBar from './lab/LabBar.vue'
import { useLastAddresses } from './last-addresses'
import { useLayoutStore } from './layout-store'
import { leaveMissingScreens } from './leave-missing-screens'
import NoticeCard from './NoticeCard.vue'
import { notifyOfFailures } from './notify-of-failures'
import OpenFile from './OpenFile.vue'
import BottomPanel from './panel/BottomPanel.vue'
import SourceBanner from './remote/SourceBanner.vue'
import { reportFailedActions } from './report-failed-actions'
import SaveClusterDialog from './saved-clusters/SaveClusterDialog.vue'
import { screenOf } from './screens'
import ScreenView from './ScreenView.vue'
import SearchDialog from './search/SearchDialog.vue'
import SideBar from './side-bar/SideBar.vue'
import PauseBar from './stepping/PauseBar.vue'
import StepAnnouncer from './stepping/StepAnnouncer.vue'
import TestBanner from './TestBanner.vue'

const TourBar = defineAsyncComponent(() => import('./tour/TourBar.vue'))

const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const connection = useConnectionStore()
const layout = useLayoutStore()
const session = useSessionStore()
const system = useSystemStore()
const tour = useTourStore()
const isStale = computed(() => ['lost', 'stopped', 'denied'].includes(connection.state))
const isInspecting = computed(() => route.query['inspect'] !== undefined)

provide(clusterGenerationKey, () => session.generation)
watchEffect(() => (programCommand.value = system.info?.runtime.command))
watchEffect((onCleanup) => {
  clusterArguments.value = session.view ? shellJoin(clusterArgumentsOf(session.view)) : ''
  onCleanup(() => (clusterArguments.value = ''))
})
// The screens of a test begin with its cluster. Their address cannot name a screen, because TAP output escapes `#`.
watchEffect(() => {
  if (session.isOfTest && route.redirectedFrom?.path === '/') void router.replace('/overview')
})

const isSearchOpen = ref(false)
const isHelpOpen = ref(false)
const isCreatingCluster = ref(false)
provideShellCommands({
  openSearch: () => (isSearchOpen.value = true),
  openNewCluster: () => (isCreatingCluster.value = true),
  openHelp: () => (isHelpOpen.value = true),
})
useKeyboard()
window.sandboxWindow?.onCommand((id) => void runCommand(id))

useClusterCommands()
followCluster()
leaveMissingScreens()
reportFailedActions()
useLastAddresses()
notifyOfFailures()

const title = useTitle()
watch(
  () => `${t(`screen.${screenOf(route.path)?.name ?? 'learn'}`)} · DingoDB Store Sandbox`,
  // Set the title after the paint, because the operating system is slow to redraw it.
  (newTitle) => afterPaint(() => (title.value = newTitle)),
  { immediate: true },
)
</script>

<template>
  <div class="app stack full-height" :class="{ touring: tour.statement }">
    <!-- It comes first, so that the pause bar and the screens can replace its commands. -->
    <StepAnnouncer />
    <SideBar />
    <div class="panel column relative clipped shrinkable">
      <HostLostBanner />
      <TestBanner v-if="session.view?.test?.isWaiting && !isStale" />
      <SourceBanner />
      <EngineEditBanner v-if="session.view?.engineEdit" :key="session.view.engineEdit.paths.join()" />
      <main class="relative clipped" :class="{ stale: isStale, inspecting: isInspecting }" tabindex="-1">
        <ScreenView />
        <FailureBoundary v-if="isInspecting"><InspectorPane /></FailureBoundary>
      </main>
      <FailureBoundary><PauseBar /></FailureBoundary>
      <!-- It stays after the tour, to delete the tour's table. -->
      <FailureBoundary v-if="tour.statement || tour.codeStatement || tour.moveCount > 0"><TourBar /></FailureBoundary>
      <LabBar v-if="session.remote?.lab && screenOf(route.path)?.needsCluster" />
      <FailureBoundary v-if="layout.isPanelOpen"><BottomPanel /></FailureBoundary>
    </div>
    <NoticeCard />
    <EntityHoverCard />
    <SearchDialog v-model:open="isSearchOpen" />
    <NewClusterDialog v-model:open="isCreatingCluster" />
    <LinkDialog />
    <RemoveStoreDialog />
    <OpenFile />
    <SaveClusterDialog />
    <HelpSheet v-model:open="isHelpOpen" />
    <DiscardDialog />
  </div>
</template>

<style scoped>
.app {
  grid-template-columns: auto minmax(0, 1fr);
  grid-template-rows: minmax(0, 1fr);
}

/* The system draws the window's buttons at its very edge. Where they are on the right, the panel has no frame under them. */
.panel {
  --frame: max(0px, var(--space-2) - var(--window-buttons));
  --corner: max(0px, var(--radius-panel) - var(--window-buttons));

  grid-column: 2;
  margin: var(--frame) var(--frame) var(--frame) 0;
  border-radius: var(--corner);
  background: var(--color-surface);
  box-shadow: var(--shadow-panel);
}

/* A banner takes the place of the title row beside the window's buttons. */
.app .panel > .banner {
  align-items: center;
  min-height: min(52px, var(--window-buttons));
  padding-right: calc(var(--space-4) + var(--window-buttons));
}

.touring {
  --tour-height: 88px;
}

/* A notice must not cover the buttons of the bars. */
.touring > .notices {
  bottom: calc(20px + var(--tour-height));
}

.panel:has(> .pause-bar) ~ .notices {
  bottom: calc(76px + var(--tour-height, 0px));
}

/* Nor the buttons of a form in the right column, which is up to 480 px wide. */
.panel:has(aside form) ~ .notices {
  @media (min-width: 920px) {
    right: 500px;
    width: min(560px, calc(100vw - 516px));
  }

  @media (max-width: 919px) {
    top: var(--space-2);
    bottom: auto;
  }
}

/* The sidebar of a remote cluster is dark. */
.remote + .panel {
  margin-left: var(--frame);
}

/* On a phone, the sidebar is a menu. */
@media (max-width: 599px), (max-height: 479px) {
  .side-bar + .panel {
    margin: 0;
    border-radius: 0;
  }

  /* Banners leave room for its button. */
  .panel > :first-child:not(main) {
    padding-left: 56px;
  }
}

/* Let absolutely positioned elements scroll here and not with the window. */
main {
  flex: 1;
  min-height: 0;
}

.stale {
  filter: grayscale(1);
}

/* Only a click on a blank spot puts the focus here. */
main:focus-visible {
  outline: none;
}
</style>
