<script setup lang="ts">
import { computed, ref } from 'vue'
import type { Entity } from '#renderer/services/entity'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { describeError } from '#renderer/services/messages/describe-error'
import { useEventMessages } from '#renderer/services/messages/event-messages'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatDateTime, formatDay } from '#renderer/ui/format'
import { COORDINATOR_GROUP_ID, toneOf, type TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import EntityChip from '../frame/EntityChip.vue'
import { eventIcon } from './event-icon'
import { useEvents } from './use-events'

/** Lists the events of the cluster, or of one region, table or node, newest first. The slot replaces the links of an event. */
const props = defineProps<{
  regionId?: number | undefined
  tableId?: number | undefined
  nodeId?: number | undefined
  /** Whether to list only flushes and compactions. */
  onlyEngineJobs?: boolean | undefined
  /** The wall time before which events are hidden. */
  sinceMs?: number | undefined
  /** The wall time after which events are hidden. */
  untilMs?: number | undefined
  /** Whether to draw a timeline with icons, for a list that has a screen to itself. */
  roomy?: boolean
}>()

const PAGE_SIZE = 50

const { t, locale } = useClusterI18n()
const overview = useOverviewStore()
const describeEvent = useEventMessages()
const { events, error } = useEvents(() => props)
const shownPageCount = ref(1)

const eventsInRange = computed(() =>
  events.value.filter(({ atMs }) => atMs >= (props.sinceMs ?? 0) && atMs <= (props.untilMs ?? Infinity)),
)
const shownEvents = computed(() => eventsInRange.value.slice(0, shownPageCount.value * PAGE_SIZE))
const nextPageSize = computed(() => Math.min(PAGE_SIZE, eventsInRange.value.length - shownEvents.value.length))

const formatEventTime = (atMs: number) =>
  atMs === 0 ? '–' : formatDay(atMs, overview.overview?.takenAtMs ?? atMs, locale.value)

/** Returns the region or node that an event concerns, unless the whole list is about that one. */
function subjectOf({ regionIds, nodeIds }: TimelineEvent): Entity | undefined {
  const regionId = regionIds.find((id) => id !== COORDINATOR_GROUP_ID && id !== props.regionId)
  if (regionId !== undefined && regionIds.length <= 2) return { kind: 'region', regionId }
  const [nodeId, ...otherNodeIds] = nodeIds
  if (nodeId === undefined || nodeId === props.nodeId || otherNodeIds.length > 0) return undefined
  return overview.storesById.has(nodeId) ? { kind: 'store', storeId: nodeId } : coordinatorOf(nodeId)
}

const coordinatorOf = (nodeId: number): Entity | undefined =>
  overview.overview?.coordinators.some((each) => each.nodeId === nodeId) ? { kind: 'coordinator', nodeId } : undefined

const rows = computed(() =>
  shownEvents.value.map((event) => ({
    event,
    sentence: describeEvent(event, props.regionId),
    subject: subjectOf(event),
    job: event.job,
  })),
)
</script>

<template>
  <div class="event-list" :class="{ roomy }">
    <p v-if="error" class="quiet" role="status">
      {{ t('history.list.unread', { why: describeError(t, error).what }) }}
    </p>
    <p v-else-if="rows.length === 0" class="quiet">
      {{
        t(
          onlyEngineJobs
            ? 'storage.costs.noJobs'
            : sinceMs === undefined
              ? 'history.list.none'
              : 'history.list.noneThen',
        )
      }}
    </p>
    <ol :aria-label="t('history.list.title')">
      <li v-for="{ event, sentence, subject, job } in rows" :key="event.id" class="stack" :class="toneOf(event)">
        <time class="numbers quiet" :title="event.atMs === 0 ? undefined : formatDateTime(event.atMs, locale)">{{
          formatEventTime(event.atMs)
        }}</time>
        <i aria-hidden="true"><component :is="eventIcon(event)" v-if="roomy" :size="15" /></i>
        <div class="what">
          <span class="sentence breaks">
            {{ sentence }}
            <small v-if="job && job.state !== 'done'" class="quiet">
              · {{ t(`history.list.${job.state}`) }}
              <template v-if="job.error">· {{ translateText(t, job.error) }}</template>
            </small>
          </span>
          <span class="links row gap-1">
            <slot :event>
              <EntityChip
                v-if="job"
                :entity="{ kind: 'job', jobId: job.id }"
                :label="t('history.list.job', { job: job.id })"
              />
              <EntityChip v-if="subject" :entity="subject" />
            </slot>
          </span>
        </div>
      </li>
    </ol>
    <ActionButton v-if="nextPageSize > 0" quiet @click="shownPageCount += 1">{{
      t('history.list.more', { count: nextPageSize }, nextPageSize)
    }}</ActionButton>
  </div>
</template>

<style scoped>
.event-list {
  container-type: inline-size;
}

p {
  padding: var(--space-2) 0;
}

ol {
  max-width: 1040px;
}

li {
  grid-template-columns: minmax(7ch, max-content) 7px minmax(0, 1fr) max-content;
  column-gap: var(--space-3);
  align-items: start;
  padding: 5px 0;
  line-height: 20px;
}

li + li {
  border-top: 1px solid var(--color-line);
}

i {
  height: 7px;
  margin-top: 7px;
  border-radius: 50%;
  background: var(--color-line-strong);
}

.what {
  display: contents;
}

.links {
  justify-content: end;
}

.user i {
  background: var(--color-done-by-person);
}

.alarm i {
  background: var(--color-alarm);
}

.roomy li {
  grid-template-columns: minmax(7ch, max-content) 30px minmax(0, 1fr);
  position: relative;
  padding: 10px 0;
  border: 0;
}

.roomy time,
.roomy .what {
  padding-top: 5px;
}

.roomy .what {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1) var(--space-3);
}

.roomy i {
  display: grid;
  place-items: center;
  height: 30px;
  margin: 0;
  background: var(--color-hover);
  color: var(--color-text-muted);
}

.roomy .user i {
  background: var(--color-done-by-person-surface);
  color: var(--color-done-by-person);
}

.roomy .alarm i {
  background: var(--color-alarm-surface);
  color: var(--color-alarm);
}

/* The line to the next icon. */
.roomy li:not(:last-child) i::after {
  content: '';
  position: absolute;
  top: 42px;
  bottom: -8px;
  border-left: 2px solid var(--color-line);
}

/* The sentence gets the whole width, below its time. */
@container (max-width: 440px) {
  .event-list:not(.roomy) li {
    align-items: center;
  }

  .event-list i {
    margin-top: 0;
  }

  .event-list .sentence {
    grid-area: 2 / 1 / auto / -1;
  }

  .links {
    grid-column: 4;
  }
}
</style>
