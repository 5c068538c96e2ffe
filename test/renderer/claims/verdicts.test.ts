import { expect, it } from 'vitest'
import type { TextId } from '#locales/text'
import { verdictsEn } from '#locales/tools/lab/verdicts-en'
import { verdictsZhCN } from '#locales/tools/lab/verdicts-zh-cn'
import { en as messages } from '#locales/tools/violations/en'
import { english } from '#renderer/locales/text'
import { riskOf, verdictNameOf } from '#tools/lab/common/lab-verdicts'
import { checkNames } from '#tools/simulation/common/rules'
import { couldFollow, unsupportedWords } from './lab/verdict-facts'

it.each([verdictsEn, verdictsZhCN])('no two checks share a verdict (language %#)', ({ broken }) => {
  const verdicts = checkNames.map((check) => broken[verdictNameOf({ check, text: '' })])
  expect(new Set(verdicts).size).toBe(checkNames.length)
})

it('a check that can fail without any request names no request in its verdict', () => {
  const naming = checkNames.filter((check) => unsupportedWords(verdictsEn.broken[check], []).length > 0)
  expect(naming).toEqual([
    'linearizability',
    'complete-scans',
    'vector-search',
    'snapshot-isolation',
    'no-needless-abort',
    'one-outcome',
  ])
})

it('possible harm goes in a second sentence with "could"', () => {
  const risk = riskOf({ check: 'durable-recovery', text: '' })
  expect(english(risk ?? '')).toBe('A confirmed write could be lost this way.')
  expect(riskOf({ check: 'leader-completeness', text: '', isWriteLost: true })).toBeUndefined()
  expect(Object.values(verdictsEn.could).filter((sentence) => !sentence.includes('could'))).toEqual([])
  expect(Object.values(verdictsZhCN.could).filter((sentence) => !sentence.includes('可能'))).toEqual([])
})

it.each([verdictsEn, verdictsZhCN])('each harm could follow from its verdict (language %#)', ({ could }) => {
  const texts = Object.keys(messages).map((name) => ({ id: `violations.${name}` as TextId, parameters: {} }))
  const violations = checkNames.flatMap((check) => texts.map((text) => ({ check, text })))
  const wrong = new Set<string>()
  for (const violation of violations) {
    const harm = riskOf(violation)?.id.replace('lab.could.', '') as keyof typeof could | undefined
    const verdict = verdictNameOf(violation)
    if (harm !== undefined && !couldFollow(could[harm], verdict)) wrong.add(`${verdict}: ${could[harm]}`)
  }
  expect([...wrong]).toEqual([])
})

it('a write that was refused does not support "A confirmed write is lost"', () => {
  const write = { client: 'client 1', kind: 'put-if', key: 'ada', value: '1', askedAt: 1 } as const
  const verdict = verdictsEn.broken['lost-write']
  expect(unsupportedWords(verdict, [{ ...write, outcome: 'refused' }])).toEqual(['confirmed write'])
  expect(unsupportedWords(verdict, [{ ...write, outcome: 'done' }])).toEqual([])
})

it('does not call a passed lock open, because a defect may have removed it without a commit or a rollback', () => {
  expect(verdictsEn.broken['passed-lock']).toMatch(/neither committed nor rolled back/)
  expect(verdictsZhCN.broken['passed-lock']).toMatch(/既未提交也未回滚/)
})
