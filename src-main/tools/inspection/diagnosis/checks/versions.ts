import { groupBy } from '#base/collections'
import type { Check } from '../check'
import { createProblem } from '../common/problem'

/** Finds nodes that run different versions. */
export const versionsCheck: Check = {
  name: 'versions',
  judge({ versions, comparison, overview }) {
    if (versions === undefined) return { problems: [], coverage: 'skipped' }
    const details = Array.from(
      groupBy(versions.nodes, ({ version }) => version),
      ([version, nodes]) => `${version}: ${nodes.map(({ address }) => address).join(', ')}`,
    )
    const atMs = (comparison ?? overview).takenAtMs
    const problem = createProblem('versions-differ', atMs, { severity: 'warning', details, hasSafeDetails: true })
    return { problems: details.length > 1 ? [problem] : [], coverage: versions.coverage }
  },
}
