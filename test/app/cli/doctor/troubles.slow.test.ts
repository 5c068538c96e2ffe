import { describe, expect, it, onTestFinished } from 'vitest'
import { SeededRandom } from '#base/env'
import { SimulatedClock } from '#base/env/simulated'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import type { Trouble } from '#test/support/fake-dingodb/troubles'
import { verdicts } from '#test/support/fake-dingodb/verdicts'
import { QuickOverviews } from '#test/support/quick-overviews'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import type { DoctorFinding } from '#tools/inspection/diagnosis/findings'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'
import { connectAssistant } from '../mcp/mcp-session'
import { CommandLine } from '../support'

async function commandsAfter(trouble: Trouble) {
  const { clock, cluster, begin } = await troubledCluster(trouble)
  await begin()
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  return {
    clock,
    cluster,
    line,
    run: async (...args: readonly string[]) => (await clock.finish(line.run(...args))).stdout,
  }
}

const ofWholeCluster = {
  'disk-nearly-full': 'Error: The whole cluster refuses writes, because store 20002 is short of disk space.',
  'memory-nearly-full': 'Error: The whole cluster refuses writes, because store 20002 is short of memory.',
  'read-only-by-hand': 'Error: The whole cluster refuses writes, because an operator has made it read-only.',
  'split-failing': 'Warning: Job 1098 (SplitRegion) of region 1055 keeps failing.',
  'gc-off': 'Warning: Garbage collection is switched off.',
  'safe-point-stuck': 'Warning: Garbage collection has made no progress for more than an hour.',
  'timestamps-stalled': 'Error: The timestamps of the coordinators do not advance.',
  'timestamps-without-leader': 'Error: No coordinator hands out timestamps.',
}
const firstSentences: Record<Trouble, string> = {
  ...ofWholeCluster,
  'store-down': 'Error: Store 20003 does not answer: its process has ended.',
  'store-suspended': 'Error: Store 20003 does not answer: it hangs, or its machine or network is down.',
  'two-stores-down': 'Error: Stores 20002 and 20003 do not answer.',
  'leading-coordinator-down': 'Warning: Coordinator 10.0.0.2:22002 does not answer.',
  'store-unreachable': 'Error: Store 20003 cannot be reached from here.',
  'lock-of-three-hours': 'Warning: 3 transactions have locked rows for more than 10 minutes.',
  'lock-holds-safe-point': 'Warning: 3 old transactions hold back garbage collection with their locks.',
  'split-cancelled': 'Warning: 1 empty region is left over from a split that was cancelled or failed.',
  'region-on-no-store': 'Error: 1 region is known to the coordinators, but no store has it.',
  'unknown-region': 'Error: 1 region is on a store, but the coordinators do not know it.',
}

const firstSentence = (output: string) => /^.*?\.(?= |$)/m.exec(output)?.[0]

describe('an operator who is called at night', () => {
  it.each(Object.entries(firstSentences))('reads the cause of %s in the first sentence', async (trouble, sentence) => {
    const { run } = await commandsAfter(trouble as Trouble)
    expect(firstSentence(await run('doctor'))).toBe(sentence)
    if (trouble in ofWholeCluster) expect((await run('status')).startsWith(sentence)).toBe(true)
  })

  it.each(Object.entries(verdicts))('gets the verdict of Overview on %s from all tools', async (trouble, verdict) => {
    const { all, atOnce = all } = verdict
    // The quick check also finds keys without a region.
    const quick = [...atOnce, ...all.filter((problem) => problem === 'error hole')]
    const { clock, line, run } = await commandsAfter(trouble as Trouble)
    await clock.advance(25_000)
    const ofCommand = async (command: string) => {
      const { findings } = JSON.parse(await run(command, '--json')) as { findings: DoctorFinding[] }
      return findings.map(({ severity, problem }) => `${severity} ${problem}`)
    }
    expect(await ofCommand('status')).toEqual(quick)
    expect(await ofCommand('doctor')).toEqual(all)
    // Without events, the simulation would end while a message is in a stream.
    clock.setRepeatingTimer(50, () => undefined)
    const { ask } = await connectAssistant(line)
    const ofTool = async (tool: string) => (await clock.finish(ask(tool))).match(/^(?:error|warning) [\w-]+/gm) ?? []
    expect(await ofTool('overview')).toEqual(quick)
    expect(await ofTool('doctor')).toEqual(all)
  })

  it('is not told by the assistant that a region is fine while the cluster refuses writes', async () => {
    const { clock, line } = await commandsAfter('read-only-by-hand')
    clock.setRepeatingTimer(50, () => undefined)
    const { ask } = await connectAssistant(line)
    expect(await clock.finish(ask('compare_replicas', { region: 1055 }))).toContain('\nerror forced-read-only: ')
  })

  it("does not give the assistant a job's error without --rows, because it can quote keys", async () => {
    const { clock, line, run } = await commandsAfter('split-failing')
    expect(await run('doctor')).toContain('7200ff')
    clock.setRepeatingTimer(50, () => undefined)
    const { ask } = await connectAssistant(line)
    for (const tool of ['doctor', 'overview']) expect(await clock.finish(ask(tool))).not.toContain('7200ff')
  })

  it('learns which stores make the cluster read-only, although the coordinators name only one', async () => {
    const { cluster, run } = await commandsAfter('disk-nearly-full')
    cluster.store(20_003).shortage = 'disk'
    const output = await run('doctor')
    expect(firstSentence(output)).toContain('because stores 20002 and 20003 are short of disk space')
    expect(output).toContain('Store 20003 reports: “Disk capacity is not enough')
    expect(output).toContain('What to do: Free up disk space')
  })

  it.each(['split-cancelled', 'region-on-no-store'] as const)('gets no other advice for %s', async (trouble) => {
    const { run } = await commandsAfter(trouble)
    expect(await run('doctor')).toContain('1 problem found')
  })

  it('is not told that healthy stores are away when many of them answer late', async () => {
    const clock = new SimulatedClock()
    const cluster = await FakeDingoDB.open({ clock, stores: 150 })
    onTestFinished(() => cluster.close())
    for (const store of cluster.stores.slice(128)) store.delayMs = 2_500
    const line = new CommandLine()
    line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
    const { stdout } = await clock.finish(line.run('status'))
    expect(stdout).toContain('20150')
    expect(stdout).not.toContain('not reached')
  })

  it.each(['store-down', 'store-suspended'] as const)(
    'is not advised a tunnel by status just after %s',
    async (trouble) => {
      const { run } = await commandsAfter(trouble)
      const output = await run('status')
      expect(output).toContain('It may have just stopped')
      expect(output).not.toMatch(/tunnel|sends heartbeats/)
      const { run: runAgain } = await commandsAfter(trouble)
      expect(JSON.parse(await runAgain('status', '--json'))).toMatchObject({
        findings: expect.arrayContaining([
          expect.objectContaining({ problem: 'store-not-reached', steps: [] }),
        ]) as unknown,
      })
    },
  )

  it('gets commands from the assistant that begin as the user has started the program', async () => {
    const { clock, line } = await commandsAfter('lock-of-three-hours')
    line.program = 'npx .'
    clock.setRepeatingTimer(50, () => undefined)
    const { ask } = await connectAssistant(line)
    expect(await clock.finish(ask('doctor'))).toContain('with "npx . doctor"')
  })

  it('learns which coordinator leads now', async () => {
    const { run } = await commandsAfter('leading-coordinator-down')
    expect(await run('doctor')).toContain('10.0.0.3:22003 leads now, and 2 of the 3 coordinators answer.')
  })

  it('learns how to send a suggested command to the same cluster', async () => {
    const { run } = await commandsAfter('split-cancelled')
    expect(await run('doctor', '--coordinators', '10.0.0.1:22001')).toContain('add: --coordinators 10.0.0.1:22001')
  })

  it('sees a silent store under one address', async () => {
    const { run } = await commandsAfter('two-stores-down')
    expect(new Set((await run('doctor')).match(/10\.0\.0\.103:\d+/g))).toEqual(new Set(['10.0.0.103:20003']))
  })

  it('finds in a saved cluster why it refused writes', async () => {
    const cluster = await FakeDingoDB.open()
    onTestFinished(() => cluster.close())
    cluster.store(20_002).shortage = 'disk'
    const { clock } = cluster
    const { bytes } = await saveCluster(cluster.client(), clock, { name: 'a', keysPerRegion: 0, hideKeys: true })
    const { client, savedAtMs } = openSavedCluster(bytes, { clock, random: new SeededRandom(1) })
    const reader = new ClusterReader({ kind: 'saved', client, savedAtMs }, clock)
    const { verdict } = await new QuickOverviews(reader).read()
    expect(verdict.problems).toMatchObject([{ kind: 'read-only', storeIds: [20_002] }])
  })
})
