import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, it } from 'vitest'
import type { Lab } from '#app/session/lab/lab'
import { SeededRandom } from '#base/env'
import { SimulatedDisk } from '#base/env/simulated'
import { addressOfRun, parseLabLink } from '#tools/lab/common/links'
import type { LabPosition } from '#tools/lab/lab-view'
import { closeLabs, isSimulated, openLab, reached, shown, worker } from './open-lab'

afterEach(closeLabs)

it('keeps a run with branches when another one is opened', async () => {
  const lab = openLab()
  await lab.openExample('2-split-vote')
  await reached(lab, isSimulated)
  const { firstEvent = 0 } = lab.view.run?.branches[0] ?? {}
  await lab.act({ branch: 'main', event: firstEvent }, ['reseed other'])
  await reached(lab, isSimulated)
  await lab.open('Look at this run:\n```text\ndingo-lab 1\nseed 7\n```\nIs it a bug?')
  expect(lab.view).toMatchObject({ title: undefined, previous: { en: 'Two candidates tie after S1 is killed' } })
  await lab.openPrevious()
  expect(lab.view.run?.branches.map(({ name }) => name)).toEqual(['main', 'reseed other'])
})

it('has the last run of the user after the next start of the program', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) })
  const lab = openLab(worker, disk)
  await lab.openExample('2-split-vote')
  await reached(lab, isSimulated)
  await lab.act({ branch: 'main', event: lab.view.run?.branches[0]?.firstEvent ?? 0 }, ['reseed other'])
  await reached(lab, isSimulated)
  await lab.openExample('3-figure-8')
  await reached(lab, isSimulated)
  await lab.close()
  const next = openLab(worker, disk)
  await next.restore()
  expect(next.view).toMatchObject({ run: undefined, previous: { en: 'Two candidates tie after S1 is killed' } })
  await next.openPrevious()
  expect(next.view.run?.branches.map(({ name }) => name)).toEqual(['main', 'reseed other'])
})

it('starts without the last run if its file cannot be read', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) })
  await disk.makeDirectory('/last-run.lab')
  const lab = openLab(worker, disk)
  await lab.restore()
  expect(lab.view.previous).toBeUndefined()
})

it('can reopen a run with its branches after the thread has failed', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lab-'))
  const failing = join(directory, 'failing-worker.cjs')
  const fail = `if (JSON.stringify(message).includes('"region"')) throw new Error('A defect.')`
  const listen = `require('node:worker_threads').parentPort.on('message', (message) => { ${fail} })`
  await writeFile(failing, `require(${JSON.stringify(worker)})\n${listen}`)
  const lab = openLab(failing)
  await lab.openExample('2-split-vote')
  await reached(lab, isSimulated)
  await lab.act({ branch: 'main', event: lab.view.run?.branches[0]?.firstEvent ?? 0 }, ['reseed other'])
  await reached(lab, isSimulated)
  await expect(lab.region('main', 1001)).rejects.toThrow('A defect.')
  expect(lab.view).toMatchObject({ run: undefined, previous: { en: 'Two candidates tie after S1 is killed' } })
  await lab.openPrevious()
  expect(lab.view.run?.branches.map(({ name }) => name)).toEqual(['main', 'reseed other'])
  await rm(directory, { recursive: true })
})

it('shows the error of a run that is opened while the one before is still simulated', async () => {
  const lab = openLab()
  await lab.openExample('5-split-under-writes')
  await reached(lab, isSimulated)
  await lab.act({ branch: 'main', event: 600 }, ['kill store-1'])
  await lab.open('dingo-lab 1\nseed 7\ncluster 3+3\nnetwork delay=20000ms')
  await reached(lab, ({ error }) => error !== undefined)
  expect(lab.view.error?.message).toContain('The cluster was not ready')
})

it('shows the own cluster if the user leaves while a position is prepared', async () => {
  const lab = openLab()
  await lab.openExample('2-split-vote')
  await reached(lab, isSimulated)
  const look = lab.showPosition({ branch: 'main', event: lab.view.run?.branches[0]?.lastEvent ?? 0 })
  await lab.leave()
  await look
  expect(shown.at(-1)).toBe('own')
})

/** As a user would copy it. */
const linkFrom = async (lab: Lab, position: LabPosition) => `https://example.com/#${await lab.link(position)}`

it('opens a link at its event, with all branches', async () => {
  const lab = openLab()
  await lab.openExample('2-split-vote')
  await reached(lab, isSimulated)
  const { firstEvent = 0 } = lab.view.run?.branches[0] ?? {}
  const position = { branch: await lab.act({ branch: 'main', event: firstEvent }, ['reseed other']), event: 700 }
  await reached(lab, isSimulated)
  const before = await lab.text()
  const link = await linkFrom(lab, position)
  expect(link.length).toBeLessThan(700)
  const colleague = openLab()
  expect(await colleague.open(link)).toEqual({ runId: 1, position })
  expect(colleague.view).toMatchObject({ title: { en: 'Two candidates tie after S1 is killed' } })
  await reached(colleague, isSimulated)
  expect(await colleague.text()).toBe(before)

  // After a reload of the page.
  const address = `#${await lab.address(position)}`
  expect(await lab.open(address)).toEqual({ runId: 1, position })
  await lab.removeBranch(position.branch)
  await reached(lab, ({ run }) => run?.branches.length === 1)
  expect(await lab.open(address)).toEqual({ runId: 2, position })
  expect(lab.view.exampleId).toBe('2-split-vote')
})

it('says that a run from a link is different in this version', async () => {
  const lab = openLab()
  await lab.openExample('1-power-cut')
  await reached(lab, isSimulated)
  const linked = await parseLabLink(await linkFrom(lab, { branch: 'main', event: 400 }))
  const isDifferent = async (text = '') => {
    await lab.open(`#${await addressOfRun({ text, position: undefined })}`)
    await reached(lab, isSimulated)
    return lab.view.run?.branches[0]?.isDifferent
  }
  expect(await isDifferent(linked?.text)).toBe(false)
  expect(await isDifferent(linked?.text?.replace(/trace-hash .*/, 'trace-hash 0123456789abcdef'))).toBe(true)
  expect(await isDifferent(linked?.text?.replace('leader-completeness', 'liveness'))).toBe(true)
})

it('does not lose the own run when several links are opened, or a damaged one', async () => {
  const lab = openLab()
  await lab.open('dingo-lab 1\nseed 7\nnote en: Mine')
  const link = await linkFrom(lab, { branch: 'main', event: 0 })
  const other = await addressOfRun({ text: 'dingo-lab 1\nseed 8', position: undefined })
  await expect(lab.open(`${link}x`)).rejects.toMatchObject({ code: expect.stringMatching(/INVALID/) as string })
  expect(lab.view).toMatchObject({ title: { en: 'Mine' }, previous: undefined })
  for (const each of [other, other, link, other]) await lab.open(`#${each}`)
  expect(lab.view).toMatchObject({ title: undefined, previous: { en: 'Mine' } })
})

it('does not lose the own run when several files are opened', async () => {
  const lab = openLab()
  await lab.open('dingo-lab 1\nseed 7\nnote en: Mine')
  for (const seed of [8, 9]) await lab.open(`dingo-lab 1\nseed ${seed}`, true)
  expect(lab.view).toMatchObject({ title: undefined, previous: { en: 'Mine' } })
})

it('has an address for a run that is too long for a link, which opens no other run', async () => {
  const lab = openLab()
  await lab.open(`dingo-lab 1\nseed 7\ncluster 1+1\nnote zh: ${randomBytes(70_000).toString('hex')}`)
  await reached(lab, isSimulated)
  const position = { branch: 'main', event: 200 }
  const address = `#${await lab.address(position)}`
  expect(address).toMatch(/^#\/lab\?long=\w{16}&event=200$/)
  await expect(lab.link(position)).rejects.toThrow('Save the run as a file')
  await expect(openLab().open(address)).rejects.toThrow('Ask the sender for the run as a file')
  expect(await lab.open(address)).toEqual({ runId: 1, position })
  await lab.open('#/lab?example=2-split-vote')
  expect(await lab.open(address)).toEqual({ runId: 3, position })
})
