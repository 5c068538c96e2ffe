import { join, normalize } from 'node:path'
import { usageError } from '#app/options/parse-options'
import { executableName, pythonCommand } from '#base/strings/platform'
import { shellQuote } from '#base/strings/shell-words'
import type { CommandContext } from '../command'
import { buildAndTestCommands, createWithProtocol, protocolFiles, type EngineBuildCommands } from './write-example'

interface Adapter extends EngineBuildCommands {
  readonly protocol: string
}

const MINI_LSM = 'mini-lsm'
const MINI_LSM_PROGRAM = 'dingo-engine'

const goAdapter = (program: string): Adapter => ({
  protocol: 'protocol.go',
  build: [
    ['go', 'mod', 'tidy'],
    ['go', 'build', '-o', executableName(program)],
  ],
  start: [`./${executableName(program)}`],
})

/** Describes an adapter in Rust. The build names the target folder, because the user's Cargo configuration can move it. */
const rustAdapter = (program: string, targetDir = './target'): Adapter => ({
  protocol: 'protocol.rs',
  build: [['cargo', 'build', '--bin', program, '--target-dir', targetDir]],
  start: [`${targetDir}/debug/${executableName(program)}`],
})

/** Returns the adapters for this system, by the name of their folder in `resources/engines/for`. */
const adapters = () =>
  new Map<string, Adapter>([
    ['pebble', goAdapter('pebble-engine')],
    ['bbolt', goAdapter('bbolt-engine')],
    ['fjall', rustAdapter('fjall-engine')],
    ['redb', rustAdapter('redb-engine')],
    ['sqlite', { protocol: 'protocol.py', build: [], start: [pythonCommand(), 'main.py'] }],
    [MINI_LSM, rustAdapter(MINI_LSM_PROGRAM, '../target')],
  ])

/** The engines for which there is an adapter. */
export const adapterNames = [...adapters().keys()]

/**
 * Writes the adapter for a well-known engine, with its protocol file.
 *
 * @param given the folder that the user has named
 * @returns lines that say what to do next
 * @throws SandboxError INVALID_ARGUMENT if there is no such adapter or no solution of mini-lsm, or if a file exists
 */
export async function writeAdapter(
  context: CommandContext,
  name: string,
  given: string | undefined,
): Promise<readonly string[]> {
  const id = name.toLowerCase()
  const adapter = adapters().get(id)
  if (adapter === undefined) {
    throw usageError(
      `There is no adapter for "${name}".`,
      `Use ${adapterNames.join(', ')}, or write one: start with "engine new my-engine.rs", or .go, .py or .cpp.`,
    )
  }
  const files = new Map<string, Uint8Array>()
  for (const file of await context.listExampleEngine(`for/${id}`))
    files.set(file, await context.readExampleEngine(`for/${id}/${file}`))

  const projectFolder = id === MINI_LSM ? await findSolution(context, given ?? '.') : normalize(given ?? `${id}-engine`)
  const folder = id === MINI_LSM ? join(projectFolder, 'src', 'bin', MINI_LSM_PROGRAM) : projectFolder
  await createWithProtocol(context, folder, files, adapter.protocol)
  return [
    `${folder} now contains the adapter for ${name}: ${[...files.keys(), ...protocolFiles(adapter.protocol)].join(', ')}.`,
    adapter.build.length === 0 ? 'Test it:' : 'Build and test it:',
    ...(projectFolder === '.' ? [] : [`cd ${shellQuote(projectFolder)}`]),
    ...buildAndTestCommands(context, adapter),
  ]
}

/**
 * Returns the folder of the student's mini-lsm crate. `folder` is that folder, or the course folder that contains it.
 */
async function findSolution(context: CommandContext, folder: string): Promise<string> {
  for (const crate of [join(folder, 'mini-lsm-starter'), normalize(folder)]) {
    if ((await context.listFolder(join(crate, 'src'))).includes('lsm_storage.rs')) return crate
  }
  throw usageError(
    `The folder "${folder}" contains no solution of mini-lsm.`,
    'Pass the course folder, which contains mini-lsm-starter.',
  )
}
