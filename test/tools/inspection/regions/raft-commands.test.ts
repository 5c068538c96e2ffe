import { expect, it } from 'vitest'
import { encodeCommand } from '#database/engine/command/command-codec'
import { encodeVersionKey } from '#database/engine/mvcc/version-codec'
import { NO_TABLES } from '#tools/inspection/keys/key-view'
import { decodeCommands } from '#tools/inspection/regions/raft-log'

it('describes the removal of old versions by the first key and the number of others', () => {
  const key = new TextEncoder().encode('wuser')
  const versions = [3n, 2n, 1n].map((ts) => encodeVersionKey(key, ts))
  const commands = [versions, []].flatMap((keys) => {
    const datum = { kind: 'delete-versions' as const, safePoint: 4n, keys, ranges: [] }
    const data = encodeCommand({ regionId: 1, epoch: { confVersion: 1, version: 1 }, ts: 9n, datum })
    return decodeCommands(data, NO_TABLES).commands
  })
  expect(commands).toEqual([
    { type: 'TXN', summary: expect.stringMatching(/^default: delete .*wuser.* \+2$/) as string },
    { type: 'TXN', summary: '' },
  ])
})
