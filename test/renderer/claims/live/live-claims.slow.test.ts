import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { textsOf } from './lesson-check'
import { lessons } from './lesson-files'
import { liveClaims } from './live-claims'
import { LivePlayer } from './live-player'
import { sceneNames, type SceneName } from './scenes'
import { LOOK_MS } from './user'

const onLive = lessons.filter(({ picture }) => picture === 'stores' || picture === 'inside' || picture === 'ranges')
const inLab = lessons.filter(({ picture }) => picture === 'lab')
const withFive: readonly SceneName[] = [
  'a write and a read',
  'the steps of a deletion on all stores',
  'a leader that is cut off, and votes with a longer but older log',
]

/** A claim that no screen has shown proves nothing. No scene leads to these. */
const notShown = [
  // Only a breakpoint shows such a request, and the truth follows only those of the user.
  ...[
    'Prewrite',
    'Commit',
    'BatchRollback',
    'PessimisticLock',
    'PessimisticRollback',
    'CheckTxnStatus',
    'ResolveLock',
  ].map((name) => `live.operation.Txn${name}`),
  ...['CreateRegion', 'DropRegion', 'VectorAdd', 'VectorDelete'].map((name) => `live.operation.${name}`),
  // Only the job of another program lacks the name of its table.
  ...['CreateTable', 'DropTable'].map((name) => `live.operation.${name}`),
  'jobPicture.client.other',
  // A new leader of the coordinators, a store that refuses, and one that is suspended.
  ...['someLeader', 'progress.failed', 'suggest.resume'].map((name) => `jobPicture.${name}`),
  // Shown only if the other regions of a table pause after a step has ended, as on a busy machine.
  ...['create-others', 'delete-others'].map((name) => `live.step.${name}`),
  // A change of members whose proposal is not in the trace.
  'live.step.members',
  // A rare order of messages in a vote.
  ...['event.electionLost', 'whyVote.lost.title', 'whyVote.lost.text'].map((name) => `live.${name}`),
  'live.ballot.already-voted',
  // Live shows a deleted table for longer than the claims allow, until its next overview.
  'live.tableGone',
  // A table that is deleted while its change is shown.
  'changePicture.noRegion',
  // The only store fails during a step, or a read or a delete gets no answer.
  ...['oneLog.why.no-answer', 'noRaft.why.no-answer', 'reading.why.no-answer'].map(
    (name) => `live.variant.${name}.text`,
  ),
  'live.deleteUnknown',
  // Rarer requests to a region with one replica.
  ...[
    'oneLog.step.commit-all',
    'oneLog.step.replicate-change',
    'noRaft.step.ask-unlock',
    'noRaft.step.ask-rollback',
  ].map((name) => `live.variant.${name}`),
  // A store that crashes, or does not stop in time.
  ...['live.state.failed', 'history.node-failed.cluster', 'history.node-killed.cluster'],
  // The lock of another transaction, and a scheduler that moves a leader.
  ...['live.step.meet-lock', 'live.event.electedByScheduler'],
  // Used when the page or the client lacks something that it usually knows.
  ...['readAnswered', 'readUnknown', 'line.empty', 'client.tries'].map((name) => `live.${name}`),
]

describe('Live and the lessons say only what is true', () => {
  let player: LivePlayer
  beforeAll(() => {
    player = new LivePlayer()
  })
  afterAll(() => player.close())

  // A slow reader outlasts locks and election timeouts.
  it.each(onLive)('in $lessonId with a slow reader', async (lesson) => {
    expect(await player.lesson(lesson, 3_500)).toBe('')
  })

  it.each(onLive)('in $lessonId with a fast reader', async (lesson) => {
    expect(await player.lesson(lesson, 400)).toBe('')
  })

  it('in a lesson that the user continues while an election is replayed', async () => {
    const falsehoods = await player.use('a replayed election', 3, async (page) => {
      page.context = { lesson: 10 }
      await page.wait(LOOK_MS)
      await page.run(page.client.lessons.start.mutate({ lessonId: 'did-my-write-succeed' }))
      page.screens.length = 0
      await page.until(() => page.live.shown?.lesson?.state === 'waiting' && !page.live.isNow)
      expect([page.click('live.lesson.continue'), page.live.isNow]).toEqual([true, true])
      await page.until(() => page.lesson?.part === 'guess')
    })
    expect(falsehoods).toBe('')
  })

  it.each(inLab)('in $lessonId, in the Lab', async (lesson) => {
    expect(await player.labLesson(lesson)).toBe('')
  })

  it.each(sceneNames)('about %s with three stores', async (name) => {
    expect(await player.scene(name, 3)).toBe('')
  })

  it.each(withFive)('about %s with five stores', async (name) => {
    expect(await player.scene(name, 5)).toBe('')
  })

  it('has met each claim in the tests above, except those that are listed', () => {
    const wanted = [...Object.keys(liveClaims), ...[...onLive, ...inLab].flatMap(textsOf)]
    expect(wanted.filter((text) => !player.met.has(text)).sort()).toEqual(notShown.toSorted())
  })
})
