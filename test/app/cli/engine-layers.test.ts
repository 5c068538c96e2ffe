import { describe, expect, it } from 'vitest'
import { commands } from '#app/cli/command-list'
import { listOptions } from '#app/options/option-table'
import { parseScreenArguments, readStartOptions } from '#app/options/screen-arguments'
import { screenOptions } from '#app/options/start-options.mjs'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from './support'

const loaded = await Promise.all(
  commands.map(async ({ path, summary, load }) => {
    const { options, details = '', exitStatusHelp = '' } = await load()
    const texts = [summary, typeof details === 'function' ? details('dingo-sandbox') : details, exitStatusHelp]
    return { command: path.join(' '), options, texts }
  }),
)
const helps = [...loaded, { command: 'the start', options: listOptions(screenOptions), texts: [] }]

describe('the help', () => {
  it('says "raw engine" or "Engine", and never only "engine"', () => {
    const unclear = helps.flatMap(({ command, options, texts }) =>
      [...texts, ...options.map(({ help }) => help)]
        // Quoted commands, options and file names are not prose.
        .filter((text) => /(?<!raw\s+|-)\bengines?\b(?!-)/.test(text.replace(/"[^"]*"/g, '')))
        .map((text) => `${command}: ${text}`),
    )
    expect(unclear).toEqual([])
  })

  it('says for each option with "engine" in its name what its layer does', () => {
    const named = helps.flatMap(({ command, options }) =>
      options.filter(({ name }) => name.includes('engine')).map(({ name, help }) => `${command} --${name}: ${help}`),
    )
    expect(named.length).toBeGreaterThan(10)
    expect(named.filter((line) => !/raw engine.* stores (?:the )?bytes|\bEngine.* serves /.test(line))).toEqual([])
  })
})

describe('a name of the other layer', () => {
  const notRaw = 'names an Engine, which serves a region, and not a raw engine'
  const notUpper = 'names a raw engine, which stores bytes, and not an Engine'

  it.each([
    ['cluster --engine rocks', notRaw],
    ['cluster --store-engine raft', notRaw],
    ['store add --engine rocks', notRaw],
    ['engine bench rocks', notRaw],
    ['lab search --engine rocks', notRaw],
    ['cluster --add-engine rocksdb', notUpper],
    ['lab search --add-engine level', notUpper],
    ['cluster --add-engine rocks', 'Every store has the Engine "rocks"'],
  ])('is explained by "%s"', async (line, sentence) => {
    const { status, stderr } = await new CommandLine().run(...line.split(' '))
    expect([status, stderr]).toEqual([2, expect.stringContaining(sentence)])
  })

  it.each([
    ['--engine=rocks', notRaw],
    ['--add-engine=rocksdb', notUpper],
  ])('is explained at a start with %s', (option, sentence) => {
    expect(() => readStartOptions(parseScreenArguments([option], {}), undefined)).toThrow(sentence)
  })

  it('is explained when a table is created', async () => {
    const cluster = await TestCluster.start()
    await expect(cluster.run(cluster.client.tables.create({ name: 'people', engine: 'rocksdb' }))).rejects.toThrow(
      '“rocksdb” names a raw engine',
    )
  })
})
