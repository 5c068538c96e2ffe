import { it, onTestFinished } from 'vitest'
import { documents } from './support/documents'
import { ExampleSession } from './support/example-session'

const pages = documents
  .map(({ path, blocks }) => [path, blocks.filter(({ marks }) => marks.includes('example'))] as const)
  .filter(([, examples]) => examples.length > 0)

it.each(pages)('the examples of %s do what they promise', { timeout: 300_000 }, async (_path, examples) => {
  const session = await ExampleSession.open()
  onTestFinished(() => session.close())
  for (const example of examples) await session.follow(example)
})
