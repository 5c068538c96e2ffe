import { readFileSync } from 'node:fs'
import { Session, type Profiler } from 'node:inspector'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { StoreService } from '#proto/dingodb/store_pb'
import { projectDirectory } from '#test/support/capabilities'
import { skipIf } from '#test/support/skip'
import { createCommand, rangeOf } from '../support/region-messages'
import { callerOf } from '../support/test-store'
import { newRaftStores } from './support/raft-stores'

const stores = newRaftStores()

afterEach(() => {
  for (const node of stores.simulation.nodes) node.kill()
})

/** Returns the file and name of each function in the table with the rows `| layer | link to the function |`. */
function documentedFunctions(): string[] {
  const page = readFileSync(join(projectDirectory, 'docs/guide/06-a-put-and-a-get.md'), 'utf8')
  const rows = page.matchAll(/^\| \w+ +\| \[`([^`]+)`\]\(\.\.\/\.\.\/src-main\/database\/([^)]+)\)/gm)
  return Array.from(rows, ([, name, file]) => `${file!} ${name!}`)
}

function calledIn({ url, functions }: Profiler.ScriptCoverage): string[] {
  const file = url.split('/src-main/database/')[1]
  const called = functions.filter(({ ranges: [range] }) => range !== undefined && range.count > 0)
  return file === undefined ? [] : called.map(({ functionName }) => `${file} ${functionName}`)
}

const needsCounters = skipIf(process.env['COVERAGE'] === '1', 'the test would reset the coverage counters')

test(
  'docs/guide/06-a-put-and-a-get.md lists the functions that pass a put on, from the handler to the answer',
  needsCounters,
  async () => {
    const running = await stores.all((storeId) => stores.startOne(storeId))
    for (const { node } of running) await node.controller.submit([createCommand(1)])
    const leader = () => running.find(({ node, storeId }) => node.regions.find(1)?.leaderStoreId === storeId)
    await stores.until(() => leader() !== undefined)
    const server = new ServiceRegistry()
    leader()!.node.registerServices({ server, raft: new ServiceRegistry() })
    const call = callerOf({ simulation: stores.simulation, server })
    const key = new Uint8Array([...rangeOf(1).startKey, 1])
    const put = () =>
      call(StoreService.method.kvPut, {
        context: { regionId: 1n, regionEpoch: { confVersion: 1n, version: 1n } },
        kv: { key, value: key },
      })
    expect((await put()).error).toBeUndefined()

    const session = new Session()
    session.connect()
    session.post('Profiler.enable')
    session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false })
    await put()
    let called: string[] = []
    session.post('Profiler.takePreciseCoverage', (_error, { result }) => (called = result.flatMap(calledIn)))
    session.disconnect()

    const documented = documentedFunctions()
    expect(documented.length).toBeGreaterThan(10)
    // The stores of this test have no RocksDB.
    expect(documented.filter((each) => !called.includes(each))).toEqual(['raw-engines/rocks/rocks-driver.ts write'])
  },
)
