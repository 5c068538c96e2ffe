import { once } from 'node:events'
import { rmSync, writeFileSync, mkdirSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished, describe, expect, it } from 'vitest'
import { electronPackageOf } from '#app/launcher/electron.mjs'
import { createFakeProject, temporaryDirectory, untilEnd, type FakeProject } from './support/fake-project'

const sandboxArg = process.getuid?.() === 0 ? ' --no-sandbox' : ''
const BROWSER = 'No window can be opened, so the screens are served to a browser. '

/** Writes an "Electron" that is a shell script. @returns the environment that names it */
const electron = (project: FakeProject, script: string) => ({
  ELECTRON_EXEC_PATH: project.write('electron', `#!/bin/sh\n${script}\n`, 0o755),
})

describe('npm start', () => {
  it('opens the window with the options, and ends with its exit status', async () => {
    const project = createFakeProject()
    const env = electron(project, 'echo "$@"; echo "[$ELECTRON_RUN_AS_NODE]"; exit 3')
    const { status, stdout } = await project.start(['--workspace', 'here'], { ...env, ELECTRON_RUN_AS_NODE: '1' })
    expect(stdout).toBe(`${project.directory}${sandboxArg} --workspace here\n[]\n`)
    expect(status).toBe(3)
  })

  it("names the program's entry if Electron would take a file beside the folder for it", async () => {
    const project = createFakeProject()
    writeFileSync(`${project.directory}.json`, '{}')
    onTestFinished(() => rmSync(`${project.directory}.json`))
    const { stdout } = await project.start([], electron(project, 'echo "$1"'))
    expect(stdout).toBe(`${project.directory}/out/main/electron.cjs\n`)
    project.write('node_modules/electron-vite/bin/electron-vite.js', 'console.log(process.env.ELECTRON_ENTRY)')
    expect((await project.start(['--dev'], electron(project, ''))).stdout).toBe(stdout)
  })

  it('only serves the screens on request', async () => {
    const project = createFakeProject()
    const { stdout, stderr } = await project.start(['--headless', '--port', '8080'], electron(project, 'echo window'))
    expect(stdout).toBe('serve --port 8080\n')
    expect(stderr).not.toContain(BROWSER)
    expect((await project.start(['--json'], electron(project, 'echo window'))).stdout).toBe('serve --json\n')
  })

  it('opens the screens in a browser if no Electron is installed, as in the npm package', async () => {
    const { stdout, stderr } = await createFakeProject().start()
    expect(stdout).toBe('serve --open\n')
    expect(stderr).toBe('Building the program.\nElectron is not installed, so the screens are served to a browser.\n')
  })

  it('serves the screens to a browser without a display', async () => {
    const project = createFakeProject()
    const { stdout, stderr } = await project.start([], { ...electron(project, 'echo window'), DISPLAY: '' })
    expect(stdout).toBe('serve\n')
    expect(stderr).toContain(`${BROWSER}There is no display. To use a virtual one, run: xvfb-run -a npm start\n`)
  })

  it.each([
    ['electron: error while loading shared libraries: libnss3.so: cannot open shared object file', 'apt-get install'],
    ['[1:1:ERROR:ozone_platform_x11.cc(240)] Missing X server or $DISPLAY', 'xvfb-run -a npm start'],
    ['FATAL: The SUID sandbox helper binary was found, but is not configured correctly.', 'sysctl -w'],
    ["libm.so.6: version 'GLIBC_2.38' not found", 'ELECTRON_EXEC_PATH'],
  ])('serves the screens to a browser when Electron fails with "%s"', async (complaint, advice) => {
    const project = createFakeProject()
    const env = electron(project, `cat >&2 <<'END'\n${complaint}\nEND\nexit 127`)
    const { stdout, stderr } = await project.start([], env)
    expect(stdout).toBe('serve --open\n')
    expect(stderr.split(BROWSER)[1]).toContain(advice)
  })

  it('hides what Chromium prints on every machine', async () => {
    const project = createFakeProject()
    const lines = [
      '[94:1122/161751.29:ERROR:bus.cc(399)] Failed to connect to the bus: no such file',
      '[94:1122/161751.29:ERROR:viz_main_impl.cc(196)] Exiting GPU process due to errors',
      '[94:1122/161751.29:ERROR:dbus/object_proxy.cc:577] Failed to call method',
      'libva error: vaGetDriverNameByIndex() failed',
      'TypeError: x is not a function',
      '[94:1122/161751.29:ERROR:our_thing.cc(1)] says something',
    ]
    const { stderr } = await project.start([], electron(project, `cat >&2 <<'END'\n${lines.join('\n')}\nEND`))
    expect(stderr).toBe(`Building the program.\n${lines.slice(-2).join('\n')}\n`)
  })

  it('forwards a signal to the window and waits for its end', async () => {
    const project = createFakeProject()
    const env = electron(project, 'trap "exit 9" TERM\necho ready\nwhile true; do sleep 0.1; done')
    const child = project.startProcess([], env)
    const ended = untilEnd(child)
    if (child.stdout !== null) await once(child.stdout, 'data')
    child.kill('SIGTERM')
    expect((await ended).status).toBe(9)
  })

  it('asks the window to close on Windows, where a signal would end it at once', async () => {
    const project = createFakeProject()
    const env = electron(project, 'trap "exit 9" TERM\ntrap "exit 7" USR1\necho ready\nwhile true; do sleep 0.1; done')
    project.write('bin/taskkill', '#!/bin/sh\n[ "$1" = /pid ] && kill -USR1 "$2"\n', 0o755)
    const onWindows = 'data:text/javascript,Object.defineProperty(process,"platform",{value:"win32"})'
    const path = `${join(project.directory, 'bin')}:${process.env['PATH'] ?? ''}`
    const child = project.startProcess([], { ...env, PATH: path }, ['--import', onWindows])
    const ended = untilEnd(child)
    if (child.stdout !== null) await once(child.stdout, 'data')
    child.kill('SIGINT')
    expect((await ended).status).toBe(7)
  })

  it.each([
    ['--ephemeral', { npm_config_ephemeral: 'true' }],
    ['--ephemeral', { npm_config_ephemrel: 'true' }],
    ['--ephemeral', { npm_config_ephemerall: 'true' }],
    ['--headless', { npm_config_haedless: 'true' }],
    ['--no-cluster', { npm_config_nocluster: 'true' }],
    ['--no-cluster', { npm_config_cluster: '' }],
    ['--base-port', { npm_config_base_port: '0' }],
  ])('refuses to start if npm has kept %s for itself', async (option, variables) => {
    const env = { npm_lifecycle_event: 'start', ...variables }
    const { status, stdout, stderr } = await createFakeProject().start([], env)
    expect([status, stdout]).toEqual([2, ''])
    expect(stderr).toContain(`npm start -- ${option}`)
  })

  it('takes no setting of a package manager for a misspelt option', async () => {
    const names = ['store_dir', 'engine_strict', 'user_agent', 'cache', 'prefix', 'before', 'scope', 'force']
    const env = { npm_lifecycle_event: 'start', ...Object.fromEntries(names.map((name) => [`npm_config_${name}`, ''])) }
    expect((await createFakeProject().start(['--headless'], env)).stderr).not.toContain('npm has kept')
  })

  it('prints its options', async () => {
    expect((await createFakeProject().start(['--help'])).stdout).toContain('--headless')
  })

  it('develops in the window with npm run dev', async () => {
    const project = createFakeProject()
    const env = electron(project, '')
    const { stdout } = await project.start(['--dev', '--flag'], env)
    expect(stdout).toBe(`dev --watch --${sandboxArg} --flag ${env.ELECTRON_EXEC_PATH}\n`)
  })
})

describe('the search for an Electron', () => {
  /** Does the same as the installer of the package `electron`. */
  const unpack = `
    const { mkdirSync, writeFileSync } = require('node:fs')
    mkdirSync(__dirname + '/dist', { recursive: true })
    writeFileSync(__dirname + '/dist/electron', '')
    writeFileSync(__dirname + '/path.txt', 'electron')`

  const setUp = (installer: string, builder?: string) => {
    const project = createFakeProject(builder)
    const countRuns = `require('node:fs').appendFileSync(${JSON.stringify(join(project.directory, 'runs'))}, '.')\n`
    project.write('node_modules/electron/install.js', countRuns + installer)
    return {
      project,
      find: async (env: NodeJS.ProcessEnv = {}) => {
        const { stdout } = await project.start(['--print-runtime'], env)
        return JSON.parse(stdout) as { path: string | null; reason?: string }
      },
      runs: () => project.read('runs').length,
    }
  }

  it('finds the one that ELECTRON_EXEC_PATH names', async () => {
    const { project, find } = setUp(unpack)
    const env = electron(project, '')
    expect(await find(env)).toEqual({ path: env.ELECTRON_EXEC_PATH })
  })

  it('finds the one in the folder that ELECTRON_OVERRIDE_DIST_PATH names', async () => {
    const { project, find } = setUp(unpack)
    const path = project.write('folder/electron', '')
    expect(await find({ ELECTRON_OVERRIDE_DIST_PATH: join(project.directory, 'folder') })).toEqual({ path })
  })

  it('finds the package beside the npm package of this program, but not in folders above', () => {
    const home = temporaryDirectory()
    const addElectron = (directory: string) => {
      const path = join(home, directory, 'node_modules/electron')
      mkdirSync(path, { recursive: true })
      return path
    }
    const installed = join(home, 'project/node_modules/dingodb-store-sandbox')
    addElectron('.')
    expect(electronPackageOf(installed)).toBeUndefined()
    expect(electronPackageOf(join(home, 'checkout'))).toBeUndefined()
    const beside = addElectron('project')
    expect(electronPackageOf(installed)).toBe(beside)
    expect(electronPackageOf(join(home, 'project'))).toBe(beside)
  })

  it('reports that the named one does not exist', async () => {
    expect(await setUp(unpack).find({ ELECTRON_EXEC_PATH: '/nowhere' })).toEqual({
      path: null,
      reason: 'There is no Electron at /nowhere. Correct or unset ELECTRON_EXEC_PATH.',
    })
  })

  it('downloads the one of the package electron once', async () => {
    const { project, find, runs } = setUp(unpack)
    const path = join(project.directory, 'node_modules/electron/dist/electron')
    expect(await find()).toEqual({ path })
    expect(await find()).toEqual({ path })
    expect(runs()).toBe(1)
  })

  it('downloads while the program is built, and reports a failure afterwards', async () => {
    const waitForDownload = `
      while (!require('node:fs').existsSync('node_modules/electron/.download-failed')) {
        if (process.uptime() > 20) process.exit(1)
      }`
    const { project, runs } = setUp('process.exit(1)', waitForDownload)
    const { stdout, stderr } = await project.start([], { DINGO_SANDBOX_RETRY_DOWNLOAD: 'yes' })
    expect(stdout).toBe('serve --open\n')
    expect(stderr).toContain(`${BROWSER}The download of Electron failed: Its installer ended with status 1.`)
    expect(runs()).toBe(1)
  })

  it('downloads again after an interrupted installation', async () => {
    const { project, find, runs } = setUp(unpack)
    project.write('node_modules/electron/dist/electron', 'incomplete')
    await find()
    expect(runs()).toBe(1)
  })

  it('does not download if ELECTRON_SKIP_BINARY_DOWNLOAD is set', async () => {
    const { find, runs } = setUp(unpack)
    expect((await find({ ELECTRON_SKIP_BINARY_DOWNLOAD: '1' })).path).toBeNull()
    expect(runs()).toBe(0)
  })

  it('repeats a failed download after a day, on request, or from another mirror', async () => {
    const { project, find, runs } = setUp('process.exit(1)')
    expect((await find()).reason).toContain('The download of Electron failed')
    expect((await find()).reason).toContain('The last download of Electron failed')
    expect(runs()).toBe(1)
    await find({ DINGO_SANDBOX_RETRY_DOWNLOAD: 'yes' })
    expect(runs()).toBe(2)
    await find({ ELECTRON_MIRROR: 'https://mirror.example/' })
    expect(runs()).toBe(3)
    const yesterday = new Date(Date.now() - 25 * 60 * 60_000)
    utimesSync(join(project.directory, 'node_modules/electron/.download-failed'), yesterday, yesterday)
    await find({ ELECTRON_MIRROR: 'https://mirror.example/' })
    expect(runs()).toBe(4)
  })

  it.each(['ELECTRON_GET_USE_PROXY', 'NO_PROXY', 'NODE_EXTRA_CA_CERTS'])(
    'repeats a failed download once %s is set',
    async (name) => {
      const { find, runs } = setUp('process.exit(1)')
      await find()
      await find({ [name]: '1' })
      expect(runs()).toBe(2)
    },
  )
})
