import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#renderer/locales/text'
import { toApiError } from '#renderer/services/connection/api-client'
import type { Dialect } from '#tools/row-files/common/dialect'
import type { PeekableFile } from '#tools/row-files/common/file-text'

/** The size of the chunks in which a file is read. The page handles events between two chunks. */
const CHUNK_BYTES = 256 * 1024

/** A file whose plan the user has seen and accepted. */
export interface ApprovedFile {
  readonly file: File
  readonly dialect: Dialect
}

/** Wraps a file that the user has chosen, for reading in chunks. Reading throws SandboxError DISK_IO, or the signal's reason. */
export function toPeekableFile(file: File, signal?: AbortSignal): PeekableFile {
  async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
    for (let offset = 0; offset < file.size; offset += CHUNK_BYTES) {
      signal?.throwIfAborted()
      let chunk: ArrayBuffer
      try {
        chunk = await file.slice(offset, offset + CHUNK_BYTES).arrayBuffer()
      } catch (thrown) {
        throw new SandboxError('DISK_IO', text('tableErrors.fileNotRead', { file: file.name }), { cause: thrown })
      }
      yield new Uint8Array(chunk)
    }
  }
  return { peek: read, read }
}

/** Converts a file read error or an API error into one that the page can show. */
export const fileError = (thrown: unknown): SerializedSandboxError =>
  SandboxError.is(thrown) ? thrown.serialize() : toApiError(thrown)
