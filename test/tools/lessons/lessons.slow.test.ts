import { describe, expect, it } from 'vitest'
import { lessonParts, type LessonText } from '#tools/lessons/lesson'
import type { Lesson } from '#tools/lessons/lesson-file'
import { Classroom, lessons, simulated } from './classroom'

describe('lessons', () => {
  it('numbers lessons from 1', () => {
    expect(lessons.map(({ number }) => number)).toEqual(lessons.map((_, at) => at + 1))
  })

  it('translates each lesson, with the same stores in both languages', () => {
    for (const lesson of lessons) {
      for (const { en, zh } of textsOf(lesson)) {
        expect(en, lesson.lessonId).not.toMatch(/\p{Script=Han}/u)
        // Such as the name of a store.
        if (/[a-z]/.test(en.replace(/\{\w+\}/g, ''))) expect(zh, lesson.lessonId).toMatch(/\p{Script=Han}/u)
        expect(placeholdersOf(zh), lesson.lessonId).toEqual(placeholdersOf(en))
      }
    }
  })

  it.each(simulated)('runs %s for a fast and a slow reader, and leaves the user’s cluster alone', async (lessonId) => {
    const room = await Classroom.open()
    const before = room.sandbox.session.view
    for (const readingMs of [0, 30_000]) {
      await room.start(lessonId)
      expect(await room.finish(readingMs)).toMatchObject({ part: 'keep', state: 'done', error: undefined })
    }
    await room.stop()
    expect(room.sandbox.session.view).toEqual(before)
    expect(await room.tableNames()).toEqual([])
  })

  it('says what inside-the-engine needs if the engine does not report its files', async () => {
    const room = await Classroom.open()
    await room.start('inside-the-engine')
    const say = 'This lesson needs a cluster that stores its rows with RocksDB.'
    expect(await room.finish()).toMatchObject({ state: 'failed', error: { message: say } })
  })
})

function textsOf({ title, about, question, parts }: Lesson): readonly LessonText[] {
  const steps = lessonParts.flatMap((part) => [
    parts[part].say,
    ...parts[part].steps.flatMap((step) => (step.kind === 'statement' ? [] : [step.text])),
  ])
  return [title, about, question.text, question.because, ...question.answers.map(({ text }) => text), ...steps]
}

const placeholdersOf = (text: string) => [...new Set(text.match(/\{\w+\}/g))].sort()
