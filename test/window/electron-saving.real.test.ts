import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it, type TestContext } from 'vitest'
import { apiOfPage } from './support/api-of-page'
import { openRow, saveValue } from './support/data-screen'
import { peopleTable, putRow } from './support/people-table'
import { temporaryDirectory } from './support/temporary-directory'
import { startWindow, type WindowProgram } from './support/window-program'

const smallCluster = ['--coordinators', '1', '--stores', '1', '--base-port', '0']
/** Far more than screens show. */
const VALUE_BYTES = 1024 * 1024

/** Variables of the main process. */
interface Answers {
  /** Where files are saved. */
  folder: string
  dialogTitle?: string | undefined
  readonly messages: Array<{ readonly message: string }>
}

const directory = temporaryDirectory()
const value = Uint8Array.from({ length: VALUE_BYTES }, (_none, at) => (at * 31 + (at >> 8)) & 0xff)
let program: Promise<WindowProgram> | undefined

afterAll(async () => {
  await program?.then(
    ({ app }) => app.close(),
    () => undefined,
  )
  directory.remove()
})

/** Shows a row with a large value, and answers the dialogs of the system, which cannot be automated. */
async function start(context: TestContext): Promise<WindowProgram> {
  const window = await startWindow(context, directory.path, smallCluster)
  const { app, page } = window
  const api = apiOfPage(page)
  const { tableId } = await peopleTable(api)
  await putRow(api, tableId, 'photo', value)
  const { bytes } = await api.keyspace.resolve.query({ key: { kind: 'table', tableId, text: 'photo' } })
  await app.evaluate(({ dialog }, folder) => {
    const answers: Answers = { folder, messages: [] }
    Object.assign(globalThis, { answers })
    dialog.showMessageBox = (...args: unknown[]) => {
      answers.messages.push(args.at(-1) as Answers['messages'][number])
      return Promise.resolve({ response: 0, checkboxChecked: false })
    }
    dialog.showSaveDialog = (...args: unknown[]) => {
      const { title, defaultPath = '' } = args.at(-1) as Electron.SaveDialogOptions
      answers.dialogTitle = title
      return Promise.resolve({ canceled: false, filePath: `${answers.folder}/${defaultPath.replace(/.*[\\/]/, '')}` })
    }
  }, directory.path)
  await openRow(page, Buffer.from(bytes).toString('hex'))
  return window
}

async function theWindow(context: TestContext): Promise<WindowProgram> {
  const window = await (program ??= start(context))
  return window
}

describe('saving files in the window', () => {
  it('saves a whole value byte by byte', async (context) => {
    const { page } = await theWindow(context)
    await saveValue(page)
    const path = join(directory.path, 'people-photo.bin')
    await expect.poll(() => existsSync(path) && readFileSync(path).equals(value)).toBe(true)
  })

  it('gives the dialog a title instead of the blob URL', async (context) => {
    const { app } = await theWindow(context)
    expect(await app.evaluate(() => (globalThis as unknown as { answers: Answers }).answers.dialogTitle)).toBe(
      'Save a file',
    )
  })

  it('shows that a file cannot be written', async (context) => {
    const { app, page } = await theWindow(context)
    // Not even root can create a folder below a file.
    await app.evaluate(
      (_electron, folder) => {
        ;(globalThis as unknown as { answers: Answers }).answers.folder = folder
      },
      import.meta.filename,
    )
    await saveValue(page)
    await expect
      .poll(() => app.evaluate(() => (globalThis as unknown as { answers: Answers }).answers.messages))
      .toMatchObject([{ message: expect.stringContaining('not saved') as string }])
  })
})
