import { extname } from 'node:path'
import { quoted } from '../../shared/shell-words'
import type { Command } from '../command'
import { exitStatus } from '../command'
import { refused } from '../options'
import { createExample, programCommand } from '../own-code'

/** By file extension. The paths are already quoted for a shell. */
const languages: Readonly<
  Record<
    string,
    {
      readonly build?: (file: string, program: string) => string
      readonly engine: (file: string, program: string) => string
    }
  >
> = {
  '.mjs': { engine: (file) => file },
  '.py': { engine: (file) => `--exec ${quoted(`python3 ${file}`)}` },
  '.go': {
    build: (file, program) => `go build -o ${program} ${file}`,
    engine: (_, program) => `--exec ${quoted(program)}`,
  },
  '.cpp': {
    build: (file, program) => `c++ -std=c++17 -O2 ${file} -o ${program}`,
    engine: (_, program) => `--exec ${quoted(program)}`,
  },
}

export const newCommand: Command = {
  details: `FILE ends with ${Object.keys(languages).join(', ')}. An existing file is never changed.`,
  options: [],
  async run(options, world) {
    const [file = ''] = options.expectWords('FILE')
    const ending = extname(file)
    const language = languages[ending]
    if (language === undefined) throw refused(`"${file}" must end with ${Object.keys(languages).join(', ')}`)
    const name = await createExample(world, file, await world.readExampleEngine(ending))
    const [path, program] = [quoted(name), quoted(name.slice(0, -ending.length))]
    const { build, engine } = language
    await world.output.write(
      [
        `${file} is a complete storage engine. Change it, and test it whenever you ${build === undefined ? 'save' : 'build'} it:`,
        ...(build === undefined ? [] : [build(path, program)]),
        `${programCommand(world, `engine test ${engine(path, program)} --watch`)}\n`,
      ].join('\n'),
    )
    return exitStatus.ok
  },
}
