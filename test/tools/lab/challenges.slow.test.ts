import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { createChallengeJudge } from '#app/session/lab/challenge-judge'
import { acceptRealTime } from '#test/support/real-time'
import { isSolved, labChallenges, judgeAttempt, type LabChallenge } from '#tools/lab/common/lab-challenges'
import { LabRun } from '#tools/lab/lab-run'

// The Lab's only real timer reports its progress.
acceptRealTime('timers')

async function open(id: LabChallenge['id']) {
  const challenge = labChallenges.find((each) => each.id === id)!
  const run = LabRun.open(readFileSync(`resources/lab/${challenge.exampleId}.lab`, 'utf8'))
  const done = (name: string) =>
    new Promise<void>((resolve) => {
      const look = () => {
        if (run.view.branches.find((each) => each.name === name)?.state === 'done') resolve()
      }
      run.onChange(look)
      look()
    })
  await done('main')
  return {
    run,
    isSolved: () => isSolved(challenge, run.view.branches),
    verdict(name: string) {
      const { branches } = run.view
      return judgeAttempt(
        challenge,
        branches.find((each) => each.name === name)!,
        branches,
      )
    },
    /** Resolves when the challenge is solved. */
    judge: () =>
      new Promise<string>((onSolved, onError) => {
        const listener = createChallengeJudge({
          act: (position, texts) => Promise.resolve().then(() => run.act(position, texts)),
          onSolved,
          onError,
        })
        const look = () => {
          listener({ runId: 1, exampleId: challenge.exampleId, run: run.view })
        }
        run.onChange(look)
        look()
      }),
    /** At the event of an action, or of its answer. @returns the branch */
    async act(branch: string, at: string, text: string): Promise<string> {
      const action = run.view.branches.find(({ name }) => name === branch)!.actions.find((each) => each.text === at)!
      const name = run.act({ branch, event: action.answer?.event ?? action.event }, [text])
      await done(name)
      return name
    },
  }
}

describe('challenges in the Lab', () => {
  it('loses a write if two stores lose power right after they have confirmed it', async () => {
    const { run, isSolved: isDone, act, verdict } = await open('lose-a-write')
    const write = 'put people/ada Lovelace'
    expect(run.view.branches[0]?.violation).toBeUndefined()
    const first = await act('main', write, 'power-loss store-1 keeps none')
    expect(verdict(first)).toMatchObject({ kind: 'notLost', used: 1 })
    const second = await act(first, write, 'power-loss store-3 keeps none')
    expect(verdict(second)).toMatchObject({ kind: 'solved', used: 2 })
    expect(isDone()).toBe(true)
    run.close()
  })

  it('saves a value if its leader is reconnected in time, but not if an action is left out', async () => {
    const { run, isSolved: isDone, act, verdict } = await open('save-a-write')
    expect(verdict(await act('main', 'disconnect store-1', 'without disconnect store-1'))?.kind).toBe('leftOut')
    expect(isDone()).toBe(false)
    await act('main', 'put people/ada Paris', 'reconnect')
    expect(isDone()).toBe(true)
    run.close()
  })

  it('does not accept a value that survives only because the run takes another course', async () => {
    const { run, isSolved: isDone, act, verdict } = await open('save-a-write')
    expect(verdict(await act('main', 'put people/ada London', 'kill store-1'))?.kind).toBe('tooEarly')
    expect(verdict(await act('main', 'put people/ada Paris', 'kill store-3'))?.kind).toBe('notConfirmed')
    expect(isDone()).toBe(false)
    run.close()
  })

  it('accepts two right actions with a wrong one between them', async () => {
    const { run, act, verdict, judge } = await open('lose-a-write')
    const write = 'put people/ada Lovelace'
    const right = await act('main', write, 'power-loss store-1 keeps none')
    const wrong = await act(right, write, 'snapshot store-2')
    expect(verdict(await act(wrong, write, 'power-loss store-3 keeps none'))).toMatchObject({ kind: 'tooMany' })
    expect(await judge()).toBe('lose-a-write')
    expect(run.view.branches.at(-1)?.name).toBe('without snapshot store-2')
    run.close()
  })

  it('answers a wrong try, and accepts the right one after it', async () => {
    const { run, act, verdict, judge } = await open('save-a-write')
    const wrong = await act('main', 'put people/ada Paris', 'snapshot store-2')
    expect(verdict(wrong)).toEqual({ kind: 'otherValue', used: 1, value: 'London' })
    const both = await act(wrong, 'put people/ada Paris', 'reconnect')
    expect(verdict(both)).toMatchObject({ kind: 'tooMany', used: 2 })
    expect(await judge()).toBe('save-a-write')
    expect(run.view.branches.at(-1)?.name).toBe('without snapshot store-2')
    run.close()
  })
})

it('does not accept a value that the user has simply written again', () => {
  const get = { event: 9, atMs: 90, text: 'get people/ada', answer: { value: 'Paris', isRefused: false } }
  const put = { event: 8, atMs: 80, text: 'put people/ada Paris', answer: undefined }
  const run = {
    name: 'main',
    parent: undefined,
    state: 'done',
    lastMs: 99,
    actions: [get],
    violation: undefined,
  } as const
  const tried = { ...run, name: 'try', parent: 'main', actions: [put, get] }
  expect(judgeAttempt(labChallenges[1], tried, [run, tried])?.kind).toBe('writtenAgain')
})

it('does not count the final check as an action of the user', () => {
  const action = (event: number, text: string) => ({ event, atMs: event * 10, text, answer: undefined })
  const run = { name: 'main', parent: undefined, state: 'done', lastMs: 99, actions: [], violation: undefined } as const
  const tried = { ...run, name: 'try', parent: 'main', actions: [action(5, 'kill store-1'), action(9, 'finish')] }
  expect(judgeAttempt(labChallenges[0], tried, [run, tried])?.used).toBe(1)
})
