import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { realEnv } from '#base/env/real'
import { ClusterClient } from '#database/client/cluster-client'
import { BaiduFrameReader, encodeBaiduFramePrefix } from '#database/rpc/grpc/baidu-frames'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { ControlService } from '#proto/sandbox/control_pb'
import { needs, pythonWithDingoSdk } from '../support/capabilities'
import { startCluster, type ClusterProcess } from '../support/cluster-process'

let cluster: ClusterProcess
beforeAll(async () => {
  cluster = await startCluster(['--ephemeral', '--coordinators', '1', '--base-port', '0'])
})
afterAll(() => cluster.stop())

/** brpc's error code of a call with an empty request. */
async function callWithBaiduStd(address: string, serviceName: string, methodName: string): Promise<number | undefined> {
  const { hostname, port } = new URL(`tcp://${address}`)
  const socket = connect(Number(port), hostname)
  socket.write(encodeBaiduFramePrefix({ request: { serviceName, methodName } }, 0))
  const frames = new BaiduFrameReader(Infinity)
  for await (const piece of socket) {
    frames.add(piece as Buffer)
    const frame = frames.next()
    if (frame !== undefined) return frame.meta.response?.errorCode
  }
  return undefined
}

it('answers baidu_std on a real store, but does not shut it down', async () => {
  const [store = ''] = cluster.ready.stores
  const { parent, name } = ControlService.method.shutdown
  expect(await callWithBaiduStd(store, parent.typeName, name)).toBe(1004)
  expect(await callWithBaiduStd(store, 'dingodb.pb.store.StoreService', 'Hello')).toBe(0)
})

async function createTableWithTypesOfJava(): Promise<void> {
  const env = realEnv()
  const channels = new GrpcChannels({ env })
  const { vectors } = new ClusterClient({ ...env, channels, coordinators: cluster.ready.coordinators })
  const types = { small: 'INT16', float: 'FLOAT32', day: 'DATETIME', bytes: 'BYTES' } as const
  const scalarSchema = Object.entries(types).map(([key, type]) => ({ key, type, isSpedUp: false }))
  const scalars = { small: -3n, float: 0.5, day: '2026-12-26', bytes: Uint8Array.of(1) }
  try {
    const table = await vectors.create({ name: 'java', dimension: 2, scalarSchema })
    await vectors.put(table, [{ id: 1n, values: Float32Array.of(0, 0), scalars }])
  } finally {
    await channels.close()
  }
}

describe('vector-calls.py', await needs('dingosdk'), () => {
  // A hook has a time limit of its own, so a failure says whether our client or the SDK did not finish.
  beforeAll(createTableWithTypesOfJava)

  it("creates, fills, searches, filters and drops indexes with DingoDB's Python SDK", async () => {
    const logs = mkdtempSync(join(tmpdir(), 'dingosdk-'))
    onTestFinished(() => rmSync(logs, { recursive: true, force: true }))
    const { stdout } = await promisify(execFile)(
      pythonWithDingoSdk,
      [join(import.meta.dirname, 'vector-calls.py'), cluster.ready.coordinators.join(',')],
      { cwd: logs, env: { ...process.env, GLOG_log_dir: logs }, timeout: 50_000, killSignal: 'SIGKILL' },
    )
    expect(JSON.parse(stdout.trim().split('\n').at(-1) ?? '')).toEqual({
      'found by name': true,
      nearest: [
        [10, 1],
        [5, 16],
      ],
      queried: [[10, [10, 0]]],
      borders: [5, 20],
      scans: [
        [5, 10],
        [20, 10],
      ],
      metrics: [3, 0, 5, 20],
      counts: [3, 0, 2],
      deleted: [
        [10, true],
        [11, false],
      ],
      'nearest after the delete': [[5, 16]],
      'generated ids': Array.from({ length: 20 }, (_, position) => position + 1),
      'pre-filter': [[11, 121]],
      // DingoDB would find nothing for one result, because it filters only the ten nearest.
      'post-filters': [
        [[11, 121]],
        [
          [11, 121],
          [12, 144],
        ],
      ],
      'other ids': [[3, 9]],
      'filtered scan': [2, 4, 6],
      'types of Java': [['day', 'float', 'small'], -3, 0.5, '2026-12-26'],
      'found after the drop': [false, false],
    })
  })
})
