import { expect, onTestFinished, test, vi } from 'vitest'
import { assert } from '#base/errors/assert'
import { RegionLog } from '#database/raft/log/region-log'
import { ActionRunner } from '#tools/simulation/cluster/action-runner'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'

const runWith = (fault: string) =>
  parseRun(`dingo-lab 1
seed 1
cluster 1+1
@0/3000ms table people
@0/5000ms disk coordinator-1 slow 1
@0/5000ms disk store-1 ${fault}
@0/5100ms put people/ada London
@0/9000ms finish`)

test('a node may fail because its disk does', async () => {
  expect((await replayRun(runWith('fail 100'))).violation).toBeUndefined()
})

test('a faulty disk does not excuse a failed assertion', async () => {
  onTestFinished(() => void vi.restoreAllMocks())
  const perform = vi.spyOn(ActionRunner.prototype, 'perform')
  const isPutting = () => perform.mock.calls.some(([{ form }]) => form.startsWith('put '))
  const { batchDone } = RegionLog.prototype
  let hasFailed = false
  vi.spyOn(RegionLog.prototype, 'batchDone').mockImplementation(function (this: RegionLog) {
    const fails = !hasFailed && isPutting()
    hasFailed ||= fails
    assert(!fails, 'durable entries are in the log')
    batchDone.call(this)
  })
  const { violation } = await replayRun(runWith('slow 1'))
  expect(JSON.stringify(violation)).toContain('durable entries are in the log')
})
