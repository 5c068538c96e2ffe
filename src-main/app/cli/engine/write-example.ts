import { basename, dirname, extname, join } from 'node:path'
import { usageError } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { isTypeScript } from '#base/strings/is-typescript'
import { executableName, isWindows, pythonCommand } from '#base/strings/platform'
import { execLine, shellQuote, shellJoin } from '#base/strings/shell-words'
import { isAddedEngineName } from '#database/model/rows/table-description'
import { text } from '#locales/app/text'
import { ENGINE_TYPES_FILE } from '#tools/workbench/common/engine-types-file'
import { programCommand, type CommandContext } from '../command'

/** The commands that build and start an engine that is an executable, each as a list of arguments. */
export interface EngineBuildCommands {
  readonly build: ReadonlyArray<readonly string[]>
  readonly start: readonly string[]
}

interface Paths {
  readonly file: string
  readonly protocol: string
  readonly program: string
}

/** The languages, by file extension. The builds include debugging information. */
const languages: Readonly<Record<string, { readonly protocol: string; commands(paths: Paths): EngineBuildCommands }>> =
  {
    '.rs': { protocol: 'protocol.rs', commands: rustCommands },
    '.go': {
      protocol: 'protocol.go',
      commands: ({ file, protocol, program }) => ({
        // Go builds all files that a command names, even those for another system.
        build: [
          [
            'go',
            'build',
            '-o',
            program,
            file,
            protocol,
            protocol.replace(/\.go$/, isWindows() ? '_windows.go' : '_unix.go'),
          ],
        ],
        start: [program],
      }),
    },
    '.py': { protocol: 'protocol.py', commands: ({ file }) => ({ build: [], start: [pythonCommand(), file] }) },
    '.cpp': {
      protocol: 'protocol.hpp',
      commands: ({ file, program }) => ({
        build: [['c++', '-std=c++17', '-g', '-O1', '-pthread', file, '-o', program]],
        start: [program],
      }),
    },
  }

/** Returns a protocol file and the files that it needs. Go has a separate file for each system. */
export const protocolFiles = (protocol: string): readonly string[] =>
  protocol === 'protocol.go' ? [protocol, 'protocol_unix.go', 'protocol_windows.go'] : [protocol]

const moduleExtensions = ['.ts', '.mts', '.mjs']
const REPLICATED_TEMPLATE = 'my-replicated-engine'
const UPPER_TEMPLATE = 'my-upper-engine'
const UPPER_TYPES_FILE = 'upper-engine-types.d.ts'

/** The file extensions for which there is an example engine. */
export const exampleExtensions = [...moduleExtensions, ...Object.keys(languages)]

/**
 * Writes an engine to start from, and its protocol file if it needs one.
 *
 * @returns lines that say what to do next
 * @throws SandboxError INVALID_ARGUMENT if the language is unknown, or a file exists
 */
export async function writeExample(context: CommandContext, file: string): Promise<readonly string[]> {
  const extension = extname(file)
  if (!exampleExtensions.includes(extension))
    throw usageError(`"${file}" must end with ${exampleExtensions.join(', ')}.`)
  if (isTypeScript(file)) {
    const engine = await createTypedExample(
      context,
      file,
      await context.readExampleEngine('my-engine.ts'),
      ENGINE_TYPES_FILE,
    )
    return [
      `${file} is a complete raw engine. Your editor finds its types in ${ENGINE_TYPES_FILE}.`,
      'Change it, and test it whenever you save it:',
      programCommand(context, `engine test ${shellQuote(engine)} --watch`),
    ]
  }
  const example = await context.readExampleEngine(`my-engine${extension}`)
  const language = languages[extension]
  if (language === undefined) {
    const engine = await createExample(context, file, example)
    return [
      `${file} is a complete raw engine. Change it, and test it whenever you save it:`,
      programCommand(context, `engine test ${shellQuote(engine)} --watch`),
    ]
  }

  if (protocolFiles(language.protocol).includes(basename(file).toLowerCase()))
    throw usageError(`${basename(file)} is the name of the protocol file.`, text('operations.otherName'))
  await createWithProtocol(context, dirname(file), new Map([[basename(file), example]]), language.protocol)
  const folder = /[/\\]/.test(file) ? file.slice(0, -basename(file).length) : './'
  const commands = language.commands({
    file: folder + basename(file),
    protocol: folder + language.protocol,
    program: folder + executableName(basename(file, extension)),
  })
  const cargoHint = `To use crates, run this in a Cargo package instead: ${programCommand(context, 'engine new examples/adapter/main.rs')}`
  return [
    `${file} is a complete raw engine. Change its functions, or make them call your own engine.`,
    `${language.protocol} beside it describes them. Do not edit that file.`,
    ...(commands.build[0]?.[0] === 'rustc' ? [cargoHint] : []),
    commands.build.length === 0 ? 'Test it whenever you save it:' : 'Build it, and test it after each build:',
    ...buildAndTestCommands(context, commands, ' --watch'),
  ]
}

/** Returns the shell commands that build and test an executable. `options` are for the test, and begin with a space. */
export const buildAndTestCommands = (
  context: CommandContext,
  { build, start }: EngineBuildCommands,
  options = '',
): readonly string[] => [
  ...build.map(shellJoin),
  programCommand(context, `engine test --exec ${shellQuote(execLine(start))}${options}`),
]

/**
 * Creates files and their protocol file in a folder. Several engines can share a protocol file.
 *
 * @throws SandboxError INVALID_ARGUMENT before anything is written, if one of the files or another protocol file exists
 */
export async function createWithProtocol(
  context: CommandContext,
  folder: string,
  files: ReadonlyMap<string, Uint8Array>,
  protocolName: string,
): Promise<void> {
  const existingNames = await context.listFolder(folder)
  const taken = existingNames.find((name) => files.has(name))
  if (taken !== undefined) throw usageError(`${join(folder, taken)} exists already.`, 'Choose another name or folder.')
  const missing = new Map<string, Uint8Array>()
  for (const name of protocolFiles(protocolName)) {
    const path = join(folder, name)
    const protocol = await context.readExampleEngine(name)
    if (!existingNames.includes(name)) missing.set(name, protocol)
    else if (Buffer.compare(await context.readFile(path, 'code'), protocol) !== 0)
      throw usageError(`${path} exists already, with other content.`, 'Choose another folder.')
  }
  for (const [name, bytes] of [...missing, ...files]) await createExample(context, join(folder, name), bytes)
}

/** Returns Cargo's commands for a file at `examples/NAME/main.rs`, and those of plain rustc for any other. */
function rustCommands({ file, program }: Paths): EngineBuildCommands {
  const [, example] = /^(?:\.[/\\])?examples[/\\]([\w-]+)[/\\]main\.rs$/.exec(file) ?? []
  if (example !== undefined) {
    return {
      build: [['cargo', 'build', '--example', example, '--target-dir', 'target']],
      start: [`./target/debug/examples/${executableName(example)}`],
    }
  }
  // rustc names the crate after the file, and allows only these characters.
  const crateNameArgs = /^[\w-]+$/.test(basename(file, '.rs')) ? [] : ['--crate-name', 'engine']
  return {
    build: [['rustc', '--edition', '2021', '-g', '-C', 'opt-level=1', ...crateNameArgs, file, '-o', program]],
    start: [program],
  }
}

/**
 * Creates an example file, and returns its path as a shell needs it, such as `./my-engine.go`.
 * @throws SandboxError INVALID_ARGUMENT if the file exists
 */
export async function createExample(context: CommandContext, file: string, bytes: Uint8Array): Promise<string> {
  try {
    await context.createFile(file, bytes)
  } catch (thrown) {
    if (!SandboxError.is(thrown, 'DISK_ALREADY_EXISTS')) throw thrown
    throw usageError(`${file} exists already.`, text('operations.otherName'))
  }
  return /[/\\]/.test(file) ? file : `./${file}`
}

/**
 * Writes a TypeScript example and its type file, which several examples can share. Returns the example's path for a shell.
 * @throws SandboxError INVALID_ARGUMENT before writing anything, if the example or a different type file exists
 */
async function createTypedExample(
  context: CommandContext,
  file: string,
  example: Uint8Array,
  typesFile: string,
): Promise<string> {
  if (/\.d\.m?ts$/i.test(file))
    throw usageError(`${basename(file)} is a name for types, not for code.`, text('operations.otherName'))
  const typesPath = join(dirname(file), typesFile)
  const types = await context.readExampleEngine(typesFile)
  const hasTypes = (await context.listFolder(dirname(file))).includes(typesFile)
  if (hasTypes && Buffer.compare(await context.readFile(typesPath, 'code'), types) !== 0)
    throw usageError(`${typesPath} exists already, with other content.`, 'Remove it to get the types of this version.')
  const engineFile = await createExample(context, file, example)
  if (!hasTypes) await createExample(context, typesPath, types)
  return engineFile
}

/**
 * Writes an Engine of the upper layer to start from. It takes the name of its file, if an Engine may have that name.
 *
 * @returns lines that say what to do next
 * @throws SandboxError INVALID_ARGUMENT if the file is not a module, or exists
 */
export async function writeUpperExample(
  context: CommandContext,
  file: string,
  isReplicated: boolean,
): Promise<readonly string[]> {
  const extension = extname(file)
  if (!moduleExtensions.includes(extension)) throw usageError(`"${file}" must end with ${moduleExtensions.join(', ')}.`)
  const templateName = isReplicated ? REPLICATED_TEMPLATE : UPPER_TEMPLATE
  const name = isAddedEngineName(basename(file, extension)) ? basename(file, extension) : templateName
  const templateFile = `${templateName}${isTypeScript(file) ? '.ts' : '.mjs'}`
  const template = new TextDecoder().decode(await context.readExampleEngine(templateFile))
  const code = template.replaceAll(templateFile, () => basename(file)).replace(`'${templateName}'`, `'${name}'`)
  const example = new TextEncoder().encode(code)
  const engine = await (isTypeScript(file)
    ? createTypedExample(context, file, example, UPPER_TYPES_FILE)
    : createExample(context, file, example))
  return [
    `${file} is a complete Engine named ${name}, which ${isReplicated ? 'wraps RaftKvEngine and ' : ''}caches reads.`,
    ...(isTypeScript(file) ? [`Your editor finds its types in ${UPPER_TYPES_FILE}.`] : []),
    'Change it, and test it whenever you save it:',
    programCommand(context, `engine test ${shellQuote(engine)} --watch`),
    'Run it in a cluster, and create a table on it in a second terminal:',
    programCommand(context, `cluster --add-engine ${shellQuote(engine)}`),
    programCommand(context, `table create demo --engine ${name}`),
  ]
}
