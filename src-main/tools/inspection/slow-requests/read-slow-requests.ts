import { Budget, MEBIBYTE } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatLocation } from '#database/client/regions/region-route'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { fromErrorMessage } from '#database/rpc/errors/dingo-error'
import { requestOutcomes, waitKinds } from '#database/tracing/common/waits'
import type { SlowRequest as SlowRequestMessage } from '#proto/sandbox/inspection_pb'
import type { ClusterMaps, ClusterReader } from '../cluster-reader'
import { ignoreCallFailure } from '../coverage'
import { keyViewOf } from '../keys/key-view'
import type { SlowRequest, SlowRequestList, SlowRequestQuery } from './common/slow-request'
import type { OwnCalls, UnnamedRequest } from './own-calls'

const CALL_TIMEOUT_MS = 3_000

/**
 * Lists the slowest and the failed requests that the stores have kept. For a DingoDB, it lists `ownCalls` instead.
 * @throws the errors of {@link ClusterReader.mapsOrLast}; SandboxError CANCELLED
 */
export async function readSlowRequests(
  reader: ClusterReader,
  ownCalls: OwnCalls | undefined,
  { lastMs = Infinity, fromMs = reader.nowMs - lastMs, toMs = Infinity, onlyFailed = false, limit }: SlowRequestQuery,
  signal?: AbortSignal,
): Promise<SlowRequestList> {
  const { maps } = await reader.mapsOrLast()
  const source = reader.capabilities.ownNodes ? 'stores' : 'own-calls'
  const { requests, unreadStores } =
    source === 'stores'
      ? await askStores(reader, maps, signal)
      : { requests: ownCalls?.list(maps.stores) ?? [], unreadStores: [] }
  const selected = requests
    .filter(({ endedAtMs, durationMs }) => endedAtMs >= fromMs && endedAtMs - durationMs <= toMs)
    .filter(({ outcome }) => !onlyFailed || outcome !== 'served')
    .sort((one, other) => other.durationMs - one.durationMs)
  const regionStarts = new Map(maps.regions.map(({ entry }) => [entry.id, entry.range.start]))
  const withNames = ({ key, ...request }: UnnamedRequest): SlowRequest => {
    const hasKey = key !== undefined && key.length > USER_KEY_OFFSET
    const view = keyViewOf(hasKey ? key : (regionStarts.get(request.regionId) ?? new Uint8Array()), maps.names)
    const userKey = view.parts.find(({ kind }) => kind === 'user')?.text
    return { ...request, table: view.tableName, key: hasKey ? (view.tableName && userKey) || view.text : undefined }
  }
  return {
    source,
    requests: selected.slice(0, limit).map(withNames),
    omittedCount: Math.max(0, selected.length - limit),
    unreadStores,
  }
}

async function askStores({ client }: ClusterReader, { stores }: ClusterMaps, signal: AbortSignal | undefined) {
  const requests: UnnamedRequest[] = []
  const unreadStores: Array<SlowRequestList['unreadStores'][number]> = []
  await Promise.all(
    stores.map(async ({ id: storeId, serverLocation }) => {
      const budget = new Budget('node', { bytes: 4 * MEBIBYTE, entries: 50_000 })
      try {
        const node = client.inspection.node(formatLocation(serverLocation))
        const messages = await node.slowRequests({ timeoutMs: CALL_TIMEOUT_MS, budget, signal })
        for (const message of messages) requests.push(requestOf(storeId, message))
      } catch (thrown) {
        ignoreCallFailure(thrown)
        unreadStores.push({ storeId, error: SandboxError.from(thrown).serialize() })
      }
    }),
  )
  return { requests, unreadStores: unreadStores.sort((one, other) => one.storeId - other.storeId) }
}

function requestOf(storeId: number, message: SlowRequestMessage): UnnamedRequest {
  const { method, regionId, key, keyCount, endedAtMs, attempts, waitsMs, failure } = message
  const waits = waitKinds.map((kind) => ({ kind, ms: waitsMs[kind] ?? 0 })).filter(({ ms }) => ms > 0)
  return {
    storeId,
    endedAtMs,
    durationMs: waits.reduce((totalMs, { ms }) => totalMs + ms, 0),
    method,
    regionId,
    key,
    keyCount,
    client: message.client || undefined,
    userAgent: message.userAgent || undefined,
    attempts,
    outcome: requestOutcomes.find((each) => each === message.outcome) ?? 'failed',
    error: failure && fromErrorMessage(failure).serialize(),
    waits,
  }
}
