import { readdirSync } from 'node:fs'
import { expect, it } from 'vitest'
import { nextTick } from 'vue'
import { nextStepCommand } from '#renderer/services/commands/command'
import { runCommand } from '#renderer/services/commands/run-command'
import { ClaimCheck } from '../claim'
import { labClaims } from './lab-claims'
import { LabPlayer } from './lab-player'
import type { SimulatedRun } from './simulate-runs'
import { simulated } from './simulated'

const examples = readdirSync('resources/lab').map((file) => file.replace('.lab', ''))

/** Returns what the screen shows at each press of "Next step" in a region of a run. */
async function stepsOf(player: LabPlayer, regionId: number) {
  await player.show('main', regionId)
  const { sentences, lab } = player
  const steps = []
  for (let event = -1; event < lab.position.event; await nextTick()) {
    event = lab.position.event
    const cards = await player.page.cards()
    const { stores, request } = player.page.stage
    steps.push({
      event,
      sentence: sentences.english(player.all('.lab > header h2')[0]!.textContent),
      isClientMarked: request?.isMarked === true,
      cards: new Map(
        stores.map(({ card }, place) => {
          const { text, marks } = cards[place]!
          const row = sentences.in(text).find(({ id }) => ['live.engine.row', 'live.engine.noRow'].includes(id))
          return [card.name, { row: row?.english, key: row?.parameters['key'], marks }]
        }),
      ),
    })
    await runCommand(nextStepCommand.id)
  }
  return steps
}

async function play(run: SimulatedRun, player = new LabPlayer(new ClaimCheck(labClaims))) {
  await player.open(run)
  const regions = []
  for (const regionId of run.branches.get('main')!.regions.keys()) regions.push(await stepsOf(player, regionId))
  return regions
}

async function stepOf(example: string, sentence: string) {
  const [steps] = await play((await simulated([example]))(example))
  return steps!.find((step) => step.sentence.includes(sentence))!
}

it('marks and describes each change of a drawn row in the examples', { timeout: 300_000 }, async () => {
  const read = await simulated(examples)
  const player = new LabPlayer(new ClaimCheck(labClaims))
  let changeCount = 0
  for (const example of examples) {
    for (const steps of await play(read(example), player)) {
      for (const [place, { event, sentence, cards, isClientMarked }] of steps.slice(1).entries()) {
        for (const [store, { row, key, marks }] of cards) {
          const before = steps[place]!.cards.get(store)
          if (row === undefined || row === before?.row) continue
          const where = `${example}, event ${event}, ${store}: ${sentence}`
          // A request for another key changes which row is drawn, but no raw engine.
          if (key !== before?.key && isClientMarked) continue
          changeCount += 1
          expect.soft(marks, where).toContain('row')
          if (sentence.startsWith(store)) expect.soft(sentence, where).toMatch(new RegExp(`applied|has ${row}(\\.|$)`))
        }
      }
    }
  }
  expect(changeCount).toBeGreaterThan(50)
})

it('marks a request, and describes the change that shares its event', { timeout: 120_000 }, async () => {
  const { sentence, isClientMarked, cards } = await stepOf('1-power-cut', 'You: write edsger')
  expect(sentence).toBe('S2 saved entry 3 to its disk. You: write edsger')
  expect(isClientMarked).toBe(true)
  expect([...cards.values()].map(({ marks }) => marks)).toEqual([[], ['entry 3'], []])
})

it('marks the place in the log of an entry that a restart has lost', { timeout: 120_000 }, async () => {
  const { cards } = await stepOf('1-power-cut', 'S3 has restarted without entry 6')
  expect(cards.get('S3')?.marks).toEqual(['entry 6'])
})
