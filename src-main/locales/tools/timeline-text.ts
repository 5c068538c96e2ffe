import { typedParameters } from '../database/parameters'
import { loadTexts, type IdsIn } from '../text'
import { en as timeline } from './timeline/en'

export { readSentences } from '../text'

/** The English messages about the events of a cluster. They are separate, because most commands need none of them. */
export const timelineTexts = { timeline }

/** Creates a translatable text about an event. The compiler checks its id and parameters. */
export const text = Object.assign(loadTexts(timelineTexts), typedParameters)

declare module '../text' {
  interface TextIdsByGroup {
    timeline: IdsIn<typeof timelineTexts>
  }
}
