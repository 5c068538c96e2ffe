import type { Browser } from 'playwright-core'
import { afterAll, describe, expect, it } from 'vitest'
import { apiOfPage, apiOfProgram } from './support/api-of-page'
import { startHeadless, type HeadlessProgram } from './support/headless-program'
import { peopleTable, putRow, valueOfRow } from './support/people-table'
import { temporaryDirectory } from './support/temporary-directory'
import { until } from './support/until'
import { launchChromium } from './support/window-hosts'

describe('a paused put whose page is closed', () => {
  const userData = temporaryDirectory()
  let browser: Browser | undefined
  let program: HeadlessProgram | undefined

  afterAll(async () => {
    await browser?.close()
    await program?.stop()
    userData.remove()
  })

  it('continues, and time with it', async (context) => {
    browser = await launchChromium(context)
    program = await startHeadless(userData.path, ['--coordinators', '1', '--base-port', '0'])
    const tabs = await browser.newContext({ locale: 'en-GB' })
    const api = await apiOfProgram(program)
    const page = await tabs.newPage()
    await page.goto(await program.nextAddress())
    const { tableId } = await peopleTable(apiOfPage(page))
    await page.getByRole('button', { name: 'Write a row, step by step' }).click()
    await page.getByText('Time is paused on all nodes').waitFor()
    expect(await api.tracing.state.query()).toMatchObject({ isFrozen: true, traces: [{ state: 'held' }] })

    await page.close()
    await until('the put has ended', async () => (await api.tracing.state.query()).traces[0]?.state === 'done')
    expect(await api.tracing.state.query()).toMatchObject({ isFrozen: false, pauses: [] })
    expect(await valueOfRow(api, tableId, 'ada')).toBe('blue')

    // Breakpoints pause requests only while a page is open.
    const { breakpointId } = await api.tracing.addBreakpoint.mutate({ isEnabled: true, condition: '', hitCount: 1 })
    await putRow(api, tableId, 'bob', 'not paused')
    expect(await valueOfRow(api, tableId, 'bob')).toBe('not paused')
    await api.tracing.removeBreakpoint.mutate({ breakpointId })
  })
})
