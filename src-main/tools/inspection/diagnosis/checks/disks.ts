import { stepsFor } from '#database/client/common/advice-steps'
import { text } from '#locales/tools/problem-text'
import { failureReason, type Coverage } from '../../coverage'
import { FULL_DISK_RATIO } from '../../overview/common/full-disk'
import type { StoreStatus } from '../../overview/overview'
import type { Check, Evidence } from '../check'
import { createProblem } from '../common/problem'
import { storeLine } from './stores'

/** The free space below which a disk is too full for this program's stores, which preallocate log files. */
export const LOW_SPACE_BYTES = 64 * 1024 * 1024

const usedRatioOf = ({ freeBytes = 0, totalBytes = 1 }: StoreStatus): number => 1 - freeBytes / totalBytes
const shareOf = (store: StoreStatus) => ({ share: Math.floor(100 * usedRatioOf(store)) })

/** Finds stores whose disks are nearly full. */
export const disksCheck: Check = {
  name: 'disks',
  judge(evidence) {
    const { overview, capabilities } = evidence
    const full = overview.stores.filter((store) => {
      if (store.freeBytes === undefined || store.totalBytes === undefined) return false
      return capabilities.ownNodes ? store.freeBytes < LOW_SPACE_BYTES : usedRatioOf(store) >= FULL_DISK_RATIO
    })
    const storeIds = full.map(({ storeId }) => storeId)
    const [only] = full.length === 1 ? full : []
    const problem = createProblem('disk-full', overview.takenAtMs, {
      severity: 'error',
      parameters: { count: full.length },
      ...(only && { title: text('problem.disk-full.named', { store: text.node(only.storeId), ...shareOf(only) }) }),
      details: full.map((store) => storeLine(store, text('problem.disk-full.line', shareOf(store)))),
      hasSafeDetails: true,
      steps: storeIds.flatMap((storeId) => stepsFor('repair-disk', [storeId])),
      hasUnlistedChange: true,
      storeIds,
      link: only && { to: 'store', storeId: only.storeId, regionCount: only.regionCount },
    })
    return { problems: full.length > 0 ? [problem] : [], coverage: coverageOf(evidence) }
  },
}

function coverageOf({ known, capabilities }: Evidence): Coverage {
  const { stores, reports } = known.maps
  if (reports.tooLarge !== undefined) return failureReason(reports.tooLarge)
  const unmeasured = stores.filter(({ id }) => !reports.get(id)?.own?.systemTotalCapacity)
  // Our stores measure for each report, but a simulated disk has no size.
  const unreported = unmeasured.find(({ id }) => !capabilities.ownNodes || reports.get(id)?.own === undefined)
  if (unreported === undefined) return unmeasured.length === 0 ? 'complete' : 'unsupported'
  // A local cluster would show a warning whenever a store is added. The reports of a large one are read later.
  if (capabilities.hosted || reports.isPending === true) return 'skipped'
  return text('overview.checks.noDiskReport', { store: text.node(unreported.id) })
}
