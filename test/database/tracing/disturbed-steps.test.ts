import { beforeEach, describe, expect, it } from 'vitest'
import { keyOf, putJson } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'

let cluster: SteppedCluster
let traceId: string

beforeEach(async () => {
  cluster = await SteppedCluster.withRegion()
})

const pass = (ms: number) => cluster.run(cluster.env.clock.sleep(ms))
const advance = (keptIds: string[] = []) => cluster.run(cluster.controller.advance(traceId, keptIds))
const pauses = () => cluster.controller.state.pauses
const stagesNamed = (name: string) => cluster.controller.trace(traceId).stages.filter(({ stage }) => stage === name)

const shownStep = () => cluster.shownStep(traceId)

async function beginPut(): Promise<void> {
  const request = { operation: 'KvPut', json: putJson('ada', '1815') } as const
  traceId = (await cluster.run(cluster.stepping.run(request, { step: 'each' }))).traceId
  await cluster.nextPause(traceId)
}

/** Takes steps until this one is shown, or nothing is paused. @returns the steps that were taken */
async function stepTo(wanted?: string, keptIds?: string[]): Promise<string[]> {
  const taken: string[] = []
  while (pauses().length > 0 && shownStep()?.kind !== wanted) {
    await advance(keptIds)
    taken.push(shownStep()?.kind ?? '')
  }
  return taken
}

describe('a stepped put', () => {
  it.each(['reads', 'writes'])('stays at each step while another client %s, and sends its entry once', async (does) => {
    // The region quiesces, so a read needs a round of heartbeats.
    await pass(20_000)
    await beginPut()
    await stepTo('send-entry')
    const numbers: number[] = []
    for (let step = shownStep(); step !== undefined; step = shownStep()) {
      const before = pauses()
      const { kv } = cluster.client
      void (does === 'reads' ? kv.get(keyOf('ben')) : kv.put(keyOf('ben'), keyOf('red'))).catch(() => undefined)
      await pass(500)
      expect(pauses()).toEqual(before)
      numbers.push(step.number)
      await advance()
    }
    expect(numbers).toEqual([4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16])
    expect(stagesNamed('raft.send')).toHaveLength(2)
  })

  it('lets other clients write once it has its answer, and still tells no follower of its commit', async () => {
    await beginPut()
    await stepTo('answer')
    const before = pauses()
    await cluster.run(cluster.client.kv.put(keyOf('ben'), keyOf('red')))
    await pass(500)
    expect(pauses()).toEqual(before)
  })

  it('keeps the news of the commit behind an entry that the user keeps waiting', async () => {
    await beginPut()
    await stepTo('answer')
    const keptIds = pauses().flatMap(({ stage, pauseId }) => (stage === 'raft.receive' ? pauseId : []))
    const learning = ['learn-commit', 'followers-apply']
    expect(await stepTo(undefined, keptIds)).toEqual([...learning, 'others-finish', ...learning])
  })

  it('repeats the lost news of the commit in a step of its own', async () => {
    await beginPut()
    await stepTo('others-finish')
    for (const { pauseId } of pauses()) await cluster.run(cluster.controller.release(pauseId, { kind: 'drop' }))
    await pass(3_000)
    expect(shownStep()?.kind).toBe('announce-commit')
    expect(await stepTo()).toEqual(['learn-commit', 'followers-apply', 'learn-commit', 'followers-apply'])
  })

  it('is applied by no follower before the step that commits it', async () => {
    await beginPut()
    await stepTo('commit')
    await pass(500)
    expect(stagesNamed('stateMachine.onApply')).toEqual([])
  })

  it('waits for the other follower if a confirmation is lost', async () => {
    await beginPut()
    await stepTo('follower-confirms')
    const ack = pauses().find(({ stage }) => stage === 'raft.ack')
    await cluster.run(cluster.controller.release(ack?.pauseId ?? '', { kind: 'drop' }))
    await pass(500)
    expect(shownStep()?.kind).toBe('lose-message')
    expect(await stepTo('commit')).toEqual(['follower-appends', 'follower-confirms', 'commit'])
  })

  it('sends a lost entry again in a step of its own, although the leader has applied it', async () => {
    await beginPut()
    await stepTo('answer')
    const entry = pauses().find(({ stage }) => stage === 'raft.receive')
    await cluster.run(cluster.controller.release(entry?.pauseId ?? '', { kind: 'drop' }))
    await pass(500)
    expect((await stepTo()).slice(0, 3)).toEqual(['send-again', 'others-finish', 'learn-commit'])
  })

  it('is committed by a new leader through an entry of its own term (section 5.4.2)', async () => {
    await beginPut()
    await stepTo('leader-saves')
    await cluster.run(cluster.host.killNode(cluster.leaderId))
    const saving = ['follower-appends', 'follower-confirms', 'count-confirmation']
    expect(await stepTo()).toEqual([...saving, ...saving, 'no-answer'])
    await cluster.nextPause(traceId)
    await pass(500)
    expect(shownStep()?.kind).toBe('commit')
    expect(await stepTo()).toEqual(['announce-commit', 'leader-applies', 'learn-commit', 'followers-apply'])
    const [commit] = stagesNamed('raftNode.commit')
    const { index = 0, term = 0 } = commit?.entry ?? {}
    expect(commit?.cause).toEqual({
      id: 'causes.raft.commitEarlier',
      parameters: { index, term, ownIndex: index + 1, ownTerm: term + 1 },
    })
  })

  it('does not take the entry that replaces a lost one for its own', async () => {
    await beginPut()
    await stepTo('leader-saves')
    await cluster.run(cluster.host.killNode(cluster.leaderId))
    for (const { pauseId } of pauses().filter(({ isMessage }) => isMessage)) {
      await cluster.run(cluster.controller.release(pauseId, { kind: 'drop' }))
    }
    await cluster.run(cluster.controller.continueAll())
    await pass(15_000)
    expect([...stagesNamed('raftNode.commit'), ...stagesNamed('rawEngine.write')]).toEqual([])
  })
})

describe('a put whose steps are over', () => {
  it('pauses nothing when a store returns, even after one more click on "Next step"', async () => {
    const [storeId = 0] = cluster.followers
    await cluster.run(cluster.host.pauseNode(storeId))
    await beginPut()
    await stepTo()
    await pass(2_000)
    await advance()
    await cluster.run(cluster.host.resumeNode(storeId))
    await pass(5_000)
    expect(cluster.controller.state).toMatchObject({ pauses: [], isFrozen: false })
  })

  it('does not wait for a new leader for ever', async () => {
    const [one = 0, other = 0] = cluster.followers
    await beginPut()
    await stepTo('leader-saves')
    await cluster.run(cluster.host.faults.disconnectLink(one, other, 'both'))
    await cluster.run(cluster.host.killNode(cluster.leaderId))
    await stepTo()
    await pass(20_000)
    await cluster.run(cluster.host.faults.reconnectAll())
    await cluster.traceWith(traceId, 'raftNode.commit', 1)
    expect(pauses()).toEqual([])
  })
})
