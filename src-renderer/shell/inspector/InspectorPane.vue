<script setup lang="ts">
import { ExternalLink, RefreshCw, X } from '@lucide/vue'
import { useEventListener } from '@vueuse/core'
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import EventList from '#renderer/parts/events/EventList.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import CancelChange from '#renderer/parts/regions/CancelChange.vue'
import RegionProblems from '#renderer/parts/regions/RegionProblems.vue'
import { findCommand } from '#renderer/services/commands/command-registry'
import { runCommand } from '#renderer/services/commands/run-command'
import { entityAddress, parseEntityParam } from '#renderer/services/entity'
import { entityLabel } from '#renderer/services/messages/entity-label'
import { rawJson } from '#renderer/services/raw-json'
import { useEndedStore } from '#renderer/services/stores/ended-store'
import { nodeActions } from '#renderer/services/stores/node-control-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import IconButton from '#renderer/ui/IconButton.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import HexView from '#renderer/ui/values/HexView.vue'
import JsonView from '#renderer/ui/values/JsonView.vue'
import type { EventFilter } from '#tools/inspection/timeline/filter-events'
import { useInspected } from './inspected'
import InspectorFields from './InspectorFields.vue'
import JobTasks from './JobTasks.vue'
import { nodeCommandId, provideNodeCommands } from './node-commands'
import { useInspectorFields } from './use-inspector-fields'

/** Shows the details of the entity that the URL's `inspect` parameter names. Escape closes it. */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const overview = useOverviewStore()
const session = useSessionStore()

const entity = computed(() => {
  const param = route.query['inspect']
  return typeof param === 'string' ? parseEntityParam(param) : undefined
})
const { inspected, error, isLoading, load } = useInspected(() => entity.value)
const fieldsOf = useInspectorFields()
provideNodeCommands(() => entity.value)

/** A selector for the elements that handle Escape themselves. */
const HANDLES_ESCAPE =
  '[role=dialog],[role=alertdialog],[role=menu],input:not([type=radio],[type=checkbox]),textarea,select,[contenteditable]'

function close(): void {
  void router.replace({ path: route.path, query: { ...route.query, inspect: undefined } })
}
// Close when the entity ends, because its last details would look current.
const ended = useEndedStore()
watch([() => ended.hasEnded(entity.value), () => route.query['inspect']], ([hasEnded, param], [, earlierParam]) => {
  if (hasEnded && param === earlierParam) close()
})

useEventListener(window, 'keydown', (event) => {
  if (event.key !== 'Escape' || event.defaultPrevented) return
  if (event.target instanceof Element && event.target.closest(HANDLES_ESCAPE)) return
  event.preventDefault()
  close()
})

const details = computed(() => inspected())
const fields = computed(() => (details.value === undefined ? [] : fieldsOf(details.value)))
const isNode = computed(() => entity.value?.kind === 'store' || entity.value?.kind === 'coordinator')

const bytesSection = computed(() => {
  switch (details.value?.kind) {
    case 'key':
      return { title: t('inspector.keyBytes'), bytes: details.value.key.bytes, parts: details.value.key.parts }
    case 'entry':
      return { title: t('inspector.entryBytes'), bytes: details.value.entry.data, parts: [] }
    default:
      return undefined
  }
})
const decodedJson = computed(() => {
  if (details.value?.kind === 'entry') return details.value.entry.json
  return details.value?.kind === 'table' ? details.value.detail.json : undefined
})
const rawDetails = computed(() => (details.value === undefined ? undefined : rawJson(details.value)))

/** The filter for the events of a node or table. A region shows its events on its own screen. */
const eventFilter = computed((): EventFilter | undefined => {
  if (entity.value?.kind === 'store') return { nodeId: entity.value.storeId }
  if (entity.value?.kind === 'coordinator') return { nodeId: entity.value.nodeId }
  return entity.value?.kind === 'table' ? { tableId: entity.value.tableId } : undefined
})

const actions = computed(() =>
  isNode.value
    ? nodeActions.flatMap((action) => {
        const command = findCommand(nodeCommandId(action))
        if (command === undefined) return []
        return [
          {
            id: command.id,
            label: command.title(),
            danger: action === 'kill',
            disabledReason: command.unavailable?.(),
            run: () => void runCommand(command.id),
          },
        ]
      })
    : [],
)
</script>

<template>
  <aside class="inspector stack" :aria-label="t('inspector.title')">
    <header class="row gap-2">
      <template v-if="entity">
        <span class="quiet">{{ t(`inspector.kind.${entity.kind}`) }}</span>
        <strong class="mono one-line bold">{{ entityLabel(entity, overview.overview) }}</strong>
        <span class="tools inline-row at-end">
          <DropdownMenu v-if="actions.length > 0" :label="t('inspector.actions')" :items="actions" />
          <IconButton
            v-if="!isNode && session.capabilities.live"
            :label="t('inspector.refresh')"
            :icon="RefreshCw"
            @click="load()"
          />
          <a
            class="icon-button"
            :href="router.resolve(entityAddress(entity)).href"
            :aria-label="t('inspector.goTo')"
            :title="t('inspector.goTo')"
            @click.prevent="router.push(entityAddress(entity))"
          >
            <ExternalLink :size="14" aria-hidden="true" />
          </a>
        </span>
      </template>
      <strong v-else class="one-line bold">{{ t('inspector.title') }}</strong>
      <IconButton class="close" :label="t('inspector.close')" :icon="X" @click="close" />
    </header>
    <div class="body stack gap-3 scroll">
      <p v-if="!entity" class="hint quiet">{{ t('inspector.hint') }}</p>
      <template v-else>
        <ErrorCard v-if="error" :error />
        <LoadingNote v-else-if="isLoading && fields.length === 0" :text="t('inspector.loading')" />
        <p v-else-if="fields.length === 0" class="hint quiet">{{ t('inspector.nothingKnown') }}</p>
        <RegionProblems v-if="details?.kind === 'region'" :detail="details.detail" />
        <InspectorFields :fields />
        <CancelChange
          v-if="details?.kind === 'job' && !details.job.isFinished && session.capabilities.live"
          :key="details.job.jobId"
          :job-id="details.job.jobId"
        />
        <JobTasks v-if="details?.kind === 'job'" :job="details.job" />
        <section v-if="bytesSection">
          <h3 class="small bold quiet py-1">{{ bytesSection.title }}</h3>
          <HexView :bytes="bytesSection.bytes" :parts="bytesSection.parts" :label="bytesSection.title" />
        </section>
        <details v-if="decodedJson">
          <summary class="small bold quiet py-1">{{ t('inspector.decoded') }}</summary>
          <JsonView :json="decodedJson" :label="t('inspector.decoded')" />
        </details>
        <details v-if="rawDetails">
          <summary class="small bold quiet py-1">{{ t('inspector.raw') }}</summary>
          <JsonView :json="rawDetails" :label="t('inspector.raw')" :depth="1" />
        </details>
        <section v-if="eventFilter">
          <h3 class="small bold quiet py-1">{{ t('history.list.title') }}</h3>
          <EventList v-bind="eventFilter" />
        </section>
      </template>
    </div>
  </aside>
</template>

<style scoped>
.inspector {
  position: absolute;
  /* The title row of the screen stays in reach. */
  inset: 52px 0 0 auto;
  z-index: 10;
  grid-template-rows: 52px minmax(0, 1fr);
  width: min(var(--inspector), 100%);
  background: var(--color-surface);
  box-shadow: var(--shadow-raised);
}

header {
  padding: 0 12px 0 var(--space-4);
}

.tools :deep(.menu-button) {
  height: 24px;
  border-color: transparent;
  background: none;
  color: var(--color-text-muted);
  font-size: var(--text-small);
}

header > strong + .close {
  margin-left: auto;
}

.body {
  align-content: start;
  padding: 0 var(--space-4) var(--space-4);
}

section,
details {
  min-width: 0;
  padding-top: var(--space-2);
  border-top: 1px solid var(--color-line);
}

section {
  overflow-x: auto;
}
</style>
