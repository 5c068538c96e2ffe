import { typedParameters } from '../database/parameters'
import { loadTexts, type IdsIn } from '../text'
import { toolsTexts } from '../tools/text'
import { en as fileErrors } from './file-errors/en'
import { en as indexState } from './index-state/en'
import { en as programErrors } from './program-errors/en'

export { english } from '../text'

/** The English messages that code in app/ can use. */
export const appTexts = {
  ...toolsTexts,
  indexState,
  programErrors,
  fileErrors,
}

/** Creates a translatable text from a message id and its parameters. The compiler checks both. */
export const text = Object.assign(loadTexts(appTexts), typedParameters)

declare module '../text' {
  interface TextIdsByGroup {
    app: IdsIn<typeof appTexts>
  }
}
