import { loadTexts, type IdsIn } from '../text'
import { en as readPath } from './read-path/en'

/** The English messages about the path of a get in a raw engine. They are separate, because few commands need them. */
export const readPathTexts = { readPath }

/** Creates a translatable text about the path of a get. The compiler checks its id and parameters. */
export const text = loadTexts(readPathTexts)

declare module '../text' {
  interface TextIdsByGroup {
    readPath: IdsIn<typeof readPathTexts>
  }
}
