import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it, type TestContext } from 'vitest'
import { addressOfRun } from '#tools/lab/common/links'
import { projectDirectory } from '../support/capabilities'
import { choose, expectPolicyEnforced, expectQuietConsole, expectShown } from './support/page-checks'
import { askPermissions, describeWorld, goToAddress, statusesOf, tryToLeave } from './support/page-scripts.js'
import { temporaryDirectory } from './support/temporary-directory'
import { runWindow, startWindow, type WindowProgram } from './support/window-program'

const userData = temporaryDirectory()
let program: Promise<WindowProgram> | undefined

/** Shared by the tests of this file, which must not leave changes. */
const theWindow = (context: TestContext) => (program ??= startWindow(context, userData.path))

afterAll(async () => {
  // The test that started it has reported a failed start.
  await program?.then(
    ({ app }) => app.close(),
    () => undefined,
  )
  userData.remove()
})

/** From the log. */
function sessionPhases(userDataDirectory: string): readonly string[] {
  const logs = join(userDataDirectory, 'logs')
  if (!existsSync(logs)) return []
  const lines = readdirSync(logs).flatMap((name) => readFileSync(join(logs, name), 'utf8').trimEnd().split('\n'))
  return lines.flatMap((line) => {
    const { event, phase } = JSON.parse(line) as { readonly event: string; readonly phase: string }
    return event === 'session.phase' ? [phase] : []
  })
}

describe('the desktop window', () => {
  it('shows the versions of its runtime', async (context) => {
    const { app, page } = await theWindow(context)
    await page.evaluate(goToAddress, '/system')
    await page.getByRole('heading', { name: 'Ready on this machine' }).waitFor()
    const versions = await app.evaluate(() => ({ electron: process.versions['electron'], node: process.versions.node }))
    const text = await page.locator('main').innerText()
    expect(text).toContain(versions.electron)
    expect(text).toContain(versions.node)
    expect(await page.getByRole('row').count()).toBe(4)
    expect(
      await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows().map((each) => each.isVisible())),
    ).toEqual([true])
  })

  it('opens a file dialog from the menu without a click in the page', async (context) => {
    const { app, page } = await theWindow(context)
    // Playwright's own event does not say when it starts to intercept. An earlier click would open a real dialog,
    // which blocks `window.open` in the later tests.
    const driver = await page.context().newCDPSession(page)
    const modes: string[] = []
    driver.on('Page.fileChooserOpened', ({ mode }) => modes.push(mode))
    await driver.send('Page.enable')
    await driver.send('Page.setInterceptFileChooserDialog', { enabled: true })
    await app.evaluate(({ Menu }) => Menu.getApplicationMenu()?.getMenuItemById('file.open')?.click())
    await expect.poll(() => modes).toEqual(['selectSingle'])
    await driver.detach()
  })

  it('opens what macOS names in events, and says in one sentence if it cannot', async (context) => {
    const { app, page } = await theWindow(context)
    const open = (event: 'open-file' | 'open-url', item: string) =>
      app.evaluate(
        ({ app: electron }, args) => electron.emit(args[0] ?? '', { preventDefault: () => 0 }, args[1]),
        [event, item],
      )
    await open('open-file', join(projectDirectory, 'package.json'))
    await page.getByText(/^package\.json is neither a run/).waitFor()
    await open('open-url', 'dingodb-sandbox://workbench')
    await expect.poll(() => page.url()).toMatch(/#\/workbench$/)
  })

  it('changes the language of the menu with the page, and the theme of the page with the menu', async (context) => {
    const { app, page } = await theWindow(context)
    await choose(page, 'light', 'zh-CN')
    await expect
      .poll(() => app.evaluate(({ Menu }) => Menu.getApplicationMenu()?.items.map(({ label }) => label)))
      .toContain('文件')
    await app.evaluate(({ Menu }) => Menu.getApplicationMenu()?.getMenuItemById('theme.dark')?.click())
    await expectShown(page, { theme: 'dark' })
    expect(await app.evaluate(({ nativeTheme }) => nativeTheme.themeSource)).toBe('dark')
    await choose(page, 'dark', 'en')
    await expect
      .poll(() => app.evaluate(({ Menu }) => Menu.getApplicationMenu()?.items.map(({ label }) => label)))
      .toContain('File')
  })

  it('receives changes after its page was reloaded', async (context) => {
    const { app, page } = await theWindow(context)
    for (const theme of ['light', 'dark'] as const) {
      await page.reload()
      await page.getByRole('heading', { level: 1 }).waitFor()
      await app.evaluate(({ Menu }, id) => Menu.getApplicationMenu()?.getMenuItemById(id)?.click(), `theme.${theme}`)
      await expectShown(page, { theme })
    }
  })
})

describe('the page in the desktop window', () => {
  it('causes no errors in the console of the window', async (context) => {
    const { page } = await theWindow(context)
    await expectQuietConsole(page)
  })

  it('has no access to Node and Electron', async (context) => {
    const { app, page } = await theWindow(context)
    const preferences = await app.evaluate(({ BrowserWindow }) => {
      const contents = BrowserWindow.getAllWindows()[0]?.webContents as unknown as {
        getLastWebPreferences(): Record<string, unknown>
      }
      return contents.getLastWebPreferences()
    })
    expect(preferences).toMatchObject({
      sandbox: true,
      contextIsolation: true,
      nodeIntegration: false,
      webSecurity: true,
    })
    expect(preferences['webviewTag']).not.toBe(true)
    expect(await page.evaluate(describeWorld)).toEqual({
      origin: 'app://sandbox',
      isSecureContext: true,
      nodeNames: [],
      fromPreload: ['kind', 'onCommand'],
      cookie: '',
    })
  })

  it('enforces its content security policy in the window', async (context) => {
    const { page } = await theWindow(context)
    await expectPolicyEnforced(page)
    await page.reload()
    await page.getByRole('heading', { level: 1 }).waitFor()
  })

  it('cannot navigate away or open another window', async (context) => {
    const { app, page } = await theWindow(context)
    const opened = () => app.evaluate(() => (globalThis as { opened?: string[] }).opened)
    await app.evaluate(({ shell }) => {
      const record: string[] = []
      Object.assign(globalThis, { opened: record })
      shell.openExternal = (address) => Promise.resolve(void record.push(address))
    })
    const addresses = ['https://example.org/docs', 'http://example.org/', 'file:///etc/passwd', 'app://sandbox/']
    expect(await page.evaluate(tryToLeave, addresses)).toEqual([false, false, false, false])
    await expect.poll(opened).toEqual(['https://example.org/docs'])
    expect(page.url()).toMatch(/^app:\/\/sandbox\/#\/\w+$/)
    expect(await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows().length)).toBe(1)
    // The driver waits for the blocked navigation until there is another one.
    await page.reload()
    await page.getByRole('heading', { level: 1 }).waitFor()
  })

  it('opens a dropped file, and does not leave the page for another one', async (context) => {
    const { page } = await theWindow(context)
    const driver = await page.context().newCDPSession(page)
    const drop = async (file: string) => {
      const data = { items: [], files: [join(projectDirectory, file)], dragOperationsMask: 1 }
      for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
        await driver.send('Input.dispatchDragEvent', { type, x: 500, y: 400, data })
    }
    await drop('resources/lab/2-split-vote.lab')
    await expect.poll(() => page.url()).toMatch(/#\/lab/)
    await drop('package.json')
    await page.getByText(/^package\.json is neither a run/).waitFor()
    expect(page.url()).toMatch(/^app:.*#\/lab/)
  })

  it('may show notifications, and gets no other permission', async (context) => {
    const { page } = await theWindow(context)
    const answers = await page.evaluate(askPermissions)
    const names = ['geolocation', 'notifications', 'camera', 'microphone', 'midi', 'clipboard-read']
    expect(answers).toEqual({
      states: { ...Object.fromEntries(names.map((name) => [name, 'denied'])), notifications: 'granted' },
      notification: 'granted',
      // PERMISSION_DENIED
      position: 1,
    })
  })

  it('can load only files of the page', async (context) => {
    const { page } = await theWindow(context)
    const paths = ['/index.html', '/..%2f..%2fpackage.json', '/%2e%2e/%2e%2e/package.json', '/assets/none.js']
    const statuses = await page.evaluate(statusesOf, paths)
    expect(statuses).toEqual([200, 404, 404, 404])
  })

  it('copies text without asking for a permission', async (context) => {
    const { app, page } = await theWindow(context)
    await page.evaluate(goToAddress, '/system')
    await page.getByRole('button', { name: 'Copy for a report' }).click()
    await page.getByRole('button', { name: 'Copied' }).waitFor()
    expect(await app.evaluate(({ clipboard }) => clipboard.readText())).toContain('Electron')
  })

  it('reloads when its process has crashed', async (context) => {
    const { app } = await theWindow(context)
    const heading = await app.evaluate(({ BrowserWindow }) => {
      const contents = BrowserWindow.getAllWindows()[0]?.webContents
      const findHeading = `new Promise((resolve) => {
        const look = () => {
          const heading = document.querySelector('h1')
          if (heading === null) setTimeout(look, 10)
          else resolve(heading.textContent)
        }
        look()
      })`
      return new Promise<unknown>((resolve) => {
        contents?.once('did-finish-load', () => resolve(contents.executeJavaScript(findHeading)))
        contents?.forcefullyCrashRenderer()
      })
    })
    expect(heading).toBe('About this program')
  })
})

describe('a window with a cluster', () => {
  it('keeps its cluster when the page crashes, and stops it before it closes', async (context) => {
    const directory = temporaryDirectory()
    const smallCluster = ['--coordinators', '1', '--stores', '1', '--base-port', '0']
    const { app, page } = await startWindow(context, directory.path, smallCluster)
    await expect.poll(() => sessionPhases(directory.path)).toContain('running')
    await page.reload()
    await page.getByRole('heading', { level: 1 }).waitFor()
    expect(sessionPhases(directory.path)).toEqual(['starting', 'starting', 'running'])
    const exit = new Promise<number | null>((resolve) => app.process().once('exit', (code) => resolve(code)))
    await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close())
    expect(await exit).toBe(0)
    expect(sessionPhases(directory.path).slice(-2)).toEqual(['closing', 'closed'])
    directory.remove()
  })
})

describe('starting the desktop program', () => {
  it('shows the first window when the program is started twice', async (context) => {
    const { app } = await theWindow(context)
    await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.hide())
    const second = await runWindow(context, userData.path)
    expect(await second.exit).toBe(0)
    expect(second.output()).toContain('already running')
    await expect
      .poll(() => app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows().map((each) => each.isVisible())))
      .toEqual([true])
  })

  it('opens the run that a second start names, and refuses one that cannot be read', async (context) => {
    const { app, page } = await theWindow(context)
    await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.hide())
    const run = join('resources', 'lab', '2-split-vote.lab')
    const second = await runWindow(context, userData.path, [run])
    expect(await second.exit).toBe(0)
    expect(second.output()).toContain(`It has opened ${join(projectDirectory, run)}.`)
    await expect.poll(() => page.url()).toMatch(/#\/lab/)
    expect(await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isVisible())).toBe(true)
    const text = 'dingo-lab 1\nseed 7\n@0/2000ms table t'
    const address = await addressOfRun({ text, position: { branch: 'main', event: 400 } })
    const linked = await runWindow(context, userData.path, [`dingodb-sandbox:/${address}`])
    expect(await linked.exit).toBe(0)
    expect(linked.output()).toContain('It has opened')
    // An earlier test has crashed the page, which the driver does not follow any more.
    const cursor = () =>
      app.evaluate(({ BrowserWindow }) => {
        const read = `document.querySelector('[role=slider]')?.getAttribute('aria-valuenow')`
        return BrowserWindow.getAllWindows()[0]?.webContents.executeJavaScript(read) as Promise<string | undefined>
      })
    await expect.poll(cursor).toBe('400')
    const third = await runWindow(context, userData.path, ['missing.dingo-cluster'])
    expect(await third.exit).toBe(1)
    expect(third.output()).toContain('DISK_NOT_FOUND')
  })

  it('survives a second start from a folder with Chinese characters and a space', async (context) => {
    const { app } = await theWindow(context)
    const folder = join(userData.path, '我的 文件')
    mkdirSync(folder)
    copyFileSync(join(projectDirectory, 'resources/lab/2-split-vote.lab'), join(folder, '选举.lab'))
    const second = await runWindow(context, userData.path, ['选举.lab'], folder)
    expect(await second.exit).toBe(0)
    expect(second.output()).toContain(join('我的 文件', '选举.lab'))
    expect(await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows().length)).toBe(1)
  })

  it('has no built file that begins with require, which crashes some starts of Electron 41', () => {
    const built = join(projectDirectory, 'out/main')
    const bundles = readdirSync(built).filter((name) => name.endsWith('.cjs'))
    expect(bundles).toContain('electron.cjs')
    expect(bundles.filter((name) => readFileSync(join(built, name), 'utf8').startsWith('require('))).toEqual([])
  })

  it('explains that a file cannot be the workspace', async (context) => {
    const directory = temporaryDirectory()
    const run = await runWindow(context, directory.path, ['--workspace', import.meta.filename])
    await run.saying(/cannot be used: it is a file.*WORKSPACE_NOT_USABLE/)
    expect(run.output()).not.toMatch(/\n\s+at /)
    // The window stays open and offers another workspace.
    run.kill()
    await run.exit
    directory.remove()
  })

  it("restores the window's position and the preferences", async (context) => {
    const directory = temporaryDirectory()
    const bounds = { x: 60, y: 50, width: 900, height: 600 }
    const first = await startWindow(context, directory.path)
    await choose(first.page, 'light', 'zh-CN')
    await first.app.evaluate(({ BrowserWindow }, to) => BrowserWindow.getAllWindows()[0]?.setBounds(to), bounds)
    await expect
      .poll(() => first.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.getBounds()))
      .toEqual(bounds)
    await first.app.close()

    const second = await startWindow(context, directory.path)
    const state = await second.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.getBounds())
    expect(state).toEqual(bounds)
    await expectShown(second.page, { theme: 'light', language: 'zh-CN' })
    await second.app.close()
    directory.remove()
  })
})
