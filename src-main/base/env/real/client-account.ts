import { readFileSync } from 'node:fs'
import { isIP, type Socket } from 'node:net'
import { endianness } from 'node:os'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { systemErrorName } from './disk-io-error'

const ROOT_UID = 0
/** Matches the addresses and the account of an established connection. A closed socket has inode 0 and account 0. */
const ESTABLISHED_ROW = /^ *\d+: (\S+ \S+) 01 \S+ \S+ \S+ +(\d+) +\d+ [1-9]/gm

/** The user ids that own sockets, by `LOCAL REMOTE` in the notation of `/proc/net/tcp`. */
type SocketOwners = ReadonlyMap<string, number | undefined>

/** A TCP connection from the server's point of view. */
interface Connection {
  readonly remoteAddress: string | undefined
  readonly remotePort: number | undefined
  readonly localAddress: string | undefined
  readonly localPort: number | undefined
}

/** A client that is not provably this account or root. */
export interface Stranger {
  /** Its user id, or undefined if it has left, or is in another network namespace. */
  readonly account: number | undefined
}

/**
 * Checks who has opened a connection. Returns undefined for this account and root, and on systems that do not list
 * their sockets, which only Linux does.
 * @throws the system's error if the list cannot be read now, such as EMFILE
 */
export async function findStranger(socket: Socket): Promise<Stranger | undefined> {
  if (process.platform !== 'linux') return undefined
  const { remoteAddress, remotePort, localAddress, localPort } = socket
  let isListed = false
  // A table that changes while it is read can omit a row, so each gets a second try.
  for (const table of [ipv4Table, ipv6Table, ipv4Table, ipv6Table]) {
    const owners = await table.read()
    // If the client has left meanwhile, another one can have its port.
    if (socket.destroyed) return { account: undefined }
    if (owners === undefined) continue
    isListed = true
    const account = accountInTable(owners, { remoteAddress, remotePort, localAddress, localPort })
    if (account !== undefined) return account === ROOT_UID || account === process.geteuid?.() ? undefined : { account }
  }
  return isListed ? { account: undefined } : undefined
}

/** One of Linux's lists of TCP sockets. A read takes milliseconds, so the connections that wait for one share it. */
class SocketTable {
  readonly #path: string
  #nextRead: Promise<SocketOwners | undefined> | undefined
  #pausesUntilMs = 0

  constructor(path: string) {
    this.#path = path
  }

  /** Returns the state at a moment after this call, or undefined if the system does not have the list. */
  read(): Promise<SocketOwners | undefined> {
    const pauseMs = this.#pausesUntilMs - performance.now()
    return (this.#nextRead ??= (pauseMs > 0 ? sleep(pauseMs) : nextTurn()).then(() => this.#readNow()))
  }

  /** Reads synchronously: the thread pool may be waiting for a disk, and would need a turn for every 27 sockets. */
  #readNow(): SocketOwners | undefined {
    this.#nextRead = undefined
    const startMs = performance.now()
    try {
      const table = readFileSync(this.#path, 'latin1')
      // WSL 1 lists nothing, not even the server's own socket.
      return /^ *\d+: /m.test(table) ? parseSocketTable(table) : undefined
    } catch (error) {
      if (['ENOENT', 'EACCES', 'ERR_ACCESS_DENIED'].includes(systemErrorName(error) ?? '')) return undefined
      throw error
    } finally {
      // A flood of connections gets at most half of this thread's time.
      const endMs = performance.now()
      this.#pausesUntilMs = endMs + (endMs - startMs)
    }
  }
}

const ipv4Table = new SocketTable('/proc/net/tcp')
const ipv6Table = new SocketTable('/proc/net/tcp6')

/** Parses `/proc/net/tcp` (Linux, Documentation/networking/proc_net_tcp.rst). A socket with two owners has none. */
export function parseSocketTable(table: string): SocketOwners {
  const owners = new Map<string, number | undefined>()
  for (const [, addresses = '', account] of table.matchAll(ESTABLISHED_ROW)) {
    const isAmbiguous = owners.has(addresses) && owners.get(addresses) !== Number(account)
    owners.set(addresses, isAmbiguous ? undefined : Number(account))
  }
  return owners
}

/** Returns the user id that owns the client's end of a connection, which it finds by both complete addresses. */
export function accountInTable(owners: SocketOwners, connection: Connection): number | undefined {
  const serverAddresses = notationsOf(connection.localAddress, connection.localPort)
  return notationsOf(connection.remoteAddress, connection.remotePort)
    .flatMap((client) => serverAddresses.map((server) => owners.get(`${client} ${server}`)))
    .find((account) => account !== undefined)
}

/** Returns the ways in which `/proc/net/tcp` can write an address. IPv4 has two, because IPv6 sockets can use it, too. */
function notationsOf(address = '', port = 0): readonly string[] {
  const ip = address.replace(/^::ffff:(?=\d+\.)|%.*$/g, '')
  const notation = (bytes: Buffer) =>
    `${(endianness() === 'LE' ? bytes.swap32() : bytes).toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase()
  if (isIP(ip) === 6) return [notation(ipv6Bytes(ip))]
  if (isIP(ip) === 4) return [Buffer.from(ip.split('.').map(Number)), ipv6Bytes(`::ffff:${ip}`)].map(notation)
  return []
}

function ipv6Bytes(ip: string): Buffer {
  // `URL` writes all groups in hex.
  const [start = '', end = ''] = new URL(`http://[${ip}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((part) => part.replace(/([\da-f]+):?/g, (_, group: string) => group.padStart(4, '0')))
  return Buffer.from(start + end.padStart(32 - start.length, '0'), 'hex')
}
