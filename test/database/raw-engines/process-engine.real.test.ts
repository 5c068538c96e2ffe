import { spawnSync } from 'node:child_process'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { build } from 'vite'
import { expect, it, onTestFinished, vi } from 'vitest'
import { RealDisk } from '#base/env/real'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import { processEngineModule } from '#database/raw-engines/process/process-engine-module'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { needsUnix } from '#test/support/skip'
import { temporaryDirectory } from './support/fixtures'

const oddEngine = join(import.meta.dirname, 'support', 'odd-engine.mjs')
const bytes = (text: string) => new TextEncoder().encode(text)

async function withEngine(command: readonly string[], test: (engine: RawEngine) => Promise<void>): Promise<void> {
  const directory = await temporaryDirectory()
  try {
    const engine = await openModuleEngine(processEngineModule(command), { directory, disk: new RealDisk() })
    try {
      await test(engine)
    } finally {
      await engine.close().catch(() => undefined)
    }
  } finally {
    await rm(directory, { recursive: true })
  }
}

const odd = (behaviour: string, test: (engine: RawEngine) => Promise<void>) =>
  withEngine([process.execPath, oddEngine, behaviour], test)

it('reports the exit status and last messages of an engine that ended to running and later calls', () =>
  odd('dies', async (engine) => {
    const error = {
      code: 'ENGINE_IO',
      message: 'The engine odd-engine.mjs ended with exit status 3\nIts last messages:\nout of luck',
    }
    const running = [engine.get(bytes('a')), engine.write(new RawWriteBatch().put(bytes('a'), bytes('1')))]
    await Promise.all(running.map((call) => expect(call).rejects.toMatchObject(error)))
    await expect(engine.get(bytes('a'))).rejects.toMatchObject(error)
  }))

it('notices the end of an engine while a process that it has started keeps its output open', () =>
  odd('leaves a process', async (engine) => {
    const error = String(await engine.get(bytes('a')).catch((thrown: unknown) => thrown))
    const [, left] = /ended with exit status 3\nIts last messages:\n(\d+)$/.exec(error) ?? []
    expect(() => process.kill(Number(left))).not.toThrow()
  }))

it('shows what an engine printed to standard output by mistake', () =>
  odd('prints', async (engine) => {
    await expect(engine.get(bytes('a'))).rejects.toThrow(
      /^The engine odd-engine\.mjs printed this to standard output: Reading a key\\n\nStandard output belongs to the protocol: print/,
    )
  }))

it('accepts answers in any order', () =>
  odd('answers in reverse', async (engine) => {
    const values = await Promise.all(['a', 'b', 'c'].map((key) => engine.get(bytes(key))))
    expect(values).toEqual(['a', 'b', 'c'].map(bytes))
  }))

it('names an executable that does not exist', async () => {
  await expect(withEngine(['./no-such-engine'], async () => undefined)).rejects.toMatchObject({
    code: 'ENGINE_NOT_AVAILABLE',
    message: expect.stringContaining('Cannot start ./no-such-engine') as unknown,
  })
})

it('gives an engine no access tokens of this program', async () => {
  process.env['SECRET_TOKEN'] = 'secret'
  const script = 'process.stderr.write(String(process.env.SECRET_TOKEN)); process.exitCode = 1'
  try {
    await expect(withEngine([process.execPath, '-e', script], async () => undefined)).rejects.toThrow(/undefined$/)
  } finally {
    delete process.env['SECRET_TOKEN']
  }
})

it('ends an engine in an endless loop when its parent process is killed', needsUnix('sh'), async () => {
  const directory = await temporaryDirectory()
  try {
    const entry = join(import.meta.dirname, '../../../src-main/database/raw-engines/process/engine-process.ts')
    const output = { entryFileNames: 'engine-process.mjs' }
    const options = { ssr: entry, outDir: directory, target: 'node20', rolldownOptions: { output } }
    await build({ configFile: false, logLevel: 'error', build: options })
    const command = [process.execPath, oddEngine, 'loops', join(directory, 'pid')]
    const script = `
      import { watch } from 'node:fs'
      import { EngineProcess } from './engine-process.mjs'
      watch('.', (_, name) => name === 'pid' && process.kill(process.pid, 'SIGKILL'))
      void new EngineProcess('odd', ${JSON.stringify(command)}).call('get')`
    await writeFile(join(directory, 'parent.mjs'), script)
    const { signal } = spawnSync(process.execPath, ['parent.mjs'], { cwd: directory })
    expect(signal).toBe('SIGKILL')
    const engine = Number(await readFile(join(directory, 'pid'), 'utf8'))
    await vi.waitFor(() => expect(() => process.kill(engine, 0)).toThrow('ESRCH'), { timeout: 20_000 })
  } finally {
    await rm(directory, { recursive: true })
  }
})

it('names the unknown capabilities of an executable', async () => {
  const directory = await temporaryDirectory()
  onTestFinished(() => rm(directory, { recursive: true }))
  const names = ['persistent', 'verifyReads', 'snapshots', 'compact', 'vary.cache']
  const module = processEngineModule([process.execPath, oddEngine, 'declares', ...names])
  const engine = await openModuleEngine(module, { directory, disk: new RealDisk() })
  await engine.close()
  expect(engine.ignoredCapabilities).toEqual(['verifyReads'])
})
