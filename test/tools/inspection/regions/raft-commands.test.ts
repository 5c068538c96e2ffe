import { expect, it } from 'vitest'
import { NO_TABLES } from '../../../../src-main/tools/inspection/keys/key-view'
import { decodeCommands } from '../../../../src-main/tools/inspection/regions/raft-log'
import { encodeCommand } from '../../../../src-main/database/engine/command/encode-command'
import { encodeVersionKey } from '../../../../src-main/database/engine/mvcc/version-codec'

it('describes the removal of old versions by the first key and the number of others', () => {
  const key = new TextEncoder().encode('wuser')
  const versions = [3n, 2n, 1n].map((ts) => encodeVersionKey(key, ts))
  const datums = [
    { kind: 'delete-versions' as const, safePoint: 4n, keys: versions },
    { kind: 'delete-versions' as const, safePoint: 4n, keys: [] },
  ]
  const data = encodeCommand({ regionId: 1, epoch: { confVersion: 1, version: 1 }, ts: 9n, datums })
  const { commands } = decodeCommands(data, NO_TABLES)
  expect(commands).toEqual([
    { type: 'TXN', summary: expect.stringMatching(/^default: delete .*wuser.* \+2$/) as string },
    { type: 'TXN', summary: '' },
  ])
})
