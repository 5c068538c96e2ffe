import { spawn } from 'node:child_process'
import { readdirSync, readFileSync, renameSync, rmSync, utimesSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { needsUnix } from '#test/support/skip'
import { createFakeProject, temporaryDirectory, untilEnd } from './support/fake-project'

const headless = ['--headless']

describe('npm start', () => {
  it('builds the program, then starts it with the options', async () => {
    const project = createFakeProject()
    const { status, stdout, stderr } = await project.start(['--headless', '--workspace', 'here'])
    expect(stdout).toBe('serve --workspace here\n')
    expect(stderr).toBe('Building the program.\n')
    expect(status).toBe(0)
    expect(project.builds()).toBe(1)
  })

  it.each(['20.18.3', '22.11.0'])('asks for another Node than %s', async (version) => {
    const project = createFakeProject()
    const pretend = `Object.defineProperty(process.versions, 'node', { value: '${version}' })`
    const nodeOptions = ['--import', `data:text/javascript,${encodeURIComponent(pretend)}`]
    const { status, stderr } = await untilEnd(project.startProcess(headless, {}, nodeOptions))
    expect(stderr).toContain(`Node 20.19, or 22.12 and later, is needed, but this is ${version}.`)
    expect(status).toBe(1)
  })

  const wanted = { 'node_modules/a': { version: '1.0.0' }, 'node_modules/b': { version: '2.0.0', optional: true } }

  it.each([
    ['are missing', {}],
    ['have another version', { 'node_modules/a': { version: '0.9.0' } }],
    [
      'are optional and have another version',
      { 'node_modules/a': { version: '1.0.0' }, 'node_modules/b': { version: '1.0.0' } },
    ],
  ])('asks for npm ci when packages %s', async (_name, packages) => {
    const project = createFakeProject()
    project.write('package-lock.json', JSON.stringify({ packages: { '': {}, ...wanted } }))
    project.write('node_modules/.package-lock.json', JSON.stringify({ packages }))
    const { status, stderr } = await project.start(headless)
    expect(stderr).toBe('The installed packages are not those of package-lock.json. Run: npm ci\n')
    expect(status).toBe(1)
  })

  it('accepts that an optional package for another operating system is missing', async () => {
    const project = createFakeProject()
    project.write('package-lock.json', JSON.stringify({ packages: { '': {}, ...wanted } }))
    const installed = { packages: { 'node_modules/a': { version: '1.0.0' } } }
    project.write('node_modules/.package-lock.json', JSON.stringify(installed))
    expect((await project.start(headless)).status).toBe(0)
  })

  it('shows the error of the compiler when the build fails, and builds again the next time', async () => {
    const project = createFakeProject('console.error("main.ts:3: Unexpected token"); process.exit(1)')
    const { status, stderr } = await project.start(headless)
    expect(stderr).toBe('Building the program.\nmain.ts:3: Unexpected token\nThe build failed.\n')
    expect(status).toBe(1)
    await project.start(headless)
    expect(project.builds()).toBe(2)
  })
})

describe('a build', () => {
  const builtOnce = async () => {
    const project = createFakeProject()
    await project.start(headless)
    return project
  }

  it('is used again when no source has changed', async () => {
    const project = await builtOnce()
    expect(await project.start(headless)).toEqual({ status: 0, stdout: 'serve\n', stderr: '' })
    expect(project.builds()).toBe(1)
  })

  it.each([
    ['a source has changed', 'src-renderer/index.html', 'another page'],
    ['a source was added', 'src-main/new.ts', ''],
    ['a folder of sources was added', 'proto/new.proto', ''],
  ])('is replaced when %s', async (_name, path, content) => {
    const project = await builtOnce()
    project.write(path, content)
    await project.start(headless)
    expect(project.builds()).toBe(2)
  })

  it('is replaced when a source has another time', async () => {
    const project = await builtOnce()
    utimesSync(join(project.directory, 'src-renderer/index.html'), 1, 1)
    await project.start(headless)
    expect(project.builds()).toBe(2)
  })

  it('is replaced when a part of it is missing', async () => {
    const project = await builtOnce()
    rmSync(join(project.directory, 'out/preload'), { recursive: true })
    await project.start(headless)
    expect(project.builds()).toBe(2)
  })

  it('is made once by two starts at the same time', async () => {
    const project = createFakeProject()
    const ended = await Promise.all([project.start(headless), project.start(headless)])
    expect(ended.map(({ stdout }) => stdout)).toEqual(['serve\n', 'serve\n'])
    expect(project.builds()).toBe(1)
    expect(readdirSync(join(project.directory, 'out')).join()).not.toContain('.build-lock')
  })
})

describe('generated code', () => {
  it('is replaced when it is missing or older than its sources', async () => {
    const project = createFakeProject()
    const countRuns = async () => {
      rmSync(join(project.directory, 'out'), { recursive: true })
      await project.start(headless)
      return project.read('generated').length
    }
    expect(await countRuns()).toBe(1)
    project.write('proto/a.proto', 'message Another {}')
    expect(await countRuns()).toBe(2)
    rmSync(join(project.directory, 'src-main/database/rpc/generated'), { recursive: true })
    expect(await countRuns()).toBe(3)
  })

  it.each([[headless], [['--dev', ...headless]]])('stops a start with %j if it cannot be made', async (args) => {
    const project = createFakeProject()
    project.write('proto/a.proto', 'message {')
    project.write('node_modules/@bufbuild/buf/bin/buf', 'console.error("a.proto:1: syntax error"); process.exit(1)')
    const { status, stderr } = await project.start(args)
    expect(stderr).toContain('a.proto:1: syntax error\nbuf could not generate the code')
    expect([status, project.builds()]).toEqual([1, 0])
  })

  // `npx .` runs `prepare` too, and would exit without a word if that failed.
  it.each([
    ['fails `npm ci` if it cannot be made', 'ci', 1],
    ['is left to the launcher by `npx .`', 'exec', 0],
  ])('%s', async (_name, npmCommand, status) => {
    const project = createFakeProject()
    project.write('proto/a.proto', 'message {')
    project.write('node_modules/@bufbuild/buf/bin/buf', 'process.exit(1)')
    const { scripts } = JSON.parse(readFileSync('package.json', 'utf8')) as { scripts: { prepare: string } }
    const env = { ...process.env, npm_command: npmCommand }
    const child = spawn(scripts.prepare, { cwd: project.directory, env, shell: true })
    expect(await untilEnd(child)).toMatchObject({ status })
  })
})

describe('npm start in a fresh clone', needsUnix('a script in place of npm'), () => {
  /** Its npm counts its runs, and then runs `before`. The packages come from the folder `registry`. */
  function freshClone(before = '') {
    const project = createFakeProject()
    project.write('node_modules/electron/path.txt', 'electron')
    for (const name of ['electron', 'Electron.app/Contents/MacOS/Electron'])
      project.write(`node_modules/electron/dist/${name}`, '#!/bin/sh\necho window', 0o755)
    renameSync(join(project.directory, 'node_modules'), join(project.directory, 'registry'))
    const setNpm = (commands: string) =>
      project.write(
        'bin/npm',
        `#!/bin/sh\necho "$1" >>npm-runs\n${commands}\nrm -rf node_modules\ncp -R registry node_modules`,
        0o755,
      )
    setNpm(before)
    const env = { PATH: [join(project.directory, 'bin'), process.env['PATH']].join(delimiter) }
    return { project, setNpm, start: (args = headless) => project.start(args, env) }
  }

  it('says that it runs npm ci, and opens the window with the Electron that this has installed', async () => {
    const { project, start } = freshClone('echo added 9 packages')
    const { status, stdout, stderr } = await start([])
    expect(stderr).toMatch(/^Installing the packages with "npm ci"\..*\nadded 9 packages\nBuilding the program\.\n$/)
    expect([status, stdout]).toEqual([0, 'window\n'])
    await start()
    expect(project.read('npm-runs')).toBe('ci\n')
  })

  it('prints only JSON with --json, also if the installation fails', async () => {
    const { setNpm, start } = freshClone('echo npm error code ENOTFOUND >&2; exit 1')
    const printed = async () => {
      const { stderr } = await start(['--json'])
      return stderr
        .trimEnd()
        .split('\n')
        .map((line): unknown => JSON.parse(line))
    }
    const installing = { note: expect.stringContaining('Installing the packages') as string }
    expect(await printed()).toMatchObject([
      installing,
      { note: 'npm error code ENOTFOUND' },
      { error: { code: 'BUILD_FAILED', message: expect.stringContaining('"npm ci" failed') as string } },
    ])
    setNpm('echo; echo added 9 packages')
    expect(await printed()).toEqual([installing, { note: 'added 9 packages' }, { note: 'Building the program.' }])
  })

  it('installs once if two starts run at the same time', async () => {
    const { project, start } = freshClone()
    expect(await Promise.all([start(), start()])).toMatchObject([{ status: 0 }, { status: 0 }])
    expect(project.read('npm-runs')).toBe('ci\n')
  })

  it('says what failed without a network, and installs again at the next start', async () => {
    const { project, setNpm, start } = freshClone('mkdir node_modules; echo npm error code ENOTFOUND >&2; exit 1')
    const { status, stderr } = await start()
    expect(stderr).toMatch(/ENOTFOUND\nThe packages could not be installed, because "npm ci" failed.*network/)
    expect([status, project.builds()]).toEqual([1, 0])
    setNpm('')
    expect(await start()).toMatchObject({ status: 0 })
  })

  it('never replaces a folder node_modules that something else has made', async () => {
    const { project, start } = freshClone()
    project.write('package-lock.json', JSON.stringify({ packages: { 'node_modules/a': { version: '1.0.0' } } }))
    project.write('node_modules/mine', 'kept')
    expect((await start()).stderr).toContain('Run: npm ci')
    expect([project.read('npm-runs'), project.read('node_modules/mine')]).toEqual(['', 'kept'])
  })
})

describe('an installation', () => {
  const prepare = (cwd: string, env: NodeJS.ProcessEnv) =>
    untilEnd(spawn(process.execPath, ['src-main/app/launcher/prepare.mjs'], { cwd, env }))
  /** npm sets this for `npm install` in its own clone of a git URL. */
  const fromGit = { _PACOTE_NO_PREPARE_: 'git+file:///clone' }

  it('builds nothing in the clone itself', async () => {
    const project = createFakeProject()
    expect((await prepare(project.directory, { npm_config_local_prefix: project.directory })).status).toBe(0)
    expect(project.builds()).toBe(0)
  })

  it('from a git URL builds once, even if the other project has turned off lock files', async () => {
    const project = createFakeProject()
    project.write('package-lock.json', JSON.stringify({ packages: { 'node_modules/a': { version: '1.0.0' } } }))
    for (const env of [fromGit, { npm_config_local_prefix: temporaryDirectory() }]) {
      expect((await prepare(project.directory, env)).status).toBe(0)
      expect(project.builds()).toBe(1)
    }
  })

  it('from a git URL fails if the build fails', async () => {
    const { status, stderr } = await prepare(createFakeProject('process.exit(1)').directory, fromGit)
    expect(stderr).toContain('The build failed.')
    expect(status).toBe(1)
  })

  it('without scripts leaves a command that says so', async () => {
    const project = createFakeProject()
    rmSync(join(project.directory, 'src-renderer'), { recursive: true })
    expect((await project.start(headless)).stderr).toContain('setting ignore-scripts')
  })
})
