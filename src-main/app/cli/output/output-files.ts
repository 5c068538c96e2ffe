import type { CommandContext } from '../command'

/**
 * Lets a command save a file to a path that leads to standard output, such as /dev/stdout. The command's own messages
 * then go to standard error, so that "Saved 3 rows" does not become a part of the file.
 */
export function withOutputFiles(context: CommandContext): CommandContext {
  const { output } = context
  let isOutputTaken = false
  return {
    ...context,
    async openWriter(path) {
      const writer = await context.openWriter(path)
      if (writer.isStandardOutput !== true) return writer
      isOutputTaken = true
      return { ...writer, write: (bytes) => output.write(bytes) }
    },
    output: {
      write(data) {
        if (!isOutputTaken || typeof data !== 'string') return output.write(data)
        output.note(data.trimEnd())
        return Promise.resolve()
      },
      note: (line) => output.note(line),
      progress: (line) => output.progress(line),
    },
  }
}
