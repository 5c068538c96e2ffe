import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beforeEach } from 'vitest'
import type { TestContext } from 'vitest'
import { findElectron, hasDisplay } from '../../src-main/app/launcher/electron.mjs'
import { findCarriedElectron } from '../carried-electron/carried-electron.mjs'
import { findChromium } from './find-chromium'
import { LEFT_OUT } from './left-out'

/** Not available on every machine. */
export type Capability = 'electron' | 'chromium' | 'display' | 'rocksdb' | Compiler

/** Tests of examples, and of DingoDB's Python SDK, may be left out even with CI=true. */
type Compiler = 'python' | 'go' | 'c++' | 'rust' | 'dingosdk'

/** The Python in which tests look for the package `dingosdk`. */
export const pythonWithDingoSdk = process.env['DINGOSDK_PYTHON'] ?? 'python3'

export const projectDirectory = join(import.meta.dirname, '..', '..')

/** Each runs once; undefined if the capability is missing. */
const finders: Readonly<Record<Capability, () => Promise<string | undefined>>> = {
  electron: once(() =>
    findElectron()
      .catch(() => findCarriedElectron())
      .catch(() => undefined),
  ),
  chromium: once(() => Promise.resolve(findChromium('shell'))),
  display: once(() => Promise.resolve(hasDisplay() ? 'display' : undefined)),
  rocksdb: once(() =>
    import('rocksdb-native').then(
      () => 'rocksdb-native',
      () => undefined,
    ),
  ),
  python: once(() => programThatAnswers('python3', '--version')),
  go: once(() => programThatAnswers('go', 'version')),
  'c++': once(() => programThatAnswers('c++', '--version')),
  rust: once(() => programThatAnswers('rustc', '--version')),
  dingosdk: once(() => programThatAnswers(pythonWithDingoSdk, '-c', 'import dingosdk')),
}

/** Names each missing capability, and the command that installs it. */
const missing: Readonly<Record<Capability, string>> = {
  electron:
    'there is no Electron that can be started; see why with: node test/carried-electron/start.mjs --print-runtime',
  chromium: 'there is no Chromium; on Debian and Ubuntu: sudo apt-get install chromium',
  display: 'there is no display; on Debian and Ubuntu: sudo apt-get install xvfb, then npm test',
  rocksdb: 'rocksdb-native does not load; on Debian and Ubuntu: sudo apt-get install libatomic1, else npm ci',
  python: 'there is no python3; on Debian and Ubuntu: sudo apt-get install python3',
  go: 'there is no Go; on Debian and Ubuntu: sudo apt-get install golang-go',
  'c++': 'there is no C++ compiler; on Debian and Ubuntu: sudo apt-get install g++',
  rust: 'there is no rustc; install it from rustup.rs',
  dingosdk: 'there is no Python with the package dingosdk; install it, and name its Python in DINGOSDK_PYTHON',
}

const compilers: ReadonlySet<Capability> = new Set<Compiler>(['python', 'go', 'c++', 'rust', 'dingosdk'])

/**
 * Skips the test with a reason if the capability is missing, or fails it with CI=true unless it is a compiler.
 * @returns the path of the executable for `electron` and `chromium`, a name for the others
 */
export async function requireCapability(context: TestContext, capability: Capability): Promise<string> {
  const found = await finders[capability]()
  if (found !== undefined) return found
  if (compilers.has(capability)) return context.skip(LEFT_OUT + missing[capability])
  if (process.env['CI'] === 'true') throw new Error(`This test cannot run: ${missing[capability]}.`)
  return context.skip(missing[capability])
}

/** As {@link requireCapability}, for all tests of the calling `describe`. */
export function requireCapabilityOfAll(capability: Capability): void {
  beforeEach(async (context) => {
    await requireCapability(context, capability)
  })
}

/** For set-up of tests that {@link requireCapabilityOfAll} may skip. */
export async function hasCapability(capability: Capability): Promise<boolean> {
  return (await finders[capability]()) !== undefined
}

/** Leaves out the examples that this machine cannot build, and prints which. Unlike a skip, that does not fail CI. */
export async function withTheirCompilers<Example extends { readonly file: string; readonly needs: Compiler }>(
  examples: readonly Example[],
): Promise<readonly Example[]> {
  const found = await Promise.all(examples.map(({ needs }) => hasCapability(needs)))
  for (const { file, needs } of examples.filter((_, place) => found[place] !== true)) {
    console.warn(`Skipped ${file}: ${missing[needs]}`)
  }
  return examples.filter((_, place) => found[place])
}

async function programThatAnswers(program: string, ...question: readonly string[]): Promise<string | undefined> {
  return promisify(execFile)(program, question).then(
    () => program,
    () => undefined,
  )
}

function once<T>(find: () => Promise<T>): () => Promise<T> {
  let answer: Promise<T> | undefined
  return () => (answer ??= find())
}
