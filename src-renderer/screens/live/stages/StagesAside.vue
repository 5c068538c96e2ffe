<script setup lang="ts">
import { ChevronLeft } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import BreakpointList from '#renderer/parts/debugger/breakpoints/BreakpointList.vue'
import { useDebuggerRoute, type SideName } from '#renderer/parts/debugger/debugger-route'
import RequestList from '#renderer/parts/debugger/RequestList.vue'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { mayDiscardVisible } from '#renderer/ui/fields/unsaved-input'

/** The right column of the Live screen: the explanation in its slot, or the list of breakpoints or of earlier requests. */
defineProps<{ hasLinks: boolean }>()

const { t } = useI18n()
const live = useLiveStore()
const tracing = useTracingStore()
const { side, changeQuery, showTrace } = useDebuggerRoute()
const traceId = computed(() => live.shown?.request?.summary.traceId)
const breakpoints = computed(() => tracing.state?.breakpoints ?? [])

async function openSidePanel(panel: SideName | undefined): Promise<void> {
  if (await mayDiscardVisible()) await changeQuery({ side: panel }, 'replace')
}
</script>

<template>
  <div class="side column" :class="{ 'full-height': side }">
    <button v-if="side" class="link inline-row rigid" type="button" @click="openSidePanel(undefined)">
      <ChevronLeft :size="15" aria-hidden="true" />{{ t('live.explanation') }}
    </button>
    <RequestList v-if="side === 'requests'" :traces="tracing.state?.traces ?? []" :trace-id @choose="showTrace" />
    <BreakpointList v-else-if="side === 'breakpoints'" :breakpoints />
    <slot v-else />
    <footer v-if="hasLinks" class="row wrap rigid spread">
      <button class="link" type="button" :aria-current="side === 'breakpoints'" @click="openSidePanel('breakpoints')">
        {{
          t(
            breakpoints.length === 0 ? 'tracing.side.noBreakpoints' : 'tracing.side.breakpoints',
            { count: breakpoints.length },
            breakpoints.length,
          )
        }}
      </button>
      <button class="link" type="button" :aria-current="side === 'requests'" @click="openSidePanel('requests')">
        {{ t('tracing.side.requests') }}
      </button>
    </footer>
  </div>
</template>

<style scoped>
.side {
  gap: 10px;
  min-height: 100%;
}

.link {
  color: var(--color-accent);
  font-weight: 550;
  line-height: 28px;
}

.link[aria-current='true'] {
  color: var(--color-text);
}

.side > .link {
  align-self: start;
}

footer {
  gap: 0 10px;
  margin-top: auto;
}
</style>
