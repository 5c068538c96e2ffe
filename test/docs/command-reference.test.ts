import { expect, it } from 'vitest'
import { commandReference } from './support/command-reference'

it('has the current help in docs/reference/commands.md; "npx vitest run command-reference --update" rewrites it', async () => {
  await expect(await commandReference()).toMatchFileSnapshot('../../docs/reference/commands.md')
})
