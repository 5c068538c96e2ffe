import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beforeEach, type TestContext, type TestOptions } from 'vitest'
import { findElectron, hasDisplay } from '#app/launcher/electron.mjs'
import { findChromium } from './find-chromium'
import { skipTest, skipIf } from './skip'

/** Not available on every machine. */
export type Capability =
  | 'electron'
  | 'chromium'
  | 'display'
  | 'rocksdb'
  | 'strace'
  | 'git'
  | 'python'
  | 'go'
  | 'go-synctest'
  | 'c++'
  | 'rust'
  | 'dingosdk'

/** The Python in which tests look for the package `dingosdk`. */
export const pythonWithDingoSdk = process.env['DINGOSDK_PYTHON'] ?? 'python3'

export const projectDirectory = join(import.meta.dirname, '..', '..')

/** Each runs once; undefined if the capability is missing. */
const finders: Readonly<Record<Capability, () => Promise<string | undefined>>> = {
  electron: once(() => findElectron().catch(() => undefined)),
  chromium: once(() => Promise.resolve(findChromium('shell'))),
  display: once(() => Promise.resolve(hasDisplay() ? 'display' : undefined)),
  rocksdb: once(() =>
    import('rocksdb-native').then(
      () => 'rocksdb-native',
      () => undefined,
    ),
  ),
  strace: once(async () => {
    const { straceProblem } = await import('#tools/workbench/recording/strace-problem')
    return (await straceProblem()) === undefined ? 'strace' : undefined
  }),
  git: once(() => programThatAnswers('git', '--version')),
  python: once(() => programThatAnswers('python3', '--version')),
  go: once(() => programThatAnswers('go', 'version')),
  'go-synctest': once(() => programThatAnswers('go', 'list', 'testing/synctest')),
  'c++': once(() => programThatAnswers('c++', '--version')),
  rust: once(() => programThatAnswers('rustc', '--version')),
  dingosdk: once(() => programThatAnswers(pythonWithDingoSdk, '-c', 'import dingosdk')),
}

/** Names each missing capability, and the command that installs it. */
const missing: Readonly<Record<Capability, string>> = {
  electron: 'there is no Electron; download it with npx install-electron, or name one in ELECTRON_EXEC_PATH',
  chromium: 'there is no Chrome, Chromium or Edge; install one, or name it in CHROMIUM_PATH',
  display: 'there is no display; on Debian and Ubuntu: sudo apt-get install xvfb, then npm test',
  rocksdb: 'rocksdb-native does not load; on Debian and Ubuntu: sudo apt-get install libatomic1, else npm ci',
  strace: 'there is no strace that may trace processes; on Debian and Ubuntu: sudo apt-get install strace',
  git: 'there is no git; on Debian and Ubuntu: sudo apt-get install git',
  python: 'there is no python3; on Debian and Ubuntu: sudo apt-get install python3',
  go: 'there is no Go; on Debian and Ubuntu: sudo apt-get install golang-go',
  'go-synctest': 'there is no Go 1.25 or later; install it from go.dev',
  'c++': 'there is no C++ compiler; on Debian and Ubuntu: sudo apt-get install g++',
  rust: 'there is no rustc; install it from rustup.rs',
  dingosdk: 'there is no Python with the package dingosdk; install it, and name its Python in DINGOSDK_PYTHON',
}

/** Finds a capability. It throws if a capability in `REQUIRED_CAPABILITIES` is missing, so that CI cannot lose tests unnoticed. */
async function findCapability(capability: Capability): Promise<string | undefined> {
  const required: readonly string[] = process.env['REQUIRED_CAPABILITIES']?.match(/[^,\s]+/g) ?? []
  const unknown = required.find((name) => !(name in finders))
  if (unknown !== undefined)
    throw new Error(`REQUIRED_CAPABILITIES names "${unknown}". Choose from: ${Object.keys(finders).join(', ')}.`)
  const found = await finders[capability]()
  if (found === undefined && required.includes(capability))
    throw new Error(`This test must run, but ${missing[capability]}.`)
  return found
}

/**
 * Returns options for `it` or `describe` that skip the tests if this machine lacks one of the capabilities.
 * @example describe('a store on RocksDB', await needs('rocksdb'), () => {})
 */
export async function needs(...capabilities: readonly Capability[]): Promise<Pick<TestOptions, 'skip' | 'meta'>> {
  for (const capability of capabilities) {
    if ((await findCapability(capability)) === undefined) return skipIf(true, missing[capability])
  }
  return {}
}

/**
 * Skips the running test if the capability is missing.
 * @returns the path of the executable for `electron` and `chromium`, a name for the others
 */
export async function requireCapability(context: TestContext, capability: Capability): Promise<string> {
  return (await findCapability(capability)) ?? skipTest(context, missing[capability])
}

/** Calls {@link requireCapability} for each test of the calling file or `describe`. */
export function requireCapabilityOfAll(capability: Capability): void {
  beforeEach(async (context) => {
    await requireCapability(context, capability)
  })
}

/** Returns whether the capability exists, for the set-up of tests that {@link requireCapabilityOfAll} may skip. */
export async function hasCapability(capability: Capability): Promise<boolean> {
  return (await findCapability(capability)) !== undefined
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
