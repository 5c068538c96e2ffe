import { execFile, execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Page } from 'playwright-core'
import { FakeDingoDB } from '../support/fake-dingodb/fake-dingodb'
import { troubles } from '../support/fake-dingodb/troubles'
import { visit } from '../window/support/all-screens'
import { apiOfPage } from '../window/support/api-of-page'
import { launchChromiumForScript } from '../window/support/chromium'
import { startHeadless } from '../window/support/headless-program'
import { peopleTable } from '../window/support/people-table'
import { temporaryDirectory } from '../window/support/temporary-directory'

/** GitHub shows pictures about 850 px wide. In a wider window, the texts would become too small. */
const viewport = { width: 1200, height: 750 }
const PATIENCE_MS = 120_000
const COMMAND_LINE = 'out/main/dingo-sandbox.cjs'

/** The task with which a page of `docs/use` begins. */
interface Use {
  /** Of the page and of its picture. */
  readonly name: string
  /** The Chinese README shows it, too. */
  readonly isInReadme: boolean
  /** Writes the user's files into the folder, and returns the arguments of the program. */
  prepare(folder: string): readonly string[]
  /** Does the task in English, and calls `shoot` when the page shows its result. */
  follow(page: Page, shoot: () => Promise<void>): Promise<void>
}

const withCluster = () => ['--base-port', '0']

export const uses: readonly Use[] = [
  { name: 'learn', isInReadme: true, prepare: withCluster, follow: showLesson },
  { name: 'test-an-engine', isInReadme: true, prepare: writeWrongEngine, follow: showEngineDefect },
  { name: 'inspect-a-cluster', isInReadme: true, prepare: () => ['--no-cluster'], follow: showLostStore },
  { name: 'connect-a-client', isInReadme: false, prepare: withCluster, follow: showWriteOfClient },
]

/**
 * Renews the pictures of one use in resources/screenshots, with a program of its own.
 *
 * @param imageMagick its command
 */
export async function takeUse(use: Use, imageMagick: string): Promise<void> {
  const browser = await launchChromiumForScript()
  const folder = temporaryDirectory()
  const program = await startHeadless(join(folder.path, '.user'), use.prepare(folder.path))
  try {
    const page = await browser.newPage({ viewport, colorScheme: 'light', locale: 'en' })
    page.setDefaultTimeout(PATIENCE_MS)
    await page.goto(await program.nextAddress())
    await use.follow(page, async () => {
      await save(page, `${use.name}.png`, imageMagick)
      if (!use.isInReadme) return
      await apiOfPage(page).preferences.change.mutate({ language: 'zh-CN' })
      await page.locator('html[lang="zh-CN"]').waitFor({ state: 'attached' })
      await save(page, `${use.name}.zh-CN.png`, imageMagick)
    })
  } finally {
    await browser.close()
    await program.stop()
    folder.remove()
  }
}

async function save(page: Page, name: string, imageMagick: string): Promise<void> {
  await page.mouse.move(0, 0)
  const path = join(process.cwd(), 'resources/screenshots', name)
  const input = await page.screenshot({ animations: 'disabled' })
  execFileSync(imageMagick, ['png:-', '+dither', '-colors', '255', '-strip', `png8:${path}`], { input })
  console.log(path)
}

async function showLesson(page: Page, shoot: () => Promise<void>): Promise<void> {
  await peopleTable(apiOfPage(page))
  const card = page.getByRole('listitem').filter({ hasText: 'Inside a store' }).last()
  await card.getByRole('button').click()
  const steps = [
    'Continue to Storage',
    'Continue to the engine',
    'Replicate the entry',
    'Continue',
    'Only in its log',
    'Apply the entry',
  ]
  for (const name of steps) await page.getByRole('button', { name, exact: true }).click()
  await page.getByText('lesson/ada: new version = hello').waitFor()
  await page.getByRole('button', { name: 'Write the batch', disabled: false }).waitFor()
  await page.getByText('lesson, all keys').first().waitFor()
  await shoot()
}

function writeWrongEngine(folder: string): readonly string[] {
  const file = join(folder, 'my-engine.mjs')
  const template = readFileSync('resources/engines/my-engine.mjs', 'utf8')
  writeFileSync(file, template.replace('exists ? 1 : 0', "exists && kind === 'put' ? 1 : 0"))
  return ['--no-cluster', '--test-engine', file]
}

async function showEngineDefect(page: Page, shoot: () => Promise<void>): Promise<void> {
  await page.getByRole('link', { name: 'Workbench' }).click()
  await page.getByText('write(batch, { sync })').waitFor()
  await shoot()
}

async function showLostStore(page: Page, shoot: () => Promise<void>): Promise<void> {
  const cluster = await FakeDingoDB.open({ stores: 5, extraRegions: 200, moment: 'end', overGrpc: true })
  try {
    await troubles['store-down'](cluster)
    const { connections } = apiOfPage(page)
    const { connectionId } = await connections.save.mutate({
      name: 'staging',
      colour: 'blue',
      coordinators: cluster.coordinators.map(({ address }) => address),
      addressRules: [],
    })
    await connections.open.mutate({ connectionId })
    await visit(page, '/overview', 'canvas')
    await page.getByRole('button', { name: 'Needs attention' }).click()
    // Until its heartbeat is late, the store only counts as unreachable.
    await page.getByText('regions have replicas that are down').waitFor()
    await page.getByText('replicas was compared').waitFor()
    await shoot()
  } finally {
    await cluster.close()
  }
}

/** Writes a vector with the command line instead of the page's Python program, so that the picture needs no SDK. */
async function showWriteOfClient(page: Page, shoot: () => Promise<void>): Promise<void> {
  await peopleTable(apiOfPage(page))
  await page.getByRole('link', { name: 'Overview' }).click()
  const status = await page.getByText('dingo-sandbox status --coordinators').innerText()
  const cluster = status.trim().split(' ').slice(-2)
  const command = (...args: string[]) => promisify(execFile)(process.execPath, [COMMAND_LINE, ...args, ...cluster])
  await command('table', 'create', 'fruit', '--vector', '3', '--distance', 'l2', '--index', 'flat')
  await visit(page, '/live?view=stages', 'section.stages')
  await page.getByRole('button', { name: 'Explanation' }).click()
  await page.getByRole('button', { name: 'Earlier requests' }).click()
  await page.getByText('Record the requests of all clients', { exact: true }).click()
  await command('put', '{"id": 1, "vector": [1, 0.9, 0.1]}', '--table', 'fruit')
  await page.getByRole('gridcell', { name: 'VectorAdd' }).click()
  await page.getByText('Proposes a new log entry').click()
  await page.getByRole('button', { name: 'Always pause here' }).waitFor()
  await shoot()
}
