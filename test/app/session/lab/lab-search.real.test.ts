import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, it } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { fakeLab } from '#test/support/fake-lab'
import { LabThread, type StartLabThread } from '#tools/lab/lab-thread'
import { startNodeThread } from '#tools/lab/start-node-thread'
import { closeLabs, openLab, reached, worker } from './open-lab'

afterEach(closeLabs)

const losesRow = readFileSync(join(projectDirectory, 'resources', 'lab', '1-power-cut.lab'), 'utf8')

it('searches until a run breaks a rule, and opens it only when asked', async () => {
  const tried: unknown[] = []
  // Which seed loses a row is luck, so here the third one does. The threads do everything else.
  const startThread: StartLabThread = (listener) => {
    const thread: LabThread = new LabThread((own) => startNodeThread(worker, own), {
      changed: (view, text) => host.notify('changed', view, text),
      shorter: (text, actions) => host.notify('shorter', text, actions),
      failed: listener.failed,
    })
    const host = fakeLab(listener.received, {
      trySeed: (_seed, _events, options) => ({
        events: 1,
        found: tried.push(options) === 3 ? { text: losesRow, check: 'leader-completeness' } : undefined,
      }),
      open: (text) => thread.call('open', text),
      shrink: (text) => thread.shrink(text, []),
    })
    return { post: host.receive, end: () => thread.close() }
  }
  const lab = openLab(startThread)
  await lab.openExample('2-split-vote')
  await lab.search('early-answers')
  await reached(lab, ({ search }) => search?.actions !== undefined)
  expect(tried).toEqual(Array(3).fill({ bug: 'early-answers' }))
  expect(lab.view.exampleId).toBe('2-split-vote')
  await lab.openFinding()
  expect(lab.view).toMatchObject({ isFinding: true, run: { bug: 'early-answers' } })
})
