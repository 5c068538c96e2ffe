import { expect, it, onTestFinished } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { useInlineGzip } from '#test/support/inline-gzip'
import { CommandLine } from '../support'

it('does not call a store of DingoDB normal that answers, but sends no heartbeats', async () => {
  useInlineGzip()
  const { clock } = simulatedEnv({ seed: 1 })
  const cluster = await FakeDingoDB.open({ clock, release: '4.0.0', moment: 'end' })
  onTestFinished(() => cluster.close())
  const line = new CommandLine(clock)
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  cluster.store(20002).stoppedAtMs = cluster.nowMs()
  await clock.finish(clock.sleep(90_000))

  const status = await clock.finish(line.run('status'))
  expect(status.stdout).toMatch(/^20002 +OFFLINE/m)
  expect(status.stdout).toContain('20002 is running, but the coordinators call it OFFLINE')
  expect((await clock.finish(line.run('doctor'))).stdout).toMatch(/^Error: .*20002 is running, but cut off/)
})
