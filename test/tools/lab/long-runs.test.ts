import { expect, it, onTestFinished } from 'vitest'
import { LabRun } from '#tools/lab/lab-run'
import type { LabRunView } from '#tools/lab/lab-view'

const head = 'dingo-lab 1\nseed 1\ncluster 1+1\n'

function open(text: string, allowance: number) {
  const run = LabRun.open(text, allowance)
  onTestFinished(() => run.close())
  const until = (isReached: (view: LabRunView) => boolean) =>
    new Promise<LabRunView>((resolve) => run.onChange((view) => isReached(view) && resolve(view)))
  return { run, until, paused: () => until(({ pausedAfter }) => pausedAfter !== undefined) }
}

it('pauses in the middle of a long branch, serves the user meanwhile, and continues when asked to', async () => {
  const { run, until, paused } = open(`${head}branch day from @0/3000ms\n@0/86400000ms reconnect`, 3_000)
  const { pausedAfter, branches } = await paused()
  expect([pausedAfter, ...branches.map(({ state }) => state)]).toEqual([3_000, 'done', 'running'])
  const position = { branch: 'main', event: branches[0]?.lastEvent ?? 0 }
  const path = '/dingodb.pb.coordinator.CoordinatorService/GetStoreMap'
  const request = { position, address: '127.0.0.1:22001', path, request: new Uint8Array(), timeoutMs: undefined }
  expect(await run.ask(request)).toBeInstanceOf(Uint8Array)
  run.act(position, ['reconnect'])
  expect(await until((view) => view.branches[2]?.state === 'done')).toMatchObject({ pausedAfter: 3_000 })
  run.resume()
  expect(run.view.pausedAfter).toBeUndefined()
  expect((await paused()).pausedAfter).toBe(6_000)
})

it('counts the events of all branches together, also of very short ones', async () => {
  const branches = [1, 2, 3, 4].map((number) => `branch b${number} from @0/3000ms`)
  const { branches: shown } = await open(head + branches.join('\n'), 3_000).paused()
  expect(shown.at(-1)?.state).toBe('running')
})
