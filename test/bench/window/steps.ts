import type { Page } from 'playwright-core'
import type { Api } from '#test/window/support/api-of-page'
import { goToAddress } from '../../window/support/page-scripts.js'
import { followSteps, takeStepTimes } from './step-times.js'
import { timesOf, type Times } from './times'

/** The user's pause between keys. */
const LOOK_MS = 150
const MAX_STEPS = 60
const HEADLINE = '.live h2'

/** Measures from F10 to the paint of the next stage, for one whole put into the table `people`. */
export async function timeSteps(page: Page, api: Api, tableId: number): Promise<Times> {
  await page.evaluate(followSteps)
  await stepPut(api, page, tableId)
  return timesOf(await page.evaluate(takeStepTimes))
}

async function stepPut(api: Api, page: Page, tableId: number): Promise<void> {
  const { bytes } = await api.keyspace.resolve.query({ key: { kind: 'table', tableId, text: 'ada' } })
  const kv = { key: Buffer.from(bytes).toString('base64'), value: Buffer.from('{"name":"Ada"}').toString('base64') }
  const { traceId } = await api.tracing.run.mutate({ operation: 'KvPut', json: JSON.stringify({ kv }), step: 'each' })
  await page.evaluate(goToAddress, `/live?trace=${traceId}`)
  await stepThrough(page)
}

async function stepThrough(page: Page): Promise<void> {
  const headline = page.locator(HEADLINE)
  const next = page.getByRole('button', { name: 'Next step' })
  await next.and(page.locator(':enabled')).waitFor()
  for (let steps = 0; steps < MAX_STEPS && (await next.isEnabled()); steps++) {
    await page.waitForTimeout(LOOK_MS)
    const before = await headline.innerText()
    await page.keyboard.press('F10')
    await headline.filter({ hasNotText: before }).waitFor()
  }
}
