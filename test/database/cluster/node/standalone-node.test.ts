import { cp, mkdir, rename, rm } from 'node:fs/promises'
import { expect, onTestFinished, test } from 'vitest'
import { hostEnv } from '#database/cluster/host-env'
import { runNode } from '#database/cluster/node/containers/node-process'
import { parseNodeConfig } from '#database/cluster/node/node-config'
import { freePorts } from '#test/support/free-ports'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'

/** Prepares a single coordinator that is started by hand. `run` starts and stops it, and returns its warnings' codes. */
async function prepare() {
  const root = await temporaryDiskDirectory('dingo-standalone-')
  onTestFinished(() => rm(root, { recursive: true, force: true }))
  const directory = `${root}/node`
  const run = async (fields: object = {}) => {
    const [server, raft] = (await freePorts(2)).map((port) => ({ host: '127.0.0.1', port }))
    const member = { nodeId: 22_001, server, raft }
    const common = { clusterId: 7, role: 'coordinator', name: 'coordinator-1', engine: 'memory', sharesSecret: false }
    const config = parseNodeConfig(
      JSON.stringify({ ...common, ...member, directory, coordinators: [member], ...fields }),
    )
    const codes: string[] = []
    const report = ({ code }: { code: string }) => void codes.push(code)
    await (await runNode(hostEnv(), config, report, report)).stop()
    return codes
  }
  const backUp = () => cp(directory, `${root}/backup`, { recursive: true })
  const restore = async (folder = directory) => {
    await rm(folder, { recursive: true })
    await rename(`${root}/backup`, folder)
  }
  return { root, directory, run, backUp, restore }
}

test('a node that is started by hand notices that its folder was restored', async () => {
  const { run, backUp, restore } = await prepare()
  expect(await run()).toEqual([])
  await backUp()
  expect(await run()).toEqual([])
  await restore()
  expect(await run()).toContain('NODE_FOLDER_OUTDATED')
})

test('a coordinator whose folder is gone does not found its cluster again, but founds one with another id', async () => {
  const { directory, run } = await prepare()
  await run()
  await rm(directory, { recursive: true })
  await expect(run()).rejects.toMatchObject({ code: 'REPLICA_LOST' })
  await rm(directory, { recursive: true })
  expect(await run({ clusterId: 8 })).toEqual([])
})

test('a node warns if its folder has moved away from its record, and notices a later restore', async () => {
  const { root, directory, run, backUp, restore } = await prepare()
  await run()
  await backUp()
  const moved = `${root}/elsewhere/node`
  await mkdir(`${root}/elsewhere`)
  await rename(directory, moved)
  expect(await run({ directory: moved })).toEqual(['DISK_NOT_FOUND'])
  await restore(moved)
  expect(await run({ directory: moved })).toContain('NODE_FOLDER_OUTDATED')
})

test('a node starts with a warning if it cannot write its record', async () => {
  const { root, run } = await prepare()
  expect(await run({ recordDirectory: `${root}/missing` })).toContain('DISK_NOT_FOUND')
})

test('a node that is given the folder of another cluster leaves it current', async () => {
  const { root, run } = await prepare()
  const other = { clusterId: 8, directory: `${root}/other` }
  for (const fields of [{}, {}, other]) await run(fields)
  await expect(run({ directory: other.directory })).rejects.toMatchObject({ code: 'NODE_FOLDER_MISMATCH' })
  expect(await run(other)).toEqual([])
})
