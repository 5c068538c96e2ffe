import { chmod, cp, link, mkdir, mkdtemp, readFile, rename, rm, utimes, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { realEnv } from '#base/env/real'
import { nodeConfigs } from '#database/cluster/node-configs'
import { standaloneGenerations } from '#database/cluster/node/standalone-generations'
import { openClusterWorkspace } from '#database/cluster/workspace/cluster-workspace'
import { needsLinux } from '#test/support/skip'

const env = realEnv()
const ignore = () => undefined

/** Does to the folders what a run of all nodes does, and returns the names of the outdated ones. */
async function run(directory: string, end: 'killed' | 'stopped', only = /./): Promise<readonly string[]> {
  const workspace = await openClusterWorkspace({
    env,
    directory,
    isolation: 'inline',
    basePort: 0,
    topology: { coordinators: 1, stores: 2 },
  })
  const outdated: string[] = []
  for (const node of nodeConfigs(workspace).filter(({ name }) => only.test(name))) {
    if ((await workspace.generations.beforeStart(node, ignore)) === 'outdated') outdated.push(node.name)
    await workspace.generations.afterStart(node)
    if (end === 'stopped') await workspace.generations.advance(node)
  }
  await workspace.close()
  return outdated
}

async function workspaceAfter(end: 'killed' | 'stopped') {
  const root = await mkdtemp(join(tmpdir(), 'copied-'))
  onTestFinished(() => rm(root, { recursive: true }))
  const directory = join(root, 'workspace')
  await run(directory, 'stopped')
  await run(directory, end)
  return { directory, store: join(directory, 'store-1'), copy: join(root, 'copy') }
}

async function replaceByCopy(folder: string, copy: string): Promise<void> {
  await cp(folder, copy, { recursive: true, preserveTimestamps: true })
  await rm(folder, { recursive: true })
  await rename(copy, folder)
}

describe('after a run that was killed', () => {
  it('the folders that are left alone are current', async () => {
    expect(await run((await workspaceAfter('killed')).directory, 'killed')).toEqual([])
  })

  it(
    'a folder that gets other permissions, or a backup of hard links, is current',
    needsLinux('birth times'),
    async () => {
      const { directory, store, copy } = await workspaceAfter('killed')
      await chmod(join(store, 'started'), 0o640)
      expect(await run(directory, 'killed')).toEqual([])
      await link(join(store, 'started'), copy)
      expect(await run(directory, 'killed')).toEqual([])
    },
  )

  it('a workspace is current if chmod changes only some of its files', async () => {
    const { directory } = await workspaceAfter('killed')
    for (const name of ['coordinator-1', 'store-1', 'store-2'])
      await chmod(join(directory, name, 'started'), name === 'store-1' ? 0o640 : 0o600)
    expect(await run(directory, 'killed')).toEqual([])
  })

  it('a folder that is replaced by its copy is outdated, once', async () => {
    const { directory, store, copy } = await workspaceAfter('killed')
    await replaceByCopy(store, copy)
    expect(await run(directory, 'killed', /coordinator/)).toEqual([])
    expect(await run(directory, 'killed')).toEqual(['store-1'])
    expect(await run(directory, 'killed')).toEqual([])
  })

  it('a folder whose files are overwritten in place is outdated', async () => {
    const { directory, store } = await workspaceAfter('killed')
    await writeFile(join(store, 'started'), await readFile(join(store, 'started')))
    expect(await run(directory, 'killed')).toEqual(['store-1'])
  })

  it(
    'a folder in which only the changed files are restored is outdated',
    needsLinux('reliable birth times'),
    async () => {
      const { directory, store } = await workspaceAfter('killed')
      await mkdir(join(store, 'raft'))
      await writeFile(join(store, 'raft', 'log'), 'old')
      await utimes(join(store, 'raft', 'log'), 1_000.5, 1_000.5)
      expect(await run(directory, 'killed')).toEqual(['store-1'])
    },
  )

  it('a workspace that is copied as a whole is current, also for nodes that start later', async () => {
    const { directory, copy } = await workspaceAfter('killed')
    await replaceByCopy(directory, copy)
    expect(await run(directory, 'killed', /coordinator/)).toEqual([])
    expect(await run(directory, 'killed')).toEqual([])
    await rename(directory, copy)
    expect(await run(copy, 'killed')).toEqual([])
  })

  it('a node that is started by hand notices that its folder is a copy', async () => {
    const { directory, store, copy } = await workspaceAfter('stopped')
    const workspace = await openClusterWorkspace({ env, directory, isolation: 'inline' })
    const config = nodeConfigs(workspace).find(({ name }) => name === 'store-1')!
    await workspace.close()
    const start = async () => {
      const generations = await standaloneGenerations(env, config, ignore)
      const state = await generations.beforeStart(config, ignore)
      await generations.afterStart(config)
      return state
    }
    expect([await start(), await start()]).toEqual(['current', 'current'])
    await replaceByCopy(store, copy)
    expect([await start(), await start()]).toEqual(['outdated', 'current'])
  })
})

it('a folder that is moved by a copy after its node has stopped is current', async () => {
  const { directory, store, copy } = await workspaceAfter('stopped')
  await replaceByCopy(store, copy)
  expect(await run(directory, 'stopped')).toEqual([])
})
