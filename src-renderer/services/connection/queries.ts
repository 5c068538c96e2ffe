import { useQueryCache, type UseQueryEntry } from '@pinia/colada'
import { useIntervalFn } from '@vueuse/core'
import { computed, onScopeDispose, watch, type ComputedRef, type WritableComputedRef } from 'vue'
import { transformer } from '#app/api/common/transformer'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { useInView } from '#renderer/ui/in-view'
import { toApiError, useApiClient, type ApiClient } from './api-client'
import { useClusterGeneration } from './cluster-generation'
import { invalidateEntry, type QueryPath } from './invalidation'

/** The types of a query procedure's input and response. */
export type QueryAt<Path> = Path extends `${infer Router extends keyof ApiClient & string}.${infer Name}`
  ? ApiClient[Router][Name & keyof ApiClient[Router]] extends { query: (input: infer Input) => Promise<infer Data> }
    ? { input: Input; data: Data }
    : never
  : never

/** Says what a query reads, and when. */
export interface QueryOptions<Input, Data> {
  /** Returns the input. While it returns undefined, the query reads nothing and has no data. */
  readonly input?: () => Input | undefined
  /**
   * Whether only `load` and `refresh` start a read, which queries in Pinia stores need. Other queries read while their
   * component is in view: at first, for a new input, after a change, and when the user returns.
   */
  readonly isManual?: boolean
  /** Returns false to stop the reads that the query starts by itself. Its data stays. */
  readonly isEnabled?: () => boolean
  /** Returns a fingerprint of what the data depends on. The query reads again when it changes. */
  readonly reloadOn?: () => unknown
  /** Returns the interval of polling in ms, or undefined for none. A poll never replaces a read in flight. */
  readonly pollMs?: (data: Data | undefined, error: SerializedSandboxError | undefined) => number | undefined
  /** Whether the data stays valid when the user returns, because it cannot change or costs too much to read. */
  readonly staysFresh?: boolean
  /** Whether the data of the previous input stays until the new data arrives. Another cluster's data never stays. */
  readonly keepsData?: boolean | ((previousInput: Input, input: Input) => boolean)
  /** Whether the data stays when the cluster closes, or another one is opened. */
  readonly outlastsCluster?: boolean
  /** Receives each response that is still wanted, just before it becomes the data. */
  readonly onData?: (data: Data, input: Input) => void
}

/** The state of a query. */
export interface Query<Input, Data> {
  /** The last response, which stays after an error. Setting it, as for an event, drops the error and the read in flight. */
  readonly data: WritableComputedRef<Data | undefined>
  readonly error: ComputedRef<SerializedSandboxError | undefined>
  readonly isLoading: ComputedRef<boolean>
  /** Reads again, in place of a read in flight. It resolves when the newest read has ended, and never throws. */
  readonly load: () => Promise<void>
  /** Reads like {@link load}, but joins a read in flight. */
  readonly refresh: () => Promise<void>
  /** Applies a change to the data. A read in flight starts over, because it may have missed the change. */
  readonly patch: (change: (data: Data) => Data) => void
  /** Reads another input only for `onData`, and ignores a failure. */
  readonly loadOther: (input: Input) => Promise<void>
}

/** Counts the owners of cache entries. They share none, so that a hidden screen cannot pause a visible screen's query. */
let ownerCount = 0

/** Keeps the response of a procedure, such as `tables.tree`. */
export function useApiQuery<Path extends QueryPath>(
  path: Path,
  options: QueryOptions<QueryAt<Path>['input'], QueryAt<Path>['data']> = {},
): Query<QueryAt<Path>['input'], QueryAt<Path>['data']> {
  const [router, name] = path.split('.') as ['tables', 'tree']
  const procedure = useApiClient()[router][name] as { query(input: unknown): Promise<QueryAt<Path>['data']> }
  return useCustomQuery([path], (input) => procedure.query(input), options)
}

/**
 * Keeps the result of a function that makes several calls, or converts a response. The cache forgets the result as soon
 * as the input or the cluster changes, or the owner ends.
 *
 * It drives Pinia Colada's cache directly. `useQuery` would tie the query of a store to the component that happens to use
 * the store first.
 * @param paths The procedures whose invalidation makes the result stale.
 * @param read Its signal is aborted when the result is no longer wanted.
 */
export function useCustomQuery<Data, Input = undefined>(
  paths: readonly QueryPath[],
  read: (input: Input, signal: AbortSignal) => Promise<Data>,
  options: QueryOptions<Input, Data> = {},
): Query<Input, Data> {
  type Entry = UseQueryEntry<Data | undefined, unknown>
  interface Subject {
    readonly entry: Entry
    readonly input: Input
    readonly cluster: number
  }
  const cache = useQueryCache()
  const clusterGeneration = useClusterGeneration()
  const owner = (ownerCount += 1)
  let hasEnded = false

  const input = computed(() => options.input?.())
  const inputKey = computed(() => transformer.serialize(input.value))
  const hasInput = () => options.input === undefined || input.value !== undefined
  function clusterKey(): number {
    if (options.outlastsCluster === true) return 0
    const { generation, hasClosed } = clusterGeneration
    return hasClosed ? -generation : generation
  }
  const isInView = options.isManual === true ? undefined : useInView()
  const isEnabled = () => isInView?.value === true && hasInput() && options.isEnabled?.() !== false

  function ensureEntry(entryInput: Input, entryOwner: number): Entry {
    const cluster = clusterKey()
    return cache.ensure<Data | undefined, unknown>({
      key: [paths, cluster, transformer.serialize(entryInput), entryOwner],
      enabled: isEnabled,
      staleTime: options.staysFresh === true ? Infinity : 0,
      gcTime: false,
      query: async ({ signal }) => {
        const response = await read(entryInput, signal)
        if (!signal.aborted && cluster === clusterKey()) options.onData?.(response, entryInput)
        return response
      },
    })
  }

  function forget(entry: Entry): void {
    cache.cancel(entry)
    cache.remove(entry)
  }

  function keepsDataOf(previous: Subject): boolean {
    const { keepsData = false } = options
    if (previous.cluster !== clusterKey() || previous.input === undefined || input.value === undefined) return false
    return typeof keepsData === 'boolean' ? keepsData : keepsData(previous.input, input.value)
  }

  const subject = computed<Subject>((previous) => {
    const cluster = clusterKey()
    const isSame = previous?.entry.key[2] === inputKey.value && previous.cluster === cluster
    if (previous !== undefined && (isSame || hasEnded)) return previous
    const next = { entry: ensureEntry(input.value as Input, owner), input: input.value as Input, cluster }
    if (previous === undefined) return next
    // Colada's `placeholderData` would vanish with an error.
    if (keepsDataOf(previous)) setData(next.entry, previous.entry.state.value.data)
    cache.invalidate(next.entry)
    forget(previous.entry)
    return next
  })
  const entry = () => subject.value.entry
  const data = computed({ get: () => entry().state.value.data, set: (newData) => setData(entry(), newData) })
  const error = computed(() => {
    const state = entry().state.value
    return state.status === 'error' ? toApiError(state.error) : undefined
  })

  function setData(target: Entry, newData: Data | undefined): void {
    cache.cancel(target)
    cache.setEntryState(target, { status: 'success', data: newData, error: null })
  }

  /** Waits until no read is in flight. The entry keeps the error. */
  async function settle(entryOf: () => Entry, firstRead: Promise<unknown>): Promise<void> {
    let pendingRead: Promise<unknown> | undefined = firstRead
    for (; pendingRead !== undefined; pendingRead = entryOf().pending?.refreshCall) {
      await pendingRead.catch(() => undefined)
    }
  }

  async function start(method: 'fetch' | 'refresh'): Promise<void> {
    if (hasInput() && !hasEnded) await settle(entry, cache[method](entry()))
  }

  function patch(change: (data: Data) => Data): void {
    const state = entry().state.value
    if (state.status !== 'pending' && state.data !== undefined) {
      cache.setEntryState(entry(), { ...state, data: change(state.data) })
    }
    if (entry().pending !== null) invalidateEntry(cache, entry())
  }

  async function loadOther(otherInput: Input): Promise<void> {
    const other = ensureEntry(otherInput, (ownerCount += 1))
    await settle(() => other, cache.fetch(other))
    forget(other)
  }

  watch(
    [entry, isEnabled, () => options.reloadOn?.()],
    ([newEntry, isEnabledNow, fingerprint], [oldEntry, , oldFingerprint]) => {
      if (newEntry === oldEntry && fingerprint !== oldFingerprint) cache.invalidate(newEntry)
      if (isEnabledNow) void start('refresh')
    },
    { immediate: true },
  )
  if (options.pollMs !== undefined) {
    const pollMs = computed(() => options.pollMs?.(data.value, error.value))
    const poll = useIntervalFn(
      () => void start('refresh'),
      () => pollMs.value ?? 0,
      { immediate: false },
    )
    watch(
      () => isEnabled() && pollMs.value !== undefined,
      (isPolling) => (isPolling ? poll.resume() : poll.pause()),
      { immediate: true },
    )
  }
  onScopeDispose(() => {
    hasEnded = true
    forget(entry())
  })

  return {
    data,
    error,
    isLoading: computed(() => entry().asyncStatus.value === 'loading'),
    load: () => start('fetch'),
    refresh: () => start('refresh'),
    patch,
    loadOther,
  }
}
