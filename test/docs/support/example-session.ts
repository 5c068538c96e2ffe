import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { BIN } from '#test/app/cli/program'
import { programCall, shellWords, type CodeBlock } from './documents'

/** Generous, because other programs may load the machine. */
const patience = { timeout: 100_000 }

interface Started {
  readonly printed: { stdout: string; all: string }
  readonly status: Promise<number | null>
  stop(): Promise<unknown>
}

/** Only the durations of a run differ between machines. */
const comparable = (text: string): string =>
  text
    .replace(/ in [\d.]+ s\b/g, ' in some s')
    .replace(/ +$/gm, '')
    .replaceAll('\\', '/')

/** Follows the examples of a document in an empty folder. docs/contributing/tests.md explains their marks. */
export class ExampleSession {
  readonly #folder: string
  readonly #environment = { ...process.env }
  readonly #started: Started[] = []

  private constructor(folder: string) {
    this.#folder = folder
  }

  static async open(): Promise<ExampleSession> {
    return new ExampleSession(await mkdtemp(join(tmpdir(), 'example-')))
  }

  async follow({ language, marks, text }: CodeBlock): Promise<void> {
    const file = marks.find((mark) => mark.startsWith('file='))?.slice('file='.length)
    if (file !== undefined) {
      await (language === 'diff' ? this.#edit(file, text) : writeFile(join(this.#folder, file), text))
    } else if (language === 'sh') {
      if (marks.includes('cluster'))
        await this.#run('dingo-sandbox cluster --ephemeral --coordinators 1 --stores 1', '')
      if (marks.includes('stopped')) await this.#stopAll()
      for (const [, line = '', input = ''] of text.matchAll(/^(.+?)(?: <<END\n([^]*?)^END)?$/gm))
        await this.#run(line, input)
    } else {
      await expect
        .poll(() => comparable(this.#started.at(-1)?.printed.all ?? ''), patience)
        .toContain(comparable(text.trimEnd()))
    }
  }

  async close(): Promise<void> {
    await this.#stopAll()
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 })
  }

  async #edit(file: string, diff: string): Promise<void> {
    const [, before = '', after = ''] = /^- *(.*)\n\+ *(.*)/.exec(diff) ?? []
    const code = await readFile(join(this.#folder, file), 'utf8')
    expect(code).toContain(before)
    await writeFile(join(this.#folder, file), code.replace(before, after))
  }

  async #run(line: string, input: string): Promise<void> {
    if (line === 'kill %1') return this.#stopAll()
    expect(line).toMatch(programCall)
    const args = shellWords(line.replace(programCall, ''))
    const isCluster = args[0] === 'cluster'
    // Readers end what still runs before they start a cluster. The usual ports may be in use here.
    if (isCluster) await this.#stopAll()
    const started = this.#start(isCluster ? [...args, '--base-port', '0'] : args, input)
    const { printed } = started
    if (isCluster || args.includes('--watch')) {
      await expect.poll(() => printed.stdout, { ...patience, message: line }).toContain('\n')
      if (!isCluster) return
      const { coordinators } = JSON.parse(printed.stdout) as { readonly coordinators: readonly string[] }
      this.#environment['DINGO_SANDBOX_COORDINATORS'] = coordinators.join(',')
      return
    }
    const [, promisedStatus = '0'] = /#.*exit status (\d+)/.exec(line) ?? []
    expect(await started.status, `${line}\n${printed.all}`).toBe(Number(promisedStatus))
    const [, promised] = /# prints: (.*)/.exec(line) ?? []
    if (promised !== undefined) expect(printed.stdout.trimEnd()).toBe(promised)
    const [, target] = /^[^#]* > (\S+)/.exec(line) ?? []
    if (target !== undefined) await writeFile(join(this.#folder, target), printed.stdout)
  }

  #start(args: readonly string[], input: string): Started {
    const child = spawn(process.execPath, [BIN, ...args], { cwd: this.#folder, env: this.#environment })
    const printed = { stdout: '', all: '' }
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      printed.stdout += text
      printed.all += text
    })
    child.stderr.setEncoding('utf8').on('data', (text: string) => (printed.all += text))
    // A command may end without reading its input.
    child.stdin.on('error', () => undefined).end(input)
    const status = once(child, 'close').then(([code]) => code as number | null)
    const stop = () => {
      child.kill()
      return status
    }
    const started = { printed, status, stop }
    this.#started.push(started)
    return started
  }

  async #stopAll(): Promise<void> {
    await Promise.all(this.#started.map((each) => each.stop()))
  }
}
