import { expect, it } from 'vitest'
import { en } from '#renderer/locales/en'
import { claims } from './all-claims'
import { insideClaims } from './live/inside-claims'
import { liveClaims } from './live/live-claims'
import { onlyExplain, withoutClaim } from './unchecked-texts'

const idsIn = (texts: object, path: string): readonly string[] =>
  Object.entries(texts).flatMap(([name, text]) =>
    typeof text === 'string' ? `${path}.${name}` : idsIn(text as object, `${path}.${name}`),
  )

const ids = [
  ...idsIn(en.live, 'live'),
  ...idsIn(en.lab, 'lab'),
  ...idsIn(en.jobPicture, 'jobPicture'),
  ...idsIn(en.changePicture, 'changePicture'),
  ...idsIn(en.inside, 'inside'),
]
const listed = [
  ...Object.keys({ ...claims, ...liveClaims, ...insideClaims }).filter((id) =>
    /^(live|lab|jobPicture|changePicture|inside)\./.test(id),
  ),
  ...onlyExplain,
  ...withoutClaim,
]

it('each text of Live and the Lab has a claim, or is listed as unchecked', () => {
  const missing = ids.filter((id) => !listed.includes(id))
  expect(
    missing,
    'Write a claim in test/renderer/claims, or, if the text only explains, add it to unchecked-texts.ts',
  ).toEqual([])
})

it('the lists of claims name only texts that exist, each once', () => {
  expect(listed.filter((id, place) => !ids.includes(id) || listed.indexOf(id) !== place)).toEqual([])
})
