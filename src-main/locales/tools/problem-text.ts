import { typedParameters } from '../database/parameters'
import { loadTexts, type IdsIn } from '../text'
import { en as problems } from './problems/en'
import { en as repairs } from './repairs/en'
import { toolsTexts } from './text'

/** The English messages about the problems of a cluster. They are separate, because most commands need none of them. */
export const problemTexts = { ...problems, repairs }

/** Creates a translatable text from a message about problems or of tools/. The compiler checks its id and parameters. */
export const text = Object.assign(loadTexts({ ...toolsTexts, ...problemTexts }), typedParameters)

declare module '../text' {
  interface TextIdsByGroup {
    problems: IdsIn<typeof problemTexts>
  }
}
