import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { classicMistakes } from '../tools/own-raft/classic-mistakes'
import { changedCode, templateCode } from '../tools/own-raft/template'
import { brokenRules } from './support/page-checks'
import { inChromium } from './support/window-hosts'

const patiently = { timeout: 60_000 }

it('finds a bug in a Raft, shows it in the Lab, and notices when the file is fixed', async (context) => {
  await inChromium.require(context)
  const folder = await mkdtemp(join(tmpdir(), 'raft-workbench-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  const file = join(folder, 'mine.mjs')
  await writeFile(file, changedCode(classicMistakes['answers a vote before it is saved']))
  const program = await inChromium.start(context, join(folder, '.user'), ['--no-cluster', '--test-raft', file])
  onTestFinished(async () => void (await program.end()))
  const { page } = program
  await page.setViewportSize({ width: 1440, height: 900 })

  await page.getByRole('link', { name: 'Workbench' }).click()
  await page.getByRole('radiogroup', { name: 'What to test' }).getByText('Raft').click()
  await page.getByText('Save before you send').waitFor(patiently)
  expect(await page.getByRole('radio', { name: 'Raft' }).evaluate((radio) => radio.matches(':focus'))).toBe(true)
  expect(await brokenRules(page)).toEqual([])

  await page.getByRole('button', { name: 'Show it in the Lab' }).click()
  await page.getByRole('heading', { name: 'Lab', level: 1 }).waitFor()
  await page.getByText('loses power between sending and saving').first().waitFor()

  await writeFile(file, templateCode)
  await page.getByRole('link', { name: 'Workbench' }).click()
  await page.getByRole('button', { name: /passes now/ }).waitFor(patiently)
  await page.getByText('broken no rule so far').or(page.getByText('broke no rule')).waitFor(patiently)
})
