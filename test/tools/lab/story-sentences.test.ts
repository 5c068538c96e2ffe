import { expect, it } from 'vitest'
import { english } from '#locales/tools/text'
import { describeAction } from '#tools/lab/story/action-sentences'
import { describeSetup } from '#tools/lab/story/setting-sentences'
import { actionForms, actionRules } from '#tools/simulation/cluster/actions'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { argumentNames, parseStatement } from '#tools/simulation/common/statements'

const noLeaders = { named: new Map<string, number>(), only: 0 }
const said = (line: string, leaders = noLeaders) =>
  english(describeAction(parseStatement(actionForms, actionRules, line), leaders))

it('has a whole sentence for each action, which names all its keys, values and nodes', () => {
  for (const form of actionForms) {
    const names = argumentNames(form)
    const values = names.map((name, place) => {
      const own: Record<string, string> = {
        KEY: `t/k${place}`,
        VALUE: `v${place}`,
        NODE: `store-${place + 1}`,
        MS: '70',
        SITE: 'Queue.ts:14',
      }
      return own[name] ?? actionRules[name]?.possible.split(/,? /)[0] ?? 'word'
    })
    const sentence = english(describeAction({ form, values }, noLeaders))
    expect(sentence, form).toMatch(/^[A-Z\d][^{}]+\.$/)
    expect(sentence, form).not.toMatch(/undefined|NaN|story\./)
    for (const [place, value] of values.entries()) {
      // Without a message to hit, a delay has no length. simulate.real.test.ts has the sentences of those that hit one.
      if (/^(KEY|VALUE|NODE|NAME)$/.test(names[place]!) || (names[place] === 'MS' && !form.startsWith('delay-')))
        expect(sentence, form).toContain(value.replace('store-', 'S'))
    }
  }
})

it('tells the length of a long value in each action that has one', () => {
  for (const form of actionForms.filter((each) => each.includes('VALUE'))) {
    const values = argumentNames(form).map((name) =>
      name === 'VALUE' ? '2 of 300 bytes' : (actionRules[name]?.possible.split(/,? /)[0] ?? 'word'),
    )
    expect(english(describeAction({ form, values }, noLeaders)), form).toContain('2 (300 bytes long)')
  }
})

it('names the store that leads at that moment', () => {
  const leaders = { named: new Map([['leader of people/ada', 20_002]]), only: 20_002 }
  expect(said('power-loss leader of people/ada', leaders)).toBe('S2, the leader of people/ada, loses power.')
  expect(said('power-loss leader of people/ada')).toBe('The leader of people/ada loses power.')
  expect(said('disconnect store-1 from store-2', leaders)).toBe('S1 is cut off from S2 (the leader).')
})

it.each([
  ['put t/k "" if ""', 'A client writes "" to t/k if it is new.'],
  ['put t/k 2 if 1', 'A client writes 2 to t/k if it is 1.'],
  [
    'put t/k "2 of 300 bytes" if "v1 of 5000 bytes"',
    'A client writes 2 (300 bytes long) to t/k if it is v1 (5000 bytes long).',
  ],
  // The request may end before that call.
  [
    'append 1 to t/a and t/b for 12 calls',
    'A transaction adds 1 to t/a and t/b; its client is set to die after 12 calls.',
  ],
  ['clock store-1 0.99', 'The clock of S1 runs 1% slow.'],
  ['slow-apply coordinator-1 0', 'C1 applies entries at once again.'],
  ['network loss=0.07 delay=1..5ms', 'The network changes: messages take 1–5 ms, 7% of messages get lost.'],
  ['get "t/a\\u001b[2J\\n"', 'A client reads t/a\\u{1b}[2J\\n.'],
  [`get t/${'k'.repeat(500)}`, `A client reads t/${'k'.repeat(38)}….`],
])('says %s in plain words', (line, sentence) => {
  expect(said(line)).toBe(sentence)
})

it('names only the settings that differ from the default', () => {
  const setup = (lines: string) => english(describeSetup(parseRun(`dingo-lab 1\nseed 7\n${lines}`).settings))
  expect(setup('')).toBe('')
  const { settings } = parseRun('dingo-lab 1\nseed 7')
  expect(english(describeSetup({ ...settings, overrides: { replicas: '2' } }))).toBe('Setup: replicas=2.')
  expect(setup('cluster 1+5\nnetwork loss=0.01')).toMatch(/^Setup: 1 coordinator, 5 stores, 1% of messages get lost\.$/)
})
