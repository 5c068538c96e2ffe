import { typedParameters } from '../database/parameters'
import { loadTexts, type IdsIn } from '../text'
import { en as bench } from './bench/en'
import { en as engines } from './engines/en'
import { toolsTexts } from './text'
import { en as upperTests } from './upper-tests/en'

export { english, readSentences } from '../text'

/** The English messages about tests of engines. They are separate, because most commands need none of them. */
export const workbenchTexts = { bench, engines, upperTests }

/** Creates a translatable text from a message of the workbench or of tools/. The compiler checks its id and parameters. */
export const text = Object.assign(loadTexts({ ...toolsTexts, ...workbenchTexts }), typedParameters)

declare module '../text' {
  interface TextIdsByGroup {
    workbench: IdsIn<typeof workbenchTexts>
  }
}
