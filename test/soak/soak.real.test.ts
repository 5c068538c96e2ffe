import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { NodeIsolation } from '#database/cluster/node/containers/node-handle'
import { onlyNightly } from '#test/support/thorough'
import { requireCapabilityOfAll } from '../support/capabilities'
import { soak } from './soak'

let root: string
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'soak-test-'))
})
afterEach(() => rm(root, { recursive: true, force: true }))

// A short `npm run suite -- soak`, with the built program.
describe('a program that is killed under load', () => {
  requireCapabilityOfAll('rocksdb')

  it.each<[NodeIsolation, number]>([['worker', 3], ...onlyNightly<[NodeIsolation, number]>(['process', 1])])(
    'keeps every acknowledged write of a killed program with nodes of kind %s',
    async (isolation, nodes) => {
      const result = await soak({
        rounds: 3,
        writers: 8,
        directory: join(root, 'cluster'),
        coordinators: nodes,
        stores: nodes,
        engine: 'rocksdb',
        isolation,
        writeMs: 100,
        steadyMs: 0,
        valueBytes: 256,
        hasHotKey: false,
        keepVersions: '10m',
        killedStarts: 0.5,
        random: Math.random,
        report: () => undefined,
      })
      expect(result).toMatchObject({ rounds: 3, violations: [] })
      expect(result.acknowledged).toBeGreaterThan(0)
    },
    240_000,
  )
})
