import { useRouter } from 'vue-router'
import { parseEntityParam } from '../services/entity'
import { useEndedStore } from '../services/stores/ended-store'
import { useTableJobsStore } from '../services/stores/table-jobs-store'

/** Returns a function that removes from an address the tables, regions, stores and forms that have ended. */
export function useWithoutEnded(): (address: string) => string {
  const router = useRouter()
  const ended = useEndedStore()
  const jobs = useTableJobsStore()
  const hasEnded = (entityParam: string) => ended.hasEnded(parseEntityParam(entityParam))

  return function withoutEnded(address) {
    const { path, params, query } = router.resolve(address)
    const job = path === '/data/new' ? jobs.jobsById.get(String(query['job'])) : undefined
    if (job?.state === 'done' && job.tableId !== undefined) return withoutEnded(`/data/${job.tableId}`)
    if (hasEnded(`table-${String(params['table'])}`)) return '/data'
    if (hasEnded(`region-${String(params['regionId'])}`)) return '/regions'
    // A trace shows the past, which includes its region and its stores. The Lab has a cluster of its own.
    const isOfPresent = query['trace'] === undefined && path !== '/lab'
    const kept = Object.entries(query).filter(([name, value]) =>
      name === 'inspect' ? !hasEnded(String(value)) : !(isOfPresent && hasEnded(`${name}-${String(value)}`)),
    )
    return kept.length === Object.keys(query).length
      ? address
      : router.resolve({ path, query: Object.fromEntries(kept) }).fullPath
  }
}
