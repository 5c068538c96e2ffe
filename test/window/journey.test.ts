import { describe, expect, it } from 'vitest'
import { STATUS_AFTER_SIGTERM } from '../support/cluster-process'
import { beginJourney, takeFirstSteps } from './support/journey'
import { windowOrBrowser } from './support/window-hosts'

// journey.real.test.ts continues it in a browser, which has the same pages.
describe.each(await windowOrBrowser())('a first-time user in $name', (host) => {
  const journey = beginJourney(host)
  takeFirstSteps(journey)

  it('has caused no errors in the console, keeps the cluster when the page crashes, and stops it at the end', async (context) => {
    const page = await journey.thePage(context)
    await page.getByRole('navigation', { name: 'Screens' }).getByRole('link', { name: 'Learn', exact: true }).click()
    await page.getByRole('heading', { name: 'Your cluster is running' }).waitFor()
    expect(journey.complaints()).toEqual([])
    expect(await journey.crashPage('Your cluster is running')).toContain('Short lessons')
    expect(await journey.end()).toBe(host.name === 'Electron' ? 0 : STATUS_AFTER_SIGTERM)
  })
})
