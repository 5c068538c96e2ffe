import { afterEach, describe, expect, it } from 'vitest'
import { RealClock } from '#base/env'
import { RealDisk } from '#base/env/real'
import { SandboxError } from '#base/errors/sandbox-error'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { LabLesson } from '#tools/lessons/lab-lesson'
import type { LessonProgress } from '#tools/lessons/lesson'
import { labForms } from '#tools/lessons/lesson-file'
import { LessonRunner } from '#tools/lessons/lesson-runner'
import { parseStatement } from '#tools/simulation/common/statements'
import { lessonsDirectory } from './classroom'
import { LabInProcess } from './lab-in-process'

const lab = new LabInProcess()
const runner = new LessonRunner({
  disk: new RealDisk(),
  directory: toDiskPath(lessonsDirectory),
  clock: new RealClock(),
  lab,
  open() {
    throw new SandboxError('CLUSTER_NOT_RUNNING', 'No cluster is open.')
  },
})
afterEach(async () => {
  await runner.stop()
  lab.close()
})

/** Until the lesson waits for the user or has ended. */
async function settled(): Promise<LessonProgress> {
  return new Promise((resolve) => {
    const look = (progress = runner.progress) => {
      if (progress === undefined || progress.state === 'working') return
      unsubscribe()
      resolve(progress)
    }
    const unsubscribe = runner.onProgress(look)
    look()
  })
}

describe('lessons in the Lab', () => {
  it('continues while the cluster closes, and ends when another run is opened', async () => {
    await runner.start('two-candidates')
    await settled()
    await runner.clusterClosing()
    expect(runner.progress?.state).toBe('waiting')
    await lab.openExample('1-power-cut')
    runner.next()
    const say = 'Another run was opened in the Lab, so the lesson cannot continue.'
    expect(await settled()).toMatchObject({ state: 'failed', error: { message: say } })
  })

  it.each([
    ['another term', 'expect leader store-1 in term 9'],
    ['another leader', 'expect leader store-2 in term 2'],
    ['a broken rule that holds', 'expect violation'],
  ])('fails if it expects %s', async (_what, statement) => {
    const place = new LabLesson(lab, '2-split-vote', new AbortController().signal)
    await place.prepare()
    const perform = (line: string) => place.perform(parseStatement(labForms, {}, line))
    await perform('go to "put people/ada 1"')
    await perform('expect leader store-1 in term 2')
    await expect(perform(statement)).rejects.toMatchObject({ code: 'LESSON_FAILED' })
  })
})
