import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { LOCK_FILE_NAME, type Disk } from '#base/env'
import { ForwardingDisk } from '#base/env/forwarding-disk'
import { ownIdentity } from '#base/env/real/processes/process-identity'
import { connectToCluster } from '#database/client/connect'
import { hostEnv } from '#database/cluster/host-env'
import { claimFolder } from '#database/cluster/node/claim-folder'
import { finishMigration } from '#database/cluster/node/migrate-folder'
import { program } from '#database/cluster/program'
import { openRealCluster } from '#database/cluster/real-cluster-parts'
import { openClusterWorkspace } from '#database/cluster/workspace/cluster-workspace'
import { WORKSPACE_VERSION } from '#database/cluster/workspace/formats'
import { CommandLine } from '#test/app/cli/support'
import { holderFile } from '#test/support/holder-file'
import { isThorough } from '#test/support/thorough'
import { stateOf } from '#test/tools/folders/support'
import { expectAllRows, releases, unpack, type Release } from './support'

const env = hostEnv()
const NODES = [1, 2, 3].flatMap((number) => [
  { name: `store-${number}`, nodeId: 20_000 + number, role: 'store' as const },
  { name: `coordinator-${number}`, nodeId: 22_000 + number, role: 'coordinator' as const },
])
/** Short elections only make the starts quick. */
const settings = { raft: { tickMs: 50, electionTimeoutMs: 500, heartbeatMs: 100 } }

const FORMATS = { '99fd6933d': 6, '132e81b40': 8, '16e8c679d': 11 }
const isMigrated = (release: Release) => FORMATS[release] < WORKSPACE_VERSION

const readJson = async (...path: readonly string[]) => JSON.parse(await readFile(join(...path), 'utf8')) as object

/** Unpacks a workspace. The lock of a killed one then names a process of this machine, which is dead or this one. */
async function workspaceOf(release: Release, state: string, holder: 'dead' | 'alive' = 'dead'): Promise<string> {
  const directory = await unpack(release, state)
  if (state === 'clean') return directory
  const process = { ...(await ownIdentity()), ...(holder === 'dead' && { pid: 2 ** 30, pipeId: '' }) }
  if (release === '99fd6933d') await writeFile(join(directory, LOCK_FILE_NAME), JSON.stringify({ token: 'a', process }))
  else await writeFile(holderFile(directory), JSON.stringify(process))
  return directory
}

/** Starts a workspace, requires all its rows and the current format, and returns the warnings about its folders. */
async function expectToOpen(directory: string, release: Release, state: string): Promise<readonly string[]> {
  const host = await openRealCluster({ env, directory, isolation: 'inline', basePort: 0, settings })
  const warnings: string[] = []
  host.subscribe((event) => {
    if (event.kind === 'warning' && /^NODE_(?:DATA|FOLDER)/.test(event.warning.code)) warnings.push(event.warning.code)
  })
  try {
    await host.start()
    const line = new CommandLine()
    line.connect = () => connectToCluster(env, { coordinators: host.addresses().coordinators, timeoutMs: 60_000 })
    await expectAllRows(line, release, state)
  } finally {
    await host.close()
  }
  for (const file of ['workspace.json', ...NODES.map(({ name }) => `${name}/owner.json`)])
    expect(await readJson(directory, file)).toMatchObject({
      version: WORKSPACE_VERSION,
      ...(isMigrated(release) && { writtenBy: program.build }),
    })
  return warnings
}

/** A disk that replaces a limited number of files. It is killed in the middle of the next one. */
class KilledDisk extends ForwardingDisk {
  #filesLeft: number

  constructor(files: number) {
    super(() => env.disk)
    this.#filesLeft = files
  }

  override async replaceFile(path: string, bytes: Uint8Array): Promise<void> {
    if (this.#filesLeft-- > 0) return super.replaceFile(path, bytes)
    await writeFile(`${path}.replacing`, bytes.subarray(0, bytes.length >> 1))
    throw new Error('killed')
  }
}

/** Takes the steps of a start that concern the format, for one node after the other. */
async function migrate(disk: Disk, directory: string): Promise<void> {
  const workspace = await openClusterWorkspace({ env: { ...env, disk }, directory, isolation: 'inline', basePort: 0 })
  try {
    for (const node of NODES) {
      const folder = { ...node, directory: `${directory}/${node.name}`, clusterId: workspace.record.clusterId }
      await workspace.generations.beforeStart(folder, (error) => {
        throw error
      })
      await finishMigration(disk, folder, await claimFolder(disk, folder))
    }
  } finally {
    await workspace.close()
  }
}

describe.each(releases)('a workspace of %s', (release) => {
  it.each(['clean', 'killed'])('opens with all its rows, and without a lost or outdated folder: %s', async (state) => {
    expect(await expectToOpen(await workspaceOf(release, state), release, state)).toEqual([])
  })

  if (isMigrated(release))
    it('opens with all its rows after a kill at each step of its migration', { timeout: 600_000 }, async () => {
      // All nodes take the same steps. These are the record's and those of the first node; the last kill is before its number rises.
      const lastStep = isThorough ? Infinity : release === '99fd6933d' ? 4 : 3
      for (let step = 0, isKilled = true; isKilled && step <= lastStep; step += 1) {
        const directory = await workspaceOf(release, 'killed')
        isKilled = await migrate(new KilledDisk(step), directory).then(
          () => false,
          (thrown: Error) => {
            expect(thrown.message).toContain('killed')
            return true
          },
        )
        if (step <= 3) expect(isKilled, `the migration replaces more than ${step} files`).toBe(true)
        expect(await expectToOpen(directory, release, 'killed'), `after ${step} files`).toEqual([])
      }
    })

  it.each(['clean', 'killed'])('is read with --folder, which changes nothing: %s', async (state) => {
    const directory = await unpack(release, state)
    const before = await stateOf(directory)
    await expectAllRows(new CommandLine(), release, state, ['--folder', directory])
    expect(await stateOf(directory)).toEqual(before)
  })

  it('stays as it is while that release runs there', async () => {
    const directory = await workspaceOf(release, 'killed', 'alive')
    const files = async () => (await stateOf(directory)).slice(1)
    const before = await files()
    await expect(migrate(env.disk, directory)).rejects.toMatchObject({
      code: 'DISK_LOCKED',
      message: expect.stringContaining(`process ${process.pid}`) as string,
    })
    expect(await files()).toEqual(before)
  })
})

describe('a workspace of format 6', () => {
  it('notices a folder that is gone, and a backup from before the migration', async () => {
    const directory = await workspaceOf('99fd6933d', 'killed')
    const backup = await unpack('99fd6933d', 'clean')
    await rm(join(directory, 'store-3'), { recursive: true })
    const stateOfFolder = async (name: string, nodeId: number) => {
      const workspace = await openClusterWorkspace({ env, directory, isolation: 'inline', basePort: 0 })
      onTestFinished(() => workspace.close())
      const node = { name, nodeId, directory: `${directory}/${name}` }
      return workspace.generations.beforeStart(node, () => undefined).finally(() => workspace.close())
    }
    expect(await stateOfFolder('store-3', 20_003)).toBe('lost')
    expect(await stateOfFolder('store-2', 20_002)).toBe('current')
    await rm(join(directory, 'store-2'), { recursive: true })
    await cp(join(backup, 'store-2'), join(directory, 'store-2'), { recursive: true })
    expect(await stateOfFolder('store-2', 20_002)).toBe('outdated')
  })

  it('opens if its nodes do not name their format, as in a browser', async () => {
    const directory = await workspaceOf('99fd6933d', 'clean')
    for (const { name } of NODES) await rm(join(directory, name, 'owner.json'))
    expect(await expectToOpen(directory, '99fd6933d', 'clean')).toEqual([])
  })

  it('keeps a lock file that names no holder, because its program may be writing it', async () => {
    const directory = await unpack('99fd6933d', 'clean')
    await writeFile(join(directory, LOCK_FILE_NAME), '')
    await expect(migrate(env.disk, directory)).rejects.toMatchObject({ code: 'DISK_LOCKED' })
    expect(await readdir(directory)).toContain(LOCK_FILE_NAME)
  })
})
