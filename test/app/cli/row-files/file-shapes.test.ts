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
  it('names the option that reads a single column of decimal commas', async () => {
    const { run, exported } = withFile('price\n1,5\n2,25\n')
    expect((await run('--create')).stderr).toContain('--delimiter ";"')
    await run('--create', '--delimiter', ';')
    expect(await exported()).toContain('2.25')
  })

  it.each([
    ['a comment', '# made by hand\n', 'Line 1 is'],
    ['a comment with as many fields as a row', '# made by hand, today\n', 'Line 1 is'],
    ['a comment with an open quote', '# a, "b\n#\n', 'The first 2 lines are'],
    ['more comments than a sample has', '# a; b; c\n'.repeat(80), 'The first 80 lines are'],
    ['the line that names the delimiter for Excel', 'sep=,\n', 'Line 1 is'],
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
    ['name,age,note\nann,NA\nbob,7\n', 'name,age,note\nann,NA,\nbob,7,\n', '2 rows have fewer fields'],
    ['name,age,note\nann,old\nbob,7\ncy,8,new\n', 'name,age,note\nann,old,\nbob,7,\ncy,8,new\n', 'fewer fields'],
    [
      'name,n\nann,1\ncy,3,x,y\ndi,4,x,y\n',
      'name,n,column_3,column_4\nann,1,,\ncy,3,x,y\ndi,4,x,y\n',
      'line 3 has more',
    ],
    ['# tags\ntag,by,n\n#fun,bob\n#new,ann,3\n', 'tag,by,n\n#fun,bob,\n#new,ann,3\n', 'fewer fields'],
    ['ann,london\nbob,paris\n', 'ann,london\nbob,paris\n', 'Line 1 is the header. If it is a row, add --no-header.'],
    ['Swiss towns\nname;land\nBern;CH\n', 'name,land\nBern,CH\n', 'Line 2 is the header'],
    ['Staff\nFirst Name,Town\nAnn,Bern\n', 'First Name,Town\nAnn,Bern\n', 'Line 2 is the header'],
    ['Our pets\n\npet,food\ncat,fish\n', 'pet,food\ncat,fish\n', 'Line 3 is the header'],
    ['sep=;\nname;land\nBern;CH\n', 'name,land\nBern,CH\n', 'Line 2 is the header'],
    ['Sales\nNorth\nname,n\nann,1\nbob,2\n', 'name,n\nann,1\nbob,2\n', 'Line 3 is the header'],
    ['id,by,v\n1,a,"Hello\nworld, again"\n', 'id,by,v\n1,a,"Hello\nworld, again"\n', ''],
    ['id,v\r\n1,"a\n2,b"\r\n', 'id,v\n1,"a\n2,b"\n', ''],
    ['"id","v"\n"1","a\n2,b"\n', 'id,v\n1,"a\n2,b"\n', ''],
    ['id,code\n1,  in\n2, one\n3, one\n', 'id,code\n1,"  in"\n2," one"\n3," one"\n', ''],
    ['ann,true\nbob,false\n', 'column_1,column_2\nann,true\nbob,false\n', 'looks like data'],
    ['Sales, 2024\nid,a,b\nx,y,z\n', 'id,a,b\nx,y,z\n', 'Line 1 is'],
    ['# shop\nname,v\n# of orders,2\nsum,3\n', 'name,v\n# of orders,2\nsum,3\n', 'Line 1 is'],
    ['# a, b\n#code\tname\nAD\tAndorra\n', '#code,name\nAD,Andorra\n', 'Line 1 is'],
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
    expect((await exported()).replaceAll('"', '')).toBe(file)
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
    const { run } = withFile('# Sales\n1,2\n3,4\n')
    await run('--create')
    expect((await run('--create')).stderr).toContain('--no-header --skip 1')
  })

  it('skips exactly the lines that --skip names', async () => {
    const { run, exported } = withFile('# a\nx;"y\nid,v\n# b,1\n')
    await run('--create', '--skip', '2')
    expect(await exported()).toBe('id,v\n# b,1\n')
  })
})

describe('a file with two plausible readings', () => {
  const manyRows = Array.from({ length: 5_000 }, (_, id) => `${id + 10},a\n`).join('')

  it.each([
    ['id\tv\n1\t"big\n2\tsmall\n3\t12"\n4\tok\n', /lines 2 to 4.*big.*12/is, { '--quotes': 2, '--no-quotes': 4 }],
    ['id,v,w\n1,"big,x\n\n2,12",y\n', /lines 2 to 4/i, { '--quotes': 1, '--no-quotes': 2 }],
    ['a,b\nx,"big\n12",y\nc,d\ne,f\n', /lines 2 to 3/i, { '--quotes': 3, '--no-quotes': 4 }],
    ['id,v\r\n1,"big\n2,12"\n', /lines 2 to 3/i, { '--quotes': 1, '--no-quotes': 2 }],
    ['id\tv\n1\t"[big\n2\t[12]"\n', /lines 2 to 3/i, { '--quotes': 1, '--no-quotes': 2 }],
    ['id\ta\tb\tc\n1\tx\ty\t"big\n2\n3\t12"\n', /lines 2 to 4/i, { '--quotes': 1, '--no-quotes': 3 }],
    ['id,v\n1,"big\n2, 12"\n', /lines 2 to 3/i, { '--quotes': 1, '--no-quotes': 2 }],
    ['id,v,w\r\n1,"big, x\r\n\r\n2, 12",y\r\n', /lines 2 to 4/i, { '--quotes': 1, '--no-quotes': 2 }],
    ['a,b\n"Ann","big\nBob,12"\n', /lines 2 to 3/i, { '--quotes': 1, '--no-quotes': 2 }],
    ['a,b\nx,y\n"big,x\n12",\n', /lines 3 to 4/i, { '--quotes': 2, '--no-quotes': 3 }],
    ['v\r\n"big\r\n12"\r\n', /lines 2 to 3/i, { '--quotes': 1, '--no-quotes': 2 }],
    ['v\n"big\n12"\n', /lines 2 to 3/i, { '--quotes': 1, '--no-quotes': 2 }],
    ['# a\nid,v\n#1,a\n# b, c\n#2,b\n', /Line 4 .*# b, c/, { '--comments': 0, '--no-comments': 3 }],
    ['tag,v\nx,a\n#fun\n', /Line 3 .*#fun/, { '--comments': 1, '--no-comments': 2 }],
    ['Name,,\nAnn,,\nCy,paid,cash\nDi,5,6\nEd,7,8\n', /Name.*Cy/s, { '--skip 0': 4, '--skip 2': 2 }],
    ['Ann,,\nBob,,\nCy,paid,cash\nDi,5,6\nEd,7,8\n', /Ann.*Cy/s, { '--skip 0': 4, '--skip 2': 2 }],
    ['1001\nid,name,score\n1003,cy,3\n1004,di,4\n', /1001.*id,name/s, { '--skip 1': 2 }],
    ['7,station\nid,a,b,c\n1,2,3,4\n5,6,7,8\n', /7,station.*id,a,b,c/s, { '--skip 1': 2 }],
    [
      'name,town\nann,Bern\ncy,Rome,x,y\ndi,Bonn,v,z\nem,Kiel,w,z\n',
      /line 1.*line 3/s,
      { '--skip 2': 2, '--skip 0': 4 },
    ],
    ['Probe 4,Monday,3 May\nnm,share\n400,0.5\n410,0.7\n', /Probe 4.*nm,share/s, { '--skip 1': 2, '--skip 0': 3 }],
    ['Details,,Values,\nid,name,a,b\n1,x,2,3\n', /Details/, { '--skip 1': 1, '--skip 0': 2 }],
    ['ann,,\nbob,1,2\ncy,3,4\n', /ann.*bob,1,2/s, { '--skip 1': 2, '--skip 0': 2 }],
    ['Ann Lee\nBob Ray,Bern\nCy Fox,Rome\n', /Ann Lee.*Bob Ray/s, { '--skip 1': 1, '--skip 0': 2 }],
    ['Ann Lee,\nBob Ray,Bern\nCy Fox,Rome\n', /Ann Lee.*Bob Ray/s, { '--skip 1': 1, '--skip 0': 2 }],
    ['Ann\n\nBob\nCy,Rome\nDi,Bonn\nEm,Kiel\n', /Ann.*Cy,Rome/s, { '--skip 3': 2, '--skip 0': 4 }],
    ['genres\nA|B\nC|D\nE|F\n', /genres/, { '--skip 1': 2 }],
    ['full name\nAnn Lee\nBob,x\nCy,y\nDi,z\n', /full name/, { '--skip 2': 2, '--skip 0': 4 }],
    ['# of legs\n4\n2\n', /# of legs/, { '--skip 1': 2, '--skip 0': 2 }],
    ['ann,unknown,5\nbob,7,6\n', /Line 1 .*ann,unknown,5/, { '--header': 1, '--no-header': 2 }],
    ['Sales\nMade on May 5, by Ann\n\nname,n\nann,1\nbob,2\n', /Made on.*name,n/s, { '--skip 3': 2 }],
    ['ann,1500,2000\nbob,1200,900\n', /Line 1 .*ann,1500/, { '--header': 1, '--no-header': 2 }],
    ['fruit\tpears\nveg\tleeks\nfruit\tfigs\n', /Line 1 .*fruit/, { '--header': 2, '--no-header': 3 }],
    [`ham,hi\n${'spam,buy\n'.repeat(200)}ham,bye\n`, /Line 1 .*ham/, { '--header': 201, '--no-header': 202 }],
    ['ann@x.org,Ann\nbob.b@y.co.uk,Bob\n', /Line 1 .*ann@/, { '--header': 1, '--no-header': 2 }],
    ['/usr/bin/ls,https://a.org/x\n/etc/hosts,http://b.net\n', /Line 1 .*usr/, { '--header': 1, '--no-header': 2 }],
    ['A001,red\nA002,green\n', /Line 1 .*A001/, { '--header': 1, '--no-header': 2 }],
    ['ann,$5.00\nbob,$16.00\n', /Line 1 .*ann/, { '--header': 1, '--no-header': 2 }],
    ['pen,1999\nink,499\n', /Line 1 .*pen,1999/, { '--header': 1, '--no-header': 2 }],
    ['ann,1999\nbob,2500\n', /Line 1 .*ann,1999/, { '--header': 1, '--no-header': 2 }],
  ])('is refused with its lines and the options that settle it: %j', async (file, lines, rowsByOption) => {
    const { line, run } = withFile(file)
    const { status, stderr } = await run('--create')
    expect([status, stderr]).toEqual([2, expect.stringMatching(lines)])
    expect((await line.run('table', 'show', 'T')).status).toBe(3)
    for (const [option, rows] of Object.entries(rowsByOption)) {
      expect(stderr).toContain(option)
      expect((await withFile(file).run('--create', ...option.split(' '))).stdout).toContain(`Wrote ${rows} row`)
    }
  })

  it.each([
    [`id,v\n${manyRows}1,"big\n2,12"\n`, '--no-quotes'],
    [`id,v\n${manyRows}# the end\n`, '--comments'],
    ['1,a\n2,b\nid,v\n3,c\n', '--skip 2'],
  ])('adds no row to an existing table (%#)', async (file, option) => {
    const { line, run, exported } = withFile(file)
    await line.run('table', 'create', 'T', '--column', 'id:BIGINT', '--column', 'v:VARCHAR')
    expect(await run()).toMatchObject({ status: 2, stderr: expect.stringContaining(option) as unknown })
    expect(await exported()).toBe('id,v\n')
  })

  it.each([
    ['id,v\n1,a\r2,b\n3,c\n', /Line 2 \(1,a\\u000d2,b\)/],
    ['id,v\r\n1,"a"\r,b\r\n', /Line 2 /],
    ['id,v\r1,a\n2,b\r', /Line 2 \(1,a\\n2,b\)/],
    [`id,v\n${manyRows}1,a\r2,b\n`, /Line 5,?002 /],
  ])('is refused if a line has another kind of line break outside quotes (%#)', async (file, lines) => {
    const { line, run, exported } = withFile(file)
    const refusal = { status: 2, stderr: expect.stringMatching(lines) as unknown }
    expect(await run('--create')).toMatchObject(refusal)
    await line.run('table', 'create', 'T', '--column', 'id:BIGINT', '--column', 'v:VARCHAR')
    expect(await run('--quotes', '--no-comments')).toMatchObject(refusal)
    expect(await exported()).toBe('id,v\n')
  })

  it('stops a pipe before the lines in question', async () => {
    const { line, exported } = withFile('')
    await line.run('table', 'create', 'T', '--column', 'id:BIGINT', '--column', 'v:VARCHAR')
    line.standardInput = Buffer.from(`id,v\n${manyRows}1,"big\n2,12"\n`)
    const { status, stderr } = await line.run('table', 'import', 'T', '-')
    expect([status, stderr]).toEqual([1, expect.stringMatching(/--no-quotes.*--from-line/s)])
    expect(await exported()).not.toContain('big')
  })
})

describe('a file that a spreadsheet has saved', () => {
  it.each([
    ['lines of delimiters or spaces', ',,\nid,day,n\n1,2024-01-31,2.5\n,,\n  \n , ,\n2,,\n,,\n'],
    ['empty last columns', 'id,day,n,,\n1,2024-01-31,2.5,,\n2,,,,\n'],
    ['a delimiter after each row', 'id,day,n\n1,2024-01-31,2.5,\n2,,,\n'],
    ['quotes around every field', '"id","day","n",""\n"1","2024-01-31","2.5",""\n"2","","",""\n"","","",""\n'],
    ['a space after each delimiter', 'id, day, n\n1, "2024-01-31", 2.5\n2, , \n'],
    ['spaces around headings and numbers', 'id ,day ,n \n1 ,2024-01-31 ,2.5 \n2,, \n'],
    ['decimal commas and dates with points', 'id;day;n\n1;31.01.2024;2,5\n2;;\n'],
    ['a line that names the delimiter', 'sep=;\nid;day;n\n1;31.1.2024;2,5\n2;;\n'],
    ['empty strings in JSON', '{"id":1,"day":"31.01.2024","n":2.5}\n{"id":2,"day":"","n":""}\n'],
  ])('gives the clean table although it has %s', async (_name, file) => {
    const { run, exported } = withFile(file)
    for (const option of ['--create', '--replace']) {
      const { status, stdout } = await run(option)
      expect([status, await exported()]).toEqual([0, 'id,day,n\n1,2024-01-31,2.5\n2,,\n'])
      if (option === '--create') expect(stdout).toMatch(/id +INTEGER +key 1.*\nday +DATE.*\nn +DOUBLE/)
    }
  })

  it.each([
    'land,2024\nPeru,5\n',
    'land,2024,2023\nPeru,5,6\n',
    'land,2022,2023\nPeru,1800,2950\n',
    'land,2000,2010,2020\nPeru,1800,2950,900\n',
    'land,2000,2015\nPeru,18,29\n',
    '2022,2023\n5,6\n',
    'id,land,2024\n1,Peru,2000\n',
  ])('has years as headings: %j', async (file) => {
    const { run, exported } = withFile(file)
    expect((await run('--create')).stdout).toContain('Line 1 is the header')
    expect(await exported()).toMatch(/^(?:_row,)?(?:land|2022|id),/)
  })

  it('keeps a point as text where it may separate thousands', async () => {
    const { run } = withFile('id;price;sold\n1;2,50;1.234\n2;3,00;17\n')
    expect((await run('--create')).stdout).toMatch(/price +DECIMAL\(18,2\).*\nsold +VARCHAR/)
    const { stdout } = await withFile('id;sold;kg\n1;1.234;1.234\n2;17;2.5\n').run('--create')
    expect(stdout).toMatch(/sold +VARCHAR.*\nkg +DOUBLE/)
  })

  it('keeps a comma as text where it may separate thousands', async () => {
    const { stdout } = await withFile('id;sold;kg\n1;1,000;1,250\n2;12,500;0,500\n').run('--create')
    expect(stdout).toMatch(/sold +VARCHAR.*thousands.*\nkg +DECIMAL/s)
  })

  it('reads no decimal comma in a column of whole numbers, or in a file with commas', async () => {
    for (const [type, file] of [
      ['INTEGER', 'id;v\n1;1,000\n'],
      ['DOUBLE', 'id,v\n1,"1,000"\n'],
    ] as const) {
      const { line, run } = withFile(file)
      await line.run('table', 'create', 'T', '--column', 'id:BIGINT', '--column', `v:${type}`)
      expect((await run()).status).toBe(1)
    }
  })

  it('is refused with the way to save it if it is a workbook', async () => {
    const { line } = withFile('')
    const { status, stderr } = await line.run('table', 'import', 'T', 'Sales.XLSX', '--create')
    expect([status, stderr]).toEqual([2, expect.stringMatching(/workbook.*Save As.*CSV UTF-8/)])
  })

  it.each([
    '{"id":{"0":1,"1":2},"v":{"0":"a","1":"b"}}',
    '{"id":[1,2],"v":["a","b"]}',
    '{"columns":["id","v"],"data":[[1,"a"]]}',
  ])('is not taken for one row if it is a JSON object of columns: %s', async (file) => {
    const { status, stderr } = await withFile(file).run('--create')
    expect([status, stderr]).toEqual([2, expect.stringContaining('not a list of rows')])
  })

  it.each(['NaN', '-Infinity'])('names %s as the reason why a line is no JSON', async (word) => {
    const { run } = withFile(`{"id":1,"v":"NaN"}\n{"id":2,"v":${word}}\n`)
    expect((await run('--create')).stderr).toMatch(new RegExp(`Line 2: .*JSON has no ${word}`))
    expect((await withFile(`{"v":${word}}\n`).run('--create')).stderr).toContain(`JSON has no ${word}`)
  })
})
