import fc from 'fast-check'
import { expect, it } from 'vitest'
import { noBytes } from '#base/bytes/bytes'
import { ClusterClient } from '#database/client/cluster-client'
import { keyspaceCalls, openCluster, procedures } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { isThorough } from '#test/support/thorough'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { formatConditions, operators, type Condition } from '#tools/inspection/filter/common/conditions'
import type { RowFilePart } from '#tools/row-files/export-rows'
import { libraryClientOf } from '../../library/library-client-of'
import { CommandLine } from '../support'

// The expected rows come from the JSON of an export, and are compared by rules that share no code with the filter.

const compare = <Value>(left: Value, right: Value) => (left < right ? -1 : left > right ? 1 : 0)
const byBytes = (left: string, right: string) => Buffer.compare(Buffer.from(left), Buffer.from(right))
const byNumber = (left: string, right: string) => compare(Number(left), Number(right))
const byTime = (left: string, right: string) => compare(Date.parse(left), Date.parse(right))
const texts = ['', 'a', 'a ', 'a b', 'a\t', 'ab', 'abcdefgh', 'abcdefghi', 'B', 'and', '"', '中', '\uffee', '😀']

/** The values of rows and conditions, the further values of conditions, and their order. */
const types: Record<string, { values: string[]; others?: string[]; order: (left: string, right: string) => number }> = {
  INTEGER: {
    values: ['-2147483648', '-1', '0', '7', '10', '2147483647'],
    others: ['6.5', '1e1', '3000000000'],
    order: byNumber,
  },
  BIGINT: {
    values: ['-9223372036854775808', '0', '9007199254740992', '9007199254740993', '9223372036854775807'],
    others: ['9223372036854775808'],
    order: (left, right) => compare(BigInt(left), BigInt(right)),
  },
  DOUBLE: { values: ['-Infinity', '-1.5', '0', '0.1', '1e+300'], others: ['-0'], order: byNumber },
  FLOAT: { values: ['-0.1', '0', '0.1', '0.3'], others: ['0.100000001', '0.099999999', '1e300'], order: byNumber },
  'DECIMAL(6,2)': {
    values: ['-10.50', '-0.01', '0.00', '5.00', '10.00'],
    others: ['5', '4.999', '5.004', '1e9'],
    order: byNumber,
  },
  DECIMAL: { values: ['-3', '0', '5', '10', '10.5'], others: ['5.0'], order: byNumber },
  VARCHAR: { values: texts, order: byBytes },
  'CHAR(12)': { values: texts, order: (left, right) => byBytes(left.replace(/ +$/, ''), right.replace(/ +$/, '')) },
  VARBINARY: { values: ['0x00', '0x0000', '0x7f', '0xff', '0xffff'], order: compare },
  BOOLEAN: { values: ['false', 'true'], order: compare },
  DATE: { values: ['1969-12-31', '1970-01-01', '2024-02-29'], order: byTime },
  TIME: { values: ['00:00:00', '09:30:00', '09:30:00.5', '23:59:59'], order: compare },
  TIMESTAMP: {
    values: ['1969-12-31 23:59:59+00:00', '2024-02-29 12:00:00+00:00', '2024-02-29 12:00:00.25+00:00'],
    others: ['2024-02-29 13:00:00+01:00'],
    order: byTime,
  },
}

type ExportedCell = string | number | boolean | { hex: string } | null

function meets(cell: ExportedCell, { operator, value }: Condition, type: string): boolean {
  if (operator.startsWith('is')) return (cell === null) === (operator === 'is null')
  if (cell === null) return false
  const shown = typeof cell === 'object' ? `0x${cell.hex}` : String(cell)
  if (operator === 'contains') return shown.includes(value)
  const order = types[type]!.order(shown, value)
  return { '=': order === 0, '!=': order !== 0, '<': order < 0, '<=': order <= 0, '>': order > 0, '>=': order >= 0 }[
    operator as '='
  ]
}

const anyCondition = (names: string[], columnTypes: string[]) =>
  fc.nat(names.length - 1).chain((at) => {
    const type = columnTypes[at]!
    const { values, others = [] } = types[type]!
    const allowed = operators.filter((operator) => operator !== 'contains' || !/BINARY|TIMESTAMP/.test(type))
    return fc.record({
      column: fc.constant(names[at]!),
      operator: fc.constantFrom('=' as const, ...allowed),
      value: fc.constantFrom(...values, ...others),
    })
  })

const anyCase = fc
  .record({
    columnTypes: fc.option(fc.array(fc.constantFrom(...Object.keys(types)), { minLength: 3, maxLength: 3 }), {
      freq: 8,
    }),
    keyCount: fc.integer({ min: 1, max: 2 }),
    layout: fc.constantFrom('--namespace=r', '--namespace=x', '--partitions=3'),
  })
  .chain(({ columnTypes: given, keyCount, layout }) => {
    const names = given === null ? ['key', 'value'] : ['a', 'b', 'c']
    const columnTypes = given ?? ['VARCHAR', 'VARCHAR']
    const cells = columnTypes.map((type, at) => {
      const value = fc.constantFrom(...types[type]!.values.filter((each) => given !== null || each !== ''))
      return given === null || at < keyCount ? value : fc.option(value)
    })
    const columns = given?.map((type, at) => `--column=${names[at]}:${type}`)
    return fc.record({
      names: fc.constant(names),
      columnTypes: fc.constant(columnTypes),
      options: fc.constant([layout, ...(columns ? [...columns, `--key=${names.slice(0, keyCount).join()}`] : [])]),
      rows: fc.array(fc.tuple(...cells), { minLength: 10, maxLength: 30 }),
      filters: fc.array(fc.array(anyCondition(names, columnTypes), { minLength: 1, maxLength: 2 }), {
        minLength: 10,
        maxLength: 10,
      }),
    })
  })

it('finds the rows that filtering an export finds, through each interface', { timeout: 900_000 }, async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  const { client, env, simulated } = cluster
  const line = new CommandLine()
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...env, readOnly, coordinators: client.coordinators, channels: simulated.createChannels() })
  const lines = async (...words: string[]) => {
    const { status, stdout, stderr } = await cluster.run(line.run(...words))
    expect(status, stderr).toBe(0)
    return stdout.split('\n').slice(0, -1)
  }
  let tables = 0
  let matches = 0
  const property = fc.asyncProperty(anyCase, async ({ names, columnTypes, options, rows, filters }) => {
    const name = `t${++tables}`
    await lines('table', 'create', name, ...options)
    const table = await cluster.run(libraryClientOf(env, client).table(name))
    const named = rows.map((cells) => Object.fromEntries(cells.map((cell, at) => [names[at]!, cell])))
    await cluster.run(table.columns ? table.putRows(named) : table.putMany(rows as Array<[string, string]>))
    const reader = new ClusterReader({ kind: 'local', client }, env.clock)
    const { tableId } = (await cluster.run(reader.catalogue())).tables.find((each) => each.name === name)!
    const { keyspace } = procedures(openCluster(reader))
    const exported = await lines('table', 'export', name, '--json')
    for (const conditions of filters) {
      const where = formatConditions(conditions)
      const expected = exported.filter((json) => {
        const row = JSON.parse(json) as Record<string, ExportedCell>
        return conditions.every((each) => meets(row[each.column]!, each, columnTypes[names.indexOf(each.column)]!))
      })
      matches += expected.length
      expect(await lines('table', 'export', name, '--json', '--where', where), where).toEqual(expected)
      const separate = conditions.flatMap((each) => ['--where', formatConditions([each])])
      expect(await lines('scan', '--table', name, '--count', ...separate), where).toEqual([String(expected.length)])
      const countElsewhere = async () => {
        const counts = { library: 0, page: 0, saved: 0 }
        for await (const { key } of table.scan({ where })) counts.library += Number(key.length > 0)
        for (const { start, end } of await keyspace.filterRanges({ tableId, where })) {
          for (let from: Uint8Array | undefined = noBytes; from !== undefined;) {
            const page = await keyspace.filteredPage({
              tableId,
              where,
              from,
              rangeStart: start,
              rangeEnd: end,
              limit: 4,
            })
            counts.page += page.pairs.length
            from = page.nextKey
          }
        }
        let part: RowFilePart | undefined
        do {
          part = await keyspaceCalls(reader).exportRows(tableId, 'json', part?.next, [], { where })
          counts.saved += part.rows
        } while (part.next !== undefined)
        return Object.values(counts)
      }
      expect(await cluster.run(countElsewhere()), where).toEqual([expected.length, expected.length, expected.length])
    }
    await lines('table', 'drop', name)
  })
  await fc.assert(property, { endOnFailure: true, ...(isThorough ? { numRuns: 400 } : { numRuns: 50, seed: 1 }) })
  expect(matches).toBeGreaterThan(500)
})
