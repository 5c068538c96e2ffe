import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createNativeMachine } from '#app/session/native-machine'
import { openSandbox, type Sandbox } from '#app/session/open-sandbox'
import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { realEnv } from '#base/env/real'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { keyspaceCalls, procedures } from '#test/support/screen-calls'
import type { ClusterOverview } from '#tools/inspection/overview/overview'

let userDataDirectory: string
let cluster: FakeDingoDB
let sandbox: Sandbox

beforeEach(async () => {
  userDataDirectory = await mkdtemp(join(tmpdir(), 'remote-'))
  cluster = await FakeDingoDB.open({ overGrpc: true })
  sandbox = await openSandbox(createNativeMachine({ host: 'headless', env: realEnv(), built: userDataDirectory }), {
    userDataDirectory,
  })
  const coordinators = cluster.coordinators.map(({ address }) => address)
  const settings = { name: 'prod', colour: 'red', coordinators, addressRules: [], timeZone: undefined } as const
  const { connectionId } = await sandbox.connections.save(
    { ...settings, sshHost: undefined, secretFile: undefined, timeoutMs: undefined },
    undefined,
  )
  await sandbox.connections.open(connectionId, false)
})

afterEach(async () => {
  await sandbox.close()
  await cluster.close()
  await rm(userDataDirectory, { recursive: true })
})

describe('the program with a remote cluster', () => {
  it('shows its nodes and regions', async () => {
    const overview = await new Promise<ClusterOverview>((resolve) => {
      const stop = sandbox.session.requireShown().poller.onOverview((each) => {
        stop()
        resolve(each)
      })
    })
    expect(overview).toMatchObject({ regionCount: cluster.regions.size, error: undefined })
    expect(overview.stores.map(({ answers }) => answers)).toEqual([true, true, true])
    expect(overview.coordinators.map(({ answers }) => answers)).toEqual([true, true, true])
    expect(overview.coordinators.filter(({ isLeader }) => isLeader)).toHaveLength(1)
    const { maps } = await sandbox.session.requireShown().reader.mapsOrLast()
    const rows = await sandbox.session.requireShown().regionRows.page(maps, {
      text: '',
      concerns: [],
      sortBy: 'regionId',
      descending: false,
      groupBy: 'none',
      offset: 0,
      limit: 10,
      tableId: undefined,
      storeId: undefined,
    })
    expect(rows.rows).toHaveLength(10)
  })

  it('refuses everything that needs control of the nodes, or changes data', async () => {
    expect(() => sandbox.session.requireShown().requireLocal().stepping).toThrow(
      expect.objectContaining({ code: 'CLUSTER_IS_REMOTE' }),
    )
    const { inspection } = procedures(sandbox.session.requireShown())
    expect((await inspection.liveLog({})).entries).toEqual([])
    expect(await inspection.metrics()).toEqual([])
    const [region] = cluster.regions.values()
    const key = { kind: 'raw', hex: bytesToHex(region?.range.start ?? noBytes) } as const
    await expect(
      keyspaceCalls(sandbox.session.requireShown()).put(key, new Uint8Array(1), undefined),
    ).rejects.toMatchObject({
      code: 'CLIENT_READ_ONLY',
    })
  })
})
