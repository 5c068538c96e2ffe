import { expect, it } from 'vitest'
import { CurrentSearch } from '#app/session/lab/current-search'
import { RunSearch } from '#app/session/lab/lab-search'
import { fakeLab } from '#test/support/fake-lab'
import type { StartLabThread } from '#tools/lab/lab-thread'
import type { CheckName } from '#tools/simulation/common/rules'

type Report = (text: string, actions: number) => Promise<unknown>

/** A thread that fails this check with each seed. By default, it shortens each run at once. */
const threadBreaking =
  (check: CheckName, shrink = (report: Report) => report('a shorter run', 1)): StartLabThread =>
  ({ received }) => {
    const report: Report = (text, actions) => host.call('shorter', text, actions)
    const host = fakeLab(received, {
      trySeed: () => ({ events: 1, found: { text: 'a run', check } }),
      shrink: () => shrink(report),
    })
    return { post: host.receive, end: () => Promise.resolve() }
  }

it.each(['leader-completeness', 'linearizability'] as const)(
  'starts no thread again if it is stopped when a run fails %s',
  async (check) => {
    const stopped: Array<Promise<void>> = []
    const search: RunSearch = new RunSearch({
      startThread: threadBreaking(check),
      threads: 1,
      firstSeed: 1,
      bug: undefined,
      onProgress: () => {
        if (search.view.broken !== undefined && stopped.length === 0) stopped.push(search.stop())
      },
    })
    await search.run()
    await Promise.all(stopped)
    expect(search.view).toMatchObject({ runs: 1, broken: check, actions: undefined })
    expect(search.shortest).toBe('a run')
  },
)

/** A search that has started shortening. The test supplies its results. */
async function shortening(given?: { text: string; check: CheckName; actions: number }) {
  let begun: (report: Report) => void
  const nextBegin = () => new Promise<Report>((resolve) => (begun = resolve))
  const startThread = threadBreaking('leader-completeness', (report) => new Promise(() => begun(report)))
  const current = new CurrentSearch({ startThread, threads: 1, onChange: () => undefined })
  const [report] = await Promise.all([
    nextBegin(),
    current.start({ bug: undefined, firstSeed: 1, ...(given && { given }) }),
  ])
  async function pauseAndResume(): Promise<Report> {
    await current.setShown(false)
    return (await Promise.all([nextBegin(), current.setShown(true)]))[0]
  }
  return { current, report, pauseAndResume }
}

it.each([undefined, { text: 'a run', check: 'leader-completeness', actions: 9 } as const])(
  'offers a simpler run of the same length after a pause (given: %j)',
  async (given) => {
    const { current, report, pauseAndResume } = await shortening(given)
    await report('short', 5)
    const reportAgain = await pauseAndResume()
    await reportAgain('short, written differently', 5)
    expect(current.search?.shortest).toBe('short')
    await reportAgain('short and simple', 5)
    expect(current.search?.shortest).toBe('short and simple')
    await current.discard()
  },
)

it('offers only runs that are shorter than the one the user asked to shorten, even after a pause', async () => {
  const { current, pauseAndResume } = await shortening({ text: 'a run', check: 'leader-completeness', actions: 9 })
  const report = await pauseAndResume()
  await report('a run, written differently', 9)
  await report('a run with default settings', 9)
  expect(current.search?.shortest).toBe('a run')
  await current.discard()
})

it('counts the attempts of shrinking, even if none finds a shorter run', async () => {
  const startThread: StartLabThread = ({ received }) => {
    const shrink = (): Promise<unknown> => Promise.all([host.call('attempted'), host.call('attempted')])
    const host = fakeLab(received, { shrink })
    return { post: host.receive, end: () => Promise.resolve() }
  }
  const given = { text: 'a run', check: 'linearizability', actions: 9 } as const
  const options = { startThread, threads: 1, firstSeed: 1, bug: undefined, given, onProgress: () => undefined }
  const search = new RunSearch(options)
  await search.run()
  expect(search.view).toMatchObject({ runs: 2, actions: 9 })
})
