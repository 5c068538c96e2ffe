import { wrapChannels, type CauseCarrier, type RpcChannels } from './rpc-channel'

/** The gRPC metadata key that carries the causes of a request or response; see docs/contributing/event-log.md. */
export const CAUSES_HEADER = 'x-dingo-causes'

const causesPattern = /^\d{1,16}(?:-\d{1,16}){0,800}$/

/** Formats causes for {@link CAUSES_HEADER}. */
export const formatCauses = (causes: readonly number[]): string => causes.join('-')

/** Returns the causes in a received value, or undefined if it has none or is invalid. */
export function readCauses(value: unknown): readonly number[] | undefined {
  return typeof value === 'string' && causesPattern.test(value) ? value.split('-').map(Number) : undefined
}

/** Wraps channels so that traced calls carry their causes. While `isWatched` is true, all calls do. */
export function withCauses(channels: RpcChannels, events: CauseCarrier, isWatched: () => boolean): RpcChannels {
  return wrapChannels(channels, (channel) => (method, request, options) => {
    const hasCauses = options?.traceId !== undefined || isWatched()
    return channel.unary(method, request, hasCauses ? { ...options, events } : options)
  })
}
