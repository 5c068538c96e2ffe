import { describe, expect, it, onTestFinished } from 'vitest'
import type { KnownConnection } from '#app/session/connections/saved-connections'
import { realRemoteAccess } from '#base/env/real/real-remote-access'
import { simulatedEnv } from '#base/env/simulated'
import { addDefects } from '#test/support/fake-dingodb/cli'
import { FakeDingoDB, type FakeDingoDBOptions } from '#test/support/fake-dingodb/fake-dingodb'
import { CommandLine } from './support'

async function setUp(options: FakeDingoDBOptions = {}) {
  const { clock } = simulatedEnv({ seed: 1 })
  const cluster = await FakeDingoDB.open({ ...(options.overGrpc !== true && { clock }), ...options })
  onTestFinished(() => cluster.close())
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  const run = (...args: readonly string[]) =>
    options.overGrpc === true ? line.run(...args) : clock.finish(line.run(...args))
  const json = async (...args: readonly string[]) => JSON.parse((await run(...args, '--json')).stdout) as unknown
  return { cluster, line, run, json }
}

describe.each(['0.8.0', '1.0.0', '4.0.0'] as const)('the command line with DingoDB %s', (release) => {
  it('prints nodes, regions, tables and typed rows', async () => {
    const { cluster, run, json } = await setUp({ release })
    const status = await run('status')
    expect(status.stderr).toBe('')
    expect(status.stdout).toContain(`\nDingoDB ${release}\nRegions: ${cluster.regions.size} NORMAL;`)
    expect((await run('table', 'list')).stdout).toMatch(/\n1105 +SHOP +ORDERS +3 /)
    // Release 0.8 keeps its SQL tables in the coordinators, where names can differ only in case.
    const orders = release === '0.8.0' ? 'SHOP.ORDERS' : 'shop.orders'
    expect((await run('table', 'show', orders)).stdout).toMatch(/ 1056 .* NORMAL +20002 +ORDERS\/h /)
    // Earlier releases have no indexes of the SQL layer.
    const indexes = /\nINDEX .*\nMEMBERS\.BY_CITY +1113 /.test((await run('table', 'show', 'SHOP.MEMBERS')).stdout)
    expect(indexes).toBe(release !== '0.8.0')
    expect((await run('region', 'show', '1055')).stdout).toMatch(/^Name: T_1006_ORDERS_part_1106/m)
    expect((await run('region', 'show', '1055')).stdout).toMatch(/^PART_ID: 1106$/m)
    expect(await json('region', 'show', '1055')).toMatchObject({ schemaId: '1006', partitionId: '1106' })
    expect(await json('get', '3', '--table', 'SHOP.MEMBERS')).toMatchObject({
      found: true,
      row: { ID: 3, MAIL: 'm3@example.org', CITY: 'Porto', JOINED: '2013-01-04' },
    })
    expect((await run('scan', '--table', 'SHOP.ORDERS', '--limit', '2')).stdout).toMatchInlineSnapshot(`
      "NOTE	ON_DAY	ID	PLACE	TOTAL
      NULL	2024-01-03	-3	berlin	NULL
      first	2024-01-01	1	berlin	10.00
      "
    `)
    expect(cluster.effects.openStreams).toBe(0)
    expect(cluster.effects.maxAccessTs).toBeLessThan(cluster.timestamp())
  })

  it('finds no problems in a healthy cluster', async () => {
    const { cluster, run } = await setUp({ release, moment: 'end' })
    expect(await run('doctor')).toEqual({
      status: 0,
      stdout: expect.stringMatching(
        `^No problems found in ${cluster.regions.size} regions on 3 stores. .* no way to check .*deadlocks`,
      ) as string,
      stderr: '',
    })
  })
})

describe('a leader of the coordinators that cannot be reached', () => {
  async function setUpFollower(announcedHost: string) {
    const { cluster, line, run } = await setUp({ announcedHost })
    const follower = cluster.coordinators[0]?.address ?? ''
    line.environment['DINGO_SANDBOX_COORDINATORS'] = follower
    line.connect = (options) => cluster.client(options)
    return { leader: cluster.leaderOf('meta')?.address ?? '', run }
  }

  it.each(['fd00::1', 'fe80::1%lo', '192.0.2.1', 'inside'])('at %s comes with advice that works', async (host) => {
    const { leader, run } = await setUpFollower(host)
    for (const command of [['doctor'], ['get', 'wa'], ['table', 'list']]) {
      const { stdout, stderr } = await run(...command)
      const output = command[0] === 'doctor' ? stdout : stderr
      expect(output).toMatch(/as their leader, but it does not answer\./)
      const [, rule = ''] = / --address "?([^"\n]+)"?$/m.exec(output) ?? []
      const listed = await run('region', 'list', '--address', rule.replace('HOST:PORT', leader))
      expect(listed.status, listed.stderr).toBe(0)
    }
  })

  it('suggests no command with an invalid address', async () => {
    const { run } = await setUpFollower('a b;c')
    const { stdout } = await run('status')
    expect(stdout).toMatch(/That is not a valid address\. Correct the configuration of the node\.$/m)
  })
})

describe('rows of tables with columns', () => {
  it('are found by the values of all key columns', async () => {
    const { run } = await setUp()
    const found = await run('get', 'berlin', '--table', 'SHOP.ORDERS', '--', '-3', '2024-01-03')
    expect(found).toMatchObject({ status: 0, stderr: '' })
    expect(found.stdout).toMatch(/^COLUMN +VALUE\n/)
    const incomplete = await run('get', 'berlin', '--table', 'SHOP.ORDERS')
    expect(incomplete.status).toBe(2)
    expect(incomplete.stderr).toMatch(/The key of SHOP\.ORDERS is .*, .*\. Give one value for each column\./)
    expect((await run('get', '77', '--table', 'SHOP.MEMBERS')).status).toBe(3)
    expect((await run('get', 'x', '--table', 'NOWHERE')).stderr).toContain('There is no table NOWHERE.')
    const withoutSchema = await run('region', 'split', 'm', '--table', 'ORDERS')
    expect(withoutSchema.status).toBe(3)
    expect(withoutSchema.stderr).toContain('There is no table ORDERS. Did you mean SHOP.ORDERS?')
    expect((await run('table', 'show', 'orders')).stdout).toContain('SHOP.ORDERS')
  })

  it('can be selected by the first key column, and read as bytes', async () => {
    const { run, json } = await setUp()
    expect(await json('scan', '--prefix', 'berlin', '--table', 'SHOP.ORDERS', '--count')).toMatchObject({
      count: expect.any(Number) as number,
    })
    const bytes = await run('scan', '--table', 'SHOP.MEMBERS', '--hex', '--limit', '1')
    expect(bytes.stdout).toMatch(/^[0-9a-f]+\t[0-9a-f]+\n$/)
  })

  it('are printed from all regions that answer, and the others are named', async () => {
    const { cluster, run } = await setUp()
    const whole = await run('scan', '--table', 'SHOP.ORDERS')
    cluster.region(1056).leaderStoreId = 0
    const { status, stdout, stderr } = await run('scan', '--table', 'SHOP.ORDERS')
    expect([status, stderr]).toEqual([1, expect.stringContaining('incomplete, because region 1056 could not be read.')])
    const lines = stdout.split('\n')
    expect(lines.length).toBeLessThan(whole.stdout.split('\n').length)
    expect([lines[1], lines.at(-2)]).toEqual([whole.stdout.split('\n')[1], whole.stdout.split('\n').at(-2)])
  })

  it('cannot be changed, because their indexes would no longer match', async () => {
    const { cluster, run } = await setUp()
    const { status, stderr } = await run('put', '3', 'x', '--table', 'SHOP.MEMBERS')
    expect([status, stderr]).toEqual([2, expect.stringContaining("DingoDB's SQL layer manages the table SHOP.MEMBERS")])
    expect(cluster.stores.flatMap(({ calls }) => calls).filter((call) => /Put/.test(call))).toEqual([])
  })
})

describe('command jobs', () => {
  it('lists running jobs', async () => {
    const { cluster, run } = await setUp()
    cluster.jobs.push({ id: 7n, name: 'SplitRegion', status: 'RUNNING', createTime: '2026-12-20 10:00:00' })
    expect((await run('jobs')).stdout).toMatch(/^ID +NAME .*\n 7 +SplitRegion +RUNNING /)
  })

  it('explains that the jobs of DingoDB up to 1.0 cannot be read', async () => {
    const { run } = await setUp({ release: '1.0.0', overGrpc: true })
    expect(await run('jobs')).toEqual({
      status: 1,
      stdout: '',
      stderr: expect.stringContaining('DingoDB 1.0 or older, and its jobs have another format') as string,
    })
  })
})

describe('command doctor', () => {
  it('prints problems with the most serious first, and ends with 5', async () => {
    const { cluster, run, json } = await setUp()
    addDefects(cluster)
    const { status, stdout } = await run('doctor')
    expect(status).toBe(5)
    expect(stdout).toMatchInlineSnapshot(`
      "Error: Store 20003 cannot be reached from here. The coordinators have just received a heartbeat, but this program cannot read its replicas and rows.
        20003 at 10.0.0.103:20003: sends heartbeats.
        What to do: If others reach it, give an address that works from here, or use a tunnel: --address or --ssh.

      Error: 1 region has no leader. Reads and writes of these keys fail.
        region 1011 (MYSQL.GC_DELETE_RANGE)
        What to do: 2 of the 3 replicas of region 1011 can vote, which is enough to elect a leader. An election takes DingoDB 15 s to a minute, so wait, and check again.

      Error: 1 region has a missing replica. A store that should have one does not. Another failure can stop the region.
        region 1014 (MYSQL.DINGO_DDL_BACKFILL) on store 20001
        What to do: Remove all missing replicas now, and then check again for how to add new ones. DingoDB may refuse the removal once the store has any replica again. Run "dingo-sandbox region move 1014 --from 20001".

      Error: 1 region has a replica with another key range. The replica is damaged: its epoch is right, so it has missed no split or merge.
        region 1013 (MYSQL.DINGO_DDL_HISTORY) on store 20002: start of DINGO_DDL_HISTORY … DINGO_DDL_HISTORY/\\x80, coordinators: start of DINGO_DDL_HISTORY … end of DINGO_DDL_HISTORY
        What to do: To repair the region, remove the replica with "dingo-sandbox region move 1013 --from 20002", and then add a new one with "dingo-sandbox region move 1013 --to 20002". After a split, the command may ask you to write one row first. DingoDB's own tool can leave the new replica empty.

      Warning: 1 region has a replica with another epoch. The older one has missed a split, a merge or a change of peers.
        region 1012 (MYSQL.DINGO_DDL_JOB) on store 20001: 1-0, coordinators: 1-1
        What to do: Check whether the store reaches the leader of the region. If the coordinators have the older epoch, check whether they were restored from a backup: some keys may then be unreachable.

      Warning: 1 region has an unexpected replica. The coordinators do not know of it. It does no harm, but takes up space.
        region 1015 (MYSQL.DINGO_DDL_BACKFILL_HISTORY) on store 20002
        What to do: A change of peers may have failed: see "dingo-sandbox jobs --finished". No command of this program deletes such a replica.

      Warning: 1 region has fewer replicas than it should. Fewer failures are enough to stop such a region, or to lose its rows.
        region 1015 (MYSQL.DINGO_DDL_BACKFILL_HISTORY): 2 of 3 replicas
        What to do: A store lacks its replica. Follow the advice for the missing replica first.

      Warning: 2 transactions keep rows locked. Others cannot write these rows, and the locks have not expired.
        ACCOUNTS/102, by transaction 57649314947137536 since 2026-12-19 23:24:44 UTC
        ACCOUNTS/103, by transaction 57649315378626560 since 2026-12-19 23:24:45 UTC
        What to do: Wait if its client is still working. Otherwise, end the transaction: "dingo-sandbox lock resolve --hex 74000000000000046f8000006600000001".

      Affected tables: GC_DELETE_RANGE (fails), ORDERS (unknown), MEMBERS (unknown), PRICES (unknown), ACCOUNTS (unknown), USER (unknown), ANALYZE_TASK (unknown), TABLE_BUCKETS (unknown), DINGO_DDL_JOB (unknown), DINGO_DDL_HISTORY (unknown), and 17 more.

      8 problems found in 77 regions on 3 stores. Not fully checked: automatic work, the health of regions, the metadata of replicas, old locks, and versions.
      "
    `)
    const { findings } = (await json('doctor')) as { findings: Array<{ severity: string; problem: string }> }
    expect(findings.map(({ severity, problem }) => [severity, problem])).toEqual([
      ['error', 'store-not-reached'],
      ['error', 'no-leader'],
      ['error', 'missing-replica'],
      ['error', 'other-range'],
      ['warning', 'other-epoch'],
      ['warning', 'extra-replica'],
      ['warning', 'under-replicated'],
      ['warning', 'blocking-locks'],
    ])
  })

  it('ends with the status of an error if the coordinators do not answer', async () => {
    const { cluster, run } = await setUp()
    for (const coordinator of cluster.coordinators) await cluster.stop(coordinator)
    expect((await run('doctor', '--timeout', '1000')).status).toBe(1)
  })
})

describe('commands about regions', () => {
  it('drop a region of the SQL layer only with --force', async () => {
    const { cluster, run } = await setUp()
    const sent = () => cluster.coordinators.flatMap(({ calls }) => calls).filter((call) => call.includes('DropRegion'))
    const { status, stderr } = await run('region', 'drop', '1013')
    expect([status, stderr]).toEqual([
      2,
      expect.stringMatching(/belongs to the table MYSQL\..*with SQL, or add --force/),
    ])
    expect(sent()).toEqual([])
  })

  it('name a table with its schema, as doctor does', async () => {
    const { cluster, run } = await setUp()
    addDefects(cluster)
    expect((await run('status')).stdout).toContain('region 1011 (MYSQL.GC_DELETE_RANGE)')
  })

  it('say that a region has no leader, and show keys as doctor does', async () => {
    const { cluster, run } = await setUp()
    addDefects(cluster)
    expect((await run('region', 'show', '1011')).stdout).toMatch(
      /: NORMAL, no leader, epoch 1-1\nfrom start of GC_DELETE_RANGE up to end of GC_DELETE_RANGE\n/,
    )
    expect((await run('region', 'list')).stdout).toMatch(
      /\n *1013 .* start of DINGO_DDL_HISTORY +end of DINGO_DDL_HISTORY\n/,
    )
    expect((await run('table', 'show', 'shop.orders')).stdout).not.toContain('\\x74')
  })
})

describe('command region compare', () => {
  it('prints differences as a table, CSV and JSON, and filters them', async () => {
    const { cluster, run, json } = await setUp()
    addDefects(cluster)
    const { status, stdout, stderr } = await run('region', 'compare')
    expect([status, stdout.trimEnd().split('\n').length]).toEqual([5, 6])
    expect(stderr).toContain('Store 20003 was not compared')
    const csv = await run('region', 'compare', '--csv', '--problem', 'no-leader', '--problem', 'other-epoch')
    expect(csv.stdout.trimEnd().split('\r\n')).toHaveLength(3)
    expect(await json('region', 'compare', '--store', '20002')).toMatchObject({
      differences: [{ kind: 'other-range' }, { kind: 'extra-replica' }],
      unread: [],
    })
  })
})

describe('commands that only clusters of this program support', () => {
  it.each([['trace', 'get', '1'], ['schedulers'], ['store', 'add']])('%s says so', async (...command) => {
    const { run } = await setUp()
    const { status, stderr } = await run(...command)
    expect([status, stderr]).toEqual([1, expect.stringContaining('works only with clusters that this program runs')])
  })
})

describe('connections of the command line', () => {
  it('refuses clusters before 0.8 with a sentence', async () => {
    const { run } = await setUp({ release: '0.7.0', overGrpc: true })
    for (const command of [['status'], ['put', 'a', '1', '--table', 'people']]) {
      const { status, stderr } = await run(...command)
      expect([status, stderr]).toEqual([1, expect.stringMatching(/^CLUSTER_TOO_OLD: .*Upgrade the cluster/)])
    }
  })

  it('uses a saved connection, through its tunnel, only to read, and only if it leads to the same cluster', async () => {
    const { cluster, line, run } = await setUp()
    const saved: KnownConnection = {
      connectionId: 'c1',
      name: 'prod',
      colour: 'red',
      coordinators: ['10.0.0.1:22001'],
      addressRules: [],
      sshHost: 'bastion',
      secretFile: undefined,
      timeoutMs: undefined,
      timeZone: undefined,
      fingerprint: cluster.stores.map(({ id }) => `${id}@${cluster.createdAtMs + id}`),
      readsRequests: false,
    }
    line.savedConnections = [saved]
    const hosts: string[] = []
    let closed = 0
    const openTunnel = (sshHost: string) => {
      hosts.push(sshHost)
      return {
        ready: () => Promise.resolve(),
        proxiedAddress: (address: string) => Promise.resolve(address),
        output: [],
        close: () => {
          closed += 1
          return Promise.resolve()
        },
      }
    }
    line.access = { ...realRemoteAccess, openTunnel }
    expect(await run('status', '--connection', 'prod')).toMatchObject({ status: 0, stderr: '' })
    expect([hosts, closed, line.connections[0]?.coordinators]).toEqual([['bastion'], 1, ['10.0.0.1:22001']])
    expect(await run('put', 'a', 'b', '--connection', 'prod')).toMatchObject({ status: 2 })
    expect((await run('status', '--connection', 'test')).stderr).toContain('Saved connections: "prod"')
    line.connect = (options) => cluster.client(options)
    const knownCoordinators = cluster.coordinators.map(({ address }) => address)
    line.savedConnections = [{ ...saved, coordinators: ['10.0.0.99:22001'], knownCoordinators }]
    expect(await run('status', '--connection', 'prod')).toMatchObject({ status: 0, stderr: '' })
    line.savedConnections = [{ ...saved, fingerprint: ['20001@1'] }]
    expect((await run('status', '--connection', 'prod')).stderr).toMatch(
      /^CLUSTER_NOT_THE_SAME: The cluster prod had other stores before/,
    )
  })

  it('reaches only the coordinators if the stores announce addresses of the SSH host', async () => {
    const { line, run } = await setUp({ coordinators: 1, announcedHost: '127.1' })
    const called = new Set<string>()
    const proxiedAddress = (address: string) => Promise.resolve(called.add(address) && address)
    line.access = {
      ...realRemoteAccess,
      openTunnel: () => ({
        ready: () => Promise.resolve(),
        proxiedAddress,
        output: [],
        close: () => Promise.resolve(),
      }),
    }
    const { status, stdout } = await run('doctor', '--coordinators', '10.0.0.1:22001', '--ssh', 'bastion')
    expect([status, stdout]).toEqual([5, expect.stringContaining('and 20003 cannot be reached from here') as string])
    expect([...called]).toEqual(['10.0.0.1:22001'])
  })

  it('names the stores that do not answer', async () => {
    const { cluster, run } = await setUp()
    await cluster.stop(cluster.store(20_002))
    expect((await run('status')).stdout).toMatch(/20002 +NORMAL .* not reached\n/)
  })
})
