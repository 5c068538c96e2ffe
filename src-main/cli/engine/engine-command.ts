import type { RawEngineSpec } from '../../cluster/user-engine'
import { rawEngineNames } from '../../cluster/raw-engine-registry'
import { SandboxError } from '../../shared/sandbox-error'
import type { Command, CommandWorld } from '../command'
import { errorLine, exitStatus } from '../command'
import { rawEngineFrom } from '../engine-option'
import type { Option, ParsedOptions } from '../options'
import { quoted } from '../shell-word'

/** Only of `engine`; for other commands, 3 means that a key or table does not exist. */
const DOES_NOT_LOAD = 3

export const setOption: Option = {
  name: 'set',
  placeholder: 'NAME=VALUE',
  repeatable: true,
  help: 'a setting, passed to your engine when it opens',
}
export const timeOption: Option = {
  name: 'time',
  placeholder: 'SECONDS',
  help: 'the most for each run, without waits for a processor (default: 10, for "volume" 15, for "conformance" no limit)',
}
/** In ms. */
export function timeLimit(options: ParsedOptions): number | undefined {
  const seconds = options.wholeNumber('time', 1, 1_000_000)
  return seconds && 1000 * seconds
}

export const engineWords = `ENGINE is the path of your module, such as ./my-engine.mjs, or one of: ${rawEngineNames.join(', ')}.`

/** Adds the exit status of commands that run an engine. */
export const engineCommand = (command: Command): Command => ({
  ...command,
  exitStatusHelp: '0 no defect, 1 defect found, 2 wrong usage, 3 the engine does not load, 130 interrupted.',
  async run(options, world) {
    try {
      return await command.run(options, world)
    } catch (thrown) {
      if (SandboxError.is(thrown, 'CANCELLED')) throw thrown
      world.output.note(errorLine(thrown, options.flag('json')))
      return doesNotLoad(thrown) ? DOES_NOT_LOAD : exitStatus.usage
    }
  },
})

export const doesNotLoad = (thrown: unknown): boolean => SandboxError.is(thrown) && thrown.code.startsWith('ENGINE_')

/** An engine as the user named it. */
export interface NamedEngine {
  readonly spec: RawEngineSpec
  /** For commands that use it again, with its settings. */
  readonly words: string
}

/** @throws SandboxError INVALID_ARGUMENT */
export function namedEngine(text: string, options: ParsedOptions): NamedEngine {
  const settings = options.texts('set')
  const words = [text, ...settings.flatMap((setting) => ['--set', setting])].map(quoted).join(' ')
  return { spec: rawEngineFrom(text, settings), words }
}

/** A command that the user can copy. */
export const programCommand = ({ program }: Pick<CommandWorld, 'program'>, words: string): string =>
  `${program} ${words}`
