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
  'short faults and their repairs',
  'the steps of a deletion on all stores',
  'a leader that is cut off, and votes with a longer but older log',
]

/** A claim that no screen has shown proves nothing. No scene leads to these. */
const notShown = [
  // The random user meets these rare orders of messages in a vote.
  ...['event.electionLost', 'whyVote.lost.title', 'whyVote.lost.text', 'ballot.already-voted'],
  // Other files in this folder meet these.
  ...['operation.CreateTable', 'operation.DropTable', 'variant.noRaft.step.ask-unlock'],
].map((name) => `live.${name}`)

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
