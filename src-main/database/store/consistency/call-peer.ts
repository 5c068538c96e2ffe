import type { DescMessage, DescMethodUnary, MessageShape } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import type { Peer } from '#database/model/peer'
import { throwIfError, type FallibleResponse } from '#database/rpc/errors/response-error'
import { messageOf, type PlainFields } from '#database/rpc/messages/plain'
import { text } from '#locales/database/text'
import { validLocation } from '../meta/store-meta-manager'
import type { StoreContext } from '../store-node-options'

/** The shorter timeout for a store that the coordinators list as offline. */
const OFFLINE_TIMEOUT_MS = 1_000

/**
 * Calls the store of a peer, which may be this store, without retrying.
 * @throws SandboxError DINGODB_ERROR if the response has an error, and the errors of `RpcChannel.unary`
 */
export async function callPeer<Input extends DescMessage, Output extends DescMessage>(
  { meta: { server }, stores }: Pick<StoreContext, 'meta' | 'stores'>,
  { storeId, serverLocation }: Peer,
  method: DescMethodUnary<Input, Output>,
  request: PlainFields<MessageShape<Input>>,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<MessageShape<Output>> {
  const location = server.serverLocationOf(storeId) ?? validLocation(serverLocation)
  if (stores === undefined || location === undefined) {
    throw new SandboxError('RPC_UNAVAILABLE', text('rowComparison.noAddress', { store: text.node(storeId) }))
  }
  const isOffline = server.stores.get(storeId)?.state === 'STORE_OFFLINE'
  const options = { timeoutMs: isOffline ? OFFLINE_TIMEOUT_MS : timeoutMs, signal }
  const response = await stores.to(formatHostPort(location)).unary(method, messageOf(method.input, request), options)
  throwIfError(response as FallibleResponse)
  return response
}
