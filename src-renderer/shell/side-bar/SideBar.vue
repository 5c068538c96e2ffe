<script setup lang="ts">
// The sidebar: the cluster menu, the search, links to the screens, and the cluster's status.

import { CircleHelp, Menu, Search, X } from '@lucide/vue'
import { useEventListener } from '@vueuse/core'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink, useRoute } from 'vue-router'
import { roleOfStore, storeRoles } from '#database/model/store'
import FailureBoundary from '#renderer/parts/frame/FailureBoundary.vue'
import { findCommand } from '#renderer/services/commands/command-registry'
import { formatBinding } from '#renderer/services/commands/key-binding'
import { keyBindingsOf } from '#renderer/services/commands/keyboard'
import { onMac } from '#renderer/services/commands/platform'
import { runCommand } from '#renderer/services/commands/run-command'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import IconButton from '#renderer/ui/IconButton.vue'
import { moveFocusInList } from '#renderer/ui/move-focus'
import { createEscapeHandler } from '#renderer/ui/overlays/escape'
import { lastAddressOf } from '../last-addresses'
import { useLayoutStore } from '../layout-store'
import { useProblems } from '../panel/use-problems'
import { isScreenAvailable, screenOf, screens } from '../screens'
import { useWithoutEnded } from '../without-ended'
import ClusterMenu from './ClusterMenu.vue'
import SettingsMenu from './SettingsMenu.vue'

const COUNT_TEXTS = {
  store: 'overview.storeCount',
  index: 'overview.indexNodeCount',
  document: 'overview.documentNodeCount',
} as const

const { t } = useI18n()
const route = useRoute()
const session = useSessionStore()
const overview = useOverviewStore()
const withoutEnded = useWithoutEnded()
const layout = useLayoutStore()
const { currentProblemCount, needsAttention } = useProblems()

/** Whether the sidebar is open. On a phone, it is a menu, which closes when something is chosen. */
const isOpen = ref(false)
const close = () => (isOpen.value = false)
const closeOnEscape = createEscapeHandler(() => isOpen.value, close)
watch(() => route.fullPath, close)
useEventListener(document, 'click', ({ target }) => (target as Element).closest('[aria-haspopup]') ?? close())

const here = computed(() => screenOf(route.path)?.name)
const shown = computed(() => screens.filter((screen) => screen.icon && isScreenAvailable(screen, session.view)))
const focusable = computed(() => (shown.value.find(({ name }) => name === here.value) ?? shown.value[0])?.name)
const searchShortcut = computed(() => {
  const command = findCommand('go.search')
  const [keys] = command === undefined ? [] : keyBindingsOf(command)
  return keys === undefined ? '' : formatBinding(keys, onMac)
})
const remoteStatusText = computed(() => {
  if (session.isDisconnected) return t('remote.reconnecting')
  const { stores, folders } = overview.overview ?? {}
  if (stores === undefined) return ''
  if (folders !== undefined) return t('openFolders.count', folders.length)
  for (const role of storeRoles) {
    const nodes = stores.filter((store) => roleOfStore(store) === role)
    const answering = nodes.filter(({ answers }) => answers).length
    if (answering === nodes.length) continue
    const all = t(COUNT_TEXTS[role], { count: nodes.length }, nodes.length)
    return t(
      session.capabilities.recorded ? 'sideBar.storesAnswered' : 'sideBar.storesAnswer',
      { answering, all },
      nodes.length === 1 ? 1 : answering,
    )
  }
  if (currentProblemCount.value > 0) return t('sideBar.problems', currentProblemCount.value)
  return t(session.capabilities.recorded ? 'sideBar.allAnswered' : 'sideBar.allAnswer')
})
const statusText = computed(() => {
  if (session.remote !== undefined) return remoteStatusText.value
  if (session.view?.phase !== 'running') return session.view === undefined ? '' : t(`sideBar.${session.view.phase}`)
  const stores = session.view.nodes.filter(({ role }) => role === 'store')
  const running = stores.filter((node) => node.state === 'running').length
  if (running < stores.length) return t('sideBar.storesRunning', { running, all: stores.length }, stores.length)
  return currentProblemCount.value > 0 ? t('sideBar.problems', currentProblemCount.value) : t('sideBar.allRunning')
})
</script>

<template>
  <div class="side-bar column" :class="{ remote: session.remote, open: isOpen }" @keydown.esc="closeOnEscape">
    <IconButton
      class="opener"
      :label="t('sideBar.screens')"
      :icon="isOpen ? X : Menu"
      :size="20"
      :aria-expanded="isOpen"
      @click.stop="isOpen = !isOpen"
    />
    <FailureBoundary :key="session.generation"><ClusterMenu /></FailureBoundary>
    <button type="button" class="search row quiet rigid" :title="t('search.title')" @click="runCommand('go.search')">
      <Search :size="14" aria-hidden="true" />
      <span class="text">{{ t('search.title') }}</span>
      <kbd class="text at-end" aria-hidden="true">{{ searchShortcut }}</kbd>
    </button>
    <nav class="stack gap-half" :aria-label="t('sideBar.screens')" @keydown="moveFocusInList">
      <template v-for="({ name, icon, isTool }, at) in shown" :key="name">
        <h2 v-if="isTool && !shown[at - 1]?.isTool" class="text quiet">{{ t('sideBar.tools') }}</h2>
        <RouterLink
          class="row quiet"
          :to="withoutEnded(lastAddressOf(name))"
          :class="{ here: name === here }"
          :aria-current="name === here ? 'page' : undefined"
          :aria-label="t(`screen.${name}`)"
          :title="t(`screen.${name}`)"
          :tabindex="name === focusable ? 0 : -1"
        >
          <component :is="icon" :size="16" aria-hidden="true" />
          <span class="text">{{ t(`screen.${name}`) }}</span>
        </RouterLink>
      </template>
    </nav>
    <footer class="row gap-1">
      <button
        type="button"
        class="state text grow quiet small"
        :class="{ alarm: needsAttention }"
        :title="t('sideBar.showPanel')"
        @click="layout.togglePanel(currentProblemCount > 0 ? 'problems' : 'events')"
      >
        {{ statusText }}
      </button>
      <IconButton :label="t('command.help')" :icon="CircleHelp" :size="16" @click="runCommand('help.keys')" />
      <SettingsMenu />
    </footer>
  </div>
</template>

<style scoped>
.side-bar {
  width: 208px;
  padding: calc(14px + var(--window-top)) 10px 12px 12px;
}

/* A remote cluster must never be mistaken for one of this program. */
.remote {
  --color-bar: #23262e;
  --color-surface: #363a45;
  --color-hover: #363a45;
  --color-chosen: #3a3e4a;
  --color-text: #f2f3f5;
  --color-text-muted: #a9adb8;
  --color-accent: #9cc0ff;
  --color-alarm: #ff9d95;

  background: var(--color-bar);
  color: var(--color-text);
}

:root[data-theme='dark'] .remote {
  --color-bar: #343844;
  --color-surface: #4a4f5e;
  --color-hover: #434856;
  --color-chosen: #4a4f5e;
  --color-text-muted: #b6bac5;
}

.opener {
  display: none;
}

.search,
a {
  gap: 10px;
  height: 32px;
  padding: 0 9px;
  border: 0;
  border-radius: 8px;
  font: inherit;
}

.search {
  margin: var(--space-2) 0 var(--space-3);
  background: color-mix(in srgb, var(--color-surface) 65%, transparent);
}

.search:hover {
  background: var(--color-surface);
}

kbd {
  font: 500 11px/16px var(--font-ui);
}

h2 {
  padding: 16px 9px 3px;
  font-size: max(11.5px, var(--text-least));
  font-weight: 500;
}

a {
  font-weight: 500;
}

a:hover {
  color: var(--color-text);
}

.here {
  background: var(--color-chosen);
  box-shadow: 0 1px 2px rgb(20 22 28 / 8%);
  color: var(--color-text);
  font-weight: 600;
}

.here svg {
  color: var(--color-accent);
}

footer {
  margin-top: auto;
}

.state {
  min-height: 28px;
  padding: 0 9px;
  border-radius: 8px;
  line-height: 16px;
  text-align: start;
}

.state:hover {
  color: var(--color-text);
}

@media (max-width: 599px), (max-height: 479px) {
  .side-bar {
    position: fixed;
    inset: 0;
    z-index: 15;
    width: auto;
    padding: 6px 12px 12px calc(8px + env(titlebar-area-x, 0px));
    background: var(--color-bar);
    overflow: auto;
    visibility: hidden;
  }

  .open {
    visibility: visible;
  }

  /* Above the title row, which leaves room for it. */
  .opener {
    position: sticky;
    top: 0;
    display: flex;
    width: 40px;
    height: 40px;
    border-radius: var(--radius-large);
    background: var(--color-bar);
    visibility: visible;
  }

  nav {
    grid-template-columns: repeat(auto-fill, minmax(160px, 1fr));
  }

  h2 {
    grid-column: 1 / -1;
  }
}

@media (min-width: 600px) and (max-width: 1099px) and (min-height: 480px) {
  .side-bar {
    /* On macOS, the window's buttons are here. */
    width: max(56px, env(titlebar-area-x, 0px));
    padding-right: 6px;
    padding-left: 10px;
    overflow: hidden auto;
    scrollbar-width: none;
  }

  .text {
    display: none;
  }

  .search,
  a {
    justify-content: center;
    padding: 0;
  }

  footer {
    flex-direction: column;
  }
}
</style>
