import { describe, expect, it, onTestFinished } from 'vitest'
import { CommandLine } from '#test/app/cli/support'
import { acceptRealTime } from '#test/support/real-time'
import { LabRun } from '#tools/lab/lab-run'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'
import { releases, storedFiles, textOf } from './support'

describe.each(releases)('a run that "lab search" of %s has found', (release) => {
  // Any change of the nodes may change the course, so the tests compare it with the file instead of expecting one.
  async function replayed() {
    const file = (await storedFiles(release, 'files')).get('bug.lab')!
    const run = parseRun(textOf(file))
    const report = await replayRun(run)
    return { file, run, report, differs: report.traceHash !== run.end?.traceHash }
  }

  it('loads, and runs its actions until a check fails', async () => {
    const { run, report } = await replayed()
    const program = release === '16e8c679d' ? '2.0.0' : '1.0.0'
    expect(run.settings).toMatchObject({ coordinators: 4, stores: 5, bug: 'double-writes', program })
    expect(run.actions).toHaveLength(31)
    const performed = report.run.actions.map(({ action }) => action)
    const planned = run.actions.map(({ action }) => action)
    expect(performed).toEqual(report.violation === undefined ? planned : planned.slice(0, performed.length))
  })

  it('says in the command whether the course differs, and whether the recorded check still fails', async () => {
    const { file, report, differs } = await replayed()
    const line = new CommandLine()
    line.files.set('bug.lab', file)
    const { stdout } = await line.run('lab', 'run', 'bug.lab')
    expect(stdout.includes('begins to behave differently')).toBe(differs)
    expect(stdout.includes('state-machine-safety failed in the recorded run, but not in this one')).toBe(
      report.violation?.check !== 'state-machine-safety',
    )
  })

  it('shows the same on the screen as in the command', async () => {
    const { file, report, differs } = await replayed()
    // The timer only reports progress.
    acceptRealTime('timers')
    const run = LabRun.open(textOf(file))
    onTestFinished(() => run.close())
    await new Promise<void>((resolve) => run.onChange(({ branches }) => branches[0]?.state === 'done' && resolve()))
    expect(run.view.branches[0]?.isDifferent).toBe(differs)
    expect(report.violation?.check).toBe(run.view.branches[0]?.violation?.check)
  })
})

it('replays each call of a failure that "simulate" of 16e8c679d has saved', async () => {
  const run = parseRun(textOf((await storedFiles('16e8c679d', 'files')).get('simulate.lab')))
  const report = await replayRun(run)
  expect(run.violation?.check).toBe('application')
  expect(report.run.actions.map(({ action }) => action)).toEqual(run.actions.map(({ action }) => action))
  if (report.differsBetween === undefined) expect(report.violation?.check).toBe('application')
})
