import { appTexts } from '#locales/app/text'
import { typedParameters } from '#locales/database/parameters'
import { loadTexts, type IdsIn } from '#locales/text'
import { labTexts } from '#locales/tools/lab-text'
import { problemTexts } from '#locales/tools/problem-text'
import { readPathTexts } from '#locales/tools/read-path-text'
import { timelineTexts } from '#locales/tools/timeline-text'
import { workbenchTexts } from '#locales/tools/workbench-text'
import { en as data } from './data/en'
import { en as error } from './errors/en'
import { en as lab } from './lab/en'
import { en as live } from './live/en'
import { en as newTable } from './new-table/en'
import { en as overview } from './overview/en'
import { en as requestBars } from './request-bars/en'
import { en as tour } from './tour/en'
import { en as tracing } from './trace/en'

export { english, readSentences } from '#locales/text'

/** The English messages that the page can refer to with `text`. Messages that it only translates belong in en.ts. */
export const pageTexts = {
  ...appTexts,
  ...labTexts,
  ...workbenchTexts,
  ...problemTexts,
  ...timelineTexts,
  ...readPathTexts,
  data,
  newTable,
  live,
  tracing,
  requestBars,
  error,
  overview,
  lab,
  tour,
}

/** Creates a translatable text from a message id. The compiler checks the id and the names of the parameters. */
export const text = Object.assign(loadTexts(pageTexts), typedParameters)

declare module '#locales/text' {
  interface TextIdsByGroup {
    page: IdsIn<typeof pageTexts>
  }
}
