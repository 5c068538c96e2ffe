import type { RouteLocationRaw } from 'vue-router'

/** Returns the address of the calls of a node's raw engine that touched a key. @param keyHex the key as the engine stores it */
export const keyCallsLink = (nodeId: number, columnFamily: string, keyHex: string): RouteLocationRaw => ({
  path: '/workbench',
  query: { view: 'calls', node: String(nodeId), family: columnFamily, key: keyHex },
})
