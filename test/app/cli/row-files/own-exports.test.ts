import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { CommandLine } from '../support'

/** Returns a command line whose table T has these JSON rows. */
async function withRows(rows: readonly object[], ...definition: readonly string[]) {
  const line = new CommandLine()
  const importText = (table: string, path: string, content: string, ...options: readonly string[]) => {
    line.files.set(path, Buffer.from(content))
    return line.run('table', 'import', table, path, ...options)
  }
  const exported = async (table: string, format: string, ...options: readonly string[]) =>
    (await line.run('table', 'export', table, '--format', format, ...options)).stdout
  await line.run('table', 'create', 'T', ...definition)
  const { status } = await importText('T', 'in.jsonl', rows.map((row) => `${JSON.stringify(row)}\n`).join(''))
  expect(status).toBe(0)
  return { line, importText, exported }
}

describe('a text in an exported CSV file', () => {
  const columns = ['id:BIGINT', '=v:VARCHAR', 'n:DOUBLE'].flatMap((column) => ['--column', column])
  const withText = (text: string) => withRows([{ id: '-1234567890123456789', '=v': text, n: -1e-7 }], ...columns)

  it.each(['=1+1', '+4930123456', '-2+3', '@A1', ' =1', '\t1', '＝1', '007', '1234567890123456', "'=1", "''+1"])(
    'gets an apostrophe if a spreadsheet would change it, as does a heading, but not a number: %j',
    async (text) => {
      const { exported } = await withText(text)
      expect(await exported('T', 'csv')).toBe(`id,'=v,n\r\n-1234567890123456789,'${text},-1e-7\r\n`)
    },
  )

  it.each(["'tis", 'a=b', '-5', '-0.25', '42', '0', '0.5'])('stays as it is otherwise: %j', async (text) => {
    expect(await (await withText(text)).exported('T', 'csv')).toContain(`,${text},`)
  })

  it('has quotes if another delimiter would begin a formula', async () => {
    expect(await (await withText('a;=1+1')).exported('T', 'csv')).toContain(',"a;=1+1",')
  })

  it('is written and read unchanged with --exact, and an import says when it removes an apostrophe', async () => {
    const { importText, exported } = await withText("'=1")
    const file = await exported('T', 'csv', '--exact')
    expect(file).toBe("id,=v,n\r\n-1234567890123456789,'=1,-1e-7\r\n")
    expect(await importText('T', 'in.csv', file, '--replace', '--exact')).toMatchObject({ status: 0, stderr: '' })
    expect(await exported('T', 'csv', '--exact')).toBe(file)
    expect((await importText('T', 'in.csv', file, '--replace')).stderr).toMatch(/line 2.*apostrophe.*--exact/)
  })

  it('comes back exactly, whatever it is', async () => {
    const units = [
      "'",
      "'",
      '=',
      '-',
      '+',
      '0',
      '7',
      '"',
      ',',
      ';',
      '\t',
      '\r\n',
      '\n',
      '\r',
      ' ',
      '#',
      '# ',
      'a',
      '中',
    ]
    const text = (minLength: number) => fc.string({ unit: fc.constantFrom(...units), minLength, maxLength: 5 })
    const pairs = fc.uniqueArray(fc.record({ key: text(1), value: text(0) }), { selector: ({ key }) => key })
    const options = fc.constantFrom<string[]>([], ['--exact'])
    const property = fc.asyncProperty(pairs, fc.constantFrom('csv', 'tsv'), options, async (rows, format, exact) => {
      const { line, importText, exported } = await withRows(rows)
      await line.run('table', 'create', 'COPY')
      const result = await importText('COPY', `in.${format}`, await exported('T', format, ...exact), ...exact)
      expect(result).toMatchObject({ status: 0 })
      expect(await exported('COPY', 'json')).toBe(await exported('T', 'json'))
    })
    await fc.assert(property, { numRuns: 60, seed: 11 })
  })
})

describe('an export that is imported with --create', () => {
  it.each(['json', 'csv'])('keeps binary keys and values in %s', async (format) => {
    const rows = [
      { key: 'cafe', value: '0x31' },
      { key: { hex: 'ff00' }, value: { hex: 'cafe' } },
    ]
    const { importText, exported } = await withRows(rows)
    const { status, stderr } = await importText('COPY', `in.${format}`, await exported('T', format), '--create')
    expect([status, stderr]).toEqual([0, expect.stringContaining('without columns')])
    expect(await exported('COPY', 'json')).toBe(await exported('T', 'json'))
  })

  it.each(['json', 'csv'])('keeps a value that is written and read in many parts in %s', async (format) => {
    const rows = [{ key: 'k', value: '":😀\r\n,\\'.repeat(40_001) + '😀'.repeat(40_000) }]
    const { importText, exported } = await withRows(rows)
    await importText('COPY', `in.${format}`, await exported('T', format), '--create')
    expect(await exported('COPY', 'json')).toBe(`${JSON.stringify(rows[0])}\n`)
  })

  it.each([' 1', '1\n', '\t1', ' '])('keeps the spaces of %j among texts that are numbers', async (value) => {
    const { importText, exported } = await withRows([value, '2'].map((value, at) => ({ key: `k${at}`, value })))
    await importText('COPY', 'in.csv', await exported('T', 'csv'), '--create')
    expect(await exported('COPY', 'json')).toBe(await exported('T', 'json'))
  })

  it.each(['csv', 'tsv'])('keeps the line breaks and the empty text of a single column in %s', async (format) => {
    const rows = ['', 'a\r\nb', 'c', 'd,\r\n\r\ne'].map((v) => ({ v }))
    const { importText, exported } = await withRows(rows, '--column', 'v:VARCHAR')
    for (const options of [['--create', '--key', 'v'], ['--replace']]) {
      const { status, stdout } = await importText('COPY', `in.${format}`, await exported('T', format), ...options)
      expect([status, stdout]).toEqual([0, expect.stringContaining('4 rows')])
      expect(await exported('COPY', 'json')).toBe(await exported('T', 'json'))
    }
  })

  it('keeps the numbers that JSON writes as strings', async () => {
    const rows = [1.5, 'NaN', '-Infinity', '-0'].map((n, id) => ({ id, n }))
    const { importText, exported } = await withRows(rows, '--column', 'id:INTEGER', '--column', 'n:DOUBLE')
    await importText('COPY', 'in.jsonl', await exported('T', 'json'), '--create')
    expect(await exported('COPY', 'json')).toBe(await exported('T', 'json'))
  })

  it('says in the plan that a JSON export writes a BIGINT as a string', async () => {
    const { importText } = await withRows([])
    const { stdout } = await importText('COPY', 'in.jsonl', '{"n":1}\n{"n":2767891499}\n', '--create', '--check')
    expect(stdout).toMatch(/n +BIGINT .*JSON exports write it as strings/)
  })
})
