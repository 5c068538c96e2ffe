// The folders are those of a real DingoDB, and expected.json has what its cluster answered before each node ended.

import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { CommandLine } from '#test/app/cli/support'
import type { Files } from '#test/database/raw-engines/support/damaged-files'
import { isThorough } from '#test/support/thorough'
import { accessTo, dingoFolders, expectNoSilentDamage, FIXTURES, open, rowsOf } from './support'

interface ExpectedStore {
  readonly store_id: number
  readonly tables: Record<string, { readonly rows: number; readonly samples: readonly object[] }>
  readonly regions: ReadonlyArray<{
    readonly id: number
    readonly name: string
    readonly epoch: { readonly conf_version: number; readonly version: number }
    readonly range_hex: { readonly start_key: string; readonly end_key: string }
    readonly rows: number
    readonly sha256: string
  }>
  readonly answers: {
    readonly GetRaftStatus: {
      readonly entries: ReadonlyArray<{
        readonly region_id: number
        readonly raft_status: Readonly<Record<'term' | 'first_index' | 'last_index', number>>
      }>
    }
  }
}

const expected = JSON.parse(gunzipSync(await readFile(join(FIXTURES, 'expected.json.gz'))).toString()) as Record<
  'store-stopped' | 'store-killed',
  ExpectedStore
>
const fixtures = await dingoFolders('store-stopped', 'store-killed', 'store-damaged', 'coordinator')
const WAL = [...fixtures.keys()].findLast((path) => /^store-stopped\/data\/db\/rocksdb\/\d+\.log$/.test(path))!

/** Returns a function that runs a command on some folders. */
function commandsOn(folders: string, files: Files = fixtures, reads?: string[]) {
  const line = new CommandLine()
  line.folderAccess = accessTo(files, reads)
  return (command: string) =>
    line.run(...command.split(' '), ...folders.split(' ').flatMap((path) => ['--folder', path]))
}

const jsonLines = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)

describe.each(['store-stopped', 'store-killed'] as const)('the folder %s of DingoDB', (name) => {
  const { regions, tables, answers, store_id: storeId } = expected[name]

  it('has the regions and rows that the running cluster had', async () => {
    const client = await open(accessTo(fixtures), name)
    const listed = (await client.regions.list()).map(({ entry }) => entry)
    expect(listed.map(({ id }) => id).sort()).toEqual(regions.map(({ id }) => id).sort())
    for (const { id, epoch, range_hex: range, ...region } of regions) {
      const entry = listed.find((each) => each.id === id)!
      expect(entry).toMatchObject({
        name: region.name,
        epoch: { confVersion: epoch.conf_version, version: epoch.version },
      })
      expect([entry.range.start, entry.range.end].map((key) => Buffer.from(key).toString('hex'))).toEqual([
        range.start_key,
        range.end_key,
      ])
      const rows = await rowsOf(client, entry.range)
      const sha256 = createHash('sha256')
        .update([...rows].flat().join(''), 'hex')
        .digest('hex')
      expect({ rows: rows.size, sha256 }).toEqual({ rows: region.rows, sha256: region.sha256 })
    }
  })

  it('has no damage', async () => {
    const { status, stdout } = await commandsOn(`${name} coordinator`)('doctor')
    expect([status, stdout]).toEqual([6, expect.stringContaining('No file is damaged')])
  })

  it('has their terms and the ends of their logs', async () => {
    for (const { region_id: id, raft_status: live } of answers.GetRaftStatus.entries) {
      const [shown] = jsonLines((await commandsOn(name)(`region show ${id} --json`)).stdout)
      const indexes = { firstIndex: String(live.first_index), savedIndex: String(live.last_index) }
      expect(shown).toMatchObject({
        leaderStoreId: null,
        replicas: [{ storeId: String(storeId), term: String(live.term), ...indexes }],
      })
    }
  })

  it("exports each table with the columns of the coordinator's folder, and never calls that complete", async () => {
    for (const [table, { rows, samples }] of Object.entries(tables)) {
      const { status, stdout, stderr } = await commandsOn(`${name} coordinator`)(`table export ${table} --format json`)
      expect([status, /FOLDER_\w+/.exec(stderr)?.[0]]).toEqual([6, 'FOLDER_MAY_BE_OLD'])
      expect(jsonLines(stdout)).toHaveLength(rows)
      expect(jsonLines(stdout)).toEqual(
        expect.arrayContaining(samples.map((row) => expect.objectContaining(row) as object)),
      )
    }
  })

  it('hides the dropped table, although the coordinator may be the only one that knows', async () => {
    const run = commandsOn(`${name} coordinator`)
    for (const command of ['table list', 'region list'])
      expect((await run(command)).stdout).toMatch(/^(?!.*OLD).*ORDERS/s)
    expect((await run('table export OLD')).status).toBe(3)
  })
})

describe('folders of DingoDB', () => {
  it('give the rows of the replica with the longer log if the saved applied indexes are the same', async () => {
    const run = commandsOn('store-killed store-stopped')
    expect((await run('region show 80001')).stdout).toMatch(/The log of store 30703 ends earlier.*1 to 9 +1 to 7 \*/s)
    expect((await run('table export ORDERS')).stderr).toContain('The rows come from the folder of store 30701.')
    const swap = (path: string) =>
      path.replace(/^store-(killed|stopped)(?=\/data\/raft)/, (_, end) =>
        end === 'killed' ? 'store-stopped' : 'store-killed',
      )
    const withSwappedLogs = new Map([...fixtures].map(([path, bytes]) => [swap(path), bytes]))
    expect((await commandsOn('store-killed store-stopped', withSwappedLogs)('region list')).stdout).toMatch(
      /80001.* 30703 +30701/,
    )
  })

  it('show the versions of a key with deletions, expiry, locks and rollbacks', async () => {
    const run = commandsOn('store-stopped coordinator')
    expect((await run('get 7 --table ORDERS')).status).toBe(3)
    expect((await run('get 7 --table ORDERS --versions')).stdout).toMatch(/delete.*\n.*put .*name-7, 6455/)
    expect((await run('get lasting --table SETTINGS --versions')).stdout).toMatch(/EXPIRES.*\n.* y\n/)
    expect((await run('get 3 --table ACCOUNTS --versions')).stdout).toMatch(/lock: put.*\n.* put .*name-3/s)
    expect((await run('get 99999 --table ORDERS --versions')).status).toBe(3)
    expect((await run('get 22 --table ACCOUNTS --versions')).stdout).toMatch(/rollback.*\n.* put /)
  })

  it('name the locks whose outcome is unknown', async () => {
    const { stderr } = await commandsOn('store-stopped coordinator')('table export ACCOUNTS')
    expect(stderr).toMatch(/2 locks .*ACCOUNTS\/3, ACCOUNTS\/5/)
  })

  it.each(['get 3', 'scan'])('name the lock that "%s" has met', async (command) => {
    const { status, stderr } = await commandsOn('store-stopped coordinator')(`${command} --table ACCOUNTS`)
    expect([status, stderr]).toEqual([6, expect.stringContaining('The row ACCOUNTS/3 has its value from before')])
  })

  it('do not claim to know all partitions without a coordinator', async () => {
    for (const command of ['table export ORDERS', 'table list', 'doctor']) {
      expect(JSON.stringify(await commandsOn('store-stopped')(command))).toContain('further partitions')
      expect(JSON.stringify(await commandsOn('store-stopped coordinator')(command))).not.toContain('further partitions')
    }
  })

  it('name the keys that no folder has', async () => {
    const { status, stderr } = await commandsOn('coordinator')('table export ORDERS')
    expect(status).toBe(6)
    expect(stderr).toMatch(/FOLDER_ROWS_MISSING.*region 80005: the keys from start of ORDERS up to ORDERS\/2000/s)
    expect(await commandsOn('coordinator')('get 1 --table ORDERS')).toMatchObject({
      stdout: '',
      stderr: expect.stringContaining('FOLDER_ROWS_MISSING') as string,
    })
  })

  it('list their regions without reading a row', async () => {
    const reads: string[] = []
    await commandsOn('store-damaged', fixtures, reads)('region list')
    expect(reads.filter((path) => /00002[68]\.sst/.test(path))).toEqual([])
  })

  it('never show the keyring of a store', async () => {
    const run = commandsOn('store-stopped coordinator')
    for (const command of ['status', 'doctor', 'store show 30701', 'region show 80001', 'jobs --finished'])
      expect(JSON.stringify([await run(command), await run(`${command} --json`)])).not.toContain('TO_BE_CONTINUED')
    const client = await open(accessTo(fixtures), 'coordinator')
    expect((await client.inspection.stores()).map(({ keyring }) => keyring)).toEqual(['', '', ''])
  })

  it.each([
    ['store-damaged coordinator', /FOLDERS_DIFFER.*different clusters/],
    ['store-damaged store-killed', /FOLDERS_DIFFER.*different clusters/],
    ['store-killed store-killed/data', /FOLDERS_DIFFER.*both folders of store 30703/],
    ['nowhere', /FOLDER_UNKNOWN: There is no folder nowhere/],
    ['store-killed/data/raft', /FOLDER_UNKNOWN.*not the folder of a store/],
    ['store-killed/data/raft/log', /FOLDER_UNKNOWN.*not that of a store/],
  ])('are refused as "%s"', async (folders, message) => {
    const { status, stdout, stderr } = await commandsOn(folders)('region list')
    expect([status === 0, stdout]).toEqual([false, ''])
    expect(stderr).toMatch(message)
  })

  it.each([
    ['table drop ORDERS', /needs a running cluster/],
    ['table export ORDERS --output store-stopped/data/rows.csv', /would be in the folder store-stopped/],
  ])('are not changed by "%s"', async (command, message) => {
    const { status, stderr } = await commandsOn('store-stopped')(command)
    expect([status, stderr]).toEqual([2, expect.stringMatching(message)])
  })

  it('list no region for keys that they lack', async () => {
    const { stdout, stderr } = await commandsOn('store-damaged')('table show SR')
    expect(stdout.match(/^ *\d+/gm)?.map(Number)).toEqual([80_009, 80_017, 80_006])
    expect(stderr).toContain('have no region')
  })

  it('are an error if a file changes while it is read', async () => {
    const files = new Map(fixtures)
    const line = new CommandLine()
    line.folderAccess = accessTo(files)
    line.onWrite = () => Promise.resolve(void files.set(WAL, Buffer.concat([files.get(WAL)!, Buffer.of(0)])))
    const { status, stderr } = await line.run('table', 'export', 'ORDERS', '--folder', 'store-stopped')
    expect([status, stderr]).toEqual([1, expect.stringContaining('FOLDER_CHANGED')])
  })
})

describe('damaged folders of DingoDB', () => {
  it('have their files and regions named by doctor, with the commands that save the rest', async () => {
    const { status, stdout } = await commandsOn('store-damaged')('doctor')
    expect(status).toBe(5)
    expect(stdout).toMatch(/2 files are damaged\. That affects regions 80022, 80023\./)
    expect(stdout).toMatch(
      /region 80022.*000026\.sst is damaged at offset 786212.*\n.*region 80023.*000028\.sst is damaged at offset 785674/,
    )
    expect(stdout).toContain('dingo-sandbox table export DM --folder store-damaged --output DM.jsonl')
  })

  it.each([
    ['DM', 1_867],
    ['DX', 2_250],
  ])('give all rows of %s outside the range that they name', async (table, rowsBeforeDamage) => {
    const { status, stdout, stderr } = await commandsOn('store-damaged')(`table export ${table} --format json`)
    const idOf = (key: string) => parseInt(key.slice(1, 8), 16)
    const [, last = '', next = ''] = /after \w+\/\\x(\w+) and before \w+\/\\x(\w+)/.exec(stderr) ?? []
    expect([status, /FOLDER_\w+/.exec(stderr)?.[0], idOf(last)]).toEqual([6, 'FOLDER_ROWS_MISSING', rowsBeforeDamage])
    const allIds = Array.from({ length: 5_000 }, (_, index) => index + 1)
    expect(jsonLines(stdout).map(({ key }) => idOf((key as { hex: string }).hex))).toEqual(
      allIds.filter((id) => id <= idOf(last) || id >= idOf(next)),
    )
    expect(idOf(next) - idOf(last)).toBeLessThan(700)
  })

  it('do not say that a key in a damaged block has no row', async () => {
    const { status, stderr } = await commandsOn('store-damaged')('get 2000 --table DM')
    expect([status === 3, stderr]).toEqual([false, expect.stringContaining('000026.sst')])
  })

  it('give no wrong row without a warning after random damage', async () => {
    await expectNoSilentDamage(
      await dingoFolders('store-killed', 'coordinator'),
      ['store-killed', 'coordinator'],
      isThorough ? 400 : 60,
    )
  })

  it('report an older write-ahead log that is gone, although one column family has flushed all of it', async () => {
    const files = new Map(fixtures)
    files.delete('store-killed/data/db/rocksdb/000004.log')
    expect((await commandsOn('store-killed', files)('doctor')).stdout).toMatch(/\.log.*Writes to any key may be lost/)
  })

  it('are not called undamaged if their Raft logs are not there', async () => {
    const files = new Map([...fixtures].filter(([path]) => !path.includes('/raft/')))
    const { stdout } = await commandsOn('store-stopped', files)('doctor')
    expect(stdout).toMatch(/^(?!.*No file is damaged).*store-stopped has no Raft log/s)
  })

  it('show no end of a Raft log whose newest writes are damaged', async () => {
    const path = 'store-killed/data/raft/log/000004.log'
    const log = Buffer.from(fixtures.get(path)!)
    const run = commandsOn('store-killed', new Map(fixtures).set(path, log.fill('x', log.length >> 1)))
    expect((await run('region show 80001')).stdout).toContain('The log of store 30703 is missing or damaged')
    expect(jsonLines((await run('region show 80001 --json')).stdout)).toMatchObject([
      { replicas: [{ savedIndex: null }] },
    ])
  })

  it('report a damaged write-ahead log, at which RocksDB would open an earlier state', async () => {
    const log = Buffer.from(fixtures.get(WAL)!)
    log.fill(0x55, log.length >> 1, (log.length >> 1) + 4)
    const run = commandsOn('store-stopped coordinator', new Map(fixtures).set(WAL, log))
    expect((await run('doctor')).stdout).toContain(WAL)
    expect((await run('table export SETTINGS')).stderr).toMatch(
      /FOLDER_ROWS_MISSING.*\.log.*Writes to any key may be lost/s,
    )
    expect((await run('get 1 --table ORDERS')).status).toBe(6)
  })
})
