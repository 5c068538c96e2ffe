import type { NodeListener } from '#database/cluster/node/runnable-node'

/** Ignores all that a node reports. */
export const silentListener = {
  onFailure: () => undefined,
  onWarning: () => undefined,
  onShutdown: () => undefined,
  onStoreRequest: () => Promise.resolve(undefined),
  onReport: () => undefined,
} satisfies NodeListener
