import { afterAll, describe, expect, it } from 'vitest'
import { storageLessonClaims } from '#test/tools/lessons/storage-lesson-claims'
import { labLessonClaims } from './lab-lesson-claims'
import { keyOf, textsOf } from './lesson-check'
import { lessonClaims } from './lesson-claims'
import { lessons } from './lesson-files'
import { LivePlayer } from './live-player'

describe('Live says only what is true', () => {
  let player: LivePlayer | undefined
  afterAll(() => player?.close())

  it('in the lesson about leaders, which has a write and two elections', async () => {
    player = new LivePlayer()
    expect(
      await player.lesson(
        lessons.find(({ lessonId }) => lessonId === 'choose-a-leader')!,
        400,
      ),
    ).toBe('')
    expect([...player.met]).toEqual(expect.arrayContaining(['live.needsVotes', 'live.writeSaved', 'Restart {other}']))
  })
})

it('each text of a lesson has a claim or only explains, and each claim has a text', () => {
  for (const lesson of lessons) {
    const claims = { ...lessonClaims, ...labLessonClaims, ...storageLessonClaims }[lesson.lessonId] ?? {}
    const texts = textsOf(lesson)
    const missing = texts.filter((text) => keyOf(text, claims) === undefined)
    expect(missing, 'Add the first words of the text to the claims of its lesson').toEqual([])
    expect(texts.map((text) => keyOf(text, claims)).sort(), lesson.lessonId).toEqual(Object.keys(claims).sort())
  }
})
