import type { Job } from '../job'
import { clusterJobs, startJobs } from './cluster-jobs'
import { filterJobs } from './filter-jobs'
import { folderJobs } from './folder-jobs'
import { regionJobs } from './region-jobs'
import { rowJobs } from './row-jobs'
import { screenJobs } from './screen-jobs'
import { importJobs, readJobs } from './table-jobs'
import { toolJobs } from './tool-jobs'
import { vectorJobs } from './vector-jobs'

/** The jobs run in this order. Those that disturb the cluster come late, and `folderJobs` stop it for good. */
export const allJobs: readonly Job[] = [
  ...startJobs,
  ...readJobs,
  ...filterJobs,
  ...rowJobs,
  ...importJobs,
  ...vectorJobs,
  ...clusterJobs,
  ...screenJobs,
  ...regionJobs,
  ...toolJobs,
  ...folderJobs,
]
