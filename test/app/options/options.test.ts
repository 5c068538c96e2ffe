import { expect, expectTypeOf, it } from 'vitest'
import { listOptions, type OptionTable } from '#app/options/option-table'
import { parseOptions } from '#app/options/parse-options'
import { screenOptions, startOptions } from '#app/options/start-options.mjs'
import { MAX_BASE_PORT } from '#database/cluster/cluster-ports'
import { TOPOLOGY_LIMITS } from '#database/cluster/cluster-topology'
import { nodeIsolations } from '#database/cluster/node/containers/node-handle'
import { rawEngineNames } from '#database/model/raw-engine-names'

const table = {
  'no-wait': { help: '' },
  limit: { placeholder: 'N', range: [1, 9], help: '' },
  format: { choices: ['csv', 'json'], help: '' },
  folder: { placeholder: 'DIR', repeatable: true, help: '' },
  help: { help: '' },
} as const satisfies OptionTable
const parse = (line: string) => parseOptions<typeof table>(line.split(' '), listOptions(table))

it('gives each option the type of its declaration', () => {
  const options = parse('a --limit 3 --format=csv --folder x --folder y')
  expect(options).toMatchObject({ positionals: ['a'], 'no-wait': false, limit: 3, format: 'csv', folder: ['x', 'y'] })
  expectTypeOf(options['no-wait']).toEqualTypeOf<boolean>()
  expectTypeOf(options.limit).toEqualTypeOf<number | undefined>()
  expectTypeOf(options.format).toEqualTypeOf<'csv' | 'json' | undefined>()
  expectTypeOf(options.folder).toEqualTypeOf<readonly string[]>()
  // @ts-expect-error the name is misspelt
  expect(options.limt).toBeUndefined()
  // @ts-expect-error the name is misspelt
  options.refuseTogether('limit', ['formt'])
})

it.each([
  ['--limit 10', '--limit is a whole number from 1 to 9, not "10".'],
  ['--format xml', '--format is csv or json, not "xml".'],
  ['--format', '--format needs a value: csv|json.'],
  ['--folder -', '--folder needs a path here'],
])('refuses "%s" before a command reads it', (line, message) => {
  expect(() => parse(line)).toThrow(message)
})

it('shows the help although a value is wrong', () => {
  expect(parse('--limit 10 -h').help).toBe(true)
})

it('declares the start options with the limits of a cluster', () => {
  expectTypeOf(screenOptions).toExtend<OptionTable>()
  expect(startOptions).toMatchObject({
    coordinators: { range: [1, TOPOLOGY_LIMITS.coordinators] },
    stores: { range: [1, TOPOLOGY_LIMITS.stores] },
    engine: { placeholder: `${rawEngineNames.join('|')}|MODULE` },
    isolation: { choices: nodeIsolations },
    'base-port': { range: [0, MAX_BASE_PORT] },
  })
})
