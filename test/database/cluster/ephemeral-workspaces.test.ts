import { chmod, mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { RealDisk, realEnv } from '#base/env/real'
import { ownAccount } from '#base/env/real/ownership'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { makeEphemeralWorkspace, sweepEphemeralWorkspaces } from '#database/cluster/workspace/ephemeral-workspaces'
import { needsUnix } from '#test/support/skip'

/** Sees the files of this account as those of another one. */
const stranger = new RealDisk({ account: (ownAccount() ?? 0) + 1 })

let temporary: string
let cleared: string[]
beforeEach(async () => {
  temporary = await mkdtemp(join(tmpdir(), 'shared-'))
  // Windows uses TEMP and TMP.
  for (const name of ['TMPDIR', 'TEMP', 'TMP']) vi.stubEnv(name, temporary)
  cleared = []
})
afterEach(async () => {
  vi.unstubAllEnvs()
  await rm(temporary, { recursive: true, force: true })
})

/** As a killed program leaves it: with a record, and a node that may still run. */
const leaveWorkspace = async (name: string) => {
  const directory = join(temporary, name)
  await mkdir(join(directory, 'store-1'), { recursive: true, mode: 0o700 })
  await writeFile(join(directory, 'workspace.json'), '{}')
  return directory
}
const sweep = (disk = new RealDisk()) =>
  sweepEphemeralWorkspaces(disk, (nodes) => {
    cleared.push(...nodes)
    return Promise.resolve()
  })

describe('sweepEphemeralWorkspaces', () => {
  it('kills left nodes of this account and removes their ephemeral workspaces', async () => {
    const directory = await leaveWorkspace('dingodb-store-sandbox-cluster-1-0000abcd')
    await sweep()
    expect(cleared).toEqual([toDiskPath(join(directory, 'store-1'))])
    expect(await readdir(temporary)).toEqual([])
  })

  it("keeps a user's clusters whose names only begin like those of ephemeral ones", async () => {
    const names = ['dingodb-store-sandbox-cluster-1-0000abcd.backup', 'dingodb-store-sandbox-cluster-mine']
    for (const name of names) await leaveWorkspace(name)
    await sweep()
    expect((await readdir(temporary)).sort()).toEqual(names)
  })
})

// Windows has no account ids, and a temporary folder for each user.
describe('folders of other accounts in the temporary folder', needsUnix('user ids'), () => {
  it('does not remove the folder of another account, or kill the process in its lock file', async () => {
    await leaveWorkspace('dingodb-store-sandbox-cluster-2-0000abcd')
    await sweep(stranger)
    const writable = await leaveWorkspace('dingodb-store-sandbox-cluster-3-0000abcd')
    await chmod(writable, 0o777)
    await chmod(join(temporary, 'dingodb-store-sandbox-cluster-2-0000abcd'), 0o770)
    const target = await leaveWorkspace('elsewhere')
    await symlink(target, join(temporary, 'dingodb-store-sandbox-cluster-4-0000abcd'))
    await sweep()
    expect(cleared).toEqual([])
    expect(await readdir(temporary)).toHaveLength(4)
    expect(await readdir(target)).toEqual(['store-1', 'workspace.json'])
  })

  it('never uses the folder of another account for a new workspace', async () => {
    await expect(makeEphemeralWorkspace({ ...realEnv(), disk: stranger })).rejects.toMatchObject({
      code: 'WORKSPACE_NOT_USABLE',
      message: expect.stringContaining('TMPDIR') as string,
    })
  })
})
