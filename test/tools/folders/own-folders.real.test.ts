import { cp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { RealClock, SeededRandom } from '#base/env'
import { RealDisk } from '#base/env/real'
import { realFolderAccess } from '#base/env/real/real-folder-access'
import { tokenizeLine } from '#base/strings/split-command-line'
import { connectToCluster } from '#database/client/connect'
import { openRawEngine } from '#database/cluster/engines/open-raw-engine'
import { MvccReader } from '#database/engine/mvcc/mvcc-reader'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import { TransactionReader } from '#database/engine/transactions/transaction-reader'
import { MAX_TS } from '#database/engine/transactions/transaction-records'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { COLUMN_FAMILIES } from '#database/raw-engines/column-family'
import { findingsOf } from '#test/app/cli/doctor/follow-advice'
import { runProgram } from '#test/app/cli/program'
import { bytesOf, defaultDirectory, readLines, readTables } from '#test/sql-layer/recorded-tables'
import { launchCluster, startCluster } from '#test/support/cluster-process'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { isThorough, nightly, onlyNightly } from '#test/support/thorough'
import { upTo } from '#test/support/turns'
import { recordedCatalogue } from '#test/tools/inspection/support/sql-cluster'
import { foldersOf } from '#tools/inspection/cluster-source'
import { dingoFolders, expectNoSilentDamage, filesIn, hex, open, rowsOf, stateOf, writeFiles } from './support'

const ACCOUNTS = 20

/** Returns a new folder with a workspace `ws`, and functions that run its cluster and commands there. */
async function workspace(...clusterOptions: readonly string[]) {
  const directory = await temporaryDiskDirectory('folders-')
  const args = ['--data-dir', `${directory}/ws`, '--base-port', '0', '--coordinators', '1', ...clusterOptions]
  let cluster = await startCluster(args)
  onTestFinished(async () => {
    await cluster.kill()
    await rm(directory, { recursive: true })
  })
  const runWords = (words: readonly string[], input = '') => {
    const target = words.includes('--folder') ? [] : ['--coordinators', cluster.ready.coordinators.join()]
    return runProgram([...words, ...target], input, 'pipe', directory)
  }
  return {
    directory,
    args,
    cluster: () => cluster,
    restart: async () => void (cluster = await startCluster(args)),
    runWords,
    run: (command: string, input = '') => runWords(command.split(' '), input),
  }
}

/** Writes to a table of pairs, and moves money between accounts. Kills the cluster in the middle of that. */
async function writeAndKill({ cluster, run }: Awaited<ReturnType<typeof workspace>>, seed: number, writes: number) {
  const random = new SeededRandom(seed)
  const client = connectToCluster({ clock: new RealClock(), random }, { coordinators: cluster().ready.coordinators })
  const table = async (name: string, options = '') => {
    await run(`table create ${name}${options}`)
    const keys = client.tables.keys((await client.tables.findInDefaultSchema(name))!)
    const [range] = keys.ranges(new Uint8Array(), undefined)
    return { range: range!, key: (number: number) => keys.encode(Uint8Array.of(1 + (number >> 8), number)) }
  }
  const pairs = await table('pairs')
  const accounts = await table('accounts', ' --namespace x')
  const writePair = async () => {
    const key = pairs.key(random.integer(0, 600))
    if (random.chance(0.1)) await client.kv.delete(key)
    else await client.kv.put(key, random.bytes(random.integer(1, 600)))
  }
  const balanceOf = (value?: Uint8Array) => (value ? Buffer.from(value).readInt32BE() : 0)
  const transfer = () =>
    client.transactions.run(async (transaction) => {
      const first = random.integer(0, ACCOUNTS - 2)
      for (const [key, amount] of [
        [accounts.key(first), 7],
        [accounts.key(random.integer(first + 1, ACCOUNTS - 1)), -7],
      ] as const) {
        // A value of more than 256 bytes is in a column family of its own.
        const value = Buffer.alloc(random.pick([4, 400]))
        value.writeInt32BE(balanceOf(await transaction.get(key)) + amount)
        await transaction.put(key, value)
      }
    })
  let count = 0
  let killed: Promise<void> | undefined
  const workers = upTo(8).map(async (worker) => {
    for (; count < writes; count += 1) await (worker < 6 ? writePair() : transfer())
    await (killed ??= cluster()
      .kill()
      .then(() => client.close()))
  })
  await Promise.allSettled(workers)
  expect(count).toBeGreaterThanOrEqual(writes)
  return { pairs: pairs.range, accounts: accounts.range, balanceOf }
}

/** Reads the rows with the store's own code, from a copy of its raw engine. It leaves out the locked accounts. */
async function rowsOfEngine(
  library: 'rocksdb' | 'level',
  directory: string,
  ranges: Record<'pairs' | 'accounts', KeyRange>,
) {
  await cp(directory, `${directory}-copy`, { recursive: true })
  const options = { disk: new RealDisk(), directory: `${directory}-copy`, columnFamilies: COLUMN_FAMILIES.store }
  const engine = await openRawEngine(library, options)
  const scan = new MvccReader(new MvccStore(engine), Date.now).scan({ range: ranges.pairs })
  const pairs = new Map<string, string>()
  for (let page; (page = await scan.next(100, Infinity)).length > 0;)
    for (const { key, value } of page) pairs.set(hex(key), hex(value))
  await scan.close()
  const snapshot = engine.snapshot()
  const accounts = new Map<string, string | undefined>()
  const keys = upTo(ACCOUNTS).map((number) => Uint8Array.of(...ranges.accounts.start, 1, number))
  const read = { startTs: MAX_TS - 1n, isolation: 'snapshot', resolvedLocks: new Set<bigint>() } as const
  for await (const [key, found] of new TransactionReader(snapshot).getMany(keys, read))
    if (found.lock === undefined) accounts.set(hex(key), found.value && hex(found.value))
  await snapshot.close()
  await engine.close({ flush: false })
  await rm(`${directory}-copy`, { recursive: true })
  return { pairs, accounts }
}

describe.each(['rocksdb', ...onlyNightly('level')] as const)('the folders of our nodes on %s', (library) => {
  it('have the rows that the engine has after kill -9, and no half of a transaction', async () => {
    const place = await workspace('--engine', library)
    for (let seed = 1; seed <= (isThorough ? 3 : 2); seed += 1) {
      // The second start leaves tables, so that the rows of the last run come from tables and from the log.
      if (seed > 1) await place.restart()
      const { balanceOf, ...ranges } = await writeAndKill(place, seed, 700 + 111 * seed)
      const before = await stateOf(place.directory)
      for (const folder of [1, 2, 3].map((number) => `${place.directory}/ws/store-${number}`)) {
        const client = await open(realFolderAccess, folder)
        const [pairs, accounts] = await Promise.all([rowsOf(client, ranges.pairs), rowsOf(client, ranges.accounts)])
        await foldersOf(client)?.verify()
        expect(foldersOf(client)?.damage).toEqual([])
        if (folder.endsWith('1')) expect(await stateOf(place.directory)).toEqual(before)
        const reopened = await rowsOfEngine(library, `${folder}/data`, ranges)
        expect(pairs.size).toBeGreaterThan(100)
        expect(pairs).toEqual(reopened.pairs)
        expect(new Map([...reopened.accounts.keys()].map((key) => [key, accounts.get(key)]))).toEqual(reopened.accounts)
        expect([...accounts.values()].reduce((sum, value) => sum + balanceOf(Buffer.from(value, 'hex')), 0)).toBe(0)
      }
    }
  })

  it('give no wrong row without a warning after random damage', async () => {
    const place = await workspace('--engine', library, '--stores', '1')
    for (let seed = 1; seed <= 2; seed += 1) {
      if (seed > 1) await place.restart()
      await writeAndKill(place, seed, 400)
    }
    await expectNoSilentDamage(
      await filesIn(place.directory),
      ['ws/store-1', 'ws/coordinator-1'],
      isThorough ? 300 : 40,
    )
  })
})

describe('a workspace', () => {
  it('is refused while it runs, and is read with all kinds of tables when it has stopped', async () => {
    const { run, cluster, directory, args } = await workspace('--stores', '1')
    await run('table import people - --create', 'id,name\n1,ada\n2,bob\n')
    await run('table create points --vector 2')
    await run('table import points -', 'id,vector\n1,"[1,2]"\n')
    await run('table create cache --engine memory')
    for (const command of ['create old', 'drop old', 'create pairs']) await run(`table ${command}`)
    for (const command of ['put a 1', 'put a 2', 'delete a']) await run(`${command} --table pairs`)
    const versions = await run('get a --table pairs --versions')
    expect(versions.stdout).toMatch(/delete.*\n.*put.* 2\n.*put.* 1\n/)
    const exports = ['people', 'points'].map((name) => `table export ${name}`)
    const live = await Promise.all(exports.map((command) => run(command)))
    if (process.platform === 'linux')
      expect((await run('status --folder ws')).stderr).toMatch(/FOLDER_IN_USE.*Connect to the node/)
    await cluster().stop()

    for (const [index, command] of exports.entries())
      expect(await run(`${command} --folder ws`)).toMatchObject({ status: 6, stdout: live[index]!.stdout })
    expect((await run('get a --table pairs --versions --folder ws')).stdout).toBe(versions.stdout)
    expect((await run('table list --folder ws')).stdout).not.toContain('old')
    expect((await run('table export cache --folder ws')).stderr).toMatch(/FOLDER_ROWS_MISSING.*only in memory/s)
    const { stdout: report } = await run('doctor --folder ws')
    expect(report).toMatch(/No folder has the rows of MemEngine.*table export people/s)
    expect(report).not.toMatch(/folders of the other stores|table export cache/)

    const ownerPath = `${directory}/ws/coordinator-1/owner.json`
    await cp(`${directory}/ws/coordinator-1`, `${directory}/other`, { recursive: true })
    await writeFile(
      `${directory}/other/owner.json`,
      (await readFile(ownerPath, 'utf8')).replace(/(?<="clusterId": ?)\d+/, '7'),
    )
    expect((await run('status --folder ws/store-1 --folder other')).stderr).toContain('FOLDERS_DIFFER')

    await writeFile(`${directory}/ws/workspace.json`, 'damaged')
    await expect(launchCluster(args).ready).rejects.toThrow(/dingo-sandbox doctor --folder/)
    expect((await run('table export people --folder ws')).stdout).toBe(live[0]!.stdout)
  })

  it("has the tables of the SQL layer, with the columns from a store's own catalogue", async () => {
    const { run, cluster, restart } = await workspace('--stores', '1')
    const client = connectToCluster(
      { clock: new RealClock(), random: new SeededRandom(1) },
      { coordinators: cluster().ready.coordinators },
    )
    const { partitions } = readTables(defaultDirectory).find(({ name }) => name === 'MEMBERS')!.partitioning
    const recordedRows = readLines(defaultDirectory, 'rows.tsv').filter(([table]) => table === 'SHOP.MEMBERS')
    const pairs = [
      ...recordedCatalogue,
      ...recordedRows.map(([, key, value]) => ({ key: bytesOf(key), value: bytesOf(value) })),
    ]
    const ranges = [{ startKey: '740000000000000000', endKey: '740000000000000001' }, ...partitions]
    for (const [index, { startKey, endKey }] of ranges.entries()) {
      const range = { start: bytesOf(startKey), end: bytesOf(endKey) }
      await client.regions.create({ name: index === 0 ? 'meta' : `part${index}`, range, replicas: 1 })
      await client.transactions.run(async (transaction) => {
        for (const { key, value } of pairs) if (rangeContains(range, key)) await transaction.put(key, value)
      })
    }
    await client.close()
    const { stdout } = await run('table export SHOP.MEMBERS --format json')
    expect(stdout.trim().split('\n')).toHaveLength(recordedRows.length)
    await cluster().stop()
    for (const folder of ['ws', 'ws/store-1'])
      expect(await run(`table export SHOP.MEMBERS --format json --folder ${folder}`)).toMatchObject({
        status: 6,
        stdout,
      })

    await restart()
    await run('region drop 1004 --force')
    await cluster().stop()
    const { status, stderr } = await run('table export SHOP.MEMBERS --folder ws/store-1')
    expect([status, stderr]).toEqual([6, expect.stringMatching(/FOLDER_ROWS_MISSING.*No open folder has these keys/s)])
  })

  // It waits for real heartbeats. own-advice.slow.test.ts follows the advice of doctor in the simulation.
  it('keeps its rows if two of three stores are removed, by the commands that doctor gives', nightly, async () => {
    const { run, runWords, directory } = await workspace()
    await run('table create shop --column name:VARCHAR --column id:BIGINT --column price:DECIMAL(8,2) --key id,name')
    await run('table import shop -', 'name,id,price\n1,1,2.50\n2,1,\n')
    const rows = (await run('table export shop')).stdout
    for (const store of ['S2', 'S3']) await run(`store remove ${store} --force`)
    const advice = async () => (await findingsOf(run)).find(({ problem }) => problem === 'no-leader')?.advice
    await expect.poll(advice, { timeout: 120_000 }).toContain('cannot recover by itself')
    for (const line of (await advice())!.match(/(?<=\n {4}).+/g)!) {
      const [program, ...words] = tokenizeLine(line).words
      if (program === 'cp') await cp(words[1]!, `${directory}/${words[2]}`, { recursive: true })
      else expect(await runWords(words), line).toMatchObject({ status: words[1] === 'export' ? 6 : 0 })
    }
    expect((await run('table export shop_saved')).stdout).toBe(rows)
    expect((await run('table show shop_saved')).stdout).toMatch(/name +VARCHAR +key 2.*BIGINT +key 1.*DECIMAL\(8,2\)/s)
    expect((await run('region list')).stdout).not.toMatch(/_shop_part/)
  })
})

it("keeps every byte and time of DingoDB's folders when the program reads them", async () => {
  const directory = await temporaryDiskDirectory('folders-')
  onTestFinished(() => rm(directory, { recursive: true }))
  await writeFiles(directory, await dingoFolders('store-killed', 'coordinator'))
  const before = await stateOf(directory)
  const folders = ['--folder', 'store-killed', '--folder', 'coordinator']
  for (const [command, status] of [
    ['doctor', 6],
    ['region show 80001', 0],
    ['table export ORDERS', 6],
  ] as const)
    expect(await runProgram([...command.split(' '), ...folders], '', 'pipe', directory)).toMatchObject({ status })
  expect(await stateOf(directory)).toEqual(before)
  await symlink(join(directory, 'store-killed'), join(directory, 'link'), 'junction')
  const throughLink = ['table', 'export', 'ORDERS', '--output', 'link/rows.csv', ...folders]
  expect((await runProgram(throughLink, '', 'pipe', directory)).stderr).toContain('would be in the folder')
})
