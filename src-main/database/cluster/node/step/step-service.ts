import { create, fromBinary, toBinary, type MessageInitShape } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ByteStream, StreamHandler } from '#database/rpc/byte-stream'
import { text } from '#locales/database/text'
import { ControlRequestSchema, ControlResponseSchema } from '#proto/sandbox/step_pb'
import { readCommand } from './read-command'
import { toStepJson } from './step-json'
import type { RemoteTracer, TracingLock } from './tracing-lock'

/**
 * The version of the step protocol, which must match at both ends. Raise it when the names of Raft messages, stages or
 * the parameters of causes change.
 */
export const STEP_PROTOCOL_VERSION = 4

/** Lets a remote client trace the node over a gRPC stream. When the stream ends, paused requests are resumed. */
export class StepService {
  readonly #tracingLock: TracingLock
  readonly #streams = new Set<ByteStream>()

  constructor(tracingLock: TracingLock) {
    this.#tracingLock = tracingLock
  }

  readonly handler: StreamHandler = (stream) => {
    let client: RemoteTracer | undefined
    this.#streams.add(stream)
    const endStream = (error?: unknown) => {
      this.#streams.delete(stream)
      client?.release()
      if (error !== undefined) {
        writeFrame(stream, { case: 'refusal', value: toStepJson(SandboxError.from(error).serialize()) })
      }
      stream.close()
    }
    stream.listen({
      frame: (bytes) => {
        try {
          client ??= this.#acceptClient(stream)
          this.#handleFrame(stream, client, bytes)
        } catch (thrown) {
          endStream(thrown)
        }
      },
      ended: () => {
        endStream()
      },
    })
  }

  close(): void {
    for (const stream of this.#streams) stream.close()
    this.#streams.clear()
  }

  #acceptClient(stream: ByteStream): RemoteTracer {
    return this.#tracingLock.acquire((report) => {
      writeFrame(stream, { case: 'report', value: toStepJson(report) })
    })
  }

  #handleFrame(stream: ByteStream, client: RemoteTracer, bytes: Uint8Array): void {
    const { frame } = fromBinary(ControlRequestSchema, bytes)
    switch (frame.case) {
      case 'hello':
        if (frame.value !== STEP_PROTOCOL_VERSION) {
          const versions = { node: STEP_PROTOCOL_VERSION, client: frame.value }
          throw new SandboxError('INVALID_ARGUMENT', text('traceErrors.otherVersion', versions), {
            advice: text('advice.sameVersion'),
          })
        }
        writeFrame(stream, { case: 'hello', value: STEP_PROTOCOL_VERSION })
        return
      case 'command':
        client.command(readCommand(frame.value.json))
        writeFrame(stream, { case: 'taken', value: frame.value.number })
        return
      default:
        throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.unknownFrame'))
    }
  }
}

function writeFrame(stream: ByteStream, frame: MessageInitShape<typeof ControlResponseSchema>['frame']): void {
  stream.write(toBinary(ControlResponseSchema, create(ControlResponseSchema, frame === undefined ? {} : { frame })))
}
