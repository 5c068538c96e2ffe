import { en as requestBars } from './request-bars/en'
import { en as requestTimes } from './request-times/en'
import { en as raftLab } from './raft-lab/en'
import { en as tracing } from './trace/en'
import { en as live } from './live/en'
import { logEntryWords } from './log-entries'
import { en as causes } from './causes/en'
import { en as advice } from './advice/en'
import { en as clusterErrors } from './cluster-errors/en'
import { en as diskErrors } from './disk-errors/en'
import { en as regionErrors } from './region-errors/en'
import { en as requestErrors } from './request-errors/en'
import { en as sessionErrors } from './session-errors/en'
import { en as tableErrors } from './table-errors/en'
import { en as vectorTables } from './vector-tables/en'
import { en as storeErrors } from './store-errors/en'
import { en as vectorRequests } from './vector-requests/en'
import { en as dataErrors } from './data-errors/en'
import { en as labErrors } from './lab-errors/en'
import { en as traceErrors } from './trace-errors/en'
import { en as engines } from './engines/en'
import { en as error } from './errors/en'
import { en as overview } from './overview/en'
import { en as conditions } from './conditions/en'
import { en as data } from './data/en'
import { en as newTable } from './new-table/en'
import { en as indexState } from './index-state/en'
import { en as regionMetadata } from './region-metadata/en'
import { en as violations } from './violations/en'
import { en as raftBench } from './raft-bench/en'
import { en as lab } from './lab/en'
import { en as raftLog } from './raft-log/en'
import { en as labRequests } from './lab-requests/en'
import { en as story } from './story/en'
import { en as raftCourse } from './raft-course/en'
import { en as ownRaft } from './own-raft/en'

/**
 * The part of the English catalogue that `text` can name. Each node and command loads it, so texts that only screens show
 * belong in en.ts.
 */
export const programTexts = {
  sentences: '{first} {second}',
  logEntry: logEntryWords.en,
  causes,
  advice,
  clusterErrors,
  diskErrors,
  regionErrors,
  requestErrors,
  sessionErrors,
  tableErrors,
  vectorTables,
  storeErrors,
  vectorRequests,
  dataErrors,
  labErrors,
  traceErrors,
  engines,
  error,
  overview,
  conditions,
  data,
  newTable,
  indexState,
  regionMetadata,
  violations,
  raftBench,
  lab,
  raftLog,
  labRequests,
  story,
  raftCourse,
  ownRaft,
  live,
  tracing,
  raftLab,
  requestBars,
  requestTimes,
}
