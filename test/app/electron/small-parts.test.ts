import { EventEmitter } from 'node:events'
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Session } from 'electron'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { saveOwnDownloads } from '#app/electron/downloads'
import { GracefulQuit } from '#app/electron/graceful-quit'
import { ReloadBudget, frameColors } from '#app/electron/main-window'
import { resolveMenuLanguage } from '#app/electron/menu/labels'
import { isCommandId } from '#app/electron/preload/window-host'
import { isOwnAddress, isOwnBlob } from '#app/electron/security'
import { parseWindowCommandLine } from '#app/electron/window-command-line'
import type { ProgramLog } from '#app/session/program-log'
import { FatalErrorHandler, describeFatalError } from '#app/session/shutdown'
import { SimulatedClock } from '#base/env/simulated/simulated-clock'
import { SandboxError } from '#base/errors/sandbox-error'
import { needsUnix } from '#test/support/skip'

describe('parseWindowCommandLine', () => {
  it("finds the program's own options among those of Chromium", () => {
    const args = ['--no-sandbox', '--workspace', '/w', '--user-data-dir=/u', '--lang=zh-CN']
    expect(parseWindowCommandLine(args)).toMatchObject({ workspace: '/w', 'no-cluster': false })
    expect(parseWindowCommandLine(['--workspace=/w'])).toMatchObject({ workspace: '/w' })
    expect(parseWindowCommandLine(['--no-cluster'])).toMatchObject({ 'no-cluster': true })
    expect(parseWindowCommandLine(['--stores=1'])).toMatchObject({ stores: 1 })
    expect(() => parseWindowCommandLine(['--no-cluster', '--stores=1'])).toThrow('cannot be combined with --stores')
    expect(() => parseWindowCommandLine(['a.lab', '--stores=1'])).toThrow('--stores is an option of a cluster')
    expect(() => parseWindowCommandLine(['a.lab', '--engine=level'])).toThrow('--engine is an option of a cluster')
    expect(() => parseWindowCommandLine(['--engine=levl'])).toThrow('or a path such as')
    expect(parseWindowCommandLine(['a.lab', '--engine=./a.ts', '--add-engine=./b.ts'])).toMatchObject({
      labEngines: { engine: { name: './a.ts' }, addedEngines: ['./b.ts'] },
    })
    expect(() => parseWindowCommandLine(['--workspace', '-'])).toThrow('needs a path')
  })

  it.each([
    [['--ephemrel'], /Unknown option --ephemrel.*--ephemeral/],
    [['-ephemeral'], /Unknown option -ephemeral.*--ephemeral/],
    [['--disable-gpu'], /--disable-gpu.*--chromium/],
    [['--chromium', '--disable-gpu', '--ephemrel'], /--ephemrel/],
    [['--chromium', 'disable-gpu'], /--chromium.*switch/],
    [['--chromium', '--ephemeral'], /--chromium.*switch/],
    [['--ephemeral=yes'], /--ephemeral/],
    [['--workspace'], /--workspace/],
    [['--workspace', ''], /--workspace needs a/],
    [['--workspace', '--ephemeral'], /--workspace/],
    [['a.lab', 'b.lab'], /b\.lab/],
  ])('refuses %j, instead of opening the last workspace', (args, message) => {
    expect(() => parseWindowCommandLine(args)).toThrow(message)
  })

  it('leaves each switch after --chromium to Chromium', () => {
    const args = ['--chromium', '--disable-gpu', '--ephemeral', '--chromium', '--force-device-scale-factor=2']
    expect(parseWindowCommandLine(args)).toMatchObject({ ephemeral: true, item: undefined })
  })
})

describe('what the desktop opens', () => {
  const itemOf = (...args: readonly string[]) => parseWindowCommandLine(args).item

  it('is a path or, on Linux, a file: URL', () => {
    expect(itemOf('--no-sandbox', '/home/a b/run.lab')).toBe('/home/a b/run.lab')
    const path = resolve('/home/a b/运.lab')
    expect(itemOf(pathToFileURL(path).href)).toBe(path)
    const remote = 'file://other-machine/run.lab'
    expect(itemOf(remote)).toBe(process.platform === 'win32' ? String.raw`\\other-machine\run.lab` : remote)
  })

  it('is not the value of an option for the browser', () => {
    expect(itemOf('--port', '8080', '--test-engine', '/engine.mjs')).toBeUndefined()
  })

  it('is only the link if there is one, without options that another program has added', () => {
    const link = 'dingodb-sandbox://lab?run=abc'
    expect(parseWindowCommandLine(['--workspace', '/w', '/a.lab', link, '--engine=x'])).toEqual({ item: link })
  })
})

describe('isOwnAddress', () => {
  it.each(['app://sandbox', 'app://sandbox/', 'app://sandbox/regions/1?at=2'])(
    'accepts %s as an address of the page',
    (address) => {
      expect(isOwnAddress(address)).toBe(true)
    },
  )
  it.each(['app://sandbox.evil/', 'app://other/', 'https://sandbox/', 'file:///x', 'app:sandbox', ''])(
    'rejects %j as an address of the page',
    (address) => {
      expect(isOwnAddress(address)).toBe(false)
    },
  )
})

describe('isOwnBlob', () => {
  it('lets a page save only blobs that it has created', () => {
    expect(isOwnBlob('blob:app://sandbox/6f1c-2b')).toBe(true)
    for (const other of [
      'blob:https://example.org/1',
      'blob:app://sandbox.evil/1',
      'app://sandbox/assets/a.js',
      'data:,x',
      '',
    ]) {
      expect(isOwnBlob(other)).toBe(false)
    }
  })
})

describe('saved files', needsUnix('file modes and links'), () => {
  it.each([
    ['completed', false, 'secret', 0o600, 0],
    ['interrupted', false, 'old', 0o640, 1],
    ['completed', true, 'old', 0o640, 1],
  ])(
    'replaces the target of a link with a private file only after a whole download (%s), outside of folders that are read (%s)',
    async (state, isRead, ...expected) => {
      const directory = mkdtempSync(join(tmpdir(), 'saved-'))
      try {
        const path = join(directory, 'value.bin')
        writeFileSync(path, 'old')
        chmodSync(path, 0o640)
        symlinkSync(path, join(directory, 'link'))
        const session = new EventEmitter()
        const showFailure = vi.fn()
        saveOwnDownloads(session as unknown as Session, {
          choosePath: async () => join(directory, 'link'),
          readFolders: () => (isRead ? [directory] : []),
          showFailure,
        })
        let downloadPath = ''
        const item = Object.assign(new EventEmitter(), {
          getURL: () => 'blob:app://sandbox/1',
          getFilename: () => 'value.bin',
          getSavePath: () => downloadPath,
          setSavePath: (chosen: string) => (downloadPath = chosen),
        })
        session.emit('will-download', { preventDefault: () => undefined }, item)
        writeFileSync(downloadPath, 'secret')
        item.emit('done', {}, state)
        await expect.poll(() => existsSync(downloadPath)).toBe(false)
        expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777, showFailure.mock.calls.length]).toEqual(
          expected,
        )
      } finally {
        rmSync(directory, { recursive: true })
      }
    },
  )
})

describe('isCommandId', () => {
  it('accepts only ids of menu commands', () => {
    expect(isCommandId('session.new')).toBe(true)
    for (const other of ['session', 'a.b.c', 'a.<b>', '__proto__', `a.${'b'.repeat(80)}`, '', 7, undefined, {}]) {
      expect(isCommandId(other)).toBe(false)
    }
  })
})

describe('GracefulQuit', () => {
  const world = () => {
    let ended: () => void = () => undefined
    let failed: (error: Error) => void = () => undefined
    const ending = new Promise<void>((resolve, reject) => {
      ended = resolve
      failed = reject
    })
    const parts = {
      mayQuit: vi.fn(() => Promise.resolve(true)),
      shutDown: vi.fn(() => ending),
      exit: vi.fn(),
      exitAtOnce: vi.fn(),
      report: vi.fn(() => Promise.resolve()),
    }
    return { ended, failed, parts, quit: new GracefulQuit(parts) }
  }

  it('closes everything before it lets the window go', async () => {
    const { quit, parts, ended } = world()
    expect(quit.requestExit()).toBe(false)
    expect(parts.exit).not.toHaveBeenCalled()
    ended()
    await expect.poll(() => parts.exit).toHaveBeenCalledOnce()
    expect(quit.requestExit()).toBe(true)
    expect(quit.signal.aborted).toBe(true)
    expect(parts.shutDown).toHaveBeenCalledOnce()
    expect(parts.exitAtOnce).not.toHaveBeenCalled()
  })

  it('ends only if the user agrees, or at a signal', async () => {
    const { quit, parts } = world()
    parts.mayQuit.mockResolvedValue(false)
    expect(quit.requestExit()).toBe(false)
    await expect.poll(() => parts.mayQuit).toHaveBeenCalledOnce()
    expect(quit.requestExit()).toBe(false)
    expect([quit.signal.aborted, parts.exitAtOnce.mock.calls]).toEqual([false, []])
    quit.quitAtSignal()
    expect(quit.signal.aborted).toBe(true)
    quit.quitAtSignal()
    expect(parts.exitAtOnce).toHaveBeenCalledOnce()
  })

  it('ends the program at once at a second request to quit', async () => {
    const { quit, parts } = world()
    quit.requestExit()
    await expect.poll(() => parts.shutDown).toHaveBeenCalledOnce()
    expect(quit.requestExit()).toBe(false)
    expect(parts.exitAtOnce).toHaveBeenCalledOnce()
    expect(parts.shutDown).toHaveBeenCalledOnce()
  })

  it('reports why something does not close, and ends the program', async () => {
    const { quit, parts, failed } = world()
    parts.report.mockImplementation(() => Promise.resolve(expect(parts.exitAtOnce).not.toHaveBeenCalled()))
    expect(quit.signal.aborted).toBe(false)
    quit.requestExit()
    await expect.poll(() => parts.shutDown).toHaveBeenCalledOnce()
    const error = new Error('store-1 did not end')
    failed(error)
    await expect.poll(() => parts.exitAtOnce).toHaveBeenCalledOnce()
    expect(parts.report).toHaveBeenCalledExactlyOnceWith(error)
  })
})

describe('ReloadBudget', () => {
  it('reloads a crashed page at most three times a minute', () => {
    const budget = new ReloadBudget()
    expect([0, 1000, 2000, 3000].map((atMs) => budget.spend(atMs))).toEqual([true, true, true, false])
    expect(budget.spend(60_500)).toBe(true)
    expect(budget.spend(60_600)).toBe(false)
  })
})

describe('resolveLanguage', () => {
  it('uses the chosen language, else that of the system, else English', () => {
    expect(resolveMenuLanguage('zh-CN', 'en-US')).toBe('zh-CN')
    expect(resolveMenuLanguage('en', 'zh-CN')).toBe('en')
    expect(['zh-CN', 'zh-TW', 'zh', 'en-GB', 'de', ''].map((locale) => resolveMenuLanguage('system', locale))).toEqual([
      'zh-CN',
      'zh-CN',
      'zh-CN',
      'en',
      'en',
      'en',
    ])
  })
})

describe('describeFatalError', () => {
  it('shows the message of a fatal error with its code', () => {
    expect(describeFatalError(new SandboxError('DISK_LOCKED', 'The folder is in use.'))).toBe(
      'The folder is in use. (DISK_LOCKED)',
    )
    expect(describeFatalError(new TypeError('x is undefined'))).toMatch(/unexpected error: x is undefined/)
  })
})

describe('FatalErrorHandler', () => {
  afterEach(() => void vi.restoreAllMocks())

  const world = () => {
    const steps: string[] = []
    const step = (name: string) => (text?: unknown) => {
      steps.push(typeof text === 'string' ? `${name}: ${text}` : name)
      return Promise.resolve()
    }
    const log: ProgramLog = {
      directory: '/logs',
      write: (level, event, { where, message, stack }) =>
        steps.push(`log: ${level} ${event} ${String(where)} ${String(message)} ${typeof stack}`),
      close: step('closeLog'),
    }
    const print = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const clock = new SimulatedClock()
    const parts = { clock, showMessage: step('show'), exit: () => void steps.push('exit') }
    return { steps, print, log, clock, end: new FatalErrorHandler(parts) }
  }

  it('logs a fatal error and shows it to the user before it ends the program', async () => {
    const { steps, print, log, end } = world()
    end.logTo(log)
    await end.handle(new TypeError('x is undefined'), 'uncaught exception')
    expect(steps).toEqual([
      'log: error defect uncaught exception x is undefined string',
      'closeLog',
      'show: The program ends because of an unexpected error: x is undefined',
      'exit',
    ])
    expect(print.mock.calls.join('')).toMatch(/x is undefined[^]*\n\s+at /)
  })

  it('shows a fatal error without a log, and ends the program even if that fails', async () => {
    const { steps, clock, end } = world()
    await end.handle('no words', 'start')
    expect(steps).toEqual(['show: The program ends because of an unexpected error: no words', 'exit'])
    const exit = vi.fn()
    const parts = { clock, showMessage: () => Promise.reject(new Error('no screen')), exit }
    await expect(new FatalErrorHandler(parts).handle('no words', 'start')).rejects.toThrow('no screen')
    expect(exit).toHaveBeenCalledOnce()
  })

  it('ends the program only once, and prints later errors', async () => {
    const { steps, print, end } = world()
    await Promise.all([end.handle(new Error('first'), 'start'), end.handle(new Error('second'), 'start')])
    expect(steps.filter((step) => step === 'exit')).toHaveLength(1)
    expect(steps.join()).not.toContain('second')
    expect(print.mock.calls.join('')).toContain('second')
  })
})

describe('frameColors', () => {
  it('has the colours of the page', () => {
    const tokens = readFileSync(join(import.meta.dirname, '../../../src-renderer/ui/tokens.css'), 'utf8')
    for (const theme of ['light', 'dark'] as const) {
      const block = tokens.slice(tokens.indexOf(`[data-theme='${theme}']`))
      const colorOf = (name: string) => new RegExp(`--color-${name}: (#\\w+)`).exec(block)?.[1]
      expect({ frame: colorOf('bar'), symbols: colorOf('text-muted'), panel: colorOf('surface') }).toEqual(
        frameColors[theme],
      )
    }
  })
})
