import { execFile, spawn, type ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { BinaryReader } from '@bufbuild/protobuf/wire'
import { credentials, makeGenericClientConstructor } from '@grpc/grpc-js'
import { freePorts } from '#test/support/free-ports'

/** Three processes on this machine. */
export interface EtcdCluster {
  readonly version: string
  readonly pids: readonly number[]
  /** Waits for an election, and returns the leader's `host:port`. */
  findLeader(): Promise<string>
  stop(): Promise<void>
}

const MEMBERS = 3
/** The default of 2 GiB is too small for the rows and their updates. */
const QUOTA_BYTES = 8 * 1024 ** 3
/** The default of 128 is too small for an import in batches. */
const MAX_TXN_OPERATIONS = 1_000

/** Starts the `etcd` on the PATH on free ports. It has its default settings, except for two limits. */
export async function startEtcd(directory: string): Promise<EtcdCluster> {
  const { stdout } = await promisify(execFile)('etcd', ['--version']).catch((cause: unknown) => {
    throw new Error('This benchmark needs `etcd` on the PATH. Install it, and try again.', { cause })
  })
  const version = /etcd Version: (\S+)/.exec(stdout)?.[1] ?? ''
  const addresses = (await freePorts(2 * MEMBERS)).map((port) => `127.0.0.1:${port}`)
  const clientAddresses = addresses.slice(0, MEMBERS)
  const peerUrl = (index: number) => `http://${addresses[MEMBERS + index] ?? ''}`
  const initial = clientAddresses.map((_, index) => `m${index}=${peerUrl(index)}`).join(',')
  const members = clientAddresses.map((address, index) => {
    const url = `http://${address}`
    const args = ['--name', `m${index}`, '--data-dir', join(directory, `m${index}`)]
    args.push('--listen-client-urls', url, '--advertise-client-urls', url)
    args.push('--listen-peer-urls', peerUrl(index), '--initial-advertise-peer-urls', peerUrl(index))
    args.push('--initial-cluster', initial, '--initial-cluster-state', 'new', '--logger', 'zap', '--log-level', 'error')
    args.push('--quota-backend-bytes', String(QUOTA_BYTES), '--max-txn-ops', String(MAX_TXN_OPERATIONS))
    return spawn('etcd', args, { stdio: 'ignore' })
  })
  const stop = () => Promise.all(members.map(end)).then(() => undefined)
  return { version, pids: members.map(({ pid }) => pid ?? 0), findLeader: () => findLeader(clientAddresses), stop }
}

function end(member: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    member.once('exit', () => {
      resolve()
    })
    if (member.exitCode !== null || !member.kill('SIGKILL')) resolve()
  })
}

async function findLeader(addresses: readonly string[]): Promise<string> {
  const deadline = Date.now() + 20_000
  for (;;) {
    for (const address of addresses) {
      if (await leads(address)) return address
    }
    if (Date.now() > deadline) throw new Error('etcd elected no leader within 20 s')
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}

/** Compares the answering member with the leader (field 4). */
function leads(address: string): Promise<boolean> {
  const Client = makeGenericClientConstructor({}, 'status')
  const client = new Client(address, credentials.createInsecure())
  return new Promise((resolve) => {
    const same = (bytes: Buffer) => bytes
    const options = { deadline: Date.now() + 1000 }
    client.makeUnaryRequest(
      '/etcdserverpb.Maintenance/Status',
      same,
      same,
      Buffer.alloc(0),
      options,
      (error, bytes) => {
        client.close()
        if (error !== null || bytes === undefined) resolve(false)
        else resolve(memberAndLeader(bytes))
      },
    )
  })
}

function memberAndLeader(status: Uint8Array): boolean {
  const reader = new BinaryReader(status)
  let member = ''
  let leader = '0'
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag()
    if (field === 1) {
      const header = new BinaryReader(reader.bytes())
      while (header.pos < header.len) {
        const [headerField, headerType] = header.tag()
        if (headerField === 2) member = String(header.uint64())
        else header.skip(headerType)
      }
    } else if (field === 4) leader = String(reader.uint64())
    else reader.skip(wireType)
  }
  return leader !== '0' && member === leader
}
