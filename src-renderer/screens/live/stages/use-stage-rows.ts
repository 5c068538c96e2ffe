import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf } from '#base/collections'
import { criticalPath, stageId } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'
import { longestGap, stageSpans, type StageSpan } from '#renderer/parts/debugger/stage-times'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useStageSentence } from '#renderer/parts/diagram/stage-sentence'
import type { RequestMoment } from '#renderer/services/live/request-moment'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { descendantsOf, isPartOfStage, buildStageTree, type StageTreeNode } from './stage-tree'

/** One row of the Stages view. Its span includes the stages folded into it. */
export interface StageRow extends StageSpan {
  readonly id: string
  readonly event: StageEvent
  readonly sentence: string
  readonly depth: number
  /** Whether the row is expanded, or undefined if it has no children. */
  readonly isOpen: boolean | undefined
  readonly foldedCount: number
  /** Whether the row is on the critical path, or undefined while that is unknown. */
  readonly isCritical: boolean | undefined
  /** The start of the next stage on the critical path. Messages and queues take up the time in between. */
  readonly nextMs: number | undefined
  readonly isPaused: boolean
}

/** The fraction of the axis that a gap needs to have room for its label. */
const MIN_GAP_SHARE = 0.4

/** Returns the rows of a request's stages, the end of its time axis, and the controls to filter and fold them. */
export function useStageRows(request: () => RequestMoment, selectedStage: () => StageEvent | undefined) {
  const { locale } = useI18n()
  const tracing = useTracingStore()
  const { nameOf } = useLiveMessages()
  const { stageSentence } = useStageSentence()
  const filter = ref('')
  /** The branches that the user has opened or closed, by id. */
  const isOpenById = reactive(new Map<string, boolean>())
  watch(
    () => request().summary.traceId,
    () => {
      isOpenById.clear()
    },
  )

  const roots = computed(() => buildStageTree(request().stages))
  const spanOf = computed(() => stageSpans(request(), tracing.state?.frozenTimes ?? []))
  const endMs = computed(() => maxOf([0, ...request().stages.map((event) => spanOf.value(event).toMs)]))
  /** Undefined before the response, and for jobs, in which no store responds to a client. */
  const criticalStageIds = computed(() => {
    const { stages } = request()
    const path = new Set(criticalPath(stages))
    return stages.some((event) => event.nodeId !== 0 && path.has(stageId(event))) ? path : undefined
  })

  const nextCriticalStages = computed(() => {
    const path = request().stages.filter((event) => criticalStageIds.value?.has(stageId(event)))
    return new Map(path.map((event, index) => [event, path[index + 1]]))
  })

  function shouldBeVisible({ id, event }: StageTreeNode): boolean {
    if (request().pausedIds.includes(id) || event === selectedStage()) return true
    if (event.error !== undefined || event.fate !== undefined) return true
    return criticalStageIds.value?.has(id) ?? !isPartOfStage(event)
  }

  function rowOf(
    { id, event, depth }: StageTreeNode,
    isOpen?: boolean,
    foldedNodes: readonly StageTreeNode[] = [],
  ): StageRow {
    const ownSpan = spanOf.value(event)
    const nextStage = nextCriticalStages.value.get(event)
    return {
      id,
      event,
      sentence: stageSentence(event, request().stages),
      depth,
      isOpen,
      foldedCount: foldedNodes.length,
      isCritical: isCritical(id, foldedNodes),
      nextMs: nextStage && spanOf.value(nextStage).fromMs,
      isPaused: request().pausedIds.includes(id),
      fromMs: ownSpan.fromMs,
      toMs: maxOf([ownSpan.toMs, ...withoutSubStages(foldedNodes).map((child) => spanOf.value(child.event).toMs)]),
    }
  }

  /** Filters out sub-stages: they last as long as the work after them, which would stretch the bar. */
  const withoutSubStages = (branches: readonly StageTreeNode[]) => branches.filter(({ event }) => !isPartOfStage(event))

  /** Whether a row is on the critical path. A folded row's bar spans its descendants, so they decide. */
  function isCritical(id: string, foldedNodes: readonly StageTreeNode[]): boolean | undefined {
    const path = criticalStageIds.value
    if (path === undefined) return undefined
    return withoutSubStages(foldedNodes).length === 0 ? path.has(id) : foldedNodes.some((child) => path.has(child.id))
  }

  function rowsOf(branch: StageTreeNode): readonly StageRow[] {
    const descendants = descendantsOf(branch)
    if (descendants.length === 0) return [rowOf(branch)]
    const isOpen = isOpenById.get(branch.id) ?? descendants.some(shouldBeVisible)
    return isOpen ? [rowOf(branch, true), ...branch.children.flatMap(rowsOf)] : [rowOf(branch, false, descendants)]
  }

  const rows = computed(() => {
    const searchTerms = filter.value.toLocaleLowerCase(locale.value).match(/\S+/g)
    if (searchTerms === null) return roots.value.flatMap(rowsOf)
    return roots.value
      .flatMap((root) => [root, ...descendantsOf(root)])
      .map((treeNode) => rowOf({ ...treeNode, depth: 0 }))
      .filter(({ event, sentence }) => {
        const text = `${nameOf(event.nodeId)} ${sentence} ${event.stage}`.toLocaleLowerCase(locale.value)
        return searchTerms.every((word) => text.includes(word))
      })
  })

  /** A gap that takes much of the axis, and the row that ends it. */
  const gap = computed(() => {
    const span = longestGap(request().stages.map(spanOf.value))
    if (span === undefined || span.toMs - span.fromMs < MIN_GAP_SHARE * endMs.value) return undefined
    return { ...span, rowId: rows.value.find(({ fromMs }) => fromMs === span.toMs)?.id }
  })

  return {
    rows,
    gap,
    endMs,
    filter,
    hasCriticalPath: computed(() => criticalStageIds.value !== undefined),
    setOpen: (id: string, isOpen: boolean) => void isOpenById.set(id, isOpen),
  }
}
