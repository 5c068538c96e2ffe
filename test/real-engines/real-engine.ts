import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { quoted } from '../../src-main/shared/shell-words'

const program = [process.execPath, resolve('out/main/dingo-sandbox.cjs')].map(quoted).join(' ')

/**
 * Writes an adapter with `engine new --for`, and runs the commands that this prints, as a user would.
 *
 * @param root receives the folder `NAME-engine`, with the saved findings
 * @param options of `engine test`
 * @returns the exit status, and what the test has printed
 * @throws Error if the adapter cannot be written
 */
export async function testRealEngine(name: string, root: string, options: readonly string[]): Promise<ShellResult> {
  await rm(join(root, `${name}-engine`), { recursive: true, force: true })
  await mkdir(root, { recursive: true })
  const created = await runInShell(`${program} engine new --for ${name}`, root)
  if (created.status !== 0) throw new Error(`Cannot write the adapter for ${name}.`)
  const lines = created.output.trimEnd().split('\n')
  const commands = lines.slice(lines.findIndex((line) => line.startsWith('cd ')))
  // The printed name of the program depends on how it was started.
  const script = commands.map((line) => line.replace(/^.*(?= engine test )/, () => program)).join(' && ')
  return runInShell([script, ...options.map(quoted)].join(' '), root)
}

interface ShellResult {
  readonly status: number | null
  readonly output: string
}

async function runInShell(command: string, cwd: string): Promise<ShellResult> {
  const child = spawn(command, { cwd, shell: true, stdio: ['ignore', 'pipe', 'inherit'] })
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')])
  return { status: child.exitCode, output }
}
