import { beforeEach, describe, expect, it } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import { encodeRow } from '#database/model/rows/encode-row'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { findTable } from '#tools/operations/find-table'
import { CommandLine, type Outcome } from '../support'

let cluster: TestCluster
let line: CommandLine
beforeEach(async () => {
  cluster = await TestCluster.start()
  line = new CommandLine()
  line.connect = () =>
    new ClusterClient({
      ...cluster.env,
      channels: cluster.simulated.createChannels(),
      coordinators: cluster.host.addresses().coordinators,
    })
  await cluster.run(line.run('table', 'create', 'accounts', '--namespace', 'x', '--partitions', '2'))
})

const run = (script: string): Promise<Outcome> => {
  line.files.set('script', Buffer.from(script))
  return cluster.run(line.run('txn', 'script', '--table', 'accounts'))
}

it('runs the transactions of a script', async () => {
  expect(await run('begin\nput Anna 90\nput Ben 110\nget Anna\ncommit\n\n# later\nbegin\nscan\nrollback\n')).toEqual({
    status: 0,
    stdout: expect.stringMatching(/^90\ncommitted\n(Anna {2}90\nBen {2}110|Ben {2}110\nAnna {2}90)\nrolled back\n$/),
    stderr: '',
  })
})

it('names a row by its key column, and writes no value that is not a row', async () => {
  await cluster.run(line.run('table', 'create', 'books', '--namespace', 'x', '--column', 'id:BIGINT'))
  expect(await cluster.run(line.run('put', '{"id":7}', '--table', 'books'))).toMatchObject({ status: 0 })
  line.files.set('script', Buffer.from('begin\ndelete 7\ncommit\nbegin\nput 7 text'))
  const { stderr } = await cluster.run(line.run('txn', 'script', '--table', 'books'))
  expect(stderr).toMatch(/^line 5: .*books has columns/)
  expect(await cluster.run(line.run('get', '7', '--table', 'books'))).toMatchObject({ stdout: '' })
})

it.each([1, 2] as const)('finds a row in version %i of the codec', async (codecVersion) => {
  await cluster.run(line.run('table', 'create', 'books', '--namespace', 'x', '--column', 'id:BIGINT'))
  const reader = new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock)
  const { rows } = await cluster.run(findTable(reader, 'books', undefined))
  const { key, value } = encodeRow(rows!, ['7'], { codecVersion, schemaVersion: 1 })
  await cluster.run(line.run('put', bytesToHex(key), bytesToHex(value), '--hex', '--table', 'books'))
  const get = () => cluster.run(line.run('get', '7', '--table', 'books'))
  expect((await get()).stdout).not.toBe('')
  line.files.set('script', Buffer.from('begin\ndelete 7\ncommit'))
  expect(await cluster.run(line.run('txn', 'script', '--table', 'books'))).toMatchObject({ status: 0 })
  expect(await get()).toMatchObject({ stdout: '' })
})

it('reads quotes as the shell does', async () => {
  const { stdout, stderr } = await run(`begin\nput 'a b' "o'brien"\\ x\nget a\\ b\nput c 'open\ncommit`)
  expect(stdout).toBe("o'brien x\n")
  expect(stderr).toMatch(/^line 4: .*A quotation mark in the command is not closed[^]*rolled back/)
})

it('refuses JSON that would lose its quotation marks', async () => {
  const { stdout, stderr } = await run(`begin\nput a '{"a":1}'\nput b "[\\"b\\"]"\nscan\nput c {"a":1}\ncommit`)
  expect(stdout).toMatch(/\{"a":1\}\n.*\["b"\]/)
  expect(stderr).toMatch(/^line 5: .*would be stored as \{a:1\}[^]*rolled back/)
})

it('shows how transactions affect each other', async () => {
  const { status, stdout, stderr } = await run(
    'a: begin\nb: begin\na: put x 1\nb: put x 2\na: commit\nb: get x\nb: commit',
  )
  expect({ status, stdout }).toEqual({ status: 1, stdout: 'a: committed\nb: 2\n' })
  expect(stderr).toMatch(/^line 7: b: CLIENT_CONFLICT: Another transaction has changed the key .*Begin again\.$/)
})

it('other commands read and write the rows, too', async () => {
  const on = (...words: readonly string[]) => cluster.run(line.run(...words, '--table', 'accounts'))
  expect(await on('put', 'Cleo', '70')).toMatchObject({ status: 0, stderr: '' })
  expect((await on('get', 'Cleo')).stdout).toBe('70\n')
  expect((await on('scan')).stdout).toContain('Cleo')
  expect(await on('delete', 'Cleo')).toMatchObject({ status: 0, stderr: '' })
  expect((await on('delete', 'Cleo')).stderr).toContain('had no value')
})

it('explains wrong lines, and runs the others', async () => {
  const { status, stdout, stderr } = await run('get x\npush x\nbegin\nput x 1\ncommit')
  expect({ status, stdout }).toEqual({ status: 1, stdout: 'committed\n' })
  expect(stderr.split('\n')).toEqual([
    expect.stringContaining('No transaction has begun'),
    expect.stringContaining('"push x" is not valid here'),
  ])
})

it('says that nothing is written without "commit"', async () => {
  const { status, stdout, stderr } = await run('begin\nput Anna 90')
  expect({ status, stdout }).toEqual({ status: 1, stdout: '' })
  expect(stderr).toBe('The lines ended before "commit". Nothing of this transaction was written.')
})

it('refuses a table that is not for transactions', async () => {
  await cluster.run(line.run('table', 'create', 'people'))
  const { status, stderr } = await cluster.run(line.run('txn', 'script', '--table', 'people'))
  expect(status).toBe(2)
  expect(stderr).toContain('The table people is not for transactions. Create one that is')
})

it('does not commit half a transaction when one of its lines failed', async () => {
  const { status, stdout, stderr } = await run(
    'a: begin\na: put Anna 60\na: put Ben\nb: begin\nb: put Cleo 1\nb: commit\na: commit\na: begin\na: scan\na: commit',
  )
  expect({ status, stdout }).toEqual({ status: 1, stdout: 'b: committed\na: Cleo  1\na: committed\n' })
  expect(stderr.split('\n')).toEqual([
    expect.stringContaining('"put Ben" is not valid here'),
    expect.stringContaining('rolled back'),
  ])
})

describe('when the user interrupts it', () => {
  const locked = async (): Promise<unknown> => {
    const other = new CommandLine()
    other.connect = line.connect
    return cluster.run(other.json('lock', 'list'))
  }
  const none = { transactions: [], hasMore: false, failures: [] }
  const interrupt = () => {
    line.interrupt.abort()
    return Promise.resolve()
  }

  it('removes the locks of open transactions', async () => {
    line.onWrite = interrupt
    const { status, stderr } = await run('begin pessimistic\nput Ada 1\nget Ada')
    expect({ status, stderr }).toEqual({
      status: 130,
      stderr: 'The lines ended before "commit". Nothing of this transaction was written.',
    })
    expect(await locked()).toEqual(none)
  })

  it('also removes them while a line waits for another transaction', async () => {
    line.files.set('script', Buffer.from('a: begin pessimistic\na: put x 1\nb: begin pessimistic\nb: put x 2'))
    const running = line.run('txn', 'script', '--table', 'accounts')
    await cluster.simulated.simulation.clock.advance(2_000)
    await interrupt()
    expect(await cluster.run(running)).toMatchObject({
      status: 130,
      stderr: expect.stringContaining('Nothing of these transactions was written.') as string,
    })
    expect(await locked()).toEqual(none)
  })

  it('says that rows stay locked if the stores do not answer', async () => {
    line.onWrite = async () => {
      for (const { nodeId, role } of cluster.host.nodes()) if (role === 'store') await cluster.host.killNode(nodeId)
      await interrupt()
    }
    const { stderr } = await run('begin pessimistic\nput Ada 1\nget Ada')
    expect(stderr).toContain('Nothing of this transaction was written. Its rows stay locked for some seconds.')
  })

  it('says at once that it finishes a commit', async () => {
    line.files.set('script', Buffer.from('begin\nput Ada 1\nget Ada\ncommit'))
    line.onWrite = () => {
      // Before the answer to the commit.
      cluster.simulated.setLatency([1_000, 1_000])
      return Promise.resolve()
    }
    const running = line.run('txn', 'script', '--table', 'accounts')
    await cluster.simulated.simulation.clock.advance(1_000)
    await interrupt()
    expect((await cluster.run(running)).stderr).toMatch(/^Finishing the commit\./)
  })
})

it('does not commit a transaction with a key that is not text', async () => {
  line.files.set('script', Buffer.from(`begin\nput a 1\nput caf\xe9 1\ncommit\nbegin\nscan\nrollback`, 'latin1'))
  const { status, stdout, stderr } = await cluster.run(line.run('txn', 'script', '--table', 'accounts'))
  expect({ status, stdout }).toEqual({ status: 1, stdout: '(no rows)\nrolled back\n' })
  expect(stderr).toMatch(/line 3: .*not valid UTF-8/)
})

it.each([
  ['columns', ['--column', 'id:int', '--column', 'name:varchar', '--key', 'id'], '{"id":1,"name":"caf\xe9"}'],
  ['columns', ['--column', 'id:int', '--column', 'name:varchar', '--key', 'id'], '{"id":1,"name":"caf\\ud800"}'],
  ['vectors', ['--vector', '2'], '{"id":1,"vector":[1,2],"name":"caf\\ud800"}'],
])('does not put a row into a table with %s if it is not text', async (_kind, options, row) => {
  expect(await cluster.run(line.run('table', 'create', 'people', ...options))).toMatchObject({ status: 0 })
  line.standardInput = Buffer.from(row, 'latin1')
  const { status, stderr } = await cluster.run(line.run('put', '-', '--table', 'people'))
  expect(stderr).toContain('not valid UTF-8')
  expect(status).toBe(2)
})

it.each([
  [['txn', 'script', '--table', 'accounts'], 0],
  [['table', 'import', 'accounts', 'rows.csv'], 1],
])('%j says so if rows stay locked after the commit', async (words, status) => {
  const keys = Array.from({ length: 300 }, (_, index) => `key${index}`)
  line.files.set('script', Buffer.from(['begin', ...keys.map((key) => `put ${key} 1`), 'commit'].join('\n')))
  line.files.set('rows.csv', Buffer.from(['key,value', ...keys.map((key) => `${key},1`)].join('\n')))
  let commits = 0
  const channels = wrapChannels(cluster.simulated.createChannels(), (channel) => async (method, request, options) => {
    if (method.name === 'TxnCommit' && ++commits > 1) throw new SandboxError('RPC_UNAVAILABLE', 'The connection broke.')
    return channel.unary(method, request, options)
  })
  line.connect = () =>
    new ClusterClient({ ...cluster.env, channels, coordinators: cluster.host.addresses().coordinators })
  const outcome = await cluster.run(line.run(...words))
  expect(outcome.stderr).toContain('The transaction is committed, but some of its rows are still locked')
  expect(outcome.status).toBe(status)
})
