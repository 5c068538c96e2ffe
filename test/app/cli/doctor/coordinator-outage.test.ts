import { describe, expect, it, onTestFinished } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { jumpIntoOutage, type Outage } from '#test/support/fake-dingodb/outages'
import { connectAssistant } from '../mcp/mcp-session'
import { CommandLine } from '../support'

const ALL = '10.0.0.1:22001,10.0.0.2:22002,10.0.0.3:22003'
const LOST = 'The coordinators have lost their majority.'
const WHO = '10.0.0.2:22002 answers. 10.0.0.1:22001, 10.0.0.3:22003 do not answer.'
const FAILS = 'New transactions fail'

async function setUp(outage?: Outage, second = 0, coordinators = ALL) {
  const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5, 3) })
  const cluster = await FakeDingoDB.open({ clock, moment: 'end' })
  onTestFinished(() => cluster.close())
  if (outage !== undefined) await jumpIntoOutage(cluster, outage, second)
  // A simulated clock needs an event to wait for while a message is in the assistant's streams.
  clock.setRepeatingTimer(100, () => undefined)
  const line = new CommandLine()
  line.environment['DINGO_SANDBOX_COORDINATORS'] = coordinators
  line.connect = (options) => cluster.client(options)
  const run = (...args: readonly string[]) => clock.finish(line.run(...args))
  return { clock, cluster, line, run }
}

describe.each([
  ['the survivor says that it leads', 20],
  ['no coordinator leads', 80],
])('two of three coordinators are dead, and %s', (_phase, second) => {
  it.each(['doctor', 'status'])('%s says who answers, who does not, and what fails', async (command) => {
    const { run } = await setUp('two-coordinators-killed', second)
    const { stdout, stderr } = await run(command)
    expect(stdout.split('\n')[0]).toContain(`Error: ${LOST} ${WHO}`)
    expect(stdout).toContain(FAILS)
    expect(stdout).not.toContain('The others continue')
    expect(stderr).toBe('')
  })

  it('doctor reports an error to scripts', async () => {
    const { run } = await setUp('two-coordinators-killed', second)
    const { status, stdout } = await run('doctor', '--json')
    expect(status).toBe(5)
    const { findings } = JSON.parse(stdout) as { findings: readonly object[] }
    expect(findings[0]).toMatchObject({ severity: 'error', problem: 'coordinator-outage' })
  })

  it('the assistant gets the same without --rows', async () => {
    const { clock, line } = await setUp('two-coordinators-killed', second)
    const { ask } = await connectAssistant(line)
    expect(await clock.finish(ask('doctor'))).toContain(`error coordinator-outage: ${LOST} ${WHO}`)
    expect(await clock.finish(ask('overview'))).toContain(`${LOST} ${WHO}`)
  })
})

describe('other outages of the coordinators', () => {
  it('are not blamed on the address if the only given coordinator still names its dead leader', async () => {
    const { cluster, run } = await setUp(undefined, 0, '10.0.0.3:22003')
    for (const node of cluster.coordinators.slice(0, 2)) await cluster.stop(node)
    const { status, stdout, stderr } = await run('doctor')
    expect([status, stderr]).toEqual([5, ''])
    expect(stdout).toMatch(/^Error: The coordinators do not answer, or have no leader\..*It may have just stopped/)
    expect(stdout).toMatch(/What to do: An election may be running.*Check that more than half of them are running/s)
  })

  it('are in the last hour while the survivor says that it leads', async () => {
    const { clock, line } = await setUp('two-coordinators-killed', 20)
    const { ask } = await connectAssistant(line)
    expect(await clock.finish(ask('last_hour'))).toContain('ongoing: The coordinators have no majority')
  })

  it('do not keep the last hour from watching the stores, and end in it when the coordinators return', async () => {
    const { clock, cluster, line } = await setUp()
    const { ask } = await connectAssistant(line)
    await clock.finish(ask('last_hour'))
    for (const node of [...cluster.coordinators, cluster.store(20_003)]) await cluster.stop(node)
    await clock.advance(10_000)
    const during = await clock.finish(ask('last_hour'))
    expect(during).toMatch(/ongoing: .*20003/)
    expect(during).toMatch(/ongoing: .*coordinator/)
    for (const node of cluster.coordinators) await cluster.start(node)
    await clock.advance(10_000)
    expect(await clock.finish(ask('last_hour'))).not.toMatch(/ongoing: .*coordinator/)
  })

  it('are an error if all answer, but the leader reaches none of the others', async () => {
    const { cluster, run } = await setUp()
    for (const each of cluster.coordinators) each.reachesPeers = each === cluster.leaderOf('meta')
    const { stdout } = await run('doctor')
    expect(stdout).toContain(`Error: ${LOST}`)
    expect(stdout).toContain('reach each other at their Raft addresses')
  })

  it('are only a warning if the leader reaches those that do not answer here', async () => {
    const { cluster, run } = await setUp()
    for (const each of cluster.coordinators) if (each !== cluster.leaderOf('meta')) each.behaviour = 'silent'
    expect((await run('doctor')).stdout).toMatch(/^Warning: Coordinators \S+ and \S+ cannot be reached from here/)
  })

  it('are not called a lost majority during an election', async () => {
    const { run } = await setUp('leading-coordinator-killed', 9)
    const { stdout, status } = await run('status')
    expect(stdout).toContain('Error: The coordinators have no leader. 10.0.0.1:22001, 10.0.0.3:22003 answer.')
    expect(status).toBe(1)
  })

  it('ask for the other addresses if the user has named only the survivor', async () => {
    const { run } = await setUp('two-coordinators-killed', 80, '10.0.0.2:22002')
    const { stdout } = await run('doctor')
    expect(stdout).toContain('Error: The coordinators have no leader. 10.0.0.2:22002 answers.')
    expect(stdout).toContain('give the addresses of all coordinators')
  })

  it('say what fails if no coordinator answers', async () => {
    const { clock, line, run } = await setUp('all-coordinators-killed', 5)
    const said = [(await run('doctor')).stderr, (await run('status')).stderr]
    const { ask } = await connectAssistant(line)
    for (const output of [...said, await clock.finish(ask('doctor'))]) {
      expect(output).toContain('10.0.0.1:22001, 10.0.0.2:22002, 10.0.0.3:22003')
      expect(output).toContain('If all coordinators are down, new transactions fail')
    }
  })
})
