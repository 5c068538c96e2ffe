import { extname, join } from 'node:path'
import { usageError } from '#app/options/parse-options'
import { defineCommand, exitStatus } from '../command'
import { adapterNames, writeAdapter } from './write-adapter'
import { exampleExtensions, writeExample, writeUpperExample } from './write-example'

const DEFAULT_FILE = 'my-engine.ts'

/** The `engine new` command, which writes an example engine or an adapter for a well-known one. */
export const newCommand = defineCommand({
  details: `FILE ends with ${exampleExtensions.join(', ')} (default: ${DEFAULT_FILE}). For all but .mjs, a file with the types or the protocol is written beside it. An existing file is never changed.`,
  options: {
    upper: {
      help: 'write an Engine, which serves regions, instead of a raw engine, which stores bytes; FILE is then a module',
    },
    replicated: { help: 'with --upper: write an Engine that wraps RaftKvEngine, so that its tables have replicas' },
    for: {
      placeholder: 'NAME',
      suggestions: adapterNames,
      help: `write the adapter for ${adapterNames.join(', ')}; FILE is then a folder (default: NAME-engine; for mini-lsm, the current folder)`,
    },
  },
  async run(options, context) {
    options.refuseTogether('upper', ['for'])
    if (options.replicated && !options.upper)
      throw usageError('Only an Engine of the upper layer can be replicated.', 'Add --upper.')
    const write = (file: string) =>
      options.upper ? writeUpperExample(context, file, options.replicated) : writeExample(context, file)
    const adapter = options.for
    const [path] = options.positionals.length === 0 ? [] : options.expectPositionals('FILE')
    const lines = await (adapter === undefined ? write(exampleFile(path)) : writeAdapter(context, adapter, path))
    await context.output.write(`${lines.join('\n')}\n`)
    return exitStatus.ok
  },
})

/** Returns the file to write. A missing name or extension is that of the default file. */
function exampleFile(path = DEFAULT_FILE): string {
  if (/(?:^|[/\\])\.{0,2}$/.test(path)) return join(path, DEFAULT_FILE)
  return extname(path) === '' ? path + extname(DEFAULT_FILE) : path
}
