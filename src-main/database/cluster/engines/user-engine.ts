import { basename, resolve } from 'node:path'
import * as z from 'zod/mini'
import { nameOfCommand } from '#base/strings/command-name'
import { isWindows, pythonCommand } from '#base/strings/platform'
import { execLine } from '#base/strings/shell-words'
import { splitCommandLine } from '#base/strings/split-command-line'
import { rawEngineNames } from '#database/model/raw-engine-names'
import { nonEmptyString, stringRecord } from '../validation'
import type { RawEngineName } from './raw-engine-registry'

/** A user's engine. It runs with the user's rights: never take it from a page. */
export type UserEngine = (
  | {
      /** Absolute path of an ES module, in the system's notation. */
      readonly module: string
    }
  | {
      /** The executable and its arguments. It speaks the protocol of docs/reference/engine-protocol.md. */
      readonly command: readonly string[]
    }
) & {
  /** The settings that are passed to the engine's `open`. */
  readonly settings?: Readonly<Record<string, string>> | undefined
  /** The absolute paths that the user lets a module read and change in its tests. The entry `all` ends its confinement. */
  readonly allowed?: readonly string[] | undefined
}

/** The choice of a raw engine: the name of a built-in one, or a user's engine. */
export type RawEngineSpec = RawEngineName | UserEngine

/** The prefix that marks an engine as the command of an executable. */
export const EXECUTABLE_PREFIX = 'exec:'

/** Parses the name of a user's engine: the path of a module, or `exec:` and a command. */
export const parseUserEngine = (text: string): UserEngine =>
  text.startsWith(EXECUTABLE_PREFIX)
    ? { command: splitEngineCommand(text.slice(EXECUTABLE_PREFIX.length)) }
    : { module: resolve(text) }

/** Splits the command of an executable. @throws SandboxError INVALID_ARGUMENT, as {@link splitCommandLine} */
export function splitEngineCommand(command: string): readonly string[] {
  const args = splitCommandLine(command, { keepsBackslashes: isWindows() })
  // Windows does not read the #! line of a script.
  return isWindows() && /\.py$/i.test(args[0] ?? '') ? [pythonCommand(), ...args] : args
}

/** Returns the absolute paths of an engine's code. The files of a command are its words with a slash or dot. */
export const codeFilesOf = (engine: UserEngine): readonly string[] =>
  'module' in engine
    ? [engine.module]
    : engine.command.filter((word) => /[/\\.]/.test(word)).map((word) => resolve(word))

/** Returns an engine's name for display: `rocksdb`, `my-engine.mjs`, `./my-engine --flag`. */
export function rawEngineTitle(engine: RawEngineSpec): string {
  if (typeof engine === 'string') return engine
  return 'command' in engine ? execLine(engine.command) : basename(engine.module)
}

/** Works like {@link rawEngineTitle}, but leaves out the arguments of a command, which can be passwords. */
export const shortEngineTitle = (engine: RawEngineSpec): string =>
  typeof engine === 'object' && 'command' in engine ? nameOfCommand(engine.command) : rawEngineTitle(engine)

/**
 * Whether two specs name the same code, regardless of settings. It does not follow symlinks, because a path may come
 * from an untrusted workspace.
 */
export const isSameRawEngine = (left: RawEngineSpec, right: RawEngineSpec): boolean => codeOf(left) === codeOf(right)

function codeOf(engine: RawEngineSpec): string {
  if (typeof engine === 'string') return engine
  if ('module' in engine) return JSON.stringify(comparablePath(engine.module))
  const [executable = '', ...args] = engine.command
  return JSON.stringify([comparablePath(executable), ...args])
}

/** Normalizes a path for comparison. Windows has two separators, and its terminals differ in the case of the drive letter. */
const comparablePath = (path: string): string =>
  isWindows() ? path.replaceAll('/', '\\').replace(/[A-Z]/g, (letter) => letter.toLowerCase()) : path

const settings = z.exactOptional(stringRecord)
export const userEngineSchema = z.union([
  z.object({ command: z.array(z.string()), settings }),
  z.object({ module: nonEmptyString, settings }),
])
export const rawEngineSpecSchema: z.ZodMiniType<RawEngineSpec> = z.union([userEngineSchema, z.enum(rawEngineNames)])
