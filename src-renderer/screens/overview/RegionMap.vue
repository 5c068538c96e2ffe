<script setup lang="ts">
import { useElementSize, useMutationObserver } from '@vueuse/core'
import { computed, ref, useTemplateRef, watch } from 'vue'
import { RouterLink, useRouter } from 'vue-router'
import { isIndexConcern, regionSquareStates } from '#database/model/region-choices'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount, formatList } from '#renderer/ui/format'
import type { RegionProblemKind } from '#tools/inspection/diagnosis/common/region-advice'
import type { RemoteOverview, TableSquares } from '#tools/inspection/overview/remote-overview'
import { layOutSquares, squarePosition, squareAt, TABLE_NAME_PX } from './region-map-layout'

/** Draws one square per region, on a canvas because there can be thousands. Its props describe one moment, which may be past. */
const { regions, damagedIds, differences, storeId } = defineProps<{
  regions: RemoteOverview
  /** The stores that report a damaged file. */
  damagedIds: readonly number[]
  /** The problems that a comparison of the replicas has found, by region id. A past moment has none. */
  differences: ReadonlyMap<number, ReadonlySet<RegionProblemKind>> | undefined
  /** The store whose regions are highlighted. */
  storeId: number | undefined
}>()

/** The states of a square, the worst last. */
const mapStates = [
  'healthy',
  'replication-lag',
  'under-replicated',
  'degraded',
  'differs',
  'damaged',
  'no-leader',
  'engine-failed',
  'rows-missing',
] as const
type MapState = (typeof mapStates)[number]

/** The size of a square, as a share of the pitch. The rest separates the squares. */
const SQUARE_SHARE = 0.82
const SMALL_SQUARE_SHARE = 0.36
/** The pitch, in px, from which a single square is easy to see. */
const CLEAR_PITCH = 10
/** The width of a character in the names of tables. */
const CHARACTER_PX = 7.5

const { t, locale } = useClusterI18n()
const router = useRouter()
const session = useSessionStore()
const host = useTemplateRef<HTMLElement>('host')
const canvas = useTemplateRef<HTMLCanvasElement>('canvas')
const { width: measuredWidth } = useElementSize(host)
const width = computed(() => measuredWidth.value || 860)
const layout = computed(() =>
  layOutSquares(
    regions.tables.map(({ squareCount }) => squareCount),
    width.value,
    regions.tables.map((table) => `${nameOf(table)} ${table.regionCount}`.length * CHARACTER_PX),
  ),
)
/** The square under the pointer, or chosen with the arrow keys. */
const pointedIndex = ref<number>()
const activeSquare = computed(() =>
  pointedIndex.value !== undefined && pointedIndex.value < regions.regionIds.length ? pointedIndex.value : undefined,
)

const countText = (value: number) => formatCount(value, locale.value)
function nameOf({ tableId, tableName, otherTables }: TableSquares): string {
  const groupTextId = regions.tables.length === 1 ? 'overview.map.tables' : 'overview.map.others'
  if (otherTables > 0) return t(groupTextId, { count: countText(otherTables) }, otherTables)
  return tableName ?? (tableId === undefined ? t('overview.map.withoutTable') : String(tableId))
}
const labels = computed(() =>
  regions.tables.map((table, index) => {
    const { x = 0, y = 0, width: groupWidth = 0 } = layout.value.groups[index] ?? {}
    return {
      name: nameOf(table),
      count: countText(table.regionCount),
      isGroup: table.otherTables > 0,
      style: { left: `${x}px`, top: `${y - TABLE_NAME_PX}px`, maxWidth: `${groupWidth - 4}px` },
    }
  }),
)
const tableOf = (index: number) => regions.tables[layout.value.groups.findLastIndex(({ first }) => first <= index)]
/** Returns the name of a square's table, even if that table is grouped with others. */
function tableNameAt(index: number): string {
  const table = tableOf(index)
  if (table === undefined) return ''
  const firstGroupedSquare = regions.regionIds.length - regions.otherNames.length
  return (table.otherTables > 0 && regions.otherNames[index - firstGroupedSquare]) || nameOf(table)
}

function indexConcernsOf(state: number | undefined) {
  const name = regionSquareStates[state ?? 0] ?? 'healthy'
  return isIndexConcern(name) ? [name] : []
}

function hasReplicaOn(index: number, id: number): boolean {
  const place = regions.storeIds.indexOf(id)
  const bytesPerSquare = Math.ceil(regions.storeIds.length / 8)
  return place >= 0 && ((regions.storeBits[index * bytesPerSquare + (place >> 3)] ?? 0) & (1 << (place & 7))) !== 0
}

/** The state of each square. The replicas of a region can differ although all of them run. */
const states = computed<readonly MapState[]>(() =>
  Array.from(regions.states, (state, index) => {
    const reportedState = regionSquareStates[state] ?? 'healthy'
    const isWorse = !isIndexConcern(reportedState) && mapStates.indexOf(reportedState) > mapStates.indexOf('damaged')
    if (!isWorse && damagedIds.some((id) => hasReplicaOn(index, id))) return 'damaged'
    if (isIndexConcern(reportedState)) return 'differs'
    const differs = !isWorse && differences?.has(regions.regionIds[index] ?? 0) === true
    return differs ? 'differs' : reportedState
  }),
)

const degradedText = computed(() => {
  const { replicasLeft, storeId: silentStoreId } = regions.degraded
  if (replicasLeft === undefined) return t('overview.map.fewer')
  const replicas = t('overview.replicas', { count: replicasLeft }, replicasLeft)
  return silentStoreId === undefined ? replicas : t('overview.map.missingOn', { replicas, store: silentStoreId })
})
/** The legend's text for `differs`. It names index problems separately, because only the leader has a vector index. */
const differsText = computed(() => {
  const differenceKinds = [...(differences?.values() ?? [])].flatMap((each) => [...each])
  const kinds = [...differenceKinds, ...Array.from(new Set(regions.states)).flatMap(indexConcernsOf)]
  const indexProblemCount = kinds.filter((kind) => kind.startsWith('index-')).length
  if (indexProblemCount === 0) return t('overview.map.differs')
  return t(indexProblemCount === kinds.length ? 'overview.map.indexProblem' : 'overview.map.differsOrIndex')
})
const legend = computed(() => {
  const healthyText =
    regions.replicas === undefined
      ? t('overview.map.allReplicas')
      : t('overview.replicas', { count: regions.replicas }, regions.replicas)
  return [
    { state: 'healthy', text: session.folders ? t('openFolders.inFolder') : healthyText },
    ...(['replication-lag', 'under-replicated', 'engine-failed', 'rows-missing'] as const)
      .filter((state) => states.value.includes(state))
      .map((state) => ({ state, text: t(`problem.${state}.label`) })),
    ...(states.value.includes('degraded') ? [{ state: 'degraded', text: degradedText.value }] : []),
    ...(states.value.includes('differs') ? [{ state: 'differs', text: differsText.value }] : []),
    ...(states.value.includes('damaged') ? [{ state: 'damaged', text: t('overview.damagedStore') }] : []),
    ...(states.value.includes('no-leader') ? [{ state: 'no-leader', text: t('overview.map.noLeader') }] : []),
  ]
})
const captionText = computed(() => {
  const { regionsPerSquare } = regions
  const index = activeSquare.value
  if (index === undefined) {
    return regionsPerSquare === 1 ? t('overview.map.one') : t('overview.map.several', { count: regionsPerSquare })
  }
  const state = states.value[index] ?? 'healthy'
  const regionId = regions.regionIds[index] ?? 0
  const kinds = new Set([...indexConcernsOf(regions.states[index]), ...(differences?.get(regionId) ?? [])])
  const problems = Array.from(kinds, (kind) => t(`problem.${kind}.label`))
  return t(regionsPerSquare === 1 ? `overview.map.region.${state}` : `overview.map.regions.${state}`, {
    region: regionId,
    table: tableNameAt(index),
    count: regionsPerSquare,
    problems: formatList(problems, locale.value),
  })
})

const markerStyle = computed(() => {
  if (activeSquare.value === undefined) return undefined
  const { x, y } = squarePosition(layout.value, activeSquare.value)
  const size = `${layout.value.pitch * SQUARE_SHARE + 3}px`
  return { left: `${x - 1.5}px`, top: `${y - 1.5}px`, width: size, height: size }
})

/** Resolves a CSS variable, which a canvas cannot do itself. */
const resolveColour = (name: string) => getComputedStyle(document.documentElement).getPropertyValue(name).trim()

/** The style code of each square: twice its state's index, plus 1 if the selected store has no replica of it. */
const styleCodes = computed(() => {
  const isChosen = storeId !== undefined && regions.storeIds.includes(storeId)
  return states.value.map(
    (state, index) => 2 * mapStates.indexOf(state) + Number(isChosen && !hasReplicaOn(index, storeId)),
  )
})

function draw(): void {
  const element = canvas.value
  const context = element?.getContext('2d')
  if (!element || !context) return
  const scale = window.devicePixelRatio || 1
  const pxWide = Math.round(width.value * scale)
  const pxHigh = Math.round((layout.value.height + 2) * scale)
  // Setting the size reallocates the canvas.
  if (element.width !== pxWide || element.height !== pxHigh) Object.assign(element, { width: pxWide, height: pxHigh })
  context.setTransform(scale, 0, 0, scale, 0, 0)
  context.clearRect(0, 0, pxWide, pxHigh)
  const accent = resolveColour('--color-accent')
  const styles: Record<MapState, readonly [fill: string, alpha: number]> = {
    healthy: [resolveColour('--color-term-1'), 1],
    'replication-lag': [accent, 0.3],
    'under-replicated': [accent, 0.5],
    degraded: [accent, 0.5],
    differs: [resolveColour('--color-alarm'), 0.35],
    damaged: [resolveColour('--color-alarm'), 0.55],
    'no-leader': [resolveColour('--color-alarm'), 0.8],
    'rows-missing': [resolveColour('--color-alarm'), 0.8],
    'engine-failed': [resolveColour('--color-alarm'), 0.8],
  }
  for (const [state, name] of mapStates.entries()) {
    const [fill, alpha] = styles[name]
    context.fillStyle = fill
    context.globalAlpha = alpha
    fillSquares(context, 2 * state, SQUARE_SHARE)
    fillSquares(context, 2 * state + 1, SMALL_SQUARE_SHARE)
  }
}

function fillSquares(context: CanvasRenderingContext2D, styleCode: number, sizeShare: number): void {
  const { pitch, columns, groups } = layout.value
  // Enlarge small squares without a leader, so that a single one is not overlooked.
  const isEnlarged = pitch < CLEAR_PITCH && styleCode >= 2 * mapStates.indexOf('no-leader')
  const size = pitch * sizeShare + (isEnlarged ? Math.min(4, pitch * 0.4) : 0)
  const inset = (pitch * SQUARE_SHARE - size) / 2
  const codes = styleCodes.value
  for (const { x, y, first, count: squareCount } of groups) {
    for (let index = 0; index < squareCount; index++) {
      if (codes[first + index] !== styleCode) continue
      const left = x + (index % columns) * pitch + inset
      const top = y + Math.floor(index / columns) * pitch + inset
      // Round corners are slow for thousands of squares, and too small to see.
      if (pitch < CLEAR_PITCH) context.fillRect(left, top, size, size)
      else {
        context.beginPath()
        context.roundRect(left, top, size, size, size / 4)
        context.fill()
      }
    }
  }
}
watch([styleCodes, layout], draw, { flush: 'post', immediate: true })
useMutationObserver(document.documentElement, draw, { attributeFilter: ['data-theme'] })

function onPointerMove(event: PointerEvent): void {
  pointedIndex.value = squareAt(layout.value, event.offsetX, event.offsetY)
}

/** Opens the active square's region or, if the square represents several, the regions of its table. */
function openActiveSquare(): void {
  const index = activeSquare.value
  if (index === undefined) return
  const table = tableOf(index)
  if (regions.regionsPerSquare === 1 || table?.tableId === undefined) {
    void router.push(`/regions/${regions.regionIds[index] ?? ''}`)
    return
  }
  const state = regionSquareStates[regions.states[index] ?? 0]
  const concern = state === 'healthy' ? undefined : state
  void router.push({ path: '/regions', query: { view: 'table', table: table.tableId, concern } })
}

function onKey(event: KeyboardEvent): void {
  const last = regions.regionIds.length - 1
  const at = activeSquare.value ?? -1
  const { columns, groups } = layout.value
  // In a table with one line of squares, all arrows go to the neighbour.
  const down = (groups.findLast(({ first }) => first <= at)?.count ?? 0) > columns ? columns : 1
  const next = { ArrowRight: at + 1, ArrowLeft: at - 1, ArrowDown: at + down, ArrowUp: at - down, Home: 0, End: last }[
    event.key
  ]
  if (event.key === 'Enter') openActiveSquare()
  else if (next === undefined) return
  else pointedIndex.value = Math.max(0, Math.min(last, next))
  event.preventDefault()
}
</script>

<template>
  <figure class="map canvas">
    <div ref="host" class="shrinkable">
      <div class="labels relative">
        <span
          v-for="(label, index) in labels"
          :key="index"
          class="one-line quiet small"
          :style="label.style"
          :title="`${label.name}: ${label.count}`"
          :aria-hidden="!label.isGroup"
        >
          <RouterLink v-if="label.isGroup" class="text-button medium" to="/regions?view=table">{{
            label.name
          }}</RouterLink>
          <template v-else><strong class="medium">{{ label.name }}</strong> {{ label.count }}</template>
        </span>
      </div>
      <div class="squares relative">
        <canvas
          ref="canvas"
          class="full-width as-block"
          tabindex="0"
          role="application"
          :aria-label="t('overview.map.label', { count: countText(regions.regionCount) }, regions.regionCount)"
          :style="{ height: `${layout.height + 2}px` }"
          @pointermove="onPointerMove"
          @pointerleave="pointedIndex = undefined"
          @blur="pointedIndex = undefined"
          @click="openActiveSquare"
          @keydown="onKey"
        />
        <i v-if="markerStyle" :style="markerStyle" />
      </div>
    </div>
    <figcaption class="flex wrap small quiet">
      <span v-for="{ state, text } in legend" :key="state"><i :class="state" />{{ text }}</span>
      <span class="at-end" aria-live="polite">{{ captionText }}</span>
    </figcaption>
  </figure>
</template>

<style scoped>
.map {
  padding: 16px 20px;
}

.labels span {
  position: absolute;
  z-index: 1;
  line-height: 16px;
  word-spacing: 3px;
}

.labels strong {
  color: var(--color-text);
  word-spacing: normal;
}

.labels a {
  word-spacing: normal;
}

.squares i {
  position: absolute;
  border: 1.5px solid var(--color-text);
  border-radius: 2px;
  pointer-events: none;
}

figcaption {
  gap: 2px 18px;
  margin-top: var(--space-3);
}

figcaption i {
  display: inline-block;
  width: 9px;
  height: 9px;
  margin-right: 6px;
  border-radius: 2.5px;
}

.healthy {
  background: var(--color-term-1);
}

.replication-lag {
  background: color-mix(in srgb, var(--color-accent) 30%, var(--color-canvas));
}

.under-replicated,
.degraded {
  background: color-mix(in srgb, var(--color-accent) 50%, var(--color-canvas));
}

.differs {
  background: color-mix(in srgb, var(--color-alarm) 35%, var(--color-canvas));
}

.damaged {
  background: color-mix(in srgb, var(--color-alarm) 55%, var(--color-canvas));
}

.engine-failed,
.rows-missing,
.no-leader {
  background: color-mix(in srgb, var(--color-alarm) 80%, var(--color-canvas));
}
</style>
