<script setup lang="ts">
import { PanelRight } from '@lucide/vue'
import { useMediaQuery } from '@vueuse/core'
import { mayDiscardVisible } from '#renderer/ui/fields/unsaved-input'
import IconButton from '#renderer/ui/IconButton.vue'
import { createEscapeHandler } from '#renderer/ui/overlays/escape'
import FailureBoundary from './FailureBoundary.vue'
import { NARROW_WINDOW_QUERY } from './narrow'
import RemoteMark from './RemoteMark.vue'

/** The frame of every screen: a title row, the content, and a right column that becomes a drawer in small windows. */
const { asideWidth = 300, flush = false } = defineProps<{
  title: string
  /** The accessible name of the right column. It is required with the `aside` slot. */
  asideLabel?: string | undefined
  /** The width of the right column, in px. */
  asideWidth?: 300 | 344 | 420 | 480
  /** Whether to omit the padding, for content that scrolls by itself. */
  flush?: boolean
}>()
/** Whether the right column of a small window is open. */
const isDrawerOpen = defineModel<boolean>('drawer', { default: false })

const isNarrow = useMediaQuery(NARROW_WINDOW_QUERY)
const closeDrawerOnEscape = createEscapeHandler(
  () => isDrawerOpen.value,
  () => void toggleDrawer(),
)
/** Opens or closes the drawer. Closing removes its content, so it asks about unsaved input first. */
async function toggleDrawer(): Promise<void> {
  if (!isDrawerOpen.value || (await mayDiscardVisible())) isDrawerOpen.value = !isDrawerOpen.value
}
</script>

<template>
  <section class="column shrinkable full-height" :aria-label="title" @keydown.esc="closeDrawerOnEscape">
    <header class="title-row row rigid">
      <h1 class="nowrap">{{ title }}</h1>
      <!-- Replaced on screens that do not show the open cluster. -->
      <FailureBoundary>
        <slot name="cluster"><RemoteMark /></slot>
        <slot name="about" />
      </FailureBoundary>
      <span class="space" />
      <FailureBoundary><slot name="commands" /></FailureBoundary>
      <IconButton
        v-if="$slots['aside'] && isNarrow"
        class="opener"
        :label="asideLabel ?? ''"
        :icon="PanelRight"
        :size="16"
        :aria-expanded="isDrawerOpen"
        @click="toggleDrawer"
      />
    </header>
    <div class="body flex relative grow-down">
      <div class="content grow scroll relative" :class="{ flush }">
        <FailureBoundary><slot /></FailureBoundary>
      </div>
      <aside
        v-if="$slots['aside'] && (!isNarrow || isDrawerOpen)"
        class="rigid scroll relative"
        :style="{ '--aside': `${asideWidth}px` }"
        :aria-label="asideLabel"
      >
        <FailureBoundary><slot name="aside" /></FailureBoundary>
      </aside>
    </div>
  </section>
</template>

<style scoped>
/* The window has no title bar of its own: this row moves it, and leaves room for its buttons. */
.title-row {
  flex-wrap: wrap;
  gap: 6px 10px;
  /* The buttons keep their size when the user zooms out. */
  min-height: max(52px, env(titlebar-area-height, 0px));
  padding: 6px calc(16px + var(--window-buttons)) 6px 24px;
}

h1 {
  font-size: var(--text-large);
  letter-spacing: -0.005em;
}

.space {
  flex: 1;
}

.content {
  padding: var(--space-1) var(--space-6) var(--space-6);
}

.content.flush {
  padding: 0;
}

aside {
  width: var(--aside);
  padding: 6px 24px 20px 0;
}

/* Otherwise the scrollbar touches the text of the right column. */
@media (min-width: 920px), (orientation: landscape) {
  .content:not(:last-child)::-webkit-scrollbar {
    width: 24px;
  }

  .content:not(:last-child)::-webkit-scrollbar-thumb:vertical {
    border-right-width: 15px;
    border-radius: 6px 18px 18px 6px / 6px;
  }
}

@media (min-width: 1800px) {
  aside {
    width: max(var(--aside), 360px);
  }
}

/* The inspector takes the place of the right column, so that it covers no button of the content. */
@media (min-width: 920px) {
  .inspecting aside {
    min-width: var(--inspector);
  }

  .inspecting .content:last-child {
    margin-right: var(--inspector);
  }
}

/* Where it would leave too little room beside it, it is below the content. */
@media (max-width: 919px) and (orientation: portrait) {
  .body {
    flex-direction: column;
  }

  aside {
    width: auto;
    height: 42%;
    padding: 12px 24px 20px;
    border-top: 1px solid var(--color-line);
  }

  .opener {
    rotate: 90deg;
  }
}

/* On a phone, in one line, after the button of the menu. */
@media (max-width: 599px), (max-height: 479px) {
  .title-row {
    flex-wrap: nowrap;
    margin: 0 var(--window-buttons) 0 calc(56px + env(titlebar-area-x, 0px));
    padding: 6px 0;
    overflow: auto hidden;
    scrollbar-width: none;
  }

  .title-row :deep(> :not(.space)) {
    flex: none;
  }

  .opener {
    position: sticky;
    right: 0;
    background: var(--color-surface);
  }

  .content:not(.flush) {
    padding: 4px 12px 24px;
  }

  aside {
    padding: 12px 12px 16px;
  }
}
</style>
