import type { Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { expect, it } from 'vitest'
import type { BaiduPort } from '#database/rpc/grpc/baidu-connection'
import { SharedPort } from '#database/rpc/grpc/shared-port'

// Node 26 ends the process if a second piece follows one that is not HTTP/2. Older versions join the pieces.
it.each([[['GET / HTTP/1.1\r\n\r\n']], [['GE', 'T / HTTP', '/1.1\r\n\r\n']]])(
  'hands the bytes that have already arrived to gRPC in one piece: %j',
  async (pieces) => {
    const received: string[] = []
    const port = new SharedPort({} as BaiduPort, { admits: () => Promise.resolve(true) }, (handed) =>
      handed.on('data', (piece) => received.push(String(piece))).resume(),
    )
    const socket = new PassThrough()
    for (const piece of pieces) socket.write(piece)
    port.accept(socket as unknown as Socket)

    await expect.poll(() => received).toEqual([pieces.join('')])
    expect(port.connections.size).toBe(0)
  },
)
