import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { timestampWallMs } from '#database/model/keys/timestamp'
import { stageId } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useTracedRows } from '#renderer/parts/diagram/use-traced-rows'
import { useRegionNames } from '#renderer/parts/regions/use-region-names'
import { useLiveStore } from '#renderer/services/live/live-store'
import { hasEnded, transactionOf } from '#renderer/services/live/request-moment'
import { leaderIn } from '#renderer/services/live/scene'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { formatMoment } from '#renderer/ui/format'
import { calledKeys, type TransactionRow } from '#tools/stepping/common/transaction-rows'
import { committedValues, matchesLoggedValue } from './committed-values'
import type { LiveRegion } from './use-live-region'

const isNumber = (value: string | undefined) => /^-?\d{1,15}$/.test(value ?? '')
/** The placeholder for a missing or hidden value. */
const NONE = '–'
/** The placeholder for a value that the transaction has not read or sent yet. */
const PENDING = '?'
const isPending = (row: TransactionRow | undefined) => row?.state === 'open' && row.after === undefined

/** A row of a transaction, as its card shows it. */
export interface TransactionCard extends TransactionRow {
  /** The formatted key range of the row's region. */
  readonly region: string
  /** The name of the store that leads the row's region. */
  readonly leader: string | undefined
  /** The stores of `savedOn`, with their names. */
  readonly saved: ReadonlyArray<{ readonly storeId: number; readonly name: string; readonly state: 'yes' }>
  /** A sentence about the row's state. */
  readonly about: string
  /** A sentence that describes `refused`. */
  readonly refusal: string | undefined
  /** Whether the row has a secondary lock, which points to the primary key. */
  readonly pointsToPrimary: boolean
  /** Whether other clients no longer read `before`, because this transaction or another one has committed. */
  readonly isReplaced: boolean
  /** Whether the shown step belongs to a call for this row. */
  readonly isCalled: boolean
}

/** The values that other clients read at one stage of a transaction. */
export interface TransactionColumn {
  readonly title: string
  /** The value of each of {@link TransactionView.keys}. */
  readonly values: readonly string[]
  /** The sum of the values, or undefined unless all are known numbers. */
  readonly sum: string | undefined
  readonly isNow: boolean
  readonly isLater: boolean
}

/** A transaction at the shown moment. All texts are in the user's language. */
export interface TransactionView {
  /** The transaction in words, such as `Transfer 30 from anna to ben`. */
  readonly title: string
  readonly cards: readonly TransactionCard[]
  /** The transfer and the progress of a lesson's second client. */
  readonly second: { readonly text: string; readonly state: string } | undefined
  /** The keys of the values in each column. */
  readonly keys: readonly string[]
  /** The values that other clients read at each stage. The list is empty if the transaction has read nothing. */
  readonly columns: readonly TransactionColumn[]
  /** Whether any of the transaction's rows is still locked. */
  readonly isUnfinished: boolean
}

/** Builds the view of the shown Percolator transaction: its rows, and what other clients read meanwhile. */
export function useTransaction(region: Pick<LiveRegion, 'storeIds'>): ComputedRef<TransactionView | undefined> {
  const { t, locale } = useI18n()
  const live = useLiveStore()
  const lesson = useLessonStore()
  const overview = useOverviewStore()
  const { nameOf, listOf } = useLiveMessages()
  const rowText = useTracedRows()
  const { keysOf } = useRegionNames()

  const tracedTransaction = computed(() => live.shown?.request && transactionOf(live.shown.request, rowText))
  const leaderReplica = computed(() => live.shown && leaderIn({ ...live.shown, storeIds: region.storeIds.value }))
  /** The transaction's rows, updated from the log, which alone shows other clients resolving abandoned locks. */
  const rows = computed((): readonly TransactionRow[] => {
    const { rows: known = [], primaryKey } = tracedTransaction.value ?? {}
    const request = live.shown?.request
    if (!hasEnded(request)) return known
    const { entries = [], committedIndex = 0 } = leaderReplica.value ?? {}
    const later = entries.filter(({ index }) => index > (request?.entry?.index ?? Infinity) && index <= committedIndex)
    const isResolved = (row: string) => later.some(({ kind, key }) => kind === 'resolveLock' && (key ?? row) === row)
    const isCommitted = known.some(({ key, state }) => key === primaryKey && state === 'committed')
    // The primary key is rolled back first.
    const isFree = (row: string) => isResolved(row) || (row === primaryKey && known.some(({ key }) => isResolved(key)))
    const state = isCommitted ? 'committed' : 'undone'
    return known.map((row) => (row.state === 'locked' && isFree(row.key) ? { ...row, state } : row))
  })
  const isPrimary = ({ key }: TransactionRow) => key === tracedTransaction.value?.primaryKey
  const isPrimaryCommitted = computed(() => rows.value.some((row) => isPrimary(row) && row.state === 'committed'))

  /** The values that other clients have committed since the transaction read its rows, by key. */
  const conflictingWrites = computed(() => {
    const values = committedValues(leaderReplica.value?.entries ?? [], leaderReplica.value?.committedIndex ?? 0)
    return new Map(
      rows.value.flatMap(({ key, before, after, state }) => {
        const value = values.get(key)
        const isOther = value !== undefined && !matchesLoggedValue(value, before) && !matchesLoggedValue(value, after)
        return before !== undefined && (state === 'open' || state === 'undone') && isOther
          ? [[key, value] as const]
          : []
      }),
    )
  })

  function describeRow(row: TransactionRow): string {
    const conflictingValue = conflictingWrites.value.get(row.key)
    if (conflictingValue !== undefined) return t('live.transaction.about.overtaken', { value: conflictingValue })
    if (row.state !== 'locked') {
      const commitTs = tracedTransaction.value?.commitTs
      const time = commitTs === undefined ? '' : formatMoment(timestampWallMs(commitTs), locale.value)
      const wasLeftLocked = tracedTransaction.value?.rows.find(({ key }) => key === row.key)?.state === 'locked'
      return t(`live.transaction.about.${row.state === 'committed' && wasLeftLocked ? 'resolved' : row.state}`, {
        time,
      })
    }
    const key = tracedTransaction.value?.primaryKey ?? ''
    return t(`live.transaction.about.${isPrimary(row) ? 'primary' : 'locked'}`, { key })
  }

  function keysOfRegion(regionId: number | undefined): string {
    const tile = overview.overview?.tiles.find((candidate) => candidate.regionId === regionId)
    return tile === undefined ? '' : keysOf(tile, 'sentence')
  }

  const keysOfStep = computed(() => {
    const { stages = [], step } = live.shown?.request ?? {}
    if (step === undefined) return []
    // The next call can already be paused while followers finish this one.
    const isBegun = (stage: StageEvent) =>
      stage === step.stage || !live.shown?.request?.pausedIds.includes(stageId(stage))
    return calledKeys(stages.filter(isBegun), rowText)
  })

  const cards = computed(() =>
    rows.value.map((row) => ({
      ...row,
      region: keysOfRegion(row.regionId),
      leader: row.leaderId === undefined ? undefined : nameOf(row.leaderId),
      saved: row.savedOn.map((storeId) => ({ storeId, name: nameOf(storeId), state: 'yes' as const })),
      about: describeRow(row),
      refusal:
        row.refused && t('live.transaction.refused', { store: nameOf(row.refused.storeId), value: row.refused.value }),
      isCalled: keysOfStep.value.includes(row.key),
      pointsToPrimary: row.state === 'locked' && !isPrimary(row),
      isReplaced: row.state === 'committed' || isPrimaryCommitted.value || conflictingWrites.value.has(row.key),
    })),
  )

  /** The other rows of a lesson. Without them, an amount that another program has moved would seem lost. */
  const otherRows = computed(() =>
    Object.entries(live.shown?.lesson?.values ?? {}).filter(([name]) => !rows.value.some(({ key }) => key === name)),
  )

  /** The index of the current column: 0 before, 1 locked, 2 primary committed, 3 all committed. */
  const currentColumn = computed(() => {
    if (rows.value.length > 0 && rows.value.every(({ state }) => state === 'committed')) return 3
    if (isPrimaryCommitted.value) return 2
    return rows.value.some(({ state }) => state === 'locked') ? 1 : 0
  })
  /** The values that other clients read at each stage. For a locked row, the state of the primary key decides. */
  const columns = computed(() => {
    // A transaction that has read nothing does not know the old values.
    if (rows.value.every(({ before }) => before === undefined)) return []
    const key = tracedTransaction.value?.primaryKey ?? rows.value[0]?.key ?? ''
    const titles = (['before', 'locked', 'decided', 'all'] as const).map((stageName) =>
      t(`live.transaction.${stageName}`, { key }),
    )
    const cannotCommit = conflictingWrites.value.size > 0 || rows.value.some(({ state }) => state === 'undone')
    return titles.map((title, column) => {
      // Hide later stages if a lesson asks the user to predict them, or if the transaction will never reach them.
      const isHidden = column > currentColumn.value && (lesson.isGuessing || cannotCommit)
      const own = rows.value.map(({ key: name, before, after }) =>
        isHidden ? undefined : column < 2 ? (conflictingWrites.value.get(name) ?? before) : after,
      )
      const values = [...own, ...otherRows.value.map(([, value]) => (own.includes(undefined) ? undefined : value))]
      // Another client has also changed rows that are not known here.
      const isComplete = conflictingWrites.value.size === 0 || otherRows.value.length > 0
      const sum =
        isComplete && values.length > 1 && values.every(isNumber)
          ? String(values.reduce((total, value) => total + Number(value), 0))
          : undefined
      return {
        title,
        values: values.map((value, at) => value ?? (!isHidden && isPending(rows.value[at]) ? PENDING : NONE)),
        sum,
        isNow: column === currentColumn.value,
        isLater: column > currentColumn.value,
      }
    })
  })

  const title = computed(() => {
    const changes = rows.value.map(({ before, after }) =>
      isNumber(before) && isNumber(after) ? Number(after) - Number(before) : NaN,
    )
    const [firstRow, secondRow] = rows.value
    const amount = Math.abs(changes[0] ?? NaN)
    if (rows.value.length !== 2 || changes[0] !== -(changes[1] ?? NaN) || amount === 0) {
      return t('live.transaction.change', { rows: listOf(rows.value.map(({ key }) => key)) })
    }
    const [from, to] = (changes[0] ?? 0) < 0 ? [firstRow, secondRow] : [secondRow, firstRow]
    return t('live.transaction.transfer', { amount, from: from?.key ?? '', to: to?.key ?? '' })
  })

  const secondClient = computed(() => {
    const transfer = live.shown?.lesson?.scene?.transfer
    if (transfer === undefined) return undefined
    const hasCommitted = conflictingWrites.value.size > 0 || rows.value.some(({ refused }) => refused !== undefined)
    return {
      text: t('live.transaction.transfer', transfer),
      state: t(hasCommitted ? 'live.program.wrote' : 'live.program.waits'),
    }
  })

  return computed(() =>
    tracedTransaction.value === undefined
      ? undefined
      : {
          title: title.value,
          cards: cards.value,
          second: secondClient.value,
          keys: [...rows.value.map(({ key }) => key), ...otherRows.value.map(([key]) => key)],
          columns: columns.value,
          isUnfinished: cards.value.some(({ state }) => state === 'locked'),
        },
  )
}
