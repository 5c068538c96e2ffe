import { describe, expect, it } from 'vitest'
import { commands } from '#app/cli/command-list'
import { completeWords, type NameLookup } from '#app/cli/completion/complete-words'

await Promise.all(commands.map((command) => command.load()))

/** Answers with the kind of name that was asked for. */
const kinds: NameLookup = ({ kind }) => Promise.resolve([{ word: `a-${kind}`, description: '' }])

const wordsAfter = async (line: string, lookUp = kinds) =>
  (await completeWords(line.split(' '), lookUp)).candidates.map(({ word }) => word)

describe('completeWords', () => {
  it.each([
    ['ta', ['table']],
    ['table d', ['drop']],
    ['help region sp', ['split']],
    ['store ', ['show', 'add', 'remove', '--config', '--json', '--help']],
    ['nothing ', []],
    ['scan --li', ['--limit']],
    ['scan --limit 5 --li', []],
    ['scan --limit ', []],
    ['status --address a=b --ad', ['--address']],
    ['get -- --', []],
    ['schedulers of', ['off']],
    ['table create t --index ', ['hnsw', 'flat']],
    ['table create t --distance=c', ['--distance=cosine']],
    ['table create ', []],
    ['engine test --only conformance,vol', ['conformance,volume']],
    ['engine test ', ['rocksdb', 'level', 'memory']],
    ['table show --json --timeout 5 --unknown ', ['a-table']],
    ['get --table ', ['a-table']],
    ['get --table t ', ['a-key']],
    ['region show ', ['a-region']],
    ['region merge 1 ', ['a-region']],
    ['region transfer 1 ', ['a-store']],
    ['region compare --store ', ['a-store']],
  ])('completes "%s"', async (line, words) => {
    expect(await wordsAfter(line)).toEqual(words)
  })

  it.each([
    ['table import t ', 'files'],
    ['status --saved ', 'files'],
    ['cluster --engine ', 'files'],
    ['cluster --data-dir=', 'folders'],
    ['table import ', undefined],
  ])('knows whether a path fits after "%s"', async (line, paths) => {
    expect((await completeWords(line.split(' '))).paths).toBe(paths)
  })

  it('describes commands with their summary', async () => {
    const { candidates } = await completeWords(['region', 'li'])
    expect(candidates).toEqual([{ word: 'list', description: 'list the regions' }])
  })

  it('passes on the options before and after the cursor', async () => {
    const echo: NameLookup = ({ options }) =>
      Promise.resolve([{ word: options.table ?? '', description: options.coordinators ?? '' }])
    const { candidates } = await completeWords(['get', '--coordinators=a:1', ''], echo, ['--table', 'people'])
    expect(candidates).toEqual([{ word: 'people', description: 'a:1' }])
  })

  it('leaves out names that would control the terminal or become options, and escapes descriptions', async () => {
    const names = ['a\nb', 'a\tb', '\u001b[2J', 'a\u202eb', '--force', '', 'x'.repeat(201), '表']
    const hostile: NameLookup = () => Promise.resolve(names.map((word) => ({ word, description: '\u001b\n' })))
    const { candidates } = await completeWords(['table', 'drop', ''], hostile)
    expect(candidates).toEqual([{ word: '表', description: String.raw`\u001b\n` }])
  })

  it('has no names if the lookup fails', async () => {
    expect(await wordsAfter('table show ', () => Promise.reject(new Error('No cluster')))).toEqual([])
  })
})
