import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { apiOfPage } from './support/api-of-page'
import { peopleTable, putRow, valueOfRow } from './support/people-table'
import { temporaryDirectory } from './support/temporary-directory'
import { until } from './support/until'
import { runWindow, startWindow, type WindowProgram } from './support/window-program'

const smallCluster = ['--coordinators', '1', '--stores', '1', '--base-port', '0']
const exitOf = ({ app }: WindowProgram) =>
  once(app.process(), 'exit') as Promise<[code: number | null, signal: string | null]>

let userData: ReturnType<typeof temporaryDirectory>
let started: WindowProgram | undefined
beforeEach(() => {
  userData = temporaryDirectory()
})
afterEach(async () => {
  // A failed test may have left it open.
  await started?.app.close().catch(() => undefined)
  started = undefined
  userData.remove()
})

interface LogEntry {
  readonly event: string
  readonly phase?: string
  readonly where?: string
  readonly message?: string
  readonly stack?: string
}

function logged(): readonly LogEntry[] {
  const logs = join(userData.path, 'logs')
  if (!existsSync(logs)) return []
  const lines = readdirSync(logs)
    .sort()
    .flatMap((name) => readFileSync(join(logs, name), 'utf8').split('\n'))
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as LogEntry)
}

const phases = () => logged().flatMap(({ event, phase }) => (event === 'session.phase' ? (phase ?? []) : []))

/** Locked folders in the user data directory. */
const locksLeft = () =>
  readdirSync(userData.path, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.sandbox-lock'))

/** Processes with the user data directory in their arguments. Linux lists the program, its helpers and its nodes. */
const processesLeft = () =>
  process.platform !== 'linux'
    ? []
    : readdirSync('/proc')
        .filter((name) => /^\d+$/.test(name))
        .filter((id) => {
          try {
            return readFileSync(`/proc/${id}/cmdline`, 'utf8').includes(userData.path)
          } catch {
            // It has just ended.
            return false
          }
        })

function expectNothingLeft(): void {
  expect(logged().filter(({ event }) => event === 'defect')).toEqual([])
  expect(locksLeft()).toEqual([])
  expect(processesLeft()).toEqual([])
}

describe('signals to the desktop program', () => {
  it('stops its cluster at SIGTERM and at SIGINT, and leaves nothing behind', async (context) => {
    const stop = async (program: WindowProgram, signal: NodeJS.Signals) => {
      expect(locksLeft()).not.toEqual([])
      const exit = exitOf(program)
      program.app.process().kill(signal)
      expect(await exit, signal).toEqual([0, null])
      expect(phases().slice(-2), signal).toEqual(['closing', 'closed'])
      expectNothingLeft()
    }
    started = await startWindow(context, userData.path, smallCluster)
    const api = apiOfPage(started.page)
    const { tableId } = await peopleTable(api)
    await putRow(api, tableId, 'ada', 'acknowledged')
    await stop(started, 'SIGTERM')

    started = await startWindow(context, userData.path, smallCluster)
    const reopened = apiOfPage(started.page)
    await until('the cluster runs', async () => (await reopened.session.get.query()).phase === 'running')
    expect(await valueOfRow(reopened, tableId, 'ada')).toBe('acknowledged')
    await stop(started, 'SIGINT')
    // Otherwise, the last phases could be those of the first start.
    expect(phases().filter((phase) => phase === 'closed')).toHaveLength(2)
  })

  it('stops gracefully at a signal while it opens the workspace', async (context) => {
    const run = await runWindow(context, userData.path, smallCluster)
    await until('the workspace is being taken', () => Promise.resolve(phases().includes('starting')))
    run.kill('SIGTERM')
    expect(await run.exit).toBe(0)
    expect(phases().at(-1)).toBe('closed')
    expectNothingLeft()
  })
})

it('asks before it closes or reloads a window with typed text, but not at a signal', async (context) => {
  started = await startWindow(context, userData.path)
  const { app, page } = started
  await app.evaluate(({ dialog }) => {
    const asked: unknown[] = []
    Object.assign(globalThis, { asked })
    // Keeps editing.
    dialog.showMessageBoxSync = (...args: unknown[]) => asked.push(args.at(-1)) && 1
    dialog.showMessageBox = (...args: unknown[]) => {
      asked.push(args.at(-1))
      return Promise.resolve({ response: 1, checkboxChecked: false })
    }
  })
  const asked = () => app.evaluate(() => (globalThis as { asked?: Array<{ message: string }> }).asked)
  await page.evaluate("window.location.hash = '#/connect'")
  const name = page.getByRole('textbox', { name: 'Name' })
  await name.fill('typed')
  const question = { message: 'Discard your changes?' }
  await app.evaluate(({ Menu }) => Menu.getApplicationMenu()?.getMenuItemById('program.quit')?.click())
  await expect.poll(asked).toMatchObject([question])
  await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.webContents.reload())
  await expect.poll(asked).toMatchObject([question, question])
  // As the Dock of macOS does.
  await app.evaluate((electron) => electron.app.quit())
  await expect.poll(asked).toMatchObject([question, question, question])
  const file = join(userData.path, 'any.dingo-cluster')
  writeFileSync(file, 'DINGOCLU')
  const second = await runWindow(context, userData.path, [file])
  await page.getByRole('button', { name: 'Keep editing' }).click()
  expect(await second.exit).toBe(1)
  expect(second.output()).toContain('Its window has unsaved changes')
  expect(await name.inputValue()).toBe('typed')
  const exit = exitOf(started)
  app.process().kill('SIGTERM')
  expect(await exit).toEqual([0, null])
  expectNothingLeft()
})

describe('unexpected errors of the desktop program', () => {
  it.for(['uncaught exception', 'unhandled rejection'] as const)(
    'logs an error (%s) and shows it before the desktop program ends',
    async (kind, context) => {
      started = await startWindow(context, userData.path)
      const exit = exitOf(started)
      const output: string[] = []
      started.app.process().stdout?.on('data', (chunk: Buffer) => output.push(String(chunk)))
      await started.app.evaluate(({ dialog }, isRejection) => {
        // The real dialog would block.
        dialog.showErrorBox = (title, content) => process.stdout.write(`shown: ${title}: ${content}\n`)
        setTimeout(() => {
          const error = new Error('something that cannot be')
          if (isRejection) void Promise.reject(error)
          else throw error
        }, 0)
      }, kind === 'unhandled rejection')
      expect(await exit).toEqual([1, null])
      expect(output.join('')).toMatch(/shown: DingoDB Store Sandbox: .*something that cannot be/)
      const [defect] = logged().filter(({ event }) => event === 'defect')
      expect(defect).toMatchObject({ where: kind, message: 'something that cannot be' })
      expect(defect?.stack).toMatch(/\n\s+at /)
    },
  )
})

describe('folders that do not open', () => {
  it('shows why a folder does not open', async (context) => {
    started = await startWindow(context, userData.path)
    const { app } = started
    await app.evaluate(({ dialog, shell }) => {
      const told: unknown[] = []
      Object.assign(globalThis, { told })
      shell.openPath = () => Promise.resolve('No application is registered.')
      dialog.showMessageBox = (...args: unknown[]) => {
        told.push(args.at(-1))
        return Promise.resolve({ response: 0, checkboxChecked: false })
      }
    })
    const told = () => app.evaluate(() => (globalThis as { told?: Array<{ message: string; detail: string }> }).told)
    const click = (id: string) =>
      app.evaluate(({ Menu }, item) => Menu.getApplicationMenu()?.getMenuItemById(item)?.click(), id)
    await click('logs.openFolder')
    await expect
      .poll(told)
      .toMatchObject([
        { message: 'The folder did not open.', detail: expect.stringMatching(/logs[^]*No application/) as string },
      ])
    await click('workspace.openFolder')
    await expect.poll(async () => (await told())?.at(-1)?.message).toBe('There is no folder to open.')
  })
})
