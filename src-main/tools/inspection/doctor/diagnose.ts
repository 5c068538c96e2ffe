import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterReader } from '../cluster-reader'
import { examineCluster } from './examine'

export async function diagnoseCluster(client: ClusterClient) {
  const { verdict, namedFindings } = await examineCluster(new ClusterReader(() => client, client.clock))
  return { verdict: verdict.outcome, namedFindings }
}
