import { expect, it } from 'vitest'
import { CommandLine } from '../support'

it.each([
  [['lab', 'run'], 'dingo-lab 1\n'],
  [['engine', 'replay', '--engine', 'memory'], '# dingo-sandbox operations 1\n'],
])('%j refuses a file that is not UTF-8, whose keys would become the same', async (command, start) => {
  const line = new CommandLine()
  line.files.set('file', Buffer.from(`${start}put caf\xe9 1\n`, 'latin1'))
  expect((await line.run(...command, 'file')).stderr).toContain('The file is not UTF-8 text.')
})
