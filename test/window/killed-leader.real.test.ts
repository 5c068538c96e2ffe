import { expect, it, onTestFinished } from 'vitest'
import { onlyNightly } from '#test/support/thorough'
import { apiOfPage } from './support/api-of-page'
import { LiveScreen } from './support/live-screen'
import { goToAddress } from './support/page-scripts.js'
import { peopleTable } from './support/people-table'
import { temporaryDirectory } from './support/temporary-directory'
import { inChromium } from './support/window-hosts'

const RUNS = Number(process.env['KILLED_LEADER_RUNS'] ?? 1)
const POLL = { timeout: 60_000, interval: 200 }

/** Goes back to the kill, and returns the headlines since then, oldest first. */
async function storyOf({ page, headline }: LiveScreen): Promise<readonly string[]> {
  const story = [await headline.innerText()]
  while (!story[0]?.startsWith('You killed') && story.length < 100) {
    await page.locator('.live header button', { hasText: 'Back' }).dispatchEvent('click')
    story.unshift(await headline.innerText())
  }
  return story
}

it.for(['worker', ...onlyNightly('process')])(
  'shows the whole election in order after the leader of a stepped write is killed, with the isolation %s',
  { timeout: RUNS * 180_000 },
  async (isolation, context) => {
    await inChromium.require(context)
    const userData = temporaryDirectory()
    onTestFinished(() => userData.remove())
    const options = ['--coordinators', '1', '--base-port', '0', '--isolation', isolation]
    const program = await inChromium.start(context, userData.path, options)
    onTestFinished(async () => void (await program.end()))
    const { page } = program
    const api = apiOfPage(page)
    const live = new LiveScreen(page)
    const { regionId } = await peopleTable(api)
    expect((await api.session.get.query()).isolation).toBe(isolation)
    for (let run = 0; run < RUNS; run++) {
      await page.evaluate(goToAddress, `/live?region=${regionId}`)
      await page.getByRole('button', { name: 'Write a row, step by step' }).click()
      await live.headlineSays(/^KvPut/)
      await live.stepUntil(/adds the entry to its log/)
      await live.killLeader()
      // F10 also moves through the slow motion.
      const stepOn = async () => {
        await page.keyboard.press('F10')
        return live.headline.innerText()
      }
      // The second sentence follows only if the steps have ended too early. The story then shows where.
      await expect.poll(stepOn, POLL).toMatch(/your entry is committed|^S\d leads\./)
      const story = await storyOf(live)
      const [, winner, term] = /^(S\d) leads term (\d+)/m.exec(story.join('\n')) ?? []
      const order = [
        '^You killed',
        `${winner} asks whether it could win term ${term}`,
        `would vote for ${winner}`,
        `${winner} starts term ${term}`,
        `votes for ${winner}`,
        `${winner} leads term ${term}`,
        `${winner} commits`,
      ]
      expect(story.join('\n')).toMatch(new RegExp(order.join('.*'), 's'))
      expect(story.join('\n')).not.toMatch(
        new RegExp(`commits.*leads term ${term}|leads term ${term}.*votes? for ${winner}`, 's'),
      )
      await api.nodes.repairAll.mutate()
      await expect
        .poll(async () => (await api.session.get.query()).nodes.every(({ state }) => state === 'running'), POLL)
        .toBe(true)
    }
  },
)
