import { readdirSync, readFileSync } from 'node:fs'
import { parseLesson } from '../../../../src-main/tools/lessons/lesson-file'
import type { ProgramResources } from '../../../../src-main/app/session/machine'

/** The folder `resources`. It answers at once, because a simulation does not wait for real disks. */
export const lessonFiles: ProgramResources['disk'] = {
  readFile: (path) => Promise.resolve(readFileSync(`resources${path}`)),
  list: (path) => Promise.resolve(readdirSync(`resources${path}`).map((name) => ({ name, kind: 'file' }))),
}

/** By number. */
export const lessons = readdirSync('resources/lessons')
  .map((name) => parseLesson(name.replace('.lesson', ''), readFileSync(`resources/lessons/${name}`, 'utf8')))
  .sort((one, other) => one.number - other.number)
