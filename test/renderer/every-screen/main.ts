// Usage: node test/renderer/every-screen/run.mjs [options]
//
// Opens each screen and each view of the last build on each kind of source, and reads a row or a figure there.
//
//   --seed 7         chooses the simulated clusters and the order of the screens; default 1
//   --source TEXT    only the sources whose name contains this text
//   --verbose        prints the text of each view, and saves its picture
import { readdirSync, readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { bytesToHex } from '#base/bytes/hex'
import { SeededRandom } from '#base/env/seeded-random'
import { shuffled } from '#tools/workbench/operations/shuffled'
import type { Finding } from '../random-user/finding'
import { openPageHost, type PageHost } from '../random-user/page-host'
import type { ShownView } from '../random-user/page/read-view'
import { openServedProgram, type ServedProgram } from '../random-user/served-program'
import { SimulatedWindow } from '../random-user/simulated-window'
import { machinePartsOf, sources, type KnownRows, type Source, type SourceParts } from './sources'
import { inspectedOf, VIEWS_WITHOUT_SOURCE, viewsOf, type Subject, type View } from './views'

/** The simulated time in which a view must show its content, in ms. */
const PATIENCE_MS = 6_000
const LOOK_MS = 200
const WIDE = { width: 1440, height: 900 }
const NARROW = { width: 390, height: 800 }
/** The screens that every source offers. */
const COMMON_SCREENS = ['data', 'regions', 'stores']

interface Run {
  readonly host: PageHost
  readonly seed: number
  readonly isVerbose: boolean
  /** The views that have been read, as `SCREEN VIEW`, once for each source. */
  readonly read: string[]
  readonly failures: Set<string>
}

async function subjectsOf({ api, sandbox }: ServedProgram, rows: KnownRows): Promise<Subject[]> {
  const tables = (await api.tables.tree()).flatMap((schema) => schema.tables)
  const subjects: Subject[] = []
  for (const [table, cell] of Object.entries(rows)) {
    const { tableId = 0 } = tables.find(({ name }) => name === table) ?? {}
    const { regionId = 0 } = (await api.tables.detail({ tableId })).partitions[0] ?? {}
    const { startKey, replicas } = await api.inspection.regionDetail({ regionId })
    const storeId = replicas.find(({ fields }) => fields !== undefined)?.storeId ?? 0
    subjects.push({
      table,
      tableId,
      cell,
      regionId,
      storeId,
      keyHex: bytesToHex(startKey.bytes),
      capabilities: sandbox.session.view.capabilities,
    })
  }
  return subjects
}

/** Visits all that one source offers. */
class SourceVisit {
  readonly #run: Run
  readonly #source: Source
  #window!: SimulatedWindow
  #place = 'the start'

  constructor(run: Run, source: Source) {
    this.#run = run
    this.#source = source
  }

  async visit(): Promise<void> {
    const { host, seed } = this.#run
    const random = new SeededRandom(seed).fork(this.#source.name)
    // This test goes from view to view faster than a user, so queries outlast their screens.
    const report = ({ rule, detail }: Finding) => rule.startsWith('A closed part') || this.#fail(`${rule}: ${detail}`)
    const parts: SourceParts = { files: new Map() }
    const program = await openServedProgram(3, seed, report, (machine) => machinePartsOf(parts, machine))
    // Simulated time stops without a timer, and a source of the past needs none.
    const tick = () => void program.clock.setTimer(LOOK_MS, tick)
    tick()
    const rows = await program.finish(this.#source.open(program, parts, random))
    const [first, ...others] = await program.finish(subjectsOf(program, rows))
    if (first === undefined) throw new Error(`The test knows no row of ${this.#source.name}.`)
    this.#window = await SimulatedWindow.open(host, program, { size: WIDE }, report)
    const { only } = this.#source
    const screens = only === undefined ? shuffled(await this.#window.probe('screenNames'), random) : [only]
    for (const screen of screens.filter((name) => name !== 'lab')) await this.#visitScreen(screen, first)
    for (const subject of others) await this.#visitScreen('data', subject)
    await this.#visitNarrowData([first, ...others])
    if (only === undefined) await this.#visitPanes(first)
    // The Lab comes last, because it ends the look into one of its runs.
    if (screens.includes('lab')) await this.#visitScreen('lab', first)
    await this.#window.close()
  }

  async #visitScreen(screen: string, subject: Subject): Promise<void> {
    const allViews: Readonly<Record<string, Record<string, View> | undefined>> = viewsOf(subject)
    const views = Object.entries(allViews[screen] ?? {})
    if (views.length === 0) this.#fail(`views.ts lacks the screen ${screen}.`)
    const offered = new Set([`${screen} ${views[0]?.[0]}`])
    for (const [name, { address, shows, within = name, needs }] of views) {
      if (!offered.has(`${screen} ${within}`) || (needs !== undefined && !subject.capabilities[needs])) continue
      this.#place = `${screen} ${name}`
      await this.#window.goTo(address)
      // The program leaves a screen that the source does not offer.
      if ((await this.#window.probe('readView')).screen !== screen) {
        if (COMMON_SCREENS.includes(screen)) this.#fail('The program has left the screen.')
        return
      }
      const shown = await this.#read(`${screen} ${name}`, 'text', shows)
      for (const other of shown.offered) {
        offered.add(other)
        const [otherScreen = '', otherView = ''] = other.split(' ')
        if (allViews[otherScreen]?.[otherView] === undefined) this.#fail(`views.ts lacks the view ${other}.`)
      }
    }
  }

  /** Reads the rows in a narrow window, where the names of regions compete for room with the badges of their stores. */
  async #visitNarrowData(subjects: readonly Subject[]): Promise<void> {
    await this.#window.resize(NARROW)
    for (const subject of subjects) {
      const { address, shows } = viewsOf(subject).data.rows
      await this.#window.goTo(address)
      await this.#read('data rows in a narrow window', 'text', shows)
    }
    await this.#window.resize(WIDE)
  }

  /** Reads the inspector and the bottom panel, which open beside any screen. */
  async #visitPanes(subject: Subject): Promise<void> {
    for (const [kind, { address, shows, needs }] of Object.entries<View>(inspectedOf(subject))) {
      if (needs !== undefined && !subject.capabilities[needs]) continue
      // Stopped nodes have no roles, so no screen names one of their coordinators.
      if (kind === 'coordinator' && sources.folders.includes(this.#source)) continue
      await this.#window.goTo(`/stores?inspect=${address}`)
      await this.#read(`inspector ${kind}`, 'inspector', shows)
    }
    await this.#window.press('Control+j')
    for (const [choice, tab] of (await this.#window.probe('readView')).panelTabs.entries()) {
      await this.#window.click({ selector: '.bottom-panel [role=tab]', choice })
      await this.#read(`panel ${tab}`, 'panel', /\d|^No |has seen no events/)
    }
  }

  /** Waits until a part of the page shows the expected text, and requires that nothing on the page has failed. */
  async #read(place: string, part: 'text' | 'inspector' | 'panel', shows: View['shows']): Promise<ShownView> {
    this.#place = place
    const isShown = (text: string) => (typeof shows === 'string' ? text.includes(shows) : shows.test(text))
    let shown = await this.#window.probe('readView')
    for (let ms = 0; ms < PATIENCE_MS && (shown.isLoading || !isShown(shown[part])); ms += LOOK_MS) {
      await this.#window.wait(LOOK_MS)
      shown = await this.#window.probe('readView')
    }
    for (const error of shown.errors) this.#fail(error)
    for (const badge of shown.overflowingBadges) this.#fail(`The id ${badge} runs over the edge of its badge.`)
    if (shown.isLoading) this.#fail('It is still loading.')
    if (!isShown(shown[part])) this.#fail(`It lacks ${String(shows)}: ${shown[part].slice(-400)}`)
    this.#run.read.push(place)
    if (this.#run.isVerbose) {
      console.log(`${this.#source.name}, ${place}: ${shown[part]}`)
      await this.#window.screenshot(
        `test-results/every-screen/${`${this.#source.name} ${place}`.replaceAll(/\W+/g, '-')}.png`,
      )
    }
    return shown
  }

  #fail(reason: string): void {
    this.#run.failures.add(`${this.#source.name}, ${this.#place}: ${reason}`)
  }
}

/** Returns the views that the code of the screens compares the address with. Buttons lead there, and no switch or link. */
const viewsInCode = (): string[] =>
  readdirSync('src-renderer/screens', { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(?:ts|vue)$/.test(path))
    .flatMap((path) =>
      [...readFileSync(`src-renderer/screens/${path}`, 'utf8').matchAll(/\bview(?:'\])? === '([\w-]+)'/g)].map(
        ([, view]) => `${path.split(/[/\\]/)[0]} ${view}`,
      ),
    )

export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: { seed: { type: 'string', default: '1' }, source: { type: 'string' }, verbose: { type: 'boolean' } },
  })
  const host = await openPageHost()
  const run: Run = {
    host,
    seed: Number(values.seed),
    isVerbose: values.verbose === true,
    read: [],
    failures: new Set(),
  }
  try {
    for (const source of Object.values(sources).flat())
      if (source.name.includes(values.source ?? '')) await new SourceVisit(run, source).visit()
  } finally {
    await host.close()
  }
  if (values.source === undefined)
    for (const view of viewsInCode())
      if (![...run.read, ...VIEWS_WITHOUT_SOURCE].includes(view)) run.failures.add(`No source has shown ${view}.`)
  for (const failure of run.failures) console.log(failure)
  console.log(`${run.read.length} views read, ${run.failures.size} failures`)
  return run.failures.size === 0 ? 0 : 1
}
