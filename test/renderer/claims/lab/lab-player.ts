import { flushPromises } from '@vue/test-utils'
import { nextTick } from 'vue'
import type { LabView } from '#app/session/lab/lab-state'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { FakeApi } from '#test/renderer/support/fake-api'
import { createTranslator } from '#test/support/translator'
import type { ClaimCheck, Said } from '../claim'
import { Sentences, type Sentence } from '../sentences'
import { checkLabSentence } from './lab-claims'
import { LabTruth, type LabScene } from './lab-truth'
import { LightLab } from './light-lab'
import type { SimulatedRun } from './simulate-runs'

/** One screen of the Lab, which shows one simulated run after the other. */
export class LabPlayer {
  readonly api = new FakeApi()
  readonly page: LightLab
  readonly lab
  readonly sentences: Sentences
  readonly #claims: ClaimCheck
  #open: { readonly run: SimulatedRun; readonly scene: LabScene } | undefined

  /** Call it in a test. */
  constructor(claims: ClaimCheck) {
    const { api } = this
    const branchOf = (name: string) => this.run.branches.get(name)!
    api.answers.set('lab.get', () => this.#open?.scene.view ?? { runId: 0 })
    api.answers.set('lab.examples', () => [])
    api.answers.set('lab.recording', ({ branch }: { branch: string }) => branchOf(branch).recording)
    api.answers.set(
      'lab.region',
      ({ branch, regionId }: { branch: string; regionId: number }) =>
        branchOf(branch).regions.get(regionId) ?? JSON.stringify({ regionId, replicas: [], messages: [] }),
    )
    const translator = createTranslator('en')
    this.sentences = new Sentences(translator)
    this.#claims = claims
    this.page = new LightLab(api.plugin('en', translator))
    this.lab = useLabStore(api.pinia)
  }

  get run(): SimulatedRun {
    return this.#open!.run
  }

  /** At the cursor. */
  get truth(): LabTruth {
    const { position, region } = this.lab
    const { truth } = this.run.branches.get(position.branch)!
    return new LabTruth(this.#open!.scene, truth, region?.regionId ?? 0, position.event)
  }

  /** @param change of the state that the program sends to the page. With a `runId`, the run stays open */
  async open(run: SimulatedRun, change: Partial<LabView> = {}): Promise<void> {
    const view = {
      runId: (this.lab.view?.runId ?? 0) + 1,
      run: run.view,
      exampleId: run.plan.exampleId,
      isFinding: false,
      title: undefined,
      previous: undefined,
      search: undefined,
      error: undefined,
      ...change,
    }
    const branches = [...run.branches.values()].map(({ truth }) => truth)
    this.#open = { run, scene: { view, branches, runText: run.plan.text } }
    this.page.hasPanels.value = false
    this.lab.receive(view)
    await flushPromises()
  }

  async show(branch: string, regionId: number): Promise<void> {
    this.page.hasPanels.value = false
    this.lab.goTo({ branch, event: this.run.branches.get(branch)!.recording.firstEvent })
    this.lab.showRegion(regionId)
    await flushPromises()
    if (!this.lab.isLoaded || this.truth.regionId !== regionId) throw new Error(`Region ${regionId} is not shown.`)
  }

  async goTo(event: number): Promise<LabTruth> {
    this.lab.goTo({ event })
    await nextTick()
    if (this.lab.position.event !== event) throw new Error(`Event ${event} is not shown.`)
    return this.truth
  }

  async showPanels(areShown: boolean): Promise<void> {
    this.page.hasPanels.value = areShown
    await nextTick()
  }

  async openTab(name: 'story' | 'branches'): Promise<Element> {
    await this.showPanels(true)
    const tab = this.all('[role=tab]').find((each) => this.sentences.in(each.textContent)[0]?.id === `lab.tab.${name}`)
    ;(tab as HTMLElement).click()
    await nextTick()
    return this.all('aside .tab')[0]!
  }

  all(selector: string): readonly Element[] {
    return [...this.page.root.querySelectorAll(selector)]
  }

  /** Checks the sentences in a text from the screen. @param place what else the screen says about them */
  check(shown: string | Element | null | undefined, truth: LabTruth, place: Said = {}): void {
    const text = typeof shown === 'string' ? shown : (shown?.textContent ?? '')
    for (const sentence of this.sentences.in(text)) this.#check(sentence, truth, place)
  }

  /** For something that the screen says without words. */
  checkMark(id: string, truth: LabTruth, place: Said): void {
    this.#check({ id, english: id, parameters: {}, parts: [] }, truth, place)
  }

  #check(sentence: Sentence, truth: LabTruth, place: Said): void {
    checkLabSentence(this.#claims, sentence, truth, place, this.run.name)
  }
}
