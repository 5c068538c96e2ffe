import { toBinary } from '@bufbuild/protobuf'
import { crc32c } from '#base/bytes/crc32c'
import { SandboxError } from '#base/errors/sandbox-error'
import { decodeMessage } from '#database/rpc/messages/decode-message'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { SavedClusterSchema, type SavedCluster } from '#proto/sandbox/saved_cluster_pb'

/** The extension of the files of saved clusters. */
export const SAVED_CLUSTER_SUFFIX = '.dingo-cluster'

const SIGNATURE = new TextEncoder().encode('DINGOCLU')
const VERSION = 2
const VERSION_OFFSET = 8
const LENGTH_OFFSET = 12
const CHECKSUM_OFFSET = 16
const HEADER_BYTES = 20

/** Encodes a saved cluster as a file with a header and a checksum (docs/reference/file-formats.md#saved-clusters). */
export function encodeSavedCluster(cluster: SavedCluster): Uint8Array {
  const message = toBinary(SavedClusterSchema, cluster)
  const file = new Uint8Array(HEADER_BYTES + message.length)
  const header = new DataView(file.buffer)
  file.set(SIGNATURE)
  header.setUint32(VERSION_OFFSET, VERSION, true)
  header.setUint32(LENGTH_OFFSET, message.length, true)
  header.setUint32(CHECKSUM_OFFSET, crc32c(message), true)
  file.set(message, HEADER_BYTES)
  return file
}

/**
 * Checks a file's signature, version and checksum, and decodes the saved cluster in it.
 * @throws SandboxError SAVED_CLUSTER_UNKNOWN, SAVED_CLUSTER_VERSION, SAVED_CLUSTER_DAMAGED
 */
export function decodeSavedCluster(file: Uint8Array): SavedCluster {
  if (!SIGNATURE.every((byte, offset) => file[offset] === byte)) {
    throw new SandboxError('SAVED_CLUSTER_UNKNOWN', text('sessionErrors.notASavedCluster'), {
      advice: text('sessionErrors.adviceFor.SAVED_CLUSTER_UNKNOWN'),
    })
  }
  if (file.length < HEADER_BYTES) throw damagedSavedFileError(text('sessionErrors.endsEarly'))
  const header = new DataView(file.buffer, file.byteOffset)
  const version = header.getUint32(VERSION_OFFSET, true)
  if (version !== VERSION) {
    throw new SandboxError('SAVED_CLUSTER_VERSION', text('sessionErrors.otherSavedFormat', { version }), {
      advice: text('sessionErrors.adviceFor.SAVED_CLUSTER_VERSION'),
      details: { version },
    })
  }
  const message = file.subarray(HEADER_BYTES)
  const length = header.getUint32(LENGTH_OFFSET, true)
  if (message.length < length) {
    throw damagedSavedFileError(
      text('sessionErrors.isIncomplete', { present: file.length, all: HEADER_BYTES + length }),
    )
  }
  if (message.length > length || crc32c(message) !== header.getUint32(CHECKSUM_OFFSET, true)) {
    throw damagedSavedFileError(text('sessionErrors.wrongChecksum'))
  }
  try {
    return decodeMessage(SavedClusterSchema, message)
  } catch (thrown) {
    throw damagedSavedFileError(SandboxError.from(thrown).message.replace(/\.$/, ''), thrown)
  }
}

/** Creates the SAVED_CLUSTER_DAMAGED error. `reason` is a sentence without its full stop. */
export function damagedSavedFileError(reason: Text | string, cause?: unknown): SandboxError {
  return new SandboxError('SAVED_CLUSTER_DAMAGED', text('sessionErrors.damagedSavedCluster', { reason }), {
    advice: text('sessionErrors.adviceFor.SAVED_CLUSTER_DAMAGED'),
    cause,
  })
}
