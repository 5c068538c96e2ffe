import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type * as Library from '#app/library/library'
import { projectDirectory } from '#test/support/capabilities'
import { apiOfPage } from './support/api-of-page'
import { launchChromium } from './support/window-hosts'

const { startCluster } = createRequire(import.meta.url)(
  join(projectDirectory, 'out/main/library.cjs'),
) as typeof Library

it("shows a test's cluster with its past, cannot close it, and lets the test wait for a click", async (context) => {
  const browser = await launchChromium(context)
  onTestFinished(() => browser.close())
  const cluster = await startCluster({ coordinators: 1, timeoutMs: 60_000 })
  onTestFinished(() => cluster.close())
  const people = await cluster.client.createTable('people')
  await cluster.kill('S2')
  await cluster.start('S2')
  const [address, same] = await Promise.all([cluster.watch(), cluster.watch()])
  expect(same).toBe(address)
  const { origin, hostname } = new URL(address)
  expect([hostname, (await fetch(`${origin}/api/session.get`)).status]).toEqual(['127.0.0.1', 401])

  const page = await browser.newPage({ locale: 'en-GB' })
  await page.goto(address)
  await page.getByText('Test cluster, 1 coordinator').waitFor()
  expect(await cluster.watch()).not.toBe(address)
  const api = apiOfPage(page)
  const changes = [
    () => api.session.close.mutate(),
    () => api.session.open.mutate({ where: { kind: 'ephemeral' } }),
    () => api.session.remove.mutate({ directory: cluster.directory }),
  ]
  for (const change of changes)
    await expect(change()).rejects.toMatchObject({ data: { error: { code: 'CLUSTER_OF_TEST' } } })
  expect(existsSync(cluster.directory)).toBe(true)
  expect((await people.tracePut('ada', 'London')).stages).not.toEqual([])
  const { events } = await api.inspection.events.query({})
  expect(events.map(({ kind }) => kind)).toContain('node-killed')

  let hasContinued = false
  const waiting = cluster.watch({ wait: true }).then(() => (hasContinued = true))
  const button = page.getByRole('button', { name: 'Continue the test' })
  await button.waitFor()
  await page.getByRole('link', { name: 'Live', exact: true }).click()
  await page.getByRole('button', { name: 'Write a row, step by step' }).click()
  await page.getByText('Time is paused on all nodes').waitFor()
  expect(hasContinued).toBe(false)
  await button.click()
  await waiting
  await page.getByText('Time is paused on all nodes').waitFor({ state: 'hidden' })
  await button.waitFor({ state: 'hidden' })

  // A test runner closes the cluster of a test that has waited beyond its time limit.
  const abandoned = cluster.watch({ wait: true })
  await button.waitFor()
  await Promise.all([cluster.close(), abandoned])
  await page.getByText('The test has closed its cluster.').waitFor()
  await expect(fetch(origin)).rejects.toThrow('fetch failed')
  await expect(cluster.watch()).rejects.toMatchObject({ code: 'CLIENT_CLOSED' })
})
