import { usageError } from '#app/options/parse-options'
import { MEBIBYTE } from '#base/budget'
import type { PeekableFile } from '#tools/row-files/common/file-text'
import type { CommandContext } from '../command'

const MAX_BUFFERED_MEBIBYTES = 512

/** Opens a file so that it can be read more than once. A pipe cannot, so the chunks that were peeked at are buffered. */
export async function openPeekableFile(context: CommandContext, path: string): Promise<PeekableFile> {
  if ((await context.regularFileSize(path)) !== undefined) {
    return { peek: () => context.readChunks(path), read: () => context.readChunks(path) }
  }
  const source = context.readChunks(path)[Symbol.asyncIterator]()
  const bufferedChunks: Uint8Array[] = []
  let bufferedBytes = 0
  return {
    async *peek() {
      yield* bufferedChunks
      for (let chunk = await source.next(); chunk.done !== true; chunk = await source.next()) {
        bufferedChunks.push(chunk.value)
        bufferedBytes += chunk.value.length
        if (bufferedBytes > MAX_BUFFERED_MEBIBYTES * MEBIBYTE) {
          throw usageError(
            `Choosing the types of the columns needs the whole input, but it has more than ${MAX_BUFFERED_MEBIBYTES} MiB.`,
            'Save it as a file, or give each column a type when you create the table, with --column.',
          )
        }
        yield chunk.value
      }
    },
    async *read() {
      yield* bufferedChunks.splice(0)
      yield* { [Symbol.asyncIterator]: () => source }
    },
  }
}
