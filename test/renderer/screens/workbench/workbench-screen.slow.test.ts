import { flushPromises, mount } from '@vue/test-utils'
import type { Window as HappyWindow } from 'happy-dom'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import type { ShownStep, WorkbenchView } from '#app/session/workbench/workbench-view'
import type { RawEngineSupport } from '#database/raw-engines/raw-engine'
import { text } from '#renderer/locales/text'
import { useTableDraftStore } from '#renderer/parts/requests/table-draft-store'
import WorkbenchScreen from '#renderer/screens/workbench/WorkbenchScreen.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import type { Language } from '#renderer/services/i18n/i18n'
import { notice } from '#renderer/services/notice'
import { useWorkbenchStore } from '#renderer/services/stores/workbench-store'
import { FakeApi } from '#test/renderer/support/fake-api'
import { encodeLinkPayload } from '#tools/lab/common/links'
import type { Finding, RunResult } from '#tools/workbench/run-events'

let api: FakeApi
let view: WorkbenchView
let steps: readonly ShownStep[]

const result = (findings: readonly Finding[]): RunResult => ({
  findings,
  checks: 400,
  skipped: undefined,
  notes: [],
  tookMs: 1200,
})
const own = {
  engineId: 'own-0',
  title: 'mine.mjs',
  kind: 'own',
  location: '/home/me/mine.mjs',
  isModule: true,
} as const
const empty: WorkbenchView = {
  fileSystem: 'ext4',
  engines: [own, { engineId: 'level', title: 'level', kind: 'built-in', location: undefined, isModule: false }],
  engine: undefined,
  observed: undefined,
  needed: {},
  error: undefined,
  file: undefined,
  runs: (['differential', 'conformance'] as const).map((run) => ({
    run,
    state: 'waiting',
    progress: undefined,
    result: undefined,
    isOutdated: false,
  })),
}
const lostRow: Finding = {
  title: 'A wrong answer to: scan default',
  seed: 37,
  operations:
    "# dingo-sandbox operations 1\n# mine: differential, seed 37, 2 of 400 operations left after 9 attempts\nput default 'ab' 'xy'\nreopen\n",
  shortened: { left: 2, all: 400, isUnfinished: false },
  expected: "'ab'='xy'",
  actual: 'nothing',
}
const withFindings = (...findings: readonly Finding[]): WorkbenchView => ({
  ...empty,
  engine: own,
  runs: empty.runs.map((run, at) => ({ ...run, state: 'ended', result: result(at === 0 ? findings : []) })),
})

beforeEach(() => {
  // The right column is visible.
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
  const step = (operation: string, answer = '', expected?: string, hex = ''): ShownStep => ({
    operation,
    answer,
    expected,
    files: [],
    source: operation === 'reopen' ? { line: 7, first: 7, lines: ['open() {', '}'] } : undefined,
    rows: {
      isReadable: true,
      more: 40,
      isMoreEqual: true,
      shown: [
        { family: 'default', key: "'ab'", actual: operation.startsWith('put') ? "'xy'" : undefined, expected: "'xy'" },
      ],
    },
    contents: [{ path: 'data/log-1', bytes: hex.length / 2, start: hex }],
  })
  steps = [
    step("put default 'ab' 'xy'", '', undefined, '0061627879'),
    step('reopen', '', undefined, '0061627879'),
    step('scan default', 'nothing', "'ab'='xy'", '0061627879'),
  ]
  api.answers.set('workbench.get', () => view)
  api.answers.set('workbench.replay', () => steps)
  for (const name of ['choose', 'chooseFileSystem', 'testAll', 'testAgain', 'startCluster'])
    api.answers.set(`workbench.${name}`, () => undefined)
})

async function open(shown: WorkbenchView, language: Language = 'en', query = '') {
  view = shown
  await api.router.push(`/workbench${query}`)
  const screen = mount(WorkbenchScreen, { global: { plugins: [api.plugin(language)] } })
  await flushPromises()
  return screen
}
type Screen = Awaited<ReturnType<typeof open>>
const press = async (screen: Screen, name: string) => {
  await screen
    .findAll('button')
    .find((each) => each.text().includes(name))
    ?.trigger('click')
  await flushPromises()
}
const called = (name: string) => api.calls.filter(({ procedure }) => procedure === name).map(({ input }) => input)

describe('workbench screen', () => {
  it('shows the progress and Stop only while the tests run, and then offers to run them again', async () => {
    const screen = await open({ ...empty, engine: own, testing: { startedAtMs: 0, endedRuns: 0 } })
    expect(screen.text()).toMatch(/Stop testing.*Test 1 of 2.*since the start/s)
    useWorkbenchStore().receive({ ...empty, engine: own, isStopped: true })
    await flushPromises()
    expect(screen.get('h2').text()).toBe('You stopped the tests')
    expect(screen.text()).not.toMatch(/Stop testing|Test 1 of 2|passed/)
    await press(screen, 'Run again')
    expect(called('workbench.testAgain')).toHaveLength(1)
  })

  it('starts the tests of the engine of the command line when it opens', async () => {
    await open({ ...empty, engine: own, isDeferred: true })
    expect(called('workbench.choose')).toEqual([{ engineId: own.engineId }])
  })

  it('names the varied settings with which a bug was found', async () => {
    const screen = await open(withFindings({ ...lostRow, settings: { blockBytes: '64', compaction: 'tiered' } }))
    expect(screen.text()).toContain('Found with the settings blockBytes=64 compaction=tiered')
  })

  it('offers an example and LevelDB, and in a browser no file of this machine', async () => {
    const screen = await open(empty)
    expect(screen.text()).toContain('--test-engine')
    expect(screen.text()).not.toContain('Choose a file')
    await press(screen, 'Try LevelDB')
    expect(called('workbench.choose')).toEqual([{ engineId: 'level' }])
  })

  it('does not call a test passed that has ended early', async () => {
    const passed = withFindings()
    const runs = passed.runs.map((run) => ({
      ...run,
      result: { ...result([]), endedEarly: run.run === 'conformance' },
    }))
    const screen = await open({ ...passed, runs })
    expect(screen.get('h2').text()).toBe('1 test is incomplete')
    expect(screen.text()).toMatch(/Basic rules\s*incomplete/)
  })

  it('lists the capabilities that the tests ignore', async () => {
    const engine = {
      name: 'mine',
      declared: {},
      observed: {},
      supports: {} as RawEngineSupport,
      usesDisk: true,
      missingMethods: [],
    }
    const screen = await open({ ...withFindings(), observed: { ...engine, ignoredCapabilities: ['verifyReads'] } })
    expect(screen.text()).toContain('the tests ignore: verifyReads.')
  })

  it('offers the strict file system once all tests have passed', async () => {
    const screen = await open(withFindings())
    expect(screen.text()).toContain('a new file that was synced keeps its name')
    await screen.get('input[value=strict]').setValue()
    await flushPromises()
    expect(called('workbench.chooseFileSystem')).toEqual([{ fileSystem: 'strict' }])
  })

  it('says in one sentence what is wrong, and shows the contents after each step', async () => {
    const screen = await open(withFindings(lostRow))
    expect(screen.get('h2').text()).toBe('mine.mjs loses a row when it opens again')
    expect(screen.text()).toContain('2 of 400 steps are enough')
    expect(screen.findAll('ol .words').map((each) => each.text())).toEqual([
      'put ab = xy',
      'close and open',
      'scan all keys',
    ])
    expect(screen.findAll('ol .content').map((each) => each.text())).toEqual([
      'mine.mjs containsab = xyand 40 equal rows',
      'It should containab = xyand 40 equal rows',
      'mine.mjs containsab = xyand 40 equal rows',
      'It should containab = xyand 40 equal rows',
      'mine.mjs containsreturns and 40 equal rows',
      'It should containreturns ab = xy, and 40 equal rows',
    ])
    expect(screen.findAll('.missing').map((each) => each.text())).toEqual(['ab = xy'])
    expect(screen.get('[aria-current=step]').text()).toContain('Here they differ for the first time: ab is missing.')
    expect(screen.find('.answers').exists()).toBe(false)
  })

  it('names the run that has found the same bug with a simpler example', async () => {
    const screen = await open(withFindings({ ...lostRow, sameAs: 'power-loss' }))
    expect(screen.text()).toContain('Probably the same bug that “Power loss” has found')
    expect(screen.get('.runs').text()).not.toContain('1 failure')
  })

  it('goes through the steps with F10, and shows what each does to the files', async () => {
    const screen = await open(withFindings(lostRow))
    expect(screen.get('aside').text()).toContain('After step 2No file changed')
    await runCommand('tracing.over')
    await flushPromises()
    expect(screen.get('aside h2').text()).toBe('log-1 changed')
    expect(screen.findAll('aside .bytes span').map((each) => [each.classes()[0], each.text()])).toEqual([
      ['other', '00'],
      ['key', '61 62'],
      ['value', '78 79'],
    ])
    await runCommand('tracing.over')
    await flushPromises()
    expect(screen.get('[aria-current=step]').text()).toContain('close and open')
  })

  it('marks a bug of the code before the last change', async () => {
    const { runs } = withFindings({ ...lostRow, operations: "put default 'a' ''; delete default 'a'" })
    const changed = runs.map((run) => ({ ...run, state: 'waiting' as const, isOutdated: true }))
    const screen = await open({ ...withFindings(), runs: changed })
    expect(screen.get('article header').text()).toContain('before the last change')
    expect(screen.get('.runs').text()).not.toMatch(/bug/)
  })

  it('shows the code that the step has called', async () => {
    const screen = await open(withFindings(lostRow))
    expect(screen.get('.code .called').text()).toBe('7 open() {')
    expect(screen.get('.code article').attributes('title')).toBe('/home/me/mine.mjs:7')
  })

  it.each([false, true])('marks a line red only if it has thrown an error: %s', async (hasThrown) => {
    steps = steps.map((step) => ({ ...step, source: step.source && { ...step.source, hasThrown } }))
    expect((await open(withFindings(lostRow))).find('.code .wrong').exists()).toBe(hasThrown)
  })

  it.each([
    ['cannot scan all keys', "'1'='x'", text('engineErrors.quoted', { text: 'No table' })],
    ['returns the same key twice', "'1'='x'", "'1'='x' '1'='y'"],
    ['returns 1+ deleted rows', "'3'='x' '4'='x' … 1,200 more", "'2'='x' '3'='x' … 1,230 more"],
  ])('says that the engine %s, and how often, although the replay passes', async (words, expected, actual) => {
    const lines = ['put-many default 0..2000', 'delete-many default 0..3', 'scan default']
    steps = steps.map((step, at) => ({ ...step, operation: lines[at] ?? '', expected: undefined, rows: undefined }))
    const title = text('engines.wrongAnswer', { operation: 'scan default' })
    const rate = { failures: 3, attempts: 10 }
    const screen = await open(withFindings({ title, operations: lines.join('\n'), expected, actual, rate }))
    expect(screen.get('h2').text()).toBe(`mine.mjs ${words}`)
    expect(screen.text()).toContain('3 of 10 attempts failed')
  })

  it('shows a row twice in the step that has returned it twice', async () => {
    const expected = "'ab'='xy'"
    const actual = `${expected} ${expected}`
    steps = steps.map((step, at) => ({ ...step, rows: steps[0]?.rows, ...(at === 2 && { answer: actual }) }))
    const screen = await open(withFindings({ ...lostRow, expected, actual }))
    expect(screen.get('[aria-current=step]').text()).toContain('returns ab = xy, ab = xy')
  })

  it('says why a test waits, and offers to run it', async () => {
    const failed = withFindings(lostRow)
    const waiting = { ...result([]), skipped: 'It waits', waitsFor: 'differential' } as const
    const runs = failed.runs.map((run, at) => (at === 0 ? run : { ...run, result: waiting }))
    const supports = {} as RawEngineSupport
    const observed = { name: 'mine', declared: {}, observed: {}, supports, usesDisk: true, missingMethods: [] }
    const screen = await open({ ...failed, runs, observed }, 'en', '?run=conformance')
    expect(screen.text()).toMatch(/Basic rules\s*waiting.*First fix the bug that “Random steps” has found/s)
    await press(screen, 'Run all tests anyway')
    expect(called('workbench.testAll')).toHaveLength(1)
  })

  it('shows what the engine printed below its step', async () => {
    const output = [
      { during: 'reopen', at: 1, printed: 'skipping a record' },
      { during: { id: 'engines.itsClosing', parameters: {} }, at: 2, printed: 'goodbye' },
    ] as const
    const screen = await open(withFindings({ ...lostRow, output }))
    const printed = screen.findAll('.case li').map((step) => step.text().includes('skipping a record'))
    expect(printed).toEqual([false, true, false])
    expect(screen.text()).toMatch(/The engine printed during: its closing\s*goodbye/)
  })

  it('shows the operation and the last output of a crash', async () => {
    const crash = { end: 'SIGSEGV', doing: "get default 'a'" }
    const screen = await open(withFindings({ title: 'The engine ended', details: ['panic: out of range'], crash }))
    expect(screen.get('h2').text()).toBe('mine.mjs crashed')
    expect(screen.get('.crash').text()).toMatch(/SIGSEGV.*get default 'a'.*panic: out of range/)
  })

  it('explains a defect that only a power loss shows, with the rows of all column families', async () => {
    steps = steps.map((step) => ({ ...step, expected: undefined }))
    const title = text('engines.diskErrorAnswer', { operation: 'scan default' })
    const expected = "default: 'a'='x'; meta: 'b'='y'"
    const actual = 'default: nothing; meta: nothing'
    const screen = await open(withFindings({ ...lostRow, title, expected, actual }))
    expect(screen.get('h2').text()).toBe('After a disk error, a wrong answer to: scan all keys')
    expect(screen.findAll('.answers p').map((each) => each.text())).toEqual([
      'a = x\nmeta: b = y',
      'no rows\nmeta: no rows',
    ])
  })

  it('lists the calls of a broken rule with both answers, and steps through them', async () => {
    steps = []
    const screen = await open(
      withFindings({
        title: 'A rule',
        steps: [{ operation: "get default 'a'", answer: "'1'" }, { operation: 'flush' }, { operation: 'scan default' }],
        expected: "'a'='1'",
        actual: 'nothing',
      }),
    )
    const current = () => screen.get('[aria-current=step]').text()
    expect(current()).toMatch(/scan all keys.*returned\s*no rows.*Expected\s*a = 1/s)
    await press(screen, 'Step through it')
    expect(current()).toMatch(/get a.*a = 1/s)
    await press(screen, 'Step through it')
    expect(current()).toContain('flush')
  })

  it('lists two power losses, and the writes between them, as steps', async () => {
    steps = []
    const details = [
      text('engines.powerLost', { when: text('engines.after', { moment: text('engines.firstOpening') }) }),
      text('engines.openedAgain'),
      "  put default 'a' 'x'; sync",
      text('engines.laterPowerLoss'),
    ]
    const shortened = { left: 0, all: 3, isUnfinished: false }
    const screen = await open(withFindings({ ...lostRow, operations: '', details, lostNames: [], shortened }))
    expect(screen.findAll('ol .words').map((each) => each.text())).toEqual([
      'The power was lost after the first opening',
      'open',
      'put a = x; sync',
      'The power was lost again',
      'open, and read all rows',
    ])
    expect(screen.text()).not.toContain('0 of 3')
  })

  it('shows long answers from where they differ', async () => {
    const rows = 'row '.repeat(100)
    const bug = { title: 'A rule', expected: `${rows}right`, actual: `${rows}wrong` }
    const screen = await open(withFindings(bug))
    expect(screen.findAll('.answers p').map((each) => each.text())).toEqual([
      `…${'row '.repeat(6)}right`,
      `…${'row '.repeat(6)}wrong`,
    ])
  })

  it('says in the headline that a test is incomplete, and below it why', async () => {
    const view = withFindings()
    const runs = view.runs.map((run, at) =>
      at === 0 && run.result ? { ...run, result: { ...run.result, skipped: 'no disk' } } : run,
    )
    const screen = await open({ ...view, runs })
    expect(screen.get('h2').text()).toBe('1 test is incomplete')
    expect(screen.text()).toContain('no disk')
  })

  const supports = {} as RawEngineSupport
  const loaded = { name: 'mine', declared: {}, observed: {}, supports, usesDisk: true, missingMethods: [] }

  it('leads from an upper Engine to a new table on it', async () => {
    const upper = { hasTransactions: false, hasCollector: true }
    await press(await open({ ...withFindings(), observed: { ...loaded, upper } }), 'Start a cluster with it')
    expect(api.router.currentRoute.value.path).toBe('/data/new')
    expect(useTableDraftStore().form.engine).toBe('mine')
  })

  it('says that the results of the steps are missing until the replay has ended', async () => {
    let endReplay = (): void => undefined
    api.answers.set('workbench.replay', () => new Promise((resolve) => (endReplay = () => resolve(steps))))
    const screen = await open(withFindings(lostRow))
    expect(screen.get('.case [role=status]').text()).toBe('Repeating the steps to show their results …')
    endReplay()
    await flushPromises()
    expect(screen.get('.case').text()).not.toContain('Repeating')
  })

  it('says in the list of tests which bug the others wait for', async () => {
    const failed = withFindings(lostRow)
    expect((await open(failed)).get('.runs').text()).not.toContain('until you fix')
    const waiting = { ...result([]), waitsFor: 'differential' } as const
    const runs = failed.runs.map((run, at) => (at === 0 ? run : { ...run, result: waiting }))
    useWorkbenchStore(api.pinia).receive({ ...failed, runs })
    expect((await open({ ...failed, runs })).get('.runs').text()).toContain(
      'until you fix the bug that “Random steps” has found',
    )
  })

  it('offers the files that the user has named, as with --add-engine', async () => {
    await press(await open(empty), 'Test mine.mjs')
    expect(called('workbench.choose')).toEqual([{ engineId: 'own-0' }])
  })

  it.each([
    [undefined, 'found with seed 37'],
    ['engine-failures/1.ops', 'found in an earlier test with seed 37'],
  ])('labels the seed of a finding and the first seed of the tests (saved as %s)', async (replayedFile, words) => {
    const screen = await open({ ...withFindings({ ...lostRow, replayedFile }), firstSeed: 30 })
    expect(screen.text()).toContain(words)
    expect(screen.text()).toContain('The current tests try the seeds from 30 upwards.')
  })

  it.each([
    ['en', 'mine answersa scan finds no rows', 'It should answerreturns no value'],
    ['zh-CN', 'mine 的应答扫描不到数据行', '应有的应答未返回值'],
  ] as const)('shows what an upper Engine answers, not what it contains (%s)', async (language, scanned, read) => {
    const rows = { isReadable: true, more: 0, isMoreEqual: true, shown: [] }
    const step = { answer: '', expected: undefined, files: [], contents: [], source: undefined, rows }
    steps = [
      { ...step, operation: "delete region-1 'a'" },
      { ...step, operation: "get region-1 'a'", answer: "'1'", expected: 'nothing' },
    ]
    const finding = { ...lostRow, operations: steps.map(({ operation }) => operation).join('\n') }
    const observed = { ...loaded, upper: { hasTransactions: false, hasCollector: true } }
    const cells = (await open({ ...withFindings(finding), observed }, language)).findAll('ol .content')
    expect([cells[0]?.text(), cells[3]?.text()]).toEqual([scanned, read])
  })

  it('starts a cluster on an engine without bugs', async () => {
    const screen = await open({ ...withFindings(), observed: loaded })
    expect(screen.get('h2').text()).toBe('800 checks passed in 2.40 s')
    expect(screen.text()).toContain('Larger data and hours of use were not tried.')
    await press(screen, 'Start a cluster with it')
    expect(called('workbench.startCluster')).toEqual([{ engineId: 'own-0', on: 'one-store' }])
    expect(api.router.currentRoute.value.path).toBe('/overview')
  })

  it('speaks Chinese, also about broken rules', async () => {
    const screen = await open(withFindings(lostRow), 'zh-CN')
    expect(screen.get('h2').text()).toBe('mine.mjs 重新打开后丢失了 1 行数据')
    const rule = 'stores a value of 1 MiB'
    const { runs } = withFindings({ title: `reads and writes: ${rule}`, rule })
    const view = { ...withFindings(), runs: runs.map((run) => ({ ...run, run: 'conformance' as const })) }
    expect((await open(view, 'zh-CN')).get('.rule').text()).toBe('规则：能存储 1 MiB 的值。')
  })

  it('shows an opened file of operations, and runs it on the engine that the user chooses', async () => {
    api.answers.set('workbench.runFile', () => undefined)
    const foundBy = { run: 'power-loss', seed: 9, rule: undefined } as const
    const file = {
      name: 'lost.ops',
      foundBy,
      expected: "'x'",
      actual: 'nothing',
      count: 3,
      beginning: "put default 'a' 'x'\nreopen",
      replay: undefined,
    }
    const screen = await open({ ...empty, file }, 'en', '?view=file')
    expect(screen.text()).toMatch(
      /found by: Power loss, seed 9.*lost\.ops.*Expected 'x', got nothing.*put a = x.*and 1 more operation/s,
    )
    expect(called('workbench.runFile')).toEqual([])
    await screen.get('[aria-label="Run on a raw engine"]').trigger('click')
    await flushPromises()
    const choice = [...document.querySelectorAll<HTMLElement>('[role=menuitem]')].find((each) =>
      each.textContent.includes('mine.mjs'),
    )
    choice?.click()
    await flushPromises()
    expect(called('workbench.runFile')).toEqual([{ engineId: 'own-0' }])
    const replay = { title: 'mine.mjs', result: result([lostRow]), error: undefined }
    useWorkbenchStore(api.pinia).receive({ ...empty, file: { ...file, replay } })
    await flushPromises()
    expect(screen.text()).toMatch(/mine\.mjs gave a wrong answer.*Expected: 'ab'='xy'/s)
    screen.unmount()
  })

  it('opens the operations of a link without running them, and no other kind of file', async () => {
    api.answers.set('files.open', () => '/workbench?view=file')
    const linked = async (content: string) => `?operations=${await encodeLinkPayload(content)}`
    const refused = await open(empty, 'en', await linked('dingo-lab 1\nseed 7\n'))
    await vi.waitFor(() => expect(notice.value).toBeDefined())
    expect(called('files.open')).toEqual([])
    refused.unmount()
    const screen = await open(empty, 'en', await linked(lostRow.operations ?? ''))
    await vi.waitFor(() => expect(called('files.open')).toHaveLength(1))
    expect(called('workbench.runFile')).toEqual([])
    screen.unmount()
  })
})

describe('the costs of an engine', () => {
  const run = (name: string, small: number | null, large: number) => ({
    name,
    atMs: 0,
    measurements: (['small', 'large'] as const).map((size) => ({
      workload: 'seekrandom' as const,
      size,
      rows: size === 'small' ? 100 : 1000,
      done: 1,
      planned: 1,
      metrics: { readAmplification: size === 'small' ? small : large },
    })),
  })

  it('starts the benchmark only on request', async () => {
    let starts = 0
    api.answers.set('workbench.startBench', () => void (starts += 1))
    const screen = await open(withFindings())
    await press(screen, 'Costs')
    expect(starts).toBe(0)
    await press(screen, 'Measure the costs')
    expect(starts).toBe(1)
  })

  it('shows them beside the previous run and RocksDB, with the change', async () => {
    const runs = { engine: run('mine', null, 40), previous: run('mine', 80, 800), rocksdb: run('RocksDB', 19, 20) }
    const report = { rows: 1000, ...runs, growth: [], notes: [], failure: undefined }
    const screen = await open({ ...withFindings(), benchmark: { report } }, 'en', '?view=bench')
    expect(screen.findAll('.bench tr').map((row) => row.findAll('th, td').map((cell) => cell.text()))).toEqual([
      ['Workload', 'Database', 'mine', 'Change', 'Previous result', 'RocksDB'],
      ['A scan of one rowseekrandom', '100 rows', 'unknown', '', '80.0', '19.0'],
      ['1,000 rows', '40.0', '÷20.0', '800', '20.0'],
    ])
  })

  it('points out no change if the databases of the two runs have had different writes', async () => {
    const afterOverwrite = (done: number, large: number) => {
      const { measurements, ...rest } = run('mine', 1, large)
      const overwrite = { workload: 'overwrite', size: 'large', rows: 1000, done, planned: 9, metrics: {} } as const
      return { ...rest, measurements: [overwrite, ...measurements] }
    }
    const runs = { engine: afterOverwrite(3, 40), previous: afterOverwrite(9, 800), rocksdb: undefined }
    const report = { rows: 1000, ...runs, growth: [], notes: [], failure: undefined }
    const screen = await open({ ...withFindings(), benchmark: { report } }, 'en', '?view=bench')
    expect(screen.findAll('.bench .by-user').map((change) => change.text())).toEqual(['', ''])
  })
})
