import { until } from '@vueuse/core'
import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { MAX_KEY_LENGTH } from '#database/model/key-range'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { parseKey } from '#renderer/parts/tables/key-text'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { typeableText } from '#renderer/ui/fields/typed-bytes'
import { formatCount } from '#renderer/ui/format'
import { parseAmount, MAX_TRANSFER_AMOUNT } from '#tools/stepping/common/amount'
import type { RegionTable } from './use-region-table'
import type { RequestSender } from './use-row-form'

/** The number of regions, and of rows in each, that the form scans for two rows to suggest. */
const SUGGESTION_SCAN_LIMITS = { regions: 4, rows: 20 }
/** The time limit for validation. A leaderless region never responds, but users want to see that transfer fail. */
const VALIDATION_TIMEOUT_MS = 1_000

/** Returns the reason why a table does not support transfers, or undefined if it does. */
export function transferObstacle({ tableId, columns, isTransactional }: RegionTable) {
  if (tableId === undefined) return 'noTable'
  if (!isTransactional) return 'plain'
  return columns === undefined ? undefined : 'columns'
}

/** Manages the transfer form, and reads its rows' balances. `table` returns undefined while the form is hidden. */
export function useTransferForm(table: () => RegionTable | undefined) {
  const { t, locale } = useI18n()
  const { keyspace, tracing } = useApiClient()
  const inputs = reactive({ from: '', to: '', amount: '10' })
  const wasSubmitted = ref(false)
  const formatNumber = (number: number) => formatCount(number, locale.value)

  const amount = computed(() => {
    const number = /^\d+$/.test(inputs.amount.trim()) ? Number(inputs.amount) : 0
    return number >= 1 && number <= MAX_TRANSFER_AMOUNT ? number : undefined
  })
  const amountError = computed(() =>
    wasSubmitted.value && amount.value === undefined
      ? t('tracing.own.badAmount', { most: formatNumber(MAX_TRANSFER_AMOUNT) })
      : undefined,
  )

  /** Reads the balance of one side of the transfer, and returns the hint and the error for its field. */
  function useAccount(side: 'from' | 'to') {
    const parsedKey = computed(() => parseKey({ form: 'text', text: inputs[side] }, table()?.tableId))
    // A failed read is not shown: the transfer reads the row again, and reports the error.
    const { data: currentRow, isLoading: isReading } = useApiQuery('keyspace.value', {
      input: () => table() && parsedKey.value.input && { key: parsedKey.value.input },
      reloadOn: table,
    })
    const balance = computed(() => parseAmount(currentRow.value?.value))
    const problem = computed(() => {
      const { problem: ofKey } = parsedKey.value
      if (ofKey !== undefined) return t(`data.form.keyProblem.${ofKey}`, { most: formatNumber(MAX_KEY_LENGTH) })
      if (side === 'to' && inputs.to === inputs.from) return t('tracing.own.sameRow')
      if (currentRow.value === undefined || balance.value !== undefined) return undefined
      return t(currentRow.value.value === undefined ? 'tracing.own.noRow' : 'tracing.own.noNumber')
    })
    const hint = computed(() => {
      if (problem.value !== undefined) return inputs[side] === '' ? undefined : problem.value
      if (balance.value === undefined) return undefined
      if (amount.value === undefined) return t('tracing.own.holds', { before: formatNumber(balance.value) })
      const newBalance = balance.value + (side === 'from' ? -amount.value : amount.value)
      return t('tracing.own.willHold', { before: formatNumber(balance.value), after: formatNumber(newBalance) })
    })
    return {
      parsedKey,
      isReading,
      problem,
      hint,
      error: computed(() => (wasSubmitted.value ? problem.value : undefined)),
    }
  }
  const from = useAccount('from')
  const to = useAccount('to')

  async function rowsWithAmounts({ regions }: RegionTable): Promise<readonly string[]> {
    const pages = await Promise.allSettled(
      regions.slice(0, SUGGESTION_SCAN_LIMITS.regions).map(({ startKey: { bytes: start }, endKey }) =>
        keyspace.page.query({
          from: start,
          rangeStart: start,
          rangeEnd: endKey.bytes,
          limit: SUGGESTION_SCAN_LIMITS.rows,
        }),
      ),
    )
    // Failed reads can be ignored, because these rows are only suggestions.
    return pages
      .flatMap((page) => (page.status === 'fulfilled' ? page.value.pairs : []))
      .filter(({ value }) => parseAmount(value) !== undefined)
      .flatMap(({ key }) => typeableText(key.bytes.subarray(USER_KEY_OFFSET)) ?? [])
  }

  let inputsTableId: number | undefined
  const suggestionCount = ref(0)
  watch(
    table,
    async (regionTable) => {
      wasSubmitted.value = false
      if (regionTable === undefined) return
      if (regionTable.tableId !== inputsTableId) Object.assign(inputs, { from: '', to: '' })
      inputsTableId = regionTable.tableId
      const isEmpty = () => inputs.from === '' && inputs.to === ''
      if (!isEmpty()) return
      suggestionCount.value += 1
      const [firstKey = '', secondKey = ''] = await rowsWithAmounts(regionTable)
      if (regionTable === table() && isEmpty()) Object.assign(inputs, { from: firstKey, to: secondKey })
      suggestionCount.value -= 1
    },
    { immediate: true },
  )

  /** Validates the form and returns its sender, or undefined if a field is invalid. Throws API errors. */
  async function check(): Promise<RequestSender | undefined> {
    const isReading = () => suggestionCount.value > 0 || from.isReading.value || to.isReading.value
    await until(isReading).toBe(false, { timeout: VALIDATION_TIMEOUT_MS })
    wasSubmitted.value = true
    const moved = amount.value
    const source = from.parsedKey.value.input
    const target = to.parsedKey.value.input
    if (moved === undefined || source === undefined || target === undefined) return undefined
    if (from.problem.value !== undefined || to.problem.value !== undefined) return undefined
    const [one, targetKey] = await Promise.all([
      keyspace.resolve.query({ key: source }),
      keyspace.resolve.query({ key: target }),
    ])
    return async () => (await tracing.transfer.mutate({ amount: moved, from: one.bytes, to: targetKey.bytes })).traceId
  }

  return { inputs, from, to, amountError, check }
}
