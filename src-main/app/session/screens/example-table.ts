import { findTableById } from '#tools/inspection/tables/catalogue'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { putRow } from '#tools/operations/rows'

const encode = (text: string) => new TextEncoder().encode(text)

/**
 * The example rows. They are short enough for a log entry to show key and value. `ada` is missing, because the first
 * step-by-step write adds her.
 */
const rows = {
  alan: 'green',
  barbara: 'gold',
  donald: 'red',
  edsger: 'pink',
  frances: 'red',
  grace: 'white',
  john: 'green',
  katherine: 'tan',
  leslie: 'black',
  margaret: 'grey',
  radia: 'violet',
  tony: 'brown',
}

/** Writes the example rows to the table `people`. @throws the errors of the client */
export async function writeExampleRows(cluster: OperatedCluster, tableId: number): Promise<void> {
  const table = await findTableById(cluster, tableId)
  await Promise.all(
    Object.entries(rows).map(([key, value]) => putRow(cluster, { table, keys: [encode(key)] }, encode(value))),
  )
}
