<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { RouterLink } from 'vue-router'
import { bytesToHex } from '#base/bytes/hex'
import { maxOf } from '#base/collections'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useHostNowMs } from '#renderer/services/host-age'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { notice } from '#renderer/services/notice'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { formatCount, formatPeriod, formatSeconds, formatZonedTime } from '#renderer/ui/format'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import ConfirmDialog from '#renderer/ui/overlays/ConfirmDialog.vue'
import StatusBadge from '#renderer/ui/StatusBadge.vue'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { KeyInput } from '#tools/inspection/keys/keyspace'
import type { LockHolder } from '#tools/inspection/transactions/locks'
import type { EndTransactionPlan } from '#tools/operations/end-transaction'

/** Lists the transactions that hold locks: since when, on which rows, and who waits for them. */
const { tableId, regions } = defineProps<{
  /** The table whose locks are listed, or undefined for the whole cluster. */
  tableId: number | undefined
  regions: TableRegions
}>()

const MAX_LOCKS = 200
const POLL_INTERVAL_MS = 1_000
const badgeTones = {
  running: 'ok',
  waiting: 'waiting',
  deadlock: 'alarm',
  expired: 'alarm',
  ended: 'waiting',
  unknown: 'waiting',
} as const

const { t, locale } = useClusterI18n()
const client = useApiClient()
const session = useSessionStore()
const overview = useOverviewStore()
const { data: locks, ...locksQuery } = useApiQuery('inspection.locks', {
  input: () => ({ ...(tableId !== undefined && { tableId }), limit: MAX_LOCKS }),
  // Do not poll DingoDB stores: they do not know who waits and can be far away, so the user decides when to ask them.
  pollMs: (shown) =>
    session.capabilities.inspect && !session.folders ? Math.max(POLL_INTERVAL_MS, shown?.pauseMs ?? 0) : undefined,
})
const { isLoading } = locksQuery
const endError = shallowRef<SerializedSandboxError>()
const error = computed(() => endError.value ?? locksQuery.error.value)
const nowMs = useHostNowMs()
function describeTime(atMs: number): string {
  const text = formatZonedTime(atMs, locale.value)
  if (atMs > nowMs.value) return text
  return t('data.locks.past', { time: text, age: formatPeriod(nowMs.value - atMs, locale.value) })
}

function read(): Promise<void> {
  endError.value = undefined
  return locksQuery.load()
}
defineExpose({ read })

const holders = computed(() => locks.value?.holders ?? [])
const headline = computed(() => {
  const count = holders.value.reduce((sum, { rows }) => sum + rows.length, 0)
  const rows = t('data.rows', { count: formatCount(count, locale.value) }, count)
  const transactionCount = holders.value.length
  return t('data.locks.headline', { count: formatCount(transactionCount, locale.value), rows }, transactionCount)
})

/** The warnings about regions that could not be read, one for each leader. */
const unreadRegionWarnings = computed(() => {
  const failuresByStore = new Map<number | undefined, { count: number; why: string }>()
  for (const { regionId, error: failure } of locks.value?.failures ?? []) {
    const storeId = regions.segmentOf(regionId)?.leaderStoreId
    const storeFailures = failuresByStore.get(storeId)
    failuresByStore.set(storeId, { count: (storeFailures?.count ?? 0) + 1, why: errorMessageOf(t, failure) })
  }
  return [...failuresByStore].map(([store, { count, why }]) => {
    const regionCountText = t('data.regionCount', { count: formatCount(count, locale.value) }, count)
    const text =
      store === undefined
        ? t('data.locks.noLeader', { regions: regionCountText })
        : t('data.locks.unreadStore', { store, regions: regionCountText })
    return { text, why }
  })
})

/** Returns the wall time at which a transaction's locks expire, or undefined if they never do. */
function expiryMs({ state, expiresAtMs, rows }: LockHolder): number | undefined {
  if (state === 'running') return expiresAtMs
  // Without the primary lock, fall back on the expiry of the other rows' locks.
  const lastExpiryMs = expiresAtMs ?? maxOf(rows.map((row) => row.expiresAtMs ?? Infinity))
  return lastExpiryMs === Infinity ? undefined : lastExpiryMs
}
function describeExpiry(holder: LockHolder): string {
  const atMs = expiryMs(holder)
  return atMs === undefined ? t('data.locks.neverExpire') : t('data.locks.expires', { time: describeTime(atMs) })
}
function describeOutcome(holder: LockHolder): string {
  if (holder.state === 'ended') return t('data.locks.outcome.ended')
  const atMs = expiryMs(holder)
  if (atMs === undefined) return t('data.locks.neverExpire')
  const isExpired = holder.state === 'unknown' && atMs <= nowMs.value
  return t(`data.locks.outcome.${isExpired ? 'unknownExpired' : holder.state}`, { time: describeTime(atMs) })
}
const describeBlocking = ({ rows }: LockHolder) =>
  t(rows.every(({ operation }) => operation === 'lock') ? 'data.locks.blocksWrites' : 'data.locks.blocksAll')
const describeBlockedReader = ({ blockedReaderAtMs: atMs }: LockHolder) =>
  atMs === undefined ? t('data.locks.noReader') : t('data.locks.reader', { time: describeTime(atMs) })
const waitingTransactions = computed(
  () => new Set(holders.value.flatMap(({ waiters = [] }) => waiters.map((waiter) => waiter.startTs))),
)
function stateOf({ startTs, state, waiters = [] }: LockHolder): keyof typeof badgeTones {
  if (waiters.some(({ isDeadlock }) => isDeadlock)) return 'deadlock'
  return waitingTransactions.value.has(startTs) ? 'waiting' : state
}
const holderName = ({ executorId }: LockHolder) =>
  executorId === undefined ? t('data.locks.otherClient') : t('data.locks.executor', { executor: executorId })
const canEnd = computed(() => session.capabilities.write)
/** The effect of ending a transaction, which the user is asked to confirm. */
const endPlan = shallowRef<EndTransactionPlan & { readonly key: KeyInput }>()
const isConfirming = ref(false)
const endEffectText = computed(() => {
  if (endPlan.value === undefined) return ''
  const { startTs, effect: kind, rowCount, hasMore } = endPlan.value
  const rows = t('data.rows', { count: formatCount(rowCount, locale.value) }, rowCount)
  const rowCountText = hasMore ? t('data.locks.atLeast', { rows }) : rows
  return t(`data.locks.end.${kind}`, { transaction: String(startTs), rows: rowCountText })
})
async function runShowingError(work: () => Promise<void>): Promise<void> {
  endError.value = undefined
  try {
    await work()
  } catch (thrown) {
    endError.value = toApiError(thrown)
  }
}
const askToEnd = ({ startTs, rows: [row] }: LockHolder) =>
  runShowingError(async () => {
    const key = { kind: 'raw', hex: bytesToHex(row?.key.bytes ?? new Uint8Array()) } as const
    const newPlan = await client.inspection.planEnd.query({ key })
    if (newPlan.startTs !== startTs) {
      notice.value = {
        kind: 'reason',
        isProblem: true,
        title: t('data.locks.endTransaction'),
        text: t('data.locks.otherHolder'),
      }
      await read()
      return
    }
    endPlan.value = { key, ...newPlan }
    isConfirming.value = true
  })
const endTransaction = () =>
  runShowingError(async () => {
    if (endPlan.value === undefined) return
    const { key, startTs } = endPlan.value
    await client.inspection.endTransaction.mutate({ key, startTs })
    void overview.load()
  })
const routeOf = ({ tableId: id, bytes }: KeyView) => `/data/${id ?? 'all'}?key=${bytesToHex(bytes)}`
</script>

<template>
  <div class="lock-list stack gap-3 scroll grow-down">
    <ErrorCard v-if="error" :error>
      <ActionButton :disabled="isLoading" @click="read">{{ t('action.retry') }}</ActionButton>
    </ErrorCard>
    <p v-for="{ text, why } in unreadRegionWarnings" :key="text" class="alarm" role="status" :title="why">{{ text }}</p>
    <template v-if="holders.length > 0">
      <h3 class="heavy text-large">{{ headline }}</h3>
      <article v-for="holder in holders" :key="String(holder.startTs)">
        <header class="flex wrap spread">
          <strong>{{ t('data.locks.since', { time: describeTime(holder.startedAtMs) }) }}</strong>
          <StatusBadge :state="badgeTones[stateOf(holder)]">{{ t(`data.locks.state.${stateOf(holder)}`) }}</StatusBadge>
        </header>
        <p>{{ holderName(holder) }} · {{ t('data.locks.transaction', { id: holder.startTs }) }}</p>
        <template v-if="holder.state === 'running'">
          <p>{{ describeExpiry(holder) }}</p>
          <p>{{ describeBlocking(holder) }}</p>
          <p v-if="holder.waiters === undefined">{{ describeBlockedReader(holder) }}</p>
        </template>
        <p v-else>{{ describeOutcome(holder) }}</p>
        <p v-for="{ startTs, key, waitingMs } in holder.waiters" :key="String(startTs)" class="waiter">
          {{ t('data.locks.waiter', { id: startTs, key: key.text, time: formatSeconds(waitingMs, locale) }) }}
        </p>
        <p v-if="stateOf(holder) === 'deadlock'">{{ t('data.locks.deadlock') }}</p>
        <ul class="stack">
          <li v-for="row in holder.rows" :key="bytesToHex(row.key.bytes)" class="stack gap-3">
            <RouterLink class="mono one-line small" :to="routeOf(row.key)">{{ row.key.text }}</RouterLink>
            <span>{{ t(`data.versions.lock.${row.operation}`) }}</span>
            <RouterLink class="region one-line small" :to="`/regions/${row.regionId}`">{{
              t('data.region', { region: row.regionId })
            }}</RouterLink>
          </li>
        </ul>
        <footer v-if="canEnd" class="pt-2">
          <ActionButton @click="askToEnd(holder)">{{ t('data.locks.endTransaction') }}</ActionButton>
        </footer>
      </article>
      <p v-if="locks?.hasMore" class="quiet">{{ t('data.locks.more', { count: MAX_LOCKS }) }}</p>
    </template>
    <EmptyState
      v-else-if="locks && unreadRegionWarnings.length === 0"
      :title="t('data.locks.none')"
      :text="t(locks.hasMore ? 'data.locks.noneSoFar' : 'data.locks.noneText')"
    />
    <p v-else-if="locks" class="quiet">{{ t('data.locks.noneElsewhere') }}</p>
    <LoadingNote v-else-if="!error" :text="t('data.locks.loading')" />
    <ConfirmDialog
      v-model:open="isConfirming"
      danger
      :title="t('data.locks.endTitle')"
      :text="endEffectText"
      :confirm-label="t('data.locks.endConfirm')"
      @confirm="endTransaction"
    />
  </div>
</template>

<style scoped>
.lock-list {
  grid-template-columns: minmax(0, 1fr);
  align-content: start;
  padding: 18px 0 var(--space-6);
}

article {
  padding: 14px 16px;
  border-radius: 12px;
  background: var(--color-canvas);
}

header {
  gap: var(--space-1) var(--space-4);
}

article > p:not(.waiter),
.quiet,
li span,
.region {
  color: var(--color-text-muted);
}

ul {
  padding: var(--space-2) 0 0;
}

li {
  grid-template-columns: minmax(0, 1fr) 120px 110px;
  padding: var(--space-1) 0;
  border-top: 1px solid var(--color-line);
}

a {
  color: var(--color-text);
}

a:hover {
  text-decoration: underline;
}
</style>
