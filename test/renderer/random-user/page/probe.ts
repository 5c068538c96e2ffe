import type { Pinia } from 'pinia'
import type { App, ComponentPublicInstance } from 'vue'
import type { Router } from 'vue-router'
import type { DiagramMessageView } from '#renderer/parts/diagram/diagram-view'
import type { useLiveStore } from '#renderer/services/live/live-store'
import type { useLabStore } from '#renderer/services/stores/lab-store'
import { readScreen, shownSpan, stepTakenAtMs, type LivePlace } from '#test/renderer/claims/live/read-screen'
import { keysInHex, misplacedLabels, visibleTexts } from './label-checks'
import { beginLockstep, realFrame, takeTurn, whileLoading } from './lockstep'
// Reads and operates the page for the random user. This script runs in the built page, before the page's own.
import { readFacts } from './read-facts'
import { readView } from './read-view'
import { UsedTexts, type Translate } from './used-texts'

/** Controls are chosen by the id of their text, so that both languages work, or by a selector, or both. */
export interface Target {
  /** A regular expression for the whole id. */
  readonly text?: string
  readonly selector?: string
  /** Chooses one of several, modulo their number. Default 0. */
  readonly choice?: number
}

const CONTROLS = 'button, a[href], label, summary, [role=menuitem], [role=option], [role=tab]'

let texts: UsedTexts | undefined
let router: Router | undefined
let live: ReturnType<typeof useLiveStore> | undefined
let lab: ReturnType<typeof useLabStore> | undefined
/** Live and the Lab each have one, and keep it while another screen is shown. */
const diagrams = new Set<ComponentPublicInstance>()

/** Finds the translator, and the stores and diagrams of Live and the Lab. `openPage` sends the event before it mounts the app. */
function watchApp(event: Event): void {
  const { app, translator } = (event as CustomEvent<{ app: App; translator: { global: { t: Translate } } }>).detail
  texts = new UsedTexts(translator.global)
  router = app.config.globalProperties.$router
  const pinia: Pinia = app.config.globalProperties.$pinia
  pinia.use(({ store }) => {
    if (store.$id === 'live') live = store as ReturnType<typeof useLiveStore>
    if (store.$id === 'lab') lab = store as ReturnType<typeof useLabStore>
  })
  const noteDiagram = (component: ComponentPublicInstance): void => {
    if ('messages' in component.$props && 'ownIndex' in component.$props) diagrams.add(component)
  }
  app.mixin({
    mounted(this: ComponentPublicInstance) {
      noteDiagram(this)
    },
    unmounted(this: ComponentPublicInstance) {
      diagrams.delete(this)
    },
  })
}

function usedTexts(): UsedTexts {
  if (texts === undefined) throw new Error('The page has not sent the event app-created.')
  return texts
}

const labelOf = (element: Element) => element.ariaLabel ?? visibleTexts(element)[0]?.text ?? ''

/** Only the controls of an open menu or dialog can be used. */
function find({ text, selector = CONTROLS, choice = 0 }: Target): HTMLElement | undefined {
  const front = [...document.querySelectorAll('[role=dialog], [role=alertdialog], [role=menu]')].at(-1) ?? document.body
  const hasText = (label: string) =>
    text === undefined ||
    usedTexts()
      .idsIn(label)
      .some((id) => new RegExp(`^${text}$`).test(id))
  const found = [...front.querySelectorAll<HTMLElement>(selector)].filter(
    (each) => each.checkVisibility() && !each.matches(':disabled, [aria-disabled=true]') && hasText(labelOf(each)),
  )
  return found[choice % found.length]
}

function shownDiagram(): { messages?: DiagramMessageView[]; ownIndex?: number } {
  return [...diagrams].find(({ $el }) => ($el as Node).isConnected)?.$props ?? {}
}

/** Reads the texts of the Lab that are about its cursor. Those of a comparison are about two branches, and are left out. */
function readLab() {
  if (lab?.isLoaded !== true || lab.comparedBranch !== undefined) return undefined
  const parts = [...document.querySelectorAll('.lab :is(.headline, .subline, .stage), .story-tab .result')]
  const sentences = parts.flatMap((part) => readScreen(part, usedTexts(), shownDiagram().messages ?? [], {}))
  return { runId: lab.view?.runId, ...lab.position, regionId: lab.region?.regionId ?? 0, sentences }
}

function readLive(place: LivePlace) {
  const frame = document.querySelector('.live-frame')
  if (frame === null) return undefined
  if (live === undefined) throw new Error('The probe has not found the store of Live.')
  const { messages = [], ownIndex } = shownDiagram()
  return {
    regionId: live.regionId ?? 0,
    past: shownSpan(live),
    takenAtMs: stepTakenAtMs(live),
    traceId: live.shown?.request?.summary.traceId,
    step: live.isNow ? live.shown?.request?.step?.kind : undefined,
    isStepping: live.shown?.request?.summary.state === 'held' && find({ text: 'live.next' }) === undefined,
    sentences: readScreen(frame, usedTexts(), messages, { ...place, ownIndex }),
  }
}

const probe = {
  takeTurn,
  /** The server makes the page call this instead of `import()`. */
  load: (path: string) => whileLoading(import(/* @vite-ignore */ `${location.origin}/assets/${path}`)),
  has: (target: Target) => find(target) !== undefined,
  translate: (id: string) => usedTexts().translate(id),
  address: () => location.hash.slice(1),
  screenNames: () => [...new Set(router?.getRoutes().flatMap(({ path }) => /^\/(\w+)/.exec(path)?.[1] ?? []))],
  readView: () => realFrame().then(readView),
  goTo: (address: string) => void (location.hash = address),

  /** Returns the label of the control, or undefined if there is none. */
  click(target: Target): string | undefined {
    const control = find(target)
    const label = control && labelOf(control)
    control?.focus()
    control?.click()
    return label && (usedTexts().in(label)[0]?.english ?? label)
  },

  /** Returns whether there is such a field. */
  fill(target: Target, value: string): boolean {
    const field = find(target) as HTMLInputElement | undefined
    if (field === undefined) return false
    field.focus()
    field.value = value
    for (const type of ['input', 'change']) field.dispatchEvent(new Event(type, { bubbles: true }))
    return true
  },

  /** @param place is added to the place of each text on Live */
  async look(place: LivePlace = {}) {
    await realFrame()
    const words = visibleTexts(document.body).map(({ text }) => text)
    return {
      address: location.hash.slice(1),
      live: readLive(place),
      lab: readLab(),
      facts: readFacts(usedTexts()),
      textIds: words.flatMap((text) => usedTexts().idsIn(text)),
      fields: [...document.querySelectorAll('textarea')].map(({ value }) => value),
      findings: [...misplacedLabels(), ...keysInHex()],
    }
  },
}

export type Probe = typeof probe

beginLockstep()
Object.assign(window, { probe })
window.addEventListener('app-created', watchApp)

// Animations run in real time, and painting would take most of the run's time. A screenshot undoes the second rule.
const styles = new CSSStyleSheet()
styles.replaceSync(
  '*, ::before, ::after { animation: none !important; transition: none !important } html:not(.painted) { opacity: 0 }',
)
document.adoptedStyleSheets = [styles]
