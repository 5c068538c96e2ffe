import { typedParameters } from '../database/parameters'
import { databaseTexts } from '../database/text'
import { loadTexts, type IdsIn } from '../text'
import { en as filter } from './filter/en'
import { en as folders } from './folders/en'
import { logEntryMessages } from './log-entries'
import { en as operations } from './operations/en'
import { en as overview } from './overview/en'
import { en as regionMetadata } from './region-metadata/en'
import { en as rowFiles } from './row-files/en'
import { en as sessionErrors } from './session-errors/en'
import { en as storeView } from './store-view/en'
import { en as toolErrors } from './tool-errors/en'

export { english, readSentences } from '../text'

/** The English messages that code in tools/ can use. */
export const toolsTexts = {
  ...databaseTexts,
  sessionErrors,
  rowFiles,
  filter,
  folders,
  overview,
  regionMetadata,
  storeView,
  logEntry: logEntryMessages.en,
  toolErrors,
  operations,
}

/** Creates a translatable text from a message id and its parameters. The compiler checks both. */
export const text = Object.assign(loadTexts(toolsTexts), typedParameters)

declare module '../text' {
  interface TextIdsByGroup {
    tools: IdsIn<typeof toolsTexts>
  }
}
