import type { Command } from '../command'
import { exitStatus } from '../command'
import { adapterNames, writeAdapter } from './write-adapter'
import { exampleEndings, writeExample } from './write-example'

export const newCommand: Command = {
  details: `FILE ends with ${exampleEndings.join(', ')}. For all but .mjs, a protocol file is written beside it. An existing file is never changed.`,
  options: [
    {
      name: 'for',
      placeholder: 'NAME',
      choices: adapterNames,
      help: `write the adapter for ${adapterNames.join(', ')}; FILE is then a folder (default: NAME-engine; for mini-lsm, the current folder)`,
    },
  ],
  async run(options, world) {
    const adapter = options.text('for')
    const [path] = adapter !== undefined && options.words.length === 0 ? [] : options.expectWords('FILE')
    const lines = await (adapter === undefined ? writeExample(world, path ?? '') : writeAdapter(world, adapter, path))
    await world.output.write(`${lines.join('\n')}\n`)
    return exitStatus.ok
  },
}
