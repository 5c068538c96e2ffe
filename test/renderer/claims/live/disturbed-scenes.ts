// Writes that do not take their usual way, with the header, the right column and the ending that each must have.

import { expect } from 'vitest'
import { replaceRequest } from '#tools/stepping/common/composed-request'
import type { LivePage } from './live-page'
import { bytesOf, LOOK_MS, type User } from './user'

const phaseOf = (page: LivePage) => page.texts('.phases [aria-current]').join()

async function createRow(user: User): Promise<void> {
  await user.createTable()
  await user.put('ada', 'red', false)
}

/** Loses the messages to these stores, and steps to the next message for them. */
async function loseEntry(user: User, storeIds: readonly number[]): Promise<void> {
  const { page } = user
  await user.put('ada', 'blue')
  await user.stepTo('send-entry')
  for (const { pauseId, to } of page.live.shown?.request?.messages ?? [])
    if (storeIds.includes(to)) await user.do(page.client.tracing.release.mutate({ pauseId, action: { kind: 'drop' } }))
  await user.stepTo('send-again')
}

export const disturbedScenes = {
  async 'a committed write to a missing row, whose error is its answer and no failed check'(user: User) {
    await createRow(user)
    const { page } = user
    await user.send(replaceRequest({ key: await user.key('ben'), expected: bytesOf('red'), value: bytesOf('blue') }))
    await user.stepTo('refuse')
    expect(phaseOf(page)).toBe('Answer')
    expect(page.texts('.step-header .about').join()).not.toContain('step 2')
    expect(page.texts('.tracing-error').join()).toMatch(/^The row does not exist/)
    await user.stepTo()
  },

  async 'a write that keeps its phase and its ending while its leader has no followers'(user: User) {
    await createRow(user)
    const { page } = user
    await user.put('ada', 'blue')
    await user.stepTo('append-entry')
    for (const storeId of user.followers) await user.node('kill', storeId)
    await user.stepTo('refuse')
    expect(phaseOf(page)).toBe('Replicate')
    expect(page.texts('.tracing-error').join()).toMatch(/^The write was not confirmed/)
    await user.stepTo()
    await page.wait(15_000)
    expect([page.headline, phaseOf(page)]).toEqual([expect.stringMatching(/^The write was not confirmed/), 'Replicate'])
    await user.goBackTo(/no longer leads/)
    expect([page.texts('.subheading')[0], phaseOf(page)]).toEqual([expect.stringMatching(/step down/), 'Replicate'])
  },

  async 'a write whose killed leader has not reached the phase Apply'(user: User) {
    await createRow(user)
    await user.put('ada', 'blue')
    await user.stepTo('commit')
    await user.node('kill', user.leader)
    await user.stepTo('others-finish')
    expect(phaseOf(user.page)).toBe('Commit')
    await user.stepTo()
  },

  async 'the commit of an earlier term, which is drawn only at its own step'(user: User) {
    await createRow(user)
    const { page, leader } = user
    await user.put('ada', 'blue')
    await user.stepTo('follower-confirms')
    await user.node('kill', leader)
    await user.stepTo()
    await user.awaitLeader(leader)
    await user.stepTo()
    await user.goBackTo(/and yours with it/)
    expect(page.texts('.entry.own.committed')).toEqual(['ada = blue'])
    await user.goBackTo(/leads term/)
    expect(page.texts('.entry.own.committed')).toEqual([])
  },

  async 'a committed write with a condition, whose answer is lost'(user: User) {
    await createRow(user)
    const { leader } = user
    await user.send(replaceRequest({ key: await user.key('ada'), expected: bytesOf('tan'), value: bytesOf('blue') }))
    await user.stepTo('commit')
    await user.node('kill', leader)
    await user.stepTo()
    await user.goBackTo(/is committed, and takes effect only if its condition is met/)
  },

  async 'an entry that is sent again to both followers'(user: User) {
    await createRow(user)
    const { page } = user
    await loseEntry(user, user.followers)
    expect(page.headline.match(/S\d/g)?.slice(1)).toHaveLength(page.texts('.message[data-marked]').length)
    await user.stepTo()
  },

  async 'a lost entry that arrives together with its commit'(user: User) {
    await createRow(user)
    const { page } = user
    await loseEntry(user, user.followers.slice(1))
    await user.stepTo('others-finish')
    await page.wait(LOOK_MS)
    expect(page.texts('.entry.committed[data-marked]')).toEqual(['ada = blue'])
    expect(page.headline).toMatch(/learns that it is committed/)
    await user.stepTo()
  },
}
