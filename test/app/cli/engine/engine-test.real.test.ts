import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import { CommandLine } from '../support'

const example = join(projectDirectory, 'resources/engines/my-engine.mjs')
const oddEngine = join(projectDirectory, 'test/database/raw-engines/support/odd-engine.mjs')
const oneSeed = ['--only', 'differential', '--seed', '1']

describe('engine test', () => {
  let folder: string
  const commands = new CommandLine()
  beforeAll(async () => {
    Object.assign(commands, await engineProcesses())
    folder = await mkdtemp(join(tmpdir(), 'dingo-engine-test-'))
    // Node confines an engine to its folder.
    await copyFile(example, join(folder, 'example.mjs'))
  })
  afterAll(() => rm(folder, { recursive: true }))

  /** The example, changed by code that can use `engine` and `options`. */
  const changedExample = async (name: string, change: string) => {
    const path = join(folder, name)
    const open = `async (options) => { const engine = await example.open(options); ${change}; return engine }`
    const code = `import example from './example.mjs'\nexport default { name: 'changed', open: ${open} }\n`
    await writeFile(path, code)
    return path
  }

  it('observes what an engine does not declare', async () => {
    const path = await changedExample('undeclared.mjs', 'delete engine.capabilities')
    const { status, stdout } = await commands.run('engine', 'test', path, ...oneSeed, '--json')
    const [capabilities = '', run = ''] = stdout.split('\n')
    expect(JSON.parse(capabilities)).toMatchObject({
      engine: {
        declared: {},
        observed: {
          persistent: true,
          survivesProcessDeath: false,
          syncWrites: true,
          locksDirectory: false,
          limits: { maxKeyBytes: 65_536, maxValueBytes: 67_108_864 },
        },
      },
    })
    expect(JSON.parse(run)).toMatchObject({ run: 'differential', findings: [] })
    expect(status).toBe(0)
  })

  it('finds the longest key and value that an engine accepts, and tests it with shorter ones', async () => {
    const refuse =
      "if (batch.some(({ key, value }) => key.length > 1000 || value?.length > 2000)) throw new Error('Too long')"
    const change = `const { write } = engine; engine.write = async (batch, options) => { ${refuse}; await write(batch, options) }`
    const path = await changedExample('short-keys.mjs', change)
    const { status, stdout } = await commands.run('engine', 'test', path, ...oneSeed, '--declarations')
    expect(stdout).toMatch(/bytes of a key +1,000 +100\nbytes of a value +2,000 +65,536\n/)
    expect(status).toBe(0)
    expect((await commands.run('engine', 'test', path, '--only', 'power-loss', '--seed', '1')).status).toBe(0)
    const rule = '# found by conformance: reads and writes: stores a value of 1 MiB'
    commands.files.set('case.ops', Buffer.from(`# dingo-sandbox operations 1\n${rule}\n`))
    expect((await commands.run('engine', 'replay', 'case.ops', '--engine', path)).status).toBe(0)
  })

  it('continues with the other runs if an engine never closes without an error', async () => {
    const path = await changedExample('closes.mjs', "engine.close = () => { throw new Error('It is closed.') }")
    const runs = ['--only', 'disk-faults,corruption', '--seed', '1']
    const { status, stdout } = await commands.run('engine', 'test', path, ...runs)
    expect([status, stdout]).toEqual([1, expect.stringMatching(/disk-faults.*It is closed\..*FAILED +corruption/s)])
  })

  it('names the operation that an engine cannot do, such as to close after a reopening', async () => {
    const files = '(await options.disk.list(options.directory)).length > 0'
    const path = await changedExample(
      'closes-once.mjs',
      `if (${files}) { engine.close = () => { throw new Error('It is closed.') } }`,
    )
    const { status, stdout } = await commands.run('engine', 'test', path, ...oneSeed)
    const finding = /failed to close: .It is closed \(closes-once\.mjs:2\).*1\. reopen/s
    expect([status, stdout]).toEqual([1, expect.stringMatching(finding)])
    const replay = await commands.run('engine', 'replay', /saved as (\S+)/.exec(stdout)?.[1] ?? '', '--engine', path)
    expect([replay.status, replay.stdout]).toEqual([1, expect.stringContaining('It is closed')])
  })

  it('says so if the user has ended the confinement', async () => {
    const path = await changedExample('curious.mjs', "(await import('node:fs')).readdirSync('/etc')")
    const { stdout } = await commands.run('engine', 'test', path, ...oneSeed, '--allow', 'all')
    expect(stdout).toMatch(/Its process can access all your files: you have allowed it/)
    expect(stdout).toMatch(/cluster --ephemeral --engine \S+\n/)
  })

  it('confines the engine when a defect is repeated, too', async () => {
    const look = "(await import('node:fs')).readdirSync('/etc'); console.log('It reads all files.')"
    const path = await changedExample('quiet.mjs', `try { ${look} } catch {}`)
    const operations = "# dingo-sandbox operations 1\n# found by power-loss, seed 1\nput default 'a' 'x'; sync\n"
    commands.files.set('case.ops', Buffer.from(operations))
    const { status, stderr } = await commands.run('engine', 'replay', 'case.ops', '--engine', path)
    expect([status, stderr]).toEqual([3, expect.not.stringContaining('It reads all files.')])
  })

  it('does not blame an engine for what Node denies to it', async () => {
    const change = "engine.compact = async () => { (await import('node:fs')).readdirSync('/etc') }"
    const path = await changedExample('late.mjs', change)
    const { stdout, stderr } = await commands.run('engine', 'test', path, '--only', 'conformance')
    expect(stdout).not.toContain('FAILED')
    expect(stderr).toMatch(/ENGINE_ACCESS_DENIED.* --allow .*etc/)
  })

  it('repeats a broken rule, and says what replaces a missing method', async () => {
    const path = await changedExample(
      'keeps-deleted.mjs',
      "const { write } = engine; engine.write = (batch, options) => write(batch.filter(({ kind }) => kind === 'put'), options)",
    )
    const replay = (lines: string, engine = path) => {
      commands.files.set('case.ops', Buffer.from(`# dingo-sandbox operations 1\n${lines}\n`))
      return commands.run('engine', 'replay', 'case.ops', '--engine', engine)
    }
    const rule = '# found by conformance: reads and writes: replaces and deletes stored values'
    expect((await replay(rule)).stdout).toMatch(/expected 'a'='3'\n +got +'a'='3' 'b'='2'\n/)
    expect(await replay(rule, example)).toMatchObject({ status: 0, stdout: expect.stringContaining('no longer shows') })
    const { stdout } = await replay("put default 'a' 'x'\ndelete default 'a'\nflush\nget default 'a'")
    expect(stdout).toContain('Your engine has no method "flush": the program calls write([], { sync: true }) instead.')
    expect(stdout).not.toContain('"compact"')
  })

  it('reports an executable that ends at its first call', async () => {
    const command = `"${process.execPath}" "${oddEngine}" dies`
    const { stdout } = await commands.run('engine', 'test', '--exec', command, ...oneSeed)
    expect(stdout).toMatch(/\n +\| out of luck\n[^]*got +The engine odd-engine.mjs ended with exit status 3\n/)
  })
})
