import { adviceForDifferingRow } from '#database/client/common/differing-rows'
import { text } from '#locales/tools/problem-text'
import { differingRowLines } from '../../comparison/differing-row-text'
import type { Check } from '../check'
import { createProblem } from '../common/problem'

/** Reports the replicas whose rows differ, as the stores' consistency checks have found. It explains the first region. */
export const rowsCheck: Check = {
  name: 'replicas',
  judge({ overview: { differingRows, takenAtMs } }) {
    const [first, ...others] = differingRows
    if (first === undefined) return { problems: [] }
    const regionIds = differingRows.map(({ regionId }) => regionId)
    const problem = createProblem('rows-differ', takenAtMs, {
      severity: 'error',
      parameters: { region: String(first.regionId) },
      effect: [
        text(`problem.rows-differ.${first.mayBeRestore ? 'restoreEffect' : 'effect'}`),
        ...(others.length > 0 ? [text('problem.rows-differ.others', { count: others.length })] : []),
      ],
      details: differingRowLines(first),
      needsAllDetails: true,
      ...adviceForDifferingRow(first),
      regionIds,
      storeIds: first.replicas.flatMap(({ storeId, isSuspect }) => (isSuspect ? storeId : [])),
      impacts: [{ state: 'unknown', regionIds }],
      link: { to: 'region', regionId: first.regionId },
    })
    return { problems: [problem] }
  },
}
