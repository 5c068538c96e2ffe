// A gRPC client for load tests. The client of grpc-js needs more processor time for a call than the servers do, so it
// would measure itself. This one writes HTTP/2 frames (RFC 9113) straight to a socket. It never decodes headers: a call
// has succeeded if a message arrives, and the caller checks that message.
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 } as const
const FLAG = { endStream: 1, ack: 1, endHeaders: 4 } as const
const FRAME_HEADER_BYTES = 9
const MAX_FRAME_BYTES = 16_384
const FIRST_WINDOW_BYTES = 65_535
const RECEIVE_WINDOW_BYTES = 2 ** 30
/** A flag for compression and the length. */
const MESSAGE_PREFIX_BYTES = 5

interface Call {
  readonly path: string
  readonly message: Uint8Array
  readonly resolve: (response: Buffer) => void
  readonly reject: (error: Error) => void
  response?: Buffer
}

/** One connection. Each request must fit into a frame of 16 KiB. */
export class LightClient {
  readonly #socket: Socket
  readonly #address: string
  readonly #headerBlocks = new Map<string, Buffer>()
  /** The calls that wait for the server's flow control. */
  readonly #unsent: Call[] = []
  readonly #sent = new Map<number, Call>()
  #output: Uint8Array[] = []
  #input: Buffer = Buffer.alloc(0)
  #nextStreamId = 1
  #sendWindowBytes = FIRST_WINDOW_BYTES
  #receivedBytes = 0
  #failure: Error | undefined

  private constructor(socket: Socket, address: string) {
    this.#socket = socket
    this.#address = address
    socket.on('data', (chunk: Buffer) => this.#receive(chunk))
    socket.on('error', (error) => this.#fail(error))
    socket.on('close', () => this.#fail(new Error(`The connection to ${address} was closed.`)))
    socket.write(PREFACE)
    this.#send(FRAME.settings, 0, 0)
    this.#send(FRAME.windowUpdate, 0, 0, uint32(RECEIVE_WINDOW_BYTES))
  }

  /** Connects to `host:port`. */
  static async connect(address: string): Promise<LightClient> {
    const { hostname, port } = new URL(`http://${address}`)
    const socket = connect({ host: hostname, port: Number(port), noDelay: true })
    await once(socket, 'connect')
    return new LightClient(socket, address)
  }

  /** Makes a unary call, and returns the encoded response. */
  call(path: string, message: Uint8Array): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== undefined) throw this.#failure
      if (MESSAGE_PREFIX_BYTES + message.length > MAX_FRAME_BYTES) throw new Error('The request needs several frames.')
      this.#unsent.push({ path, message, resolve, reject })
      this.#sendCalls()
    })
  }

  close(): void {
    this.#socket.destroy()
  }

  #sendCalls(): void {
    for (let call = this.#unsent[0]; call !== undefined; call = this.#unsent[0]) {
      const bytes = MESSAGE_PREFIX_BYTES + call.message.length
      if (bytes > this.#sendWindowBytes) return
      this.#unsent.shift()
      this.#sendWindowBytes -= bytes
      const streamId = this.#nextStreamId
      this.#nextStreamId += 2
      this.#sent.set(streamId, call)
      const body = Buffer.allocUnsafe(bytes)
      body.writeUInt8(0)
      body.writeUInt32BE(call.message.length, 1)
      body.set(call.message, MESSAGE_PREFIX_BYTES)
      this.#send(FRAME.headers, FLAG.endHeaders, streamId, this.#headerBlock(call.path))
      this.#send(FRAME.data, FLAG.endStream, streamId, body)
    }
  }

  /** Encodes the headers as literals without indexing (RFC 7541, section 6.2.2). Each text is shorter than 127 bytes. */
  #headerBlock(path: string): Buffer {
    let block = this.#headerBlocks.get(path)
    if (block !== undefined) return block
    const pseudoHeaders = { ':method': 'POST', ':scheme': 'http', ':path': path, ':authority': this.#address }
    const headers = Object.entries({ ...pseudoHeaders, 'content-type': 'application/grpc', te: 'trailers' })
    const withLength = (text: string) => String.fromCharCode(text.length) + text
    block = Buffer.from(headers.map(([name, value]) => `\0${withLength(name)}${withLength(value)}`).join(''))
    this.#headerBlocks.set(path, block)
    return block
  }

  /** Queues a frame. The frames of one turn of the event loop share a write. */
  #send(type: number, flags: number, streamId: number, payload: Uint8Array = Buffer.alloc(0)): void {
    const header = Buffer.allocUnsafe(FRAME_HEADER_BYTES)
    header.writeUIntBE(payload.length, 0, 3)
    header.writeUInt8(type, 3)
    header.writeUInt8(flags, 4)
    header.writeUInt32BE(streamId, 5)
    if (this.#output.length === 0) setImmediate(() => this.#flush())
    this.#output.push(header, payload)
  }

  #flush(): void {
    this.#socket.write(Buffer.concat(this.#output))
    this.#output = []
  }

  #receive(chunk: Buffer): void {
    const input = this.#input.length === 0 ? chunk : Buffer.concat([this.#input, chunk])
    let at = 0
    while (at + FRAME_HEADER_BYTES <= input.length) {
      const end = at + FRAME_HEADER_BYTES + input.readUIntBE(at, 3)
      if (end > input.length) break
      const payload = input.subarray(at + FRAME_HEADER_BYTES, end)
      this.#handle(input.readUInt8(at + 3), input.readUInt8(at + 4), input.readUInt32BE(at + 5), payload)
      at = end
    }
    this.#input = input.subarray(at)
  }

  #handle(type: number, flags: number, streamId: number, payload: Buffer): void {
    const call = this.#sent.get(streamId)
    if (type === FRAME.data) {
      if (call !== undefined) call.response = call.response ? Buffer.concat([call.response, payload]) : payload
      this.#receivedBytes += payload.length
      if (this.#receivedBytes < RECEIVE_WINDOW_BYTES / 2) return
      this.#send(FRAME.windowUpdate, 0, 0, uint32(this.#receivedBytes))
      this.#receivedBytes = 0
    } else if ((type === FRAME.headers && flags & FLAG.endStream) || type === FRAME.reset) {
      this.#sent.delete(streamId)
      if (call?.response !== undefined) call.resolve(call.response.subarray(MESSAGE_PREFIX_BYTES))
      else call?.reject(new Error(`${call.path} failed at ${this.#address}.`))
    } else if (type === FRAME.windowUpdate && streamId === 0) {
      this.#sendWindowBytes += payload.readUInt32BE()
      this.#sendCalls()
    } else if (type === FRAME.settings && !(flags & FLAG.ack)) this.#send(FRAME.settings, FLAG.ack, 0)
    else if (type === FRAME.ping && !(flags & FLAG.ack)) this.#send(FRAME.ping, FLAG.ack, 0, payload)
    else if (type === FRAME.goAway) this.#fail(new Error(`${this.#address} sent GOAWAY.`))
  }

  #fail(error: Error): void {
    this.#failure ??= error
    for (const { reject } of [...this.#sent.values(), ...this.#unsent.splice(0)]) reject(this.#failure)
    this.#sent.clear()
  }
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}
