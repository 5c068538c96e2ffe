import type { DescMessage, Message, MessageShape } from '@bufbuild/protobuf'
import type { Clock } from '../../env'
import { DEFAULT_MAX_MESSAGE_BYTES } from '../../rpc/call-errors'
import { decodeInSlices } from '../../rpc/decode-in-slices'
import { encodeInSlices } from '../../rpc/encode-in-slices'
import type { CallOptions } from '../../rpc/rpc-channel'
import { SandboxError } from '../../shared/sandbox-error'
import { compress, expand } from '../../shared/compression'
import { damagedSavedFile } from './saved-file'

type TurnClock = Pick<Clock, 'atEndOfTurn'>

/** Encodes a message, and compresses it with gzip. */
export async function pack(schema: DescMessage, message: Message, clock: TurnClock): Promise<Uint8Array> {
  return compress(await encodeInSlices(schema, message, clock), 'gzip')
}

/**
 * Reads a message of a file that anybody may have written.
 *
 * @throws SandboxError SAVED_CLUSTER_DAMAGED, also if it would take too much memory; CLIENT_TOO_LARGE
 */
export async function unpack<Desc extends DescMessage>(
  schema: Desc,
  packed: Uint8Array,
  clock: TurnClock,
  options: CallOptions = {},
): Promise<MessageShape<Desc>> {
  try {
    const bytes = await expand(packed, 'gzip', DEFAULT_MAX_MESSAGE_BYTES)
    return await decodeInSlices(schema, bytes, clock, options.onSlice, options)
  } catch (thrown) {
    if (SandboxError.is(thrown, 'CLIENT_TOO_LARGE')) throw thrown
    throw damagedSavedFile(`A part of the type ${schema.name} cannot be read`, thrown)
  }
}
