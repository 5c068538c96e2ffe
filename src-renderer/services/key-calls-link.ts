import type { RouteLocationRaw } from 'vue-router'
import { bytesToHex } from '../../src-main/base/bytes/hex'

/** Returns the address of the calls of a node's raw engine that touched a key. @param key as the engine stores it */
export const keyCallsLink = (nodeId: number, columnFamily: string, key: Uint8Array): RouteLocationRaw => ({
  path: '/workbench',
  query: { view: 'calls', node: String(nodeId), family: columnFamily, key: bytesToHex(key) },
})
