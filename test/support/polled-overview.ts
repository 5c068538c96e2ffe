import { onTestFinished } from 'vitest'
import type { RouteParts } from '#app/session/connections/cluster-route'
import { RemoteCluster } from '#app/session/connections/remote-cluster'
import { OverviewPoller } from '#app/session/overview-poller'
import type { Clock } from '#base/env'
import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { HealthMonitor, type JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'

/** Polls a cluster as the program does while a page is open. It is local unless `remote` is given. */
export function pollOverview(clock: Clock, client: ClusterClient, remote?: RemoteCluster) {
  const reader = new ClusterReader(remote ?? { kind: 'local', client }, clock)
  const monitor = new HealthMonitor(reader, new AbortController().signal)
  let pollCount = 0
  const poller = new OverviewPoller({
    reader,
    monitor,
    connection: remote,
    onActivity: () => () => undefined,
    connect: async () => {
      const isConnected = (await remote?.check()) ?? true
      pollCount += 1
      return isConnected
    },
  })
  let shown: JudgedOverview | undefined
  onTestFinished(poller.onOverview((overview) => (shown = overview)))
  return {
    poller,
    monitor,
    /** The number of polls that have checked the connection. */
    pollCount: () => pollCount,
    outcome: () => shown?.verdict.outcome,
    /** The severity and kind of each problem that the page has last received. */
    problems: () => shown?.verdict.problems.map(({ severity, kind }) => `${severity} ${kind}`) ?? [],
  }
}

/** Connects to a cluster as the window does, and polls it. */
export async function pollRemoteOverview(parts: RouteParts, coordinators: readonly string[]) {
  const remote = await RemoteCluster.connect(parts, {
    connectionId: 'c1',
    name: 'Production',
    colour: 'red',
    coordinators,
    fingerprint: [],
    addressRules: [],
    sshHost: undefined,
    secretFile: undefined,
    timeoutMs: undefined,
    timeZone: undefined,
  })
  return pollOverview(parts.clock, remote.client, remote)
}
