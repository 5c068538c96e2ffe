import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { endianness } from 'node:os'
import { describe, expect, it } from 'vitest'
import { accountInTable as accountOf, findStranger, parseSocketTable } from '#base/env/real/client-account'
import { skipIf, needsLinux } from '#test/support/skip'

const connection = { remoteAddress: '127.0.0.1', remotePort: 0xc350, localAddress: '127.0.0.1', localPort: 0x1f90 }
const CLIENT = '0100007F:C350'
const SERVER = '0100007F:1F90'

const row = (from: string, to: string, account: number, { state = '01', inode = 4711 } = {}) =>
  `   7: ${from} ${to} ${state} 00000000:00000000 00:00000000 00000000 ${account}        0 ${inode} 1 0000 20 4 30 10 -1\n`

const accountInTable = (table: string, ends: Parameters<typeof accountOf>[1]) =>
  accountOf(parseSocketTable(table), ends)

describe('the account of a client', skipIf(endianness() !== 'LE', 'the processor is big-endian'), () => {
  it('ignores connections that have the same ports and other addresses', () => {
    const others = row('0200007F:C350', SERVER, 0) + row(CLIENT, '0300007F:1F90', 0) + row(SERVER, CLIENT, 1000)
    expect(accountInTable(others + row(CLIENT, SERVER, 1001), connection)).toBe(1001)
    expect(accountInTable(others, connection)).toBeUndefined()
  })

  it('ignores closed connections, which Linux lists for root', () => {
    expect(accountInTable(row(CLIENT, SERVER, 0, { state: '06' }), connection)).toBeUndefined()
    expect(accountInTable(row(CLIENT, SERVER, 0, { inode: 0 }), connection)).toBeUndefined()
  })

  it('is unknown if two accounts seem to have the connection, or if it has ended', () => {
    expect(accountInTable(row(CLIENT, SERVER, 0) + row(CLIENT, SERVER, 1001), connection)).toBeUndefined()
    expect(accountInTable(row(CLIENT, SERVER, 0), { ...connection, remoteAddress: undefined })).toBeUndefined()
  })

  it('finds clients with IPv6, and those that use IPv4 over an IPv6 socket', () => {
    const mapped = '0000000000000000FFFF00000100007F'
    const own = '00000000000000000000000001000000'
    expect(accountInTable(row(`${mapped}:C350`, `${mapped}:1F90`, 1001), connection)).toBe(1001)
    const table = row(`${own}:C350`, `${own}:1F90`, 1002)
    expect(accountInTable(table, { ...connection, remoteAddress: '::1', localAddress: '::1' })).toBe(1002)
    expect(accountInTable(table, { ...connection, remoteAddress: '0.0.0.1', localAddress: '0.0.0.1' })).toBeUndefined()
  })

  it('is our own for a connection from this process', needsLinux('/proc'), async () => {
    const server = createServer().listen(0)
    await once(server, 'listening')
    const client = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port })
    const [socket] = (await once(server, 'connection')) as [Socket]
    expect(await findStranger(socket)).toBeUndefined()
    client.end()
    server.close()
  })
})
