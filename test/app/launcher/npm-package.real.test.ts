import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { isBuiltin } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, extname, join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { projectDirectory, requireCapability, requireCapabilityOfAll } from '#test/support/capabilities'
import { startCluster } from '#test/support/cluster-process'
import { isThorough, nightly, onlyNightly } from '#test/support/thorough'
import { expectHelpOpensDocument } from '#test/window/support/help'
import { followConsole } from '#test/window/support/page-checks'
import { launchChromium } from '#test/window/support/window-hosts'
import { formatFindingTest } from '#tools/workbench/common/finding-test'
import { runNames } from '#tools/workbench/run-events'

const shell = process.platform === 'win32'
const runFile = promisify(execFile)

const INSTALL = ['install', '--prefer-offline', '--no-audit', '--no-fund']
const JEST = 'jest@30.5.2'
const JSDOM = 'jest-environment-jsdom@29.7.0'
const OLDER_JEST = 'jest-29@npm:jest@29.7.0'
const OLDER_TYPESCRIPT = 'typescript@5.9.3'

let root: string
let installed: string
let packed: { readonly filename: string; readonly files: ReadonlyArray<{ path: string }> }
/** Of a user who has never run this program, and has only Node. */
let environment: Record<string, string>

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'npm-package-'))
  const home = join(root, 'home')
  const project = join(root, 'project')
  await Promise.all([mkdir(home), mkdir(project)])
  installed = join(project, 'node_modules', 'dingodb-store-sandbox')
  environment = {
    HOME: home,
    USERPROFILE: home,
    APPDATA: home,
    XDG_CONFIG_HOME: '',
    DISPLAY: '',
    WAYLAND_DISPLAY: '',
    // Set if these tests run with a Node that `npm exec --package` brought. `npx` would look only in that package.
    npm_config_package: '',
  }
  // `npm test` has built the program. Other tests are using the build.
  const pack = await npm(projectDirectory, 'pack', '--json', '--ignore-scripts', '--pack-destination', root)
  packed = (JSON.parse(pack) as [typeof packed])[0]
  await writeFile(join(project, 'package.json'), '{}')
  const tools = [JEST, ...onlyNightly(OLDER_JEST, JSDOM, OLDER_TYPESCRIPT)]
  await npm(project, ...INSTALL, join(root, packed.filename), ...tools)
  if (!isThorough) return
  // This installs the last commit, and not the files of the working tree.
  await mkdir(projectOf('git URL'))
  await writeFile(join(projectOf('git URL'), 'package.json'), '{}')
  await npm(projectOf('git URL'), ...INSTALL, `git+${pathToFileURL(projectDirectory).href}`, ...tools)
}, 1_200_000)

/** The empty project in which the package was installed from this source. */
const projectOf = (source: 'packed file' | 'git URL') => join(root, source === 'git URL' ? 'from-git' : 'project')

afterAll(() => rm(root, { recursive: true, force: true, maxRetries: 5 }))

async function npm(cwd: string, ...args: readonly string[]): Promise<string> {
  return (await runFile('npm', args, { cwd, shell })).stdout
}

/** Runs `npx dingodb-store-sandbox` where it is installed. */
function startWithNpx(...args: readonly string[]) {
  const cwd = dirname(dirname(installed))
  const env = { ...process.env, ...environment }
  return spawn('npx', ['dingodb-store-sandbox', ...args], {
    cwd,
    env,
    shell,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
}

async function npx(...args: readonly string[]) {
  const child = startWithNpx(...args)
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (text: string) => (output[name] += text))
  }
  const [status] = (await once(child, 'close')) as [number | null]
  return { status, ...output }
}

/** The names of the modules that a file loads. */
function importsOf(path: string): string[] {
  const code = readFileSync(path, 'utf8')
  const calls = code.matchAll(/\b(?:require|import)\(["']([^"'\n]+)["']\)/g)
  // In bundles, these words are also in texts.
  const statements = extname(path) === '.mjs' ? code.matchAll(/^(?:import|\}) ?.*["']([^"'\n]+)["']$/gm) : []
  return [...calls, ...statements].map(([, name = '']) => name)
}

describe('the npm package', () => {
  it('contains the built program, but no sources', () => {
    const paths = packed.files.map(({ path }) => path)
    // These are the templates for users.
    expect(paths.filter((path) => /\.(?:map|ts|vue)$|^test\//.test(path)).toSorted()).toEqual([
      'resources/engines/engine-types.d.ts',
      'resources/engines/my-engine.ts',
      'resources/engines/my-replicated-engine.ts',
      'resources/engines/my-upper-engine.ts',
      'resources/engines/upper-engine-types.d.ts',
    ])
    expect(paths).toEqual(expect.arrayContaining(['LICENSE', 'NOTICE', 'proto/dingodb/store.proto']))
  })

  it('contains the document that --help links to, with its picture', async () => {
    const { stdout } = await npx('engine', 'test', '--help')
    const page = new URL(/^More: (.*)/m.exec(stdout)?.[1] ?? '')
    expect(page.href).toContain('/node_modules/dingodb-store-sandbox/')
    const [, picture = 'none'] = /\((\S+\.png)\)/.exec(readFileSync(page, 'utf8')) ?? []
    expect(existsSync(new URL(picture, page))).toBe(true)
  })

  it('writes an engine and tests it', async () => {
    expect(await npx('engine', 'new')).toMatchObject({ status: 0 })
    expect(await npx('engine', 'test', './my-engine.ts', '--only', 'differential', '--seed', '1')).toMatchObject({
      status: 0,
    })
  })

  it('runs a copied test, which fails until the defect is fixed', async () => {
    const cwd = dirname(dirname(installed))
    const template = readFileSync(join(installed, 'resources/engines/my-engine.mjs'), 'utf8')
    const operations =
      "# dingo-sandbox operations 1\n# failed in 10 of 10 attempts\nput default '`${' 'x'\ndelete default '`${'\n"
    await writeFile(
      join(cwd, 'copied.mjs'),
      formatFindingTest({ fileName: "ada's #1.mjs" }, 'differential', { operations }),
    )
    const testWith = async (code: string) => {
      await writeFile(join(cwd, "ada's #1.mjs"), code)
      return runFile(process.execPath, ['--test', 'copied.mjs'], { cwd })
    }
    await expect(testWith(template.replace('exists ? 1 : 0', '0'))).rejects.toMatchObject({
      stdout: expect.stringContaining('A wrong answer to: scan'),
    })
    expect((await testWith(template)).stdout).toContain('pass 1')
  })

  it('has the types of its function, which know all runs', async () => {
    const cwd = dirname(dirname(installed))
    const code = `import { testEngine } from 'dingodb-store-sandbox'
      export const report: string = await testEngine('./a.ts', { only: ${JSON.stringify(runNames)} })
      // @ts-expect-error
      await testEngine('./a.ts', { only: ['none'] })`
    await writeFile(join(cwd, 'typed.mts'), code)
    const tsc = [
      join(projectDirectory, 'node_modules/typescript/bin/tsc'),
      '--noEmit',
      '--strict',
      '--skipDefaultLibCheck',
    ]
    expect((await runFile(process.execPath, [...tsc, '--module', 'nodenext', 'typed.mts'], { cwd })).stdout).toBe('')
  })

  it('imports nothing but its own files and its dependencies', () => {
    const { dependencies } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8')) as {
      readonly dependencies: Readonly<Record<string, string>>
    }
    expect(Object.keys(dependencies).length).toBeLessThanOrEqual(6)
    const known = [...Object.keys(dependencies), 'electron']
    const isKnown = (name: string) => known.some((each) => name === each || name.startsWith(`${each}/`))
    // gRPC would only load it for users who pass the path of a `.proto` file.
    const neverLoaded = ['@grpc/proto-loader']
    const files = readdirSync(installed, { recursive: true, encoding: 'utf8' })
      .filter((path) => /\.[cm]js$/.test(path) && !path.startsWith('resources'))
      .map((path) => join(installed, path))
    const imports = files.flatMap((file) => importsOf(file).map((name) => ({ file, name })))
    expect(imports.length).toBeGreaterThan(100)
    const foreign = imports.filter(({ file, name }) =>
      name.startsWith('.') ? !existsSync(resolve(dirname(file), name)) : !isBuiltin(name) && !isKnown(name),
    )
    expect([...new Set(foreign.map(({ name }) => name))].sort()).toEqual(neverLoaded)
  })

  it('serves the page to a browser without an Electron', async (context) => {
    await requireCapability(context, 'rocksdb')
    const browser = await launchChromium(context)
    const program = startWithNpx('--ephemeral', '--base-port', '0')
    try {
      const line = await createInterface(program.stdout)[Symbol.asyncIterator]().next()
      const address = /http:\S+/.exec(String(line.value))?.[0] ?? ''
      const page = await browser.newPage({ locale: 'en-GB' })
      const complaints = followConsole(page)
      await page.goto(address)
      await page.getByRole('heading', { level: 1 }).first().waitFor()
      await expectHelpOpensDocument(page)
      expect(complaints).toEqual([])
    } finally {
      await browser.close()
      const ended = once(program, 'close')
      program.kill()
      await ended
    }
  })
})

describe.each(['packed file', ...onlyNightly('git URL')] as const)('the package from a %s', (source) => {
  requireCapabilityOfAll('rocksdb')

  /** Writes the manual's example as a test. A `.js` file gets `require`, as Jest needs without a transform. */
  async function writeExample(file: string, runner: string): Promise<void> {
    const page = readFileSync(
      join(projectOf(source), 'node_modules/dingodb-store-sandbox', 'docs/use/test-your-application.md'),
      'utf8',
    )
    const [, example = ''] = /```js\n([^]*?)```/.exec(page) ?? []
    expect(example).toContain("'node:test'")
    const code = example.replace("'node:test'", `'${runner}'`)
    const content = file.endsWith('.js') ? code.replace(/^import (.*) from ('.*?')/gm, 'const $1 = require($2)') : code
    await writeFile(join(projectOf(source), file), content)
  }

  /** Runs Node in the project, and returns what it has printed. @throws unless its exit status is 0 */
  async function node(...args: readonly string[]): Promise<string> {
    const env = { PATH: process.env['PATH'], SystemRoot: process.env['SystemRoot'], NO_COLOR: '1', ...environment }
    const { stdout, stderr } = await runFile(process.execPath, args, { cwd: projectOf(source), env })
    return stdout + stderr
  }

  it("runs the manual's example under node:test", async () => {
    await writeExample('example.mjs', 'node:test')
    expect(await node('--test', 'example.mjs')).toContain('pass 1')
  })

  it.each(['vmThreads', ...onlyNightly('forks', 'threads', 'vmForks')])(
    "runs the manual's example in the pool %s of vitest",
    async (pool) => {
      await writeExample('vitest.test.ts', 'vitest')
      const vitest = join(projectDirectory, 'node_modules/vitest/vitest.mjs')
      expect(await node(vitest, 'run', 'vitest.test.ts', '--pool', pool)).toContain('1 passed')
    },
  )

  it.each(['jest', ...onlyNightly('jest-29')])("runs the manual's example under %s", async (jest) => {
    await writeExample('jest.test.js', '@jest/globals')
    expect(await node(`node_modules/${jest}/bin/jest.js`, 'jest.test.js')).toContain('1 passed')
  })

  it.each([
    ['mistake.mjs', 'node:test', ['--test']],
    ['mistake.test.js', '@jest/globals', ['node_modules/jest/bin/jest.js']],
  ])("reports the mistake that the manual's example names, in %s", async (file, runner, args) => {
    await writeExample(file, runner)
    const path = join(projectOf(source), file)
    await writeFile(path, readFileSync(path, 'utf8').replace('`${producer}-${job}`', 'String(Math.random())'))
    const output = await node(...args, file).catch(({ stdout, stderr }: Record<string, string>) => `${stdout}${stderr}`)
    await rm(path)
    expect(output).toMatch(
      new RegExp(
        `Seed \\d+ fails: 11 == 10[^]*jobs\\.put\\(.*\\(${file}:12\\)[^]*lab open simulation-failures/${file}-seed-`,
      ),
    )
  })

  // library.real.test.ts replaces the same globals by hand.
  it("runs the manual's example with jsdom and fake timers", nightly, async () => {
    await writeExample('jest.test.js', '@jest/globals')
    const config = JSON.stringify({ testEnvironment: 'jsdom', fakeTimers: { enableGlobally: true } })
    expect(await node('node_modules/jest-29/bin/jest.js', 'jest.test.js', '--config', config)).toContain('1 passed')
  })

  it.each([
    [6, 'nodenext', 'nodenext'],
    [6, 'commonjs', 'node10'],
    ...onlyNightly(
      [6, 'esnext', 'bundler'],
      [5, 'commonjs', 'node10'],
      [5, 'node16', 'node16'],
      [5, 'esnext', 'bundler'],
    ),
  ] as const)(
    'has types for TypeScript %i with --module %s and the resolution %s',
    async (version, module, resolution) => {
      await writeExample('example.ts', 'vitest')
      // The runner's own types need other settings.
      await writeFile(
        join(projectOf(source), 'runner.d.ts'),
        "declare module 'vitest' { function test(name: string, run: () => Promise<unknown>, timeoutMs: number): void }",
      )
      const code = `import { connect, SandboxError, startCluster, type Table } from 'dingodb-store-sandbox'
      export async function findTable(): Promise<Table> {
        await using cluster = await startCluster()
        await using client = await connect(cluster.addresses.coordinators)
        // @ts-expect-error
        await startCluster({ store: 3 })
        interface Person { id: bigint; name: string }
        const ada: Person = { id: BigInt(1), name: 'Ada' }
        await (await client.table('people')).putRow(ada)
        const people = await client.table<Person>('people')
        const name: string | undefined = (await client.transaction((work) => work.getRow(people, 1)))?.name
        // @ts-expect-error
        await people.putRow({ id: name })
        return await client.table('people')
      }
      // @ts-expect-error
      export const isLate = (thrown: unknown) => thrown instanceof SandboxError && thrown.code === 'NO_SUCH_CODE'`
      await writeFile(join(projectOf(source), 'using.ts'), code)
      const tsc = join(version === 6 ? projectDirectory : projectOf(source), 'node_modules/typescript/bin/tsc')
      const options = [
        ['--noEmit', '--strict', '--skipDefaultLibCheck', '--esModuleInterop'],
        ['--typeRoots', join(projectDirectory, 'node_modules/@types'), '--types', 'node'],
        ['--module', module, '--moduleResolution', resolution, '--ignoreDeprecations', `${version}.0`],
      ]
      expect(await node(tsc, ...options.flat(), 'runner.d.ts', 'example.ts', 'using.ts')).toBe('')
    },
  )

  it('has the command and the screens', async () => {
    const folder = 'node_modules/dingodb-store-sandbox'
    expect(await node(`${folder}/src-main/app/cli/dingo-sandbox.cjs`, '--version')).toContain('DingoDB Store Sandbox')
    expect(existsSync(join(projectOf(source), folder, 'out/renderer/index.html'))).toBe(true)
  })
})

describe('a cluster of the npm package', () => {
  requireCapabilityOfAll('rocksdb')

  it('stores a row that other commands read', async () => {
    const cluster = await startCluster(['--ephemeral', '--base-port', '0'], installed, environment)
    try {
      const connection = ['--coordinators', cluster.ready.coordinators.join(',')]
      expect(await npx('table', 'create', 'PEOPLE', ...connection)).toMatchObject({ status: 0 })
      expect(await npx('put', 'ada', 'Lovelace', '--table', 'PEOPLE', ...connection)).toMatchObject({ status: 0 })
      const found = await npx('get', 'ada', '--table', 'PEOPLE', ...connection)
      expect(found).toEqual({ status: 0, stdout: 'Lovelace\n', stderr: '' })
      expect(await npx('doctor', ...connection)).toMatchObject({ status: 0 })
    } finally {
      expect(await cluster.stop()).toBe(0)
    }
  })
})
