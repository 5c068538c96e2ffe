import { mkdir, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { onlyNightly } from '#test/support/thorough'
import { runProgram, startProgram } from '../program'

// Only the built program shows how Node loads a user's code: in a test's own process, vitest would compile it.

type Files = Readonly<Record<string, string>>

const common: Files = {
  'case.ops': "# dingo-sandbox operations 1\nput default 'k' 'x'\nreopen\nget default 'k'  # expected 'x'\n",
  'example.mjs': await readFile('resources/engines/my-engine.mjs', 'utf8'),
}
const EXAMPLE = "export { default } from './example.mjs'\n"
/** After these four lines, compiled code has other lines than its source. */
const ENUM = 'enum Kind { A, B, C, D, E, F }\ninterface Unused {\n  kind: Kind\n}\n'

async function project(files: Files) {
  const folder = await realpath(await mkdtemp(join(tmpdir(), 'dingo typescript é-')))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  for (const [name, code] of Object.entries({ ...common, ...files })) {
    await mkdir(dirname(join(folder, name)), { recursive: true })
    await writeFile(join(folder, name), code)
  }
  const run = async (line: string) => {
    const { status, stdout, stderr } = await runProgram(line.split(' '), '', 'pipe', folder)
    return { status, printed: stdout + stderr }
  }
  return { folder, run, replay: (engine = 'main.ts') => run(`engine replay case.ops --engine ./${engine}`) }
}

const ends = (status: number, part: string) => ({ status, printed: expect.stringContaining(part) })

const usualCode: Files = {
  'main.ts': `\uFEFFimport assert from 'node:assert'
    import { Box, Kind, Shape, Sizes } from './box.js'
    import { one } from './parts'
    import { two } from './parts/two.v1'
    import { three } from './three.mjs'
    import four from './four.json'
    import five from 'esm-package'
    import { six } from 'cjs-package'
    import required = require('cjs-package')
    const shape: Shape = new Box(Kind.Large)
    const { seven } = await import('./seven.ts')
    assert.equal([one, two, three, four, five, six, seven, shape.size, Sizes.max, required.six].join(''), '1234567896')
    assert.match(import.meta.url, /main.ts$/)
    ${EXAMPLE}`,
  'box.ts': `export const enum Kind { Large = 4 }
    export interface Shape { size: number }
    export namespace Sizes { export const max = 9 }
    export class Box { size = this.kind * 2; constructor(private readonly kind: Kind) {} }`,
  'box.js': "throw new Error('an old output of tsc')",
  'parts/index.ts': "import { Shape } from '../box'\nexport const one: Shape['size'] = 1",
  'parts/two.v1.ts': 'type Two = 2\nconst two: Two = 2\nexport { two, Two }',
  'three.mts': 'export const three = <number>3',
  'four.json': '4',
  'seven.ts': 'export const seven = 7 satisfies number',
  'node_modules/esm-package/package.json': '{"type":"module","exports":{"import":"./a.js"}}',
  'node_modules/esm-package/a.js': 'export default await 5',
  'node_modules/cjs-package/index.js': "exports.six = require.cache && require('./six')",
  'node_modules/cjs-package/six.json': '6',
}

describe('an engine in TypeScript', () => {
  it.each([undefined, '{"type":"module"}', ...onlyNightly('{}', '{"type":"commonjs"}')])(
    'loads with all that authors usually write, if package.json is %s',
    async (json) => {
      const { replay } = await project({ ...usualCode, ...(json && { 'package.json': json }) })
      const result = await replay()
      expect(result).toEqual(ends(0, 'were right'))
      expect(result.printed).not.toMatch(/warning/i)
    },
  )

  it('imports the aliases of tsconfig.json, and says which aliases work if one is unknown', async () => {
    const { replay } = await project({
      'tsconfig.base.json':
        '{ "compilerOptions": { "paths": { "@/*": ["./app/missing/*", "./app/lib/*"], } } } // comment',
      'app/tsconfig.json': '{ "extends": "../tsconfig.base.json" }',
      'app/lib/greeting/index.ts': "export const greeting: string = 'hello through an alias'",
      'app/src/main.ts': "import { greeting } from '@/greeting'\nthrow new Error(greeting)",
      'app/src/other.ts': "import '~/greeting'",
    })
    expect(await replay('app/src/main.ts')).toEqual(ends(3, 'hello through an alias'))
    expect(await replay('app/src/other.ts')).toEqual(ends(3, '"paths" of the nearest tsconfig.json'))
  })

  it('stays confined to its folder', async () => {
    const { run } = await project({
      'main.ts': `${ENUM}if (process.permission?.has('child') !== false) throw new Error('It has all rights.')\n${EXAMPLE}`,
    })
    expect(await run('engine test ./main.ts --only differential --seed 1')).toEqual(ends(0, 'No defect'))
  })

  it('imports a package with native code, and files outside of its folder', async () => {
    const { folder, replay } = await project({
      'name.ts': "export const name: string = 'mine'",
      'src/main.ts': `import { ClassicLevel } from 'classic-level'
        import { name } from '../name'
        export default { name, open: ({ directory }: { directory: string }) => new ClassicLevel(directory) }`,
    })
    await symlink(join(projectDirectory, 'node_modules'), join(folder, 'node_modules'), 'junction')
    expect(await replay('src/main.ts')).toEqual(ends(0, 'were right'))
  })

  it.each([
    ['only has types', 'type A = {\n  a: 1\n}\n\n'],
    ['is compiled', ENUM],
  ])("names the author's line of an error in a file that %s", async (_, start) => {
    const { replay } = await project({
      'main.ts': "import { open } from './open'\nexport default { name: 'mine', open }",
      'open.ts': `${start}export function open(): never { throw new Error('no luck') }`,
    })
    expect(await replay()).toEqual(ends(3, 'no luck (open.ts:5)'))
  })

  it.each([
    ['directly, if the file only has types', "import 'node:os'\ntype A = {\n  a: 1\n}\n", false],
    ['through a source map, if the file is compiled', ENUM, true],
  ])("stops a debugger on the author's line %s", async (_, start, isMapped) => {
    const { replay } = await project({
      'work.ts': `${start}export function work(line: number = 5) {\n  line = 6\n  line = 7\n  return line\n}`,
      'main.ts': `import { Session } from 'node:inspector'
        import { SourceMap } from 'node:module'
        import { work } from './work'
        const session = new Session()
        let script, seen
        session.connect()
        session.on('Debugger.scriptParsed', ({ params }) => params.url.endsWith('/work.ts') && (script = params))
        session.on('Debugger.paused', ({ params: { callFrames: [{ callFrameId }] } }) =>
          session.post('Debugger.evaluateOnCallFrame', { callFrameId, expression: 'line' }, (_, { result }) => (seen = result.value)))
        session.post('Debugger.enable')
        const map = script.sourceMapURL && new SourceMap(JSON.parse(atob(script.sourceMapURL.split(',')[1])))
        const lineNumber = map ? [...Array(50).keys()].find((at) => map.findEntry(at, 99).originalLine === 6) : 6
        session.post('Debugger.setBreakpointByUrl', { url: script.url, lineNumber })
        work()
        throw new Error('stopped after line ' + seen + ', mapped: ' + Boolean(map))`,
    })
    expect(await replay('main.ts --allow all')).toEqual(ends(3, `stopped after line 6, mapped: ${isMapped}`))
  })

  it.each(['worker', ...onlyNightly('process')])('runs a cluster with each node in a %s', async (container) => {
    const { folder } = await project(usualCode)
    const options = `--ephemeral --base-port 0 --coordinators 1 --stores 1 --isolation ${container}`.split(' ')
    const cluster = await startProgram(['cluster', ...options, '--engine', join(folder, 'main.ts')])
    await cluster.stop()
    expect(cluster.line).toMatch(/127\.0\.0\.1:\d+/)
  })
})

describe('an engine that does not load', () => {
  it.each<[string, string, Files]>([
    ['a syntax error', 'main.mjs:3', { 'main.mjs': '\n\nlet a = = 1' }],
    ['a missing brace', 'main.mjs:2', { 'main.mjs': 'class A {\r\n' }],
    ['a syntax error', 'part.mjs:2', { 'main.mjs': "import './part.mjs'", 'part.mjs': '\r\nlet a = = 1\r\n' }],
    ['a syntax error', 'part.cjs:2', { 'main.mjs': "import './part.cjs'", 'part.cjs': '\nlet a = = 1' }],
    ['a syntax error', 'main.ts:5', { 'main.ts': `${ENUM}let a: = 1` }],
    ['a syntax error', 'part.ts:2', { 'main.ts': "import './part'", 'part.ts': '\nlet a: = 1' }],
    ['a repeated name', 'main.ts:6', { 'main.ts': `${ENUM}let a = 1\nlet a = 2` }],
    ['a missing export', 'main.ts:5', { 'main.ts': `${ENUM}import { a } from './example.mjs'\na()` }],
    ['invalid JSON', 'part.ts:5', { 'main.ts': "import './part'", 'part.ts': `${ENUM}JSON.parse('{')` }],
  ])('has the line of %s at %s', async (_, place, files) => {
    const { run } = await project(files)
    expect(await run(`engine test ./${Object.keys(files)[0]!}`)).toEqual(ends(3, `(${place})`))
  })
})
