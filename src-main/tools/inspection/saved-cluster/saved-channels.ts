import {
  create,
  type DescMessage,
  type DescMethodUnary,
  type Message,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { compareBytes, keyAfter } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import { errorCodes, type ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import { isEmptyRange, rangesOverlap } from '#database/model/key-range'
import type { MappedRegion } from '#database/model/mapped-region'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { mappedRegionMessage } from '#database/rpc/messages/mapped-region'
import type { CallOptions, RpcChannel, RpcChannels } from '#database/rpc/rpc-channel'
import { text } from '#locales/tools/text'
import { CoordinatorService, type QueryRegionRequest, type ScanRegionsRequest } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import type { SavedAnswer, SavedCluster } from '#proto/sandbox/saved_cluster_pb'
import { RegionMapConverter } from '../regions/region-map'
import { ResponseUnpacker } from './compressed-messages'
import { notSavedError } from './not-saved'
import { savedKeyHandlers } from './saved-key-handlers'
import { SavedKeys } from './saved-keys'
import { savedRequestKey, toSavedRequest } from './saved-request'

type MethodHandler = (request: never) => Promise<object>

/** RPC channels that replay the responses of a saved cluster. A call that was not saved throws NOT_SAVED. */
export class SavedChannels implements RpcChannels {
  readonly #unpacker: ResponseUnpacker
  readonly #hidesKeys: boolean
  readonly #responses: ReadonlyMap<string, SavedAnswer>
  /** The handlers that compute a response from saved data instead of replaying one, by method name. */
  readonly #handlers: ReadonlyMap<string, MethodHandler>
  #regions: Promise<readonly MappedRegion[]> | undefined

  constructor(cluster: SavedCluster, clock: Clock) {
    const packedBytes = cluster.answers.reduce((sum, { response }) => sum + response.length, 0)
    this.#unpacker = new ResponseUnpacker(packedBytes, clock)
    this.#hidesKeys = cluster.hidesKeys
    this.#responses = new Map(cluster.answers.map((answer) => [savedRequestKey(answer), answer]))
    this.#handlers = new Map<string, MethodHandler>(
      Object.entries({
        Hello: () => Promise.resolve({ versionInfo: { gitTagName: cluster.versionTag } }),
        KvRange: () => Promise.resolve({ kvs: [{ kv: { value: new TextEncoder().encode(cluster.sqlTimeZone) } }] }),
        QueryRegion: (request: QueryRegionRequest) => this.#queryRegion(request),
        ScanRegions: (request: ScanRegionsRequest) => this.#scanRegions(request),
        ...savedKeyHandlers(new SavedKeys(cluster, clock)),
      }),
    )
  }

  to(address: string): RpcChannel {
    return { address, unary: (method, request, options) => this.#call(address, method, request, options) }
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  async #call<Input extends DescMessage, Output extends DescMessage>(
    address: string,
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    options: CallOptions = {},
  ): Promise<MessageShape<Output>> {
    const asksForClusterVersion =
      method.parent === CoordinatorService && 'isJustVersionInfo' in request && request.isJustVersionInfo === true
    const handler = method.name === 'Hello' && !asksForClusterVersion ? undefined : this.#handlers.get(method.name)
    if (handler !== undefined) {
      const answer = await handler(create(method.input, request) as never)
      return create(method.output, answer as MessageInitShape<Output>)
    }
    const { ids, ...savedRequest } = toSavedRequest(address, method, request)
    const answer = this.#responses.get(savedRequestKey(savedRequest))
    if (answer === undefined) throw notSavedError(text('sessionErrors.answers', { method: method.name }))
    if (answer.errorCode !== '') {
      const code = Object.hasOwn(errorCodes, answer.errorCode) ? (answer.errorCode as ErrorCode) : 'RPC_FAILED'
      throw new SandboxError(code, answer.errorMessage)
    }
    const response = await this.#unpacker.unpack(method.output, answer, options)
    if (ids.length > 0 && !filterListsById(response, new Set(ids)) && method.parent === NodeService) {
      throw dingoError(Errno.EREGION_NOT_FOUND, text('toolErrors.regionNotOnNode', { address, ids: ids.join(', ') }))
    }
    return response
  }

  /** Returns the regions sorted by start key, without merged ones. */
  #readRegions(): Promise<readonly MappedRegion[]> {
    this.#regions ??= this.#decodeRegions()
    return this.#regions
  }

  async #decodeRegions(): Promise<readonly MappedRegion[]> {
    const { getRegionMap } = CoordinatorService.method
    const converter = new RegionMapConverter()
    const request = { epoch: 0n, tenantId: -1n }
    // The overview already reports how many regions are left out.
    const options = { onSlice: converter.onSlice, onLeftOut: () => undefined }
    const { regionmap } = await this.#call('', getRegionMap, request, options)
    return converter
      .convert(regionmap)
      .filter(({ entry }) => !isEmptyRange(entry.range))
      .sort((left, right) => compareBytes(left.entry.range.start, right.entry.range.start))
  }

  async #queryRegion({ regionId }: QueryRegionRequest) {
    const region = (await this.#readRegions()).find(({ entry }) => entry.id === Number(regionId))
    if (region !== undefined) return { region: mappedRegionMessage(region) }
    throw dingoError(Errno.EREGION_NOT_FOUND, text('toolErrors.noSavedRegion', { regionId: String(regionId) }))
  }

  async #scanRegions({ key, rangeEnd, limit }: ScanRegionsRequest) {
    const range = { start: key, end: rangeEnd.length === 0 ? keyAfter(key) : rangeEnd }
    // Anonymized boundaries say nothing about real keys, so route all keys to one region.
    if (this.#hidesKeys) return { regions: [{ regionId: 1n, range: wholeKeySpace, regionEpoch: {}, leader }] }
    const overlappingRegions = (await this.#readRegions()).filter(({ entry }) => rangesOverlap(entry.range, range))
    return {
      regions: overlappingRegions
        .slice(0, limit > 0n ? Number(limit) : undefined)
        .map(mappedRegionMessage)
        .map(({ id, regionType, definition }) => ({
          regionId: id,
          range: definition?.range,
          regionEpoch: definition?.epoch,
          leader,
          status: { regionType },
        })),
    }
  }
}

/** The leader of all regions. The address makes no difference to {@link SavedKeys}. */
const leader = { host: 'saved', port: 1 }
const wholeKeySpace = { startKey: Uint8Array.of(0), endKey: new Uint8Array(16).fill(0xff) }

/** Keeps only the given regions or jobs in all lists of a response, and returns whether any remain. */
function filterListsById(response: Message, ids: ReadonlySet<bigint>): boolean {
  const fields = response as unknown as Record<string, unknown>
  let isAnyLeft = false
  for (const [name, value] of Object.entries(fields)) {
    if (Array.isArray(value)) {
      const elements = value as ReadonlyArray<{ readonly id?: bigint; readonly regionId?: bigint }>
      const selectedElements = elements.filter(({ id, regionId = id }) => regionId !== undefined && ids.has(regionId))
      fields[name] = selectedElements
      isAnyLeft ||= selectedElements.length > 0
    } else if (typeof value === 'object' && value !== null && '$typeName' in value) {
      isAnyLeft = filterListsById(value as Message, ids) || isAnyLeft
    }
  }
  return isAnyLeft
}
