/**
 * Opens the place of each statement in the user's cluster. The flows and the split need a paused request, and some a
 * table. Each move therefore first undoes what the last one left. Moves run in turn, and one that the user has
 * overtaken stops at its next wait.
 */

import { until, useSessionStorage } from '@vueuse/core'
import { ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter, type RouteLocationRaw } from 'vue-router'
import type { DesignStatement, StatementPlace } from '#app/browser/common/design-statements'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#renderer/locales/text'
import { useExampleRow, useExampleTable } from '#renderer/parts/requests/example-row'
import { traceIdOf, useStepRequests } from '#renderer/parts/requests/step-request'
import { freeTableName, useTableCreation } from '#renderer/parts/requests/table-creation'
import { runAction } from '#renderer/services/commands/run-command'
import { ReportedError, toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useSwitchLesson } from '#renderer/services/lessons'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { TOUR_ADDRESS, useTourStore } from '#renderer/services/stores/tour-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { tourTable } from '#tools/inspection/common/example-table'
import type { TableJob } from '#tools/inspection/tables/tables'

/** The longest wait for the cluster. It takes less, unless nodes are down. */
const TIMEOUT_MS = 20_000

const notReached = () => new SandboxError('CLIENT_TIMED_OUT', text('tour.notReached'))

/** Follows the user's moves in the tour. Returns whether a place is being prepared, and why that failed. */
export function useTourPlaces() {
  const { t } = useI18n()
  const router = useRouter()
  const client = useApiClient()
  const tour = useTourStore()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const tables = useTablesStore()
  const jobs = useTableJobsStore()
  const tracing = useTracingStore()
  const live = useLiveStore()
  const lesson = useLessonStore()
  const switchLesson = useSwitchLesson()
  const requests = useStepRequests()
  const exampleRow = useExampleRow()
  const ensureExampleTable = useExampleTable()
  const { waitForJob } = useTableCreation()

  const isPreparing = ref(false)
  const error = shallowRef<SerializedSandboxError>()
  /** The request that the tour has paused, and the job that created its table. Both outlast a reload. */
  const own = useSessionStorage('tour-leftovers', { traceId: '', jobId: '' })

  async function endOf({ jobId, table }: TableJob): Promise<TableJob | undefined> {
    await waitForJob(table, () => (jobs.jobsById.get(jobId)?.state ?? 'running') === 'running', TIMEOUT_MS)
    return jobs.jobsById.get(jobId)
  }

  async function resumeAll(): Promise<void> {
    await client.tracing.continueAll.mutate()
    await tracing.load()
  }

  /** Resumes the tour's request, and deletes its table, unless the user has written to it. */
  async function cleanUp(): Promise<void> {
    if (session.isLesson) return
    const { traceId, jobId } = own.value
    own.value = { traceId: '', jobId: '' }
    if (!session.isRunning || (traceId === '' && jobId === '')) return
    await Promise.all([tracing.load(), jobs.load()])
    const openTrace = () =>
      tracing.state?.traces.find((trace) => trace.traceId === traceId && ['held', 'running'].includes(trace.state))
    if (openTrace() !== undefined) await resumeAll()
    // The table's regions must be settled before the tour looks for rows in them.
    await until(() => openTrace()?.operation).not.toBe('SplitRegion', { timeout: TIMEOUT_MS })
    const createJob = jobs.jobsById.get(jobId)
    if (createJob === undefined) return
    await endOf(createJob)
    for (const dropJob of await client.tables.dropOfTour.mutate()) await endOf(dropJob)
  }

  /** Starts to create, split or delete a table of the tour's own, step by step, and returns the trace id. */
  async function startTableJob(kind: 'create' | 'split' | 'drop', move: AbortSignal): Promise<string> {
    await tables.load()
    move.throwIfAborted()
    const procedure = kind === 'create' ? client.tables.createInSteps : client.tables.create
    const job = await procedure.mutate({ ...tourTable, name: freeTableName(tourTable.name, tables.tables) })
    own.value.jobId = job.jobId
    if (kind === 'create') return traceIdOf(job)
    const ended = await endOf(job)
    move.throwIfAborted()
    if (ended?.error !== undefined) throw new ReportedError(ended.error)
    if (ended?.state !== 'done' || ended.tableId === undefined) throw notReached()
    await overview.load()
    if (kind === 'drop') return requests.dropTable(ended.tableId)
    return (await client.regions.step.mutate({ kind, regionId: ended.regions[0]?.regionId ?? 0, key: 'm' })).traceId
  }

  /** Takes the steps of the request on Live until one of the given kinds is shown. */
  async function stepUntil(traceId: string, kinds: readonly string[], move: AbortSignal): Promise<void> {
    const shownRequest = () => {
      const { request } = live.moments.at(-1) ?? {}
      return request?.summary.traceId === traceId && !live.isMoving ? request : undefined
    }
    let lastMomentId: number | undefined
    const hasNewStep = () => shownRequest()?.step !== undefined && live.moments.at(-1)?.id !== lastMomentId
    const failure = () => shownRequest()?.summary.error
    const { moveCount } = tour
    const isLeft = () => tour.moveCount !== moveCount || router.currentRoute.value.name !== 'live'
    while (!move.aborted) {
      await until(() => hasNewStep() || isLeft() || failure() !== undefined).toBe(true, { timeout: TIMEOUT_MS })
      if (isLeft() || kinds.includes(shownRequest()?.step?.kind ?? '')) return
      const reported = failure()
      if (reported !== undefined) throw new ReportedError(reported)
      if (!hasNewStep()) throw notReached()
      lastMomentId = live.moments.at(-1)?.id
      await client.tracing.advance.mutate({ traceId, keptIds: [] })
    }
  }

  /** Returns a region with Raft, and creates the example table if there is none. */
  async function exampleRegionId(): Promise<number | undefined> {
    const find = () => overview.overview?.tiles.find(({ hasRaft }) => hasRaft)?.regionId
    await overview.load()
    if (find() !== undefined) return find()
    await ensureExampleTable()
    await overview.load()
    return find()
  }

  /** Prepares the cluster for a place, and returns its address. */
  async function prepare(place: StatementPlace, move: AbortSignal): Promise<RouteLocationRaw> {
    switch (place.kind) {
      case 'ownEngine':
        return '/data/new?view=own-engine'
      case 'inside':
        return { name: 'live', query: { view: 'inside', region: await exampleRegionId(), part: place.part } }
      case 'region':
        return `/regions/${(await exampleRegionId()) ?? ''}`
      case 'record':
        return `/regions/${(await exampleRegionId()) ?? ''}?view=record`
      case 'put':
      case 'get':
        own.value.traceId = await (place.kind === 'put' ? exampleRow.writeToExampleTable() : exampleRow.read())
        return { name: 'live', query: { view: 'inside', trace: own.value.traceId } }
      case 'create':
      case 'split':
      case 'drop':
        own.value.traceId = await startTableJob(place.kind, move)
        return { name: 'live', query: { trace: own.value.traceId } }
    }
  }

  async function open(statement: DesignStatement, move: AbortSignal): Promise<void> {
    const { place } = statement
    if (lesson.progress !== undefined) {
      if (!(await switchLesson())) return tour.end()
      await Promise.all([tracing.load(), tables.load()])
    }
    // Live would show the paused request instead, and no table can be created while time is paused.
    if (tracing.pauses.length > 0) await resumeAll()
    move.throwIfAborted()
    // The request would only wait for a store until it times out.
    const hasStore = session.view?.nodes.some(({ role, state }) => role === 'store' && state === 'running')
    if (!hasStore && ['put', 'get', 'create', 'split', 'drop'].includes(place?.kind ?? '')) throw notReached()
    const address = place === undefined ? TOUR_ADDRESS : await prepare(place, move)
    move.throwIfAborted()
    await router.push(address)
    move.throwIfAborted()
    live.show(undefined)
    if (place === undefined) tour.showCode(statement)
    else if ('steps' in place) await stepUntil(own.value.traceId, place.steps, move)
  }

  async function runMove(statement: DesignStatement | undefined, move: AbortSignal): Promise<void> {
    await runAction(t('tour.title'), cleanUp)
    try {
      if (statement !== undefined && !move.aborted) await open(statement, move)
    } catch (thrown) {
      // The failure of an overtaken move no longer concerns the user.
      if (!move.aborted) error.value = toApiError(thrown)
    }
    if (!move.aborted) isPreparing.value = false
  }

  let queue = Promise.resolve()
  watch(
    () => tour.moveCount,
    (moveCount, _previousCount, onOvertaken) => {
      // After a reload, the address already shows the place.
      if (moveCount === 0) return
      const { statement } = tour
      const move = new AbortController()
      onOvertaken(() => move.abort())
      isPreparing.value = true
      error.value = undefined
      queue = queue.then(() => runMove(statement, move.signal))
    },
    { immediate: true, flush: 'sync' },
  )

  // The tour needs a local cluster to itself.
  watch(
    () => session.view !== undefined && !session.isLesson && (!session.isRunning || session.remote !== undefined),
    (isClusterGone) => isClusterGone && tour.end(),
    { immediate: true },
  )
  watch(
    () => lesson.progress?.lessonId,
    (lessonId) => lessonId !== undefined && tour.end(),
  )

  // A lesson that interrupts the tour hides the cluster that has the tour's table.
  watch(
    () => session.isLesson,
    (isLesson) => {
      if (!isLesson && tour.statement === undefined) tour.end()
    },
  )

  return { isPreparing, error }
}
