import { describe, expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { DiskWatchdog } from '#database/cluster/node/disk-watchdog'
import { KnownFaults } from '#database/cluster/node/known-faults'
import type { NodeConfig } from '#database/cluster/node/node-config'
import { DEFAULT_NODE_SETTINGS } from '#database/cluster/node/node-settings'
import { createRoleNode, type RoleNodeParts } from '#database/cluster/node/role-node'
import type { ReadMode } from '#database/engine/engine-context'
import type { RaftGroupOptions } from '#database/raft/node/raft-node-manager'
import { COLUMN_FAMILIES } from '#database/raw-engines/column-family'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { noProbe } from '#database/tracing/trace-probe'
import { silentListener } from './silent-listener'

const endpoint = { host: '127.0.0.1', port: 22_001 }
const coordinator = { nodeId: 22_001, name: 'coordinator-1', server: endpoint, raft: endpoint }

/** Returns the settings of the coordinators' Raft group. */
async function settingsOfGroup(readMode: ReadMode) {
  const { env } = simulatedEnv({ seed: 1 }).addNode('node')
  let opened: RaftGroupOptions<unknown>['settings']
  const unreached = new Error('So far and no further.')
  const raftManager = {
    open: (options: RaftGroupOptions<unknown>) => {
      opened = options.settings
      return Promise.reject(unreached)
    },
  } as unknown as RoleNodeParts['raftManager']
  const config: NodeConfig = {
    ...coordinator,
    role: 'coordinator',
    clusterId: 1,
    directory: '/node',
    engine: 'memory',
    coordinators: [coordinator],
    stores: [],
    settings: { ...DEFAULT_NODE_SETTINGS, readMode },
  }
  const node = createRoleNode({
    env,
    config,
    raftManager,
    probe: noProbe,
    network: { addresses: {} } as RoleNodeParts['network'],
    rawEngine: await RawMemEngine.open({ columnFamilies: COLUMN_FAMILIES.coordinator }),
    diskWatchdog: new DiskWatchdog(() => undefined),
    contactFault: () => undefined,
    faults: new KnownFaults(env),
    listener: { ...silentListener, onStoreRequest: () => Promise.reject(unreached) },
  })
  await expect(node.start()).rejects.toBe(unreached)
  return opened
}

describe('reads of the coordinators', () => {
  it.each([
    ['lease', 'lease'],
    ['read-index', 'read-index'],
    ['leader', 'read-index'],
  ] as const)('with the read mode %s of the cluster, coordinators use the mode %s', async (readMode, expected) => {
    expect((await settingsOfGroup(readMode))?.readMode).toBe(expected)
  })
})
