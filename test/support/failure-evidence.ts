// Keeps the evidence of a failed test in `test-results/failures`: the program's logs, and a picture of each open page.
// It also prints the end of each log and the text of each page, because CI may keep nothing but the output.
// This is a runner, because a hook would be called only after the test's own hooks have removed their folders.

import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync, type Dirent } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import type { Page } from 'playwright-core'
import { TestRunner, type RunnerTestCase, type RunnerTestFile, type RunnerTestSuite } from 'vitest'

const PRINTED_LINES = 30
/** A page that does not answer must not hold up the run. */
const PAGE_TIMEOUT_MS = 5_000

const pageSources = new Set<() => readonly Page[]>()

/** Adds the pages of a browser or a window to the evidence of each test of the current file that fails. */
export function showOnFailure(pages: () => readonly Page[]): void {
  pageSources.add(pages)
}

/** Returns the program's logs below a folder. Other tests remove their folders meanwhile. */
function logsIn(directory: string): string[] {
  let entries: Dirent[]
  try {
    entries = readdirSync(directory, { withFileTypes: true })
  } catch {
    return []
  }
  return entries.flatMap((entry) => {
    const path = join(directory, entry.name)
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : logsIn(path)
    return /^sandbox-[\d-]+\.jsonl$/.test(entry.name) ? [path] : []
  })
}

export default class EvidenceRunner extends TestRunner {
  #fileBeganMs = 0

  override onCollectStart(file: RunnerTestFile): void {
    this.#fileBeganMs = Date.now()
    pageSources.clear()
    super.onCollectStart(file)
  }

  override async onBeforeRunSuite(suite: RunnerTestSuite): Promise<void> {
    await super.onBeforeRunSuite(suite)
    // A failed `beforeAll` fails its suite. The hook that is added last runs first.
    TestRunner.getSuiteHooks(suite).afterAll.push(() => this.onTaskFinished(suite))
  }

  async onTaskFinished({ result, file, name, id }: RunnerTestCase | RunnerTestSuite): Promise<void> {
    if (result?.state !== 'fail') return
    const directory = join(this.config.root, 'test-results', 'failures', `${basename(file.name, '.test.ts')}-${id}`)
    mkdirSync(directory, { recursive: true })
    const report = [`"${name}" in ${file.name} failed. Its evidence is in ${directory}.`]
    const add = async (subject: string, keep: () => string | Promise<string>) => {
      try {
        report.push(`${subject}:\n${await keep()}`)
      } catch (error) {
        report.push(`${subject} cannot be read: ${String(error)}`)
      }
    }
    for (const log of logsIn(tmpdir())) {
      if ((statSync(log, { throwIfNoEntry: false })?.mtimeMs ?? 0) < this.#fileBeganMs) continue
      await add(`The end of ${log}`, () => {
        copyFileSync(log, join(directory, basename(log)))
        return readFileSync(log, 'utf8').trimEnd().split('\n').slice(-PRINTED_LINES).join('\n')
      })
    }
    for (const [number, page] of [...pageSources].flatMap((pages) => pages()).entries()) {
      await add(`The page at ${page.url().slice(0, 200)}`, async () => {
        await page.screenshot({ path: join(directory, `page-${number + 1}.png`), timeout: PAGE_TIMEOUT_MS })
        return await page.locator('body').innerText({ timeout: PAGE_TIMEOUT_MS })
      })
    }
    const errors = (result.errors ?? []).map(({ stack, message }) => stack ?? message)
    writeFileSync(join(directory, 'report.txt'), [...report, ...errors, ''].join('\n\n'))
    if (report.length > 1) console.error(report.join('\n\n'))
  }
}
