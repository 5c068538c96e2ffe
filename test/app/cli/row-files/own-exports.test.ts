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
