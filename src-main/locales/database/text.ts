import { baseTexts } from '../base/text'
import { loadTexts, type IdsIn } from '../text'
import { en as addedEngines } from './added-engines/en'
import { en as causes } from './causes/en'
import { en as clusterErrors } from './cluster-errors/en'
import { en as conditions } from './conditions/en'
import { en as coordinatorRequests } from './coordinator-requests/en'
import { en as damageReasons } from './damage-reasons/en'
import { en as dataErrors } from './data-errors/en'
import { en as engineErrors } from './engine-errors/en'
import { en as indexSummary } from './index-summary/en'
import { en as nodeErrors } from './node-errors/en'
import { typedParameters } from './parameters'
import { en as regionErrors } from './region-errors/en'
import { en as requestErrors } from './request-errors/en'
import { en as rowComparison } from './row-comparison/en'
import { en as storeErrors } from './store-errors/en'
import { en as storeRequests } from './store-requests/en'
import { en as syntaxErrors } from './syntax-errors/en'
import { en as tableErrors } from './table-errors/en'
import { en as traceErrors } from './trace-errors/en'
import { en as vectorRequests } from './vector-requests/en'
import { en as vectorTables } from './vector-tables/en'

export { english, readSentences } from '../text'

/** The English messages that code in database/ can use. A node loads no others. */
export const databaseTexts = {
  ...baseTexts,
  addedEngines,
  causes,
  conditions,
  clusterErrors,
  regionErrors,
  requestErrors,
  tableErrors,
  vectorTables,
  storeErrors,
  vectorRequests,
  dataErrors,
  damageReasons,
  traceErrors,
  engineErrors,
  syntaxErrors,
  indexSummary,
  rowComparison,
  nodeErrors,
  coordinatorRequests,
  storeRequests,
}

/** Creates a translatable text from a message id and its parameters. The compiler checks both. */
export const text = Object.assign(loadTexts(databaseTexts), typedParameters)

declare module '../text' {
  interface TextIdsByGroup {
    database: IdsIn<typeof databaseTexts>
  }
}
