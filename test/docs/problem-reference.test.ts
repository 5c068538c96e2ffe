import { expect, it } from 'vitest'
import { problemReference } from './support/problem-reference'

it('has all kinds of problems in docs/reference/problems.md; "npx vitest run problem-reference --update" rewrites it', async () => {
  const page = problemReference()
  expect(page.replace(/`[^`]*`/g, ''), 'a placeholder without a value').not.toMatch(/\{[\w ]+\}/)
  await expect(page).toMatchFileSnapshot('../../docs/reference/problems.md')
})
