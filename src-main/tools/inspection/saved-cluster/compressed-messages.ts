import type { DescMessage, Message, MessageShape } from '@bufbuild/protobuf'
import { Budget, MEBIBYTE } from '#base/budget'
import { compress, decompress } from '#base/bytes/compression'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { DEFAULT_MAX_MESSAGE_BYTES } from '#database/rpc/errors/call-errors'
import { decodeInSlices } from '#database/rpc/messages/decode-in-slices'
import { ElementCounter } from '#database/rpc/messages/decode-message'
import { encodeInSlices } from '#database/rpc/messages/encode-in-slices'
import type { CallOptions } from '#database/rpc/rpc-channel'
import { text } from '#locales/tools/text'
import { damagedSavedFileError } from './saved-file'

type YieldingClock = Pick<Clock, 'atEndOfTurn'>

/** Encodes a message, and compresses it with gzip. */
export async function compressMessage(
  schema: DescMessage,
  message: Message,
  clock: YieldingClock,
): Promise<Uint8Array> {
  return compress(await encodeInSlices(schema, message, clock), 'gzip')
}

/** The base limit on a file's decompressed size. It grows with the file; real responses expand about tenfold. */
const BASE_EXPANDED_BYTES = 128 * MEBIBYTE
const EXPANDED_BYTES_PER_BYTE = 50
const MAX_GZIP_RATIO = 1_032
const BASE_ELEMENTS = 5_000_000
const ELEMENTS_PER_BYTE = 5

/** Decompresses the responses in an untrusted file, under one shared limit that stops decompression bombs. */
export class ResponseUnpacker {
  readonly #clock: YieldingClock
  readonly #budget: Budget
  readonly #chargedParts = new WeakSet<object>()
  /** The lock that unpacks parts one at a time. Otherwise thousands could expand before the first is counted. */
  readonly #mutex = new Semaphore(1)

  /** Creates an unpacker for parts whose compressed sizes add up to `packedBytes`. */
  constructor(packedBytes: number, clock: YieldingClock) {
    this.#clock = clock
    this.#budget = new Budget('savedCluster', {
      bytes: BASE_EXPANDED_BYTES + MEBIBYTE * Math.floor((EXPANDED_BYTES_PER_BYTE * packedBytes) / MEBIBYTE),
      entries: BASE_ELEMENTS + ELEMENTS_PER_BYTE * packedBytes,
    })
  }

  /**
   * Decompresses and decodes a part, which counts against the limit only the first time.
   * @throws SandboxError SAVED_CLUSTER_DAMAGED if it is invalid or would take too much memory; CLIENT_TOO_LARGE
   */
  unpack<Desc extends DescMessage>(
    schema: Desc,
    part: { readonly response: Uint8Array },
    options: CallOptions,
  ): Promise<MessageShape<Desc>> {
    return this.#mutex.run(async () => {
      if (this.#chargedParts.has(part)) return decompressMessage(schema, part.response, this.#clock, options)
      this.#budget.check()
      const message = await decompressMessage(schema, part.response, this.#clock, options, this.#budget)
      this.#chargedParts.add(part)
      return message
    })
  }
}

/**
 * Decompresses and decodes a message from an untrusted file.
 * @throws SandboxError SAVED_CLUSTER_DAMAGED if it is invalid or would take too much memory; CLIENT_TOO_LARGE
 */
export async function decompressMessage<Desc extends DescMessage>(
  schema: Desc,
  compressedBytes: Uint8Array,
  clock: YieldingClock,
  options: CallOptions = {},
  totalBudget?: Budget,
): Promise<MessageShape<Desc>> {
  try {
    const bytes = await decompress(compressedBytes, 'gzip', DEFAULT_MAX_MESSAGE_BYTES)
    if (totalBudget !== undefined) {
      const counter = new ElementCounter(schema, bytes, { onLeftOut: options.onLeftOut })
      while (!counter.countSlice());
      totalBudget.take(bytes.length, counter.objects)
    }
    return await decodeInSlices(schema, bytes, clock, options.onSlice, options)
  } catch (thrown) {
    if (SandboxError.is(thrown, 'CLIENT_TOO_LARGE')) throw thrown
    // Charge the worst case: the part may have expanded this far before the damage showed.
    totalBudget?.take(Math.min(DEFAULT_MAX_MESSAGE_BYTES, MAX_GZIP_RATIO * compressedBytes.length))
    throw damagedSavedFileError(text('sessionErrors.unreadablePart', { type: schema.name }), thrown)
  }
}
