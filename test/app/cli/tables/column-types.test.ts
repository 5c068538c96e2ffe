import { expect, it } from 'vitest'
import { CommandLine } from '../support'

it.each(['DECIMAL(10,2)', 'VARCHAR(20)', 'INTEGER ARRAY'])('shows the type %s as it was given', async (type) => {
  const line = new CommandLine()
  await line.run('table', 'create', 'T', '--column', 'id:BIGINT', '--column', `a:${type}`)
  expect((await line.run('table', 'show', 'T')).stdout).toContain(` ${type} `)
})
