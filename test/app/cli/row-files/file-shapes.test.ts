import { describe, expect, it } from 'vitest'
import { CommandLine } from '../support'

function withFile(content: string) {
  const line = new CommandLine()
  line.files.set('rows.txt', Buffer.from(content))
  const run = (...options: readonly string[]) => line.run('table', 'import', 'T', 'rows.txt', ...options)
  const exported = async () => (await line.run('table', 'export', 'T')).stdout.replaceAll('\r\n', '\n')
  return { line, run, exported }
}

describe('the shape of an imported file', () => {
  it.each([
    ['a comment', '# made by hand\n', 'Line 1 is'],
    ['a comment with as many fields as a row', '# made by hand, today\n', 'Line 1 is'],
    ['a comment with an open quote', '# a,"b\n#\n', 'The first 2 lines are'],
    ['more comments than a sample has', '# a; b; c\n'.repeat(80), 'The first 80 lines are'],
    ['a title', 'Sales\n\n', 'The first 2 lines are'],
    ['a title from a spreadsheet', 'Sales,\n,\n', 'The first 2 lines are'],
  ])('skips %s, and says so, for a new and an existing table', async (_name, above, note) => {
    const table = 'id,v\n1,a\n2,b\n'
    const { run, exported } = withFile(above + table)
    for (const option of ['--create', '--replace']) {
      expect(await run(option)).toMatchObject({ status: 0, stderr: expect.stringContaining(note) as unknown })
      expect(await exported()).toBe(table)
    }
  })

  it.each([
    ['id,a,b\n1,x\n', 'id,a,b\n1,x,\n', 'The row in line 2 has fewer fields'],
    ['id,a,b\n1,x;y\n2,x;z\n', 'id,a,b\n1,x;y,\n2,x;z,\n', '2 rows have fewer fields'],
    ['id,a\n1,x,y\n2,x,z\n', 'id,a,column_3\n1,x,y\n2,x,z\n', 'line 2 has more fields'],
    ['1,x\n2,y,z\n', 'column_1,column_2,column_3\n1,x,\n2,y,z\n', 'fewer fields'],
    [',capital\nFrance,Paris\nItaly,Rome\n', 'column_1,capital\nFrance,Paris\nItaly,Rome\n', ''],
    ['7,station\nid,a,b,c\n1,2,3,4\n5,6,7,8\n', 'id,a,b,c\n1,2,3,4\n5,6,7,8\n', 'Line 1 is'],
    ['Probe 4,taken on Monday, 3 May\nnm,share\n400,0.5\n410,0.7\n', 'nm,share\n400,0.5\n410,0.7\n', 'Line 1 is'],
    ['name,age,note\nann,unknown\nbob,7\n', 'name,age,note\nann,unknown,\nbob,7,\n', '2 rows have fewer fields'],
    ['name,score,\nann,absent\nbob,7\n', 'name,score,column_3\nann,absent,\nbob,7,\n', '2 rows have fewer fields'],
    [
      'name, age, note\nann, old\nbob, 7\n',
      'name," age"," note"\nann," old",\nbob," 7",\n',
      '2 rows have fewer fields',
    ],
    ['name,age,note\nann,NA\nbob,7\n', 'name,age,note\nann,NA,\nbob,7,\n', '2 rows have fewer fields'],
    ['name,age,note\nann,old\nbob,7\ncy,8,new\n', 'name,age,note\nann,old,\nbob,7,\ncy,8,new\n', 'fewer fields'],
    ['Sales, 2024\nid,a,b\nx,y,z\n', 'id,a,b\nx,y,z\n', 'Line 1 is'],
    ['2,rows\n1,2,3,4\n5,6,7,8\n', 'column_1,column_2,column_3,column_4\n1,2,3,4\n5,6,7,8\n', 'Line 1 is'],
    ['# shop\nname,v\n# of orders,2\nsum,3\n', 'name,v\n# of orders,2\nsum,3\n', 'Line 1 is'],
    ['ann,,\nbob,1,2\n', 'ann,column_2,column_3\nbob,1,2\n', 'column_2'],
    ['Towns\nname;land\nBern;CH\n', 'name,land\nBern,CH\n', 'Line 1 is'],
    ['From,bank\n\nland,1960,1961\nPeru,5,6\n', 'land,1960,1961\nPeru,5,6\n', 'The first 2 lines'],
    ['# a, b\n#code\tname\nAD\tAndorra\n', '#code,name\nAD,Andorra\n', 'Line 1 is'],
    ['# a\nid,v\n#1,a\n# b, c\n#2,"b\n# c"\n#end\n', 'id,v\n#1,a\n#2,"b\n# c"\n', '2 comments'],
    ['#00f,1\n#f00,2\nred,3\n', 'column_1,column_2\n#00f,1\n#f00,2\nred,3\n', 'looks like data'],
  ])('keeps every field of %j, and says what it assumes', async (file, table, note) => {
    const { run, exported } = withFile(file)
    const { status, stdout, stderr } = await run('--create')
    expect([status, await exported()]).toEqual([0, table])
    expect(stdout + stderr).toContain(note)
  })

  it.each(['ann,,\nbob,u,v\n', 'ann\nbob,1,2\n', 'al,x,\nann,y,\n\nbob,u,v\ncy,u,w\ndi,u,w\n'])(
    'takes no row of %j for a title if there is no header',
    async (rows) => {
      const { line, run, exported } = withFile(`# made by hand\n${rows}`)
      await line.run('table', 'create', 'T', ...['name', 'a', 'b'].flatMap((name) => ['--column', `${name}:VARCHAR`]))
      expect(await run('--no-header')).toMatchObject({ status: 0 })
      expect((await exported()).match(/^[^,\n]+/gm)).toEqual(['name', ...rows.match(/^\w+/gm)!])
    },
  )

  it.each([
    'genres\nAction\nA|B\nB|C\nComedy\nC|D\nD|E\nE|F\n',
    '#,v\n1,a\n',
    '# of legs,v\n4,cat\n',
    'tag,v\n# a,1\n#b,2\n',
    'tag\n# a\n#b\n',
    'v\na\nb;c\nd\n',
  ])('skips nothing of %j', async (file) => {
    const { run, exported } = withFile(file)
    await run('--create')
    expect(await exported()).toBe(file)
  })

  it('adds a column for a long row late in the file, and refuses that row if the table has no such column', async () => {
    const file = `id,v\n${Array.from({ length: 200 }, (_, id) => `${id},a\n`).join('')}200,a,b\n`
    const created = withFile(file)
    await created.run('--create')
    expect(await created.exported()).toContain('\n200,a,b\n')
    const { line, run } = withFile(file)
    await line.run('table', 'create', 'T', '--column', 'id:BIGINT', '--column', 'v:VARCHAR')
    expect(await run()).toMatchObject({ status: 1, stderr: expect.stringMatching(/^Line 202: .*3 values/) as unknown })
  })

  it('names the title of a file without a header in the options for a later import', async () => {
    const { run } = withFile('Sales\n1,2\n3,4\n')
    await run('--create')
    expect((await run('--create')).stderr).toContain('--no-header --skip 1')
  })

  it('skips exactly the lines that --skip names', async () => {
    const { run, exported } = withFile('# a\nx;"y\nid,v\n# b,1\n')
    await run('--create', '--skip', '2')
    expect(await exported()).toBe('id,v\n# b,1\n')
  })
})
