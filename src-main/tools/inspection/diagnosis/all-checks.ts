import type { Check } from './check'
import { connectionCheck, coordinatorsCheck } from './checks/coordinators'
import { disksCheck } from './checks/disks'
import { foldersCheck } from './checks/folders'
import { garbageCollectionCheck } from './checks/garbage-collection'
import { jobsCheck } from './checks/jobs'
import { deadlocksCheck, locksCheck } from './checks/locks'
import { nodeFaultsCheck } from './checks/node-faults'
import { indexesCheck, regionsCheck, replicasCheck, tablesCheck } from './checks/regions'
import { rowsCheck } from './checks/rows'
import { storesCheck } from './checks/stores'
import { switchesCheck } from './checks/switches'
import { timestampsCheck } from './checks/timestamps'
import { versionsCheck } from './checks/versions'
import { writesCheck } from './checks/writes'

/** All checks. Their order does not matter: that of their texts sorts the problems. */
export const checks: readonly Check[] = [
  connectionCheck,
  coordinatorsCheck,
  deadlocksCheck,
  disksCheck,
  foldersCheck,
  garbageCollectionCheck,
  indexesCheck,
  jobsCheck,
  locksCheck,
  nodeFaultsCheck,
  regionsCheck,
  replicasCheck,
  rowsCheck,
  storesCheck,
  switchesCheck,
  tablesCheck,
  timestampsCheck,
  versionsCheck,
  writesCheck,
]
