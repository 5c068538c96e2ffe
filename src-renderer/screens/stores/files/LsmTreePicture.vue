<script setup lang="ts">
import { ArrowDown, Merge } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import ActionButton from '#renderer/ui/ActionButton.vue'
import type { ColumnFamilyView, EngineView } from '#tools/inspection/engines/engine'
import FileBlocks from './FileBlocks.vue'
import { keyAxis, type TableStart } from './key-axis'
import type { SearchStep } from './search-path'
import SearchLine from './SearchLine.vue'
import { FLUSH_TOP, layOutTree, MEMORY_HEIGHT, MEMORY_TOP } from './tree-layout'
import { useStatFormatters } from './use-stat-formatters'
import { whyNoFiles } from './why-no-files'

/** Draws the LSM tree of a column family: the WAL, the memtable, and each level's files over one key axis. */
const { view, family, tables, storedKey, work, isOld, isDown, canWrite } = defineProps<{
  view: EngineView
  family: ColumnFamilyView
  /** The tables named below the key axis. The list is empty if the keys do not belong to tables. */
  tables: readonly TableStart[]
  /** The key being searched for, in its stored encoding. */
  storedKey: Uint8Array | undefined
  keyText: string
  steps: readonly SearchStep[]
  /** The name of the open file. */
  chosen: string | undefined
  work: 'flush' | 'compact' | undefined
  /** Whether the node does not respond, so that `view` is its last known state. */
  isOld: boolean
  /** Whether the node is down, in which case its memtable is drawn empty. */
  isDown: boolean
  canWrite: boolean
  /** Whether a lesson asks where rows go, so that the empty levels must not say it. */
  isGuessing?: boolean
}>()
const emit = defineEmits<{ choose: [file: string]; flush: []; compact: [] }>()

const { t } = useI18n()
const router = useRouter()
const { bytes, count } = useStatFormatters()

/** The height reserved for the table names. */
const FOOT_PX = 48
const MAX_LOG_BLOCKS = 160

const axis = computed(() => keyAxis(family.files, tables))
const layout = computed(() => layOutTree(family.files, axis.value))
const noFilesReason = computed(() => whyNoFiles(view))
const unflushed = computed(() => family.memtable.activeEntries ?? 0)
/** The `flush` of a user's engine promises only that writes are durable, not a file. */
const canFlush = computed(() => canWrite && view.userEngine === undefined)
const offersFirstFile = computed(() => canFlush.value && !isOld && family.files.length === 0)
const flushText = computed(() => t(work === 'flush' ? 'storage.flushing' : 'storage.flush'))
const memtableSummary = computed(() => {
  const { activeBytes, capacityBytes } = family.memtable
  if (isDown) return { size: bytes(0), rows: 0 }
  if (noFilesReason.value !== undefined) return { size: bytes(family.storedBytes), rows: family.estimatedEntries }
  return {
    size:
      capacityBytes === undefined
        ? bytes(activeBytes)
        : t('storage.sizeOf', { size: bytes(activeBytes), capacity: bytes(capacityBytes) }),
    rows: family.memtable.activeEntries,
  }
})
const keyAt = computed(() => storedKey && axis.value.position(storedKey))
/** Whether to draw the key axis, which needs a file or a searched key to place on it. */
const hasAxis = computed(() => tables.length > 0 && (family.files.length > 0 || keyAt.value !== undefined))
const heightPx = computed(
  () =>
    (noFilesReason.value ? FLUSH_TOP + FOOT_PX * (view.userEngine ? 2 : 1) : layout.value.height) +
    (hasAxis.value || keyAt.value !== undefined ? FOOT_PX : 0),
)
const tableLabels = computed(() =>
  tables.map(({ name, start }, index) => {
    const left = index === 0 ? 0 : axis.value.position(start)
    const nextTable = tables[index + 1]
    const right = nextTable === undefined ? 1 : axis.value.position(nextTable.start)
    const hasKey = keyAt.value !== undefined && left <= keyAt.value && keyAt.value < right
    return { name, hasKey, style: { left: toPercent(left), width: `calc(${toPercent(right - left)} - 4px)` } }
  }),
)
const toPercent = (value: number) => `${(value * 100).toFixed(3)}%`
</script>

<template>
  <div class="tree stack canvas" :class="{ old: isOld }" role="group" :aria-label="t('stores.tab.files')" tabindex="0">
    <div class="stage relative" :style="{ minHeight: `${heightPx}px` }">
      <template v-if="view.writeAheadLog && (!view.userEngine || view.writeAheadLog.files.length > 0)">
        <div class="label" :style="{ top: '22px' }">
          <strong>{{ t('storage.log') }}</strong>
          <span>{{ t('storage.onDisk', { size: bytes(view.writeAheadLog.bytes) }) }}</span>
        </div>
        <div v-if="unflushed > 0" class="track log row gap-3">
          <span class="records flex clipped shrinkable full-height gap-half" aria-hidden="true">
            <i v-for="index in Math.min(unflushed, MAX_LOG_BLOCKS)" :key="index" class="rigid" />
          </span>
          <span v-if="!isDown" class="rigid small quiet">{{
            t('storage.inLog', { count: count(unflushed) }, unflushed)
          }}</span>
        </div>
      </template>

      <div class="label" :style="{ top: `${MEMORY_TOP + 11}px` }">
        <strong>{{ noFilesReason && noFilesReason !== 'memory' ? view.engine : t('storage.memory') }}</strong>
        <span>{{ memtableSummary.size }}</span>
      </div>
      <div class="track memory clipped raised" :style="{ top: `${MEMORY_TOP}px`, height: `${MEMORY_HEIGHT}px` }">
        <p class="row wrap small overlay" :class="keyAt === undefined ? undefined : keyAt < 0.5 ? 'end' : 'start'">
          <strong>{{ t(noFilesReason ? 'storage.allRows' : 'storage.newestRows') }}</strong>
          <span v-if="memtableSummary.rows !== undefined" class="quiet">{{
            isDown
              ? t('storage.noRowsDown')
              : memtableSummary.rows === 0
                ? t('storage.noRows')
                : t('storage.sorted', { count: count(memtableSummary.rows) }, memtableSummary.rows)
          }}</span>
        </p>
      </div>

      <p v-if="noFilesReason" class="track hint quiet" :style="{ top: `${FLUSH_TOP + 6}px` }">
        {{ view.userEngine?.filesError ?? t(`storage.reason.${noFilesReason}`) }}
      </p>
      <template v-else>
        <template v-for="{ kind, top, height } in layout.empty" :key="kind">
          <div class="label" :style="{ top: `${top + height / 2 - 20}px` }">
            <strong>{{ kind === 'first' ? t('storage.level', { level: 0 }) : t('storage.deeperLevels') }}</strong>
            <span>{{ t('storage.emptyLevel') }}</span>
          </div>
          <div class="track empty column gap-3" :style="{ top: `${top}px`, height: `${height}px` }">
            <template v-if="kind === 'first' && offersFirstFile">
              <p>{{ t(unflushed > 0 ? 'storage.allInMemory' : 'storage.nothingToFlush') }}</p>
              <ActionButton v-if="unflushed > 0" primary :disabled="work !== undefined" @click="emit('flush')">
                <ArrowDown :size="14" aria-hidden="true" />{{ flushText }}
              </ActionButton>
              <ActionButton v-else primary @click="router.push('/data')">{{ t('storage.addRows') }}</ActionButton>
            </template>
            <p v-else-if="!isGuessing" class="quiet">{{ t(`storage.fills.${kind}`) }}</p>
          </div>
        </template>
        <ArrowDown
          v-if="offersFirstFile"
          class="towards quiet"
          :style="{ top: `${FLUSH_TOP + 4}px` }"
          :size="20"
          aria-hidden="true"
        />
        <ActionButton
          v-else-if="canFlush"
          class="step"
          :style="{ top: `${FLUSH_TOP}px` }"
          :disabled="isOld || work !== undefined || unflushed === 0"
          :title="t('storage.flushText')"
          @click="emit('flush')"
        >
          <ArrowDown :size="14" aria-hidden="true" />{{ flushText }}
        </ActionButton>
        <ActionButton
          v-if="canWrite && view.userEngine?.compact !== false && layout.compactTop !== undefined"
          class="step"
          :style="{ top: `${layout.compactTop}px` }"
          :disabled="isOld || work !== undefined"
          :title="t('storage.compactText')"
          @click="emit('compact')"
        >
          <Merge class="down" :size="14" aria-hidden="true" />{{
            t(work === 'compact' ? 'storage.compacting' : 'storage.compact')
          }}
        </ActionButton>
      </template>

      <template v-for="{ level, emptyFrom, blocks, bytes: size, top, height } in layout.levels" :key="level">
        <div v-if="emptyFrom !== undefined" class="label" :style="{ top: `${top - 41}px` }">
          <span>{{
            t(emptyFrom === level - 1 ? 'storage.skippedLevel' : 'storage.skippedLevels', {
              from: emptyFrom,
              to: level - 1,
            })
          }}</span>
        </div>
        <div class="label" :style="{ top: `${top + height / 2 - 20}px` }">
          <strong>{{ t('storage.level', { level }) }}</strong>
          <span>{{
            level === 0 && blocks.length > 1
              ? t('storage.overlapping', { count: blocks.length })
              : t('storage.filesOf', { count: blocks.length, size: bytes(size) }, blocks.length)
          }}</span>
        </div>
        <div class="track lane" :style="{ top: `${top - 8}px`, height: `${height + 16}px` }" />
      </template>
      <FileBlocks
        v-if="layout.levels.length > 0"
        :key="`${view.nodeId} ${family.name}`"
        class="keys"
        :levels="layout.levels"
        :chosen
        :key-at="keyAt"
        :found="steps.find(({ outcome }) => outcome === 'found')?.file?.name"
        @choose="emit('choose', $event)"
      />
      <SearchLine v-if="keyAt !== undefined" class="keys" :left="keyAt" :key-text :steps :levels="layout.levels" />

      <div v-if="hasAxis" class="label axis-name">
        <strong>{{ t('storage.axis') }}</strong>
        <span>{{ t('storage.axisOrder') }}</span>
      </div>
      <div v-if="hasAxis" class="keys foot">
        <span
          v-for="{ name, hasKey, style } in tableLabels"
          :key="name"
          class="one-line small quiet medium"
          :class="{ on: hasKey }"
          :style="style"
          :title="name"
        >
          {{ name }}
        </span>
      </div>
    </div>
  </div>
</template>

<style scoped>
.tree {
  overflow-x: auto;
}

.old {
  color: var(--color-text-muted);
  filter: grayscale(1);
}

.stage {
  min-width: 520px;
}

.label {
  position: absolute;
  left: 20px;
  width: 132px;
  white-space: nowrap;
  transition: top calc(var(--motion) * 2.5);
}

.label strong {
  display: block;
  font-weight: 620;
}

.label span {
  display: block;
  overflow: hidden;
  color: var(--color-text-muted);
  font-size: var(--text-small);
  line-height: 18px;
  text-overflow: ellipsis;
}

.track {
  position: absolute;
  right: 28px;
  left: 156px;
}

.log {
  top: 30px;
  height: 22px;
}

.records i {
  width: 9px;
  border-radius: 3px;
  background: color-mix(in srgb, var(--color-accent) 30%, var(--color-canvas));
}

/* Leaves room for the mark of the search inside the lanes. */
.keys {
  position: absolute;
  right: 44px;
  left: 172px;
}

.lane {
  border-radius: 12px;
  background: color-mix(in srgb, var(--color-hover) 70%, transparent);
}

.memory {
  border-radius: 12px;
}

.memory p {
  align-content: center;
  gap: 0 8px;
  padding: 0 14px;
}

/* Makes room for the mark of the search. */
.memory .start {
  right: 50%;
}

.memory .end {
  justify-content: flex-end;
  left: 50%;
  text-align: end;
}

.hint {
  z-index: 1;
  width: fit-content;
  overflow-wrap: anywhere;
  background: var(--color-canvas);
}

.empty {
  align-items: center;
  justify-content: center;
  padding: 0 var(--space-4);
  border: 1px dashed color-mix(in srgb, var(--color-line-strong) 45%, transparent);
  border-radius: 12px;
  text-align: center;
}

/* In the middle of the tracks. */
.towards {
  position: absolute;
  left: calc(50% + 54px);
}

.step {
  position: absolute;
  right: 28px;
  z-index: 1;
  height: 28px;
  padding: 0 10px;
  background: var(--color-surface);
  box-shadow: inset 0 0 0 1px color-mix(in srgb, var(--color-line-strong) 45%, transparent);
  font-size: 12.5px;
}

.down {
  transform: rotate(180deg);
}

.axis-name {
  bottom: 20px;
}

.foot {
  bottom: 16px;
  height: 30px;
}

.foot span {
  position: absolute;
  padding-top: 6px;
  border-top: 2px solid color-mix(in srgb, var(--color-line-strong) 45%, transparent);
}

.foot .on {
  border-color: var(--color-line-strong);
  color: var(--color-text);
}
</style>
