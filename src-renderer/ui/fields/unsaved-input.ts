import { promiseTimeout } from '@vueuse/core'
import {
  inject,
  nextTick,
  onActivated,
  onDeactivated,
  onScopeDispose,
  provide,
  shallowRef,
  watch,
  type InjectionKey,
  type Ref,
} from 'vue'
import { useRoute, useRouter, type RouteLocationNormalized } from 'vue-router'

/** A guard that keeps a form from losing what the user has typed. */
export interface UnsavedInput {
  /** Resolves to whether the form may close, asking the user first if it has unsaved changes. */
  mayClose(): Promise<boolean>
  /** Calls `close` unless the user wants to keep editing. */
  leave(close: () => void): Promise<void>
  /** Marks the current input as saved, so that only later changes count. */
  markSaved(): void
}

interface ChangeTracker {
  readonly isChanged: () => boolean
  readonly markSaved: () => void
}

interface GuardedForm extends ChangeTracker {
  isInView: boolean
  readonly isLostAt: (to: RouteLocationNormalized) => boolean
  readonly tables?: () => readonly string[]
}

const forms = new Set<GuardedForm>()
/** The checks for things that only closing the page would lose: input kept in stores, and running work. */
const unloadChecks = new Set<() => boolean>()

function trackChanges(getInput: () => unknown): ChangeTracker {
  const serializeInput = () => JSON.stringify(getInput())
  let savedSnapshot = serializeInput()
  return { isChanged: () => serializeInput() !== savedSnapshot, markSaved: () => (savedSnapshot = serializeInput()) }
}

/** The pending prompt to discard unsaved input, which `shell/DiscardDialog.vue` shows. */
export const discardQuestion = shallowRef<{
  /** The names of the tables with unsaved changes, which may be out of view. */
  readonly tables: readonly string[]
  readonly answer: (isDiscarded: boolean) => void
}>()

/** The field in which the user last typed. The click that leads to the prompt has taken the focus from it. */
let lastField: HTMLElement | undefined
window.addEventListener('focusin', ({ target }) => {
  if (target instanceof HTMLElement && target.matches(':is(input, textarea):not([data-shortcuts])')) lastField = target
})

async function mayDiscard(isLost: (form: GuardedForm) => boolean): Promise<boolean> {
  const affectedForms = [...forms].filter((form) => isLost(form) && form.isChanged())
  if (affectedForms.length === 0) return true
  discardQuestion.value?.answer(false)
  const field = lastField
  const isDiscarded = await new Promise<boolean>((resolve) => {
    const question = {
      tables: affectedForms.flatMap(({ tables }) => tables?.() ?? []),
      answer: (isConfirmed: boolean) => {
        // Close the dialog only if no newer prompt has replaced this one.
        if (discardQuestion.value === question) discardQuestion.value = undefined
        resolve(isConfirmed)
      },
    }
    discardQuestion.value = question
  })
  // Mark the input as saved, so that the guards that run next do not ask again.
  if (isDiscarded) for (const { markSaved } of affectedForms) markSaved()
  // The dialog first gives the focus back to the element that had it.
  else void promiseTimeout(0).then(() => discardQuestion.value ?? field?.focus())
  return isDiscarded
}

/** Resolves to whether all unsaved input may be discarded, asking if there is any. Call it before screens are recreated. */
export const mayDiscardAll = (): Promise<boolean> => mayDiscard(() => true)

/** Resolves to whether the visible forms may be discarded. Call it before the screen replaces them. */
export const mayDiscardVisible = (): Promise<boolean> => mayDiscard(({ isInView }) => isInView)

// Preventing this event makes the browser or Electron ask before the window closes or the page reloads.
window.addEventListener('beforeunload', (event) => {
  if (![...forms].some(({ isChanged }) => isChanged()) && ![...unloadChecks].some((isLost) => isLost())) return
  event.preventDefault()
})

// Launching the program again can open another cluster (src-main/app/electron/unsaved-input.ts).
window.addEventListener('beforeclusterchange', (event) => {
  event.preventDefault()
  void mayDiscardAll().then((event as CustomEvent<(mayProceed: boolean) => void>).detail)
})

/**
 * Guards input that a Pinia store keeps across screens, so that only closing the page would lose it. `getInput` must
 * return plain data.
 */
export function protectStoredInput(getInput: () => unknown): Pick<UnsavedInput, 'markSaved'> {
  const input = trackChanges(getInput)
  askBeforeClosingPage(input.isChanged)
  return input
}

/** Asks before the window closes or the page reloads, whenever `wouldLose` returns true. */
export function askBeforeClosingPage(wouldLose: () => boolean): void {
  unloadChecks.add(wouldLose)
  onScopeDispose(() => unloadChecks.delete(wouldLose))
}

/** Asks before another cluster opens or the page closes, whenever `isChanged` returns true. The question names the `tables`. */
export function askBeforeLeavingCluster(
  isChanged: () => boolean,
  discard: () => void,
  tables: () => readonly string[],
): void {
  const form: GuardedForm = { isInView: false, isChanged, markSaved: discard, isLostAt: () => false, tables }
  forms.add(form)
  onScopeDispose(() => forms.delete(form))
}

const dialogKey: InjectionKey<UnsavedInput> = Symbol('unsaved input of a dialog')

/** Injects the guard of the enclosing dialog's form, if there is one. */
export const unsavedInputOfDialog = (): UnsavedInput | undefined => inject(dialogKey, undefined)

/** The query parameters that can change without closing a form. */
const IGNORED_PARAMS = new Set(['inspect', 'region'])

type Address = Pick<RouteLocationNormalized, 'path' | 'query'>

const addressOf = ({ path, query }: Address) =>
  JSON.stringify([
    path,
    Object.entries(query).filter(([name, value]) => value !== undefined && !IGNORED_PARAMS.has(name)),
  ])

const screenOf = (path: string) => path.split('/')[1]

/** Whether a navigation changes what a screen shows. Going to another screen does not, because screens stay in memory. */
export const changesScreen = (screen: Address, to: Address): boolean =>
  screenOf(to.path) === screenOf(screen.path) && addressOf(to) !== addressOf(screen)

/**
 * Guards a form's input: the user must confirm before navigating, switching clusters or closing the window discards it.
 * Call `leave` for Escape.
 * @param getInput Returns the user's input as plain data. The first result counts as unchanged.
 * @param open The open state of the form's `ModalDialog`, if any, which then asks before it closes.
 */
export function useUnsavedInput(getInput: () => unknown, open?: Readonly<Ref<boolean>>): UnsavedInput {
  const route = useRoute()
  const router = useRouter()
  const { isChanged, markSaved } = trackChanges(getInput)
  const form: GuardedForm = {
    isInView: true,
    isChanged: () => open?.value !== false && isChanged(),
    markSaved,
    isLostAt: (to) => changesScreen(route, to) || (open !== undefined && screenOf(to.path) !== screenOf(route.path)),
  }
  forms.add(form)
  onScopeDispose(() => forms.delete(form))
  onActivated(() => (form.isInView = true))
  onDeactivated(() => (form.isInView = false))
  // Opening a dialog fills its fields, which must not count as the user's input.
  if (open !== undefined) watch(open, (isOpen) => isOpen && void nextTick(form.markSaved), { flush: 'post' })

  const stopGuarding = router.beforeEach(async (to) => {
    // Wait one tick, because the action that changes the URL may also close the form.
    await nextTick()
    // Ask once for all affected forms.
    return mayDiscard(({ isLostAt }) => isLostAt(to))
  })
  onScopeDispose(stopGuarding)

  const guard: UnsavedInput = {
    mayClose: () => mayDiscard((each) => each === form),
    leave: async (close) => {
      if (await guard.mayClose()) close()
    },
    markSaved: form.markSaved,
  }
  if (open !== undefined) provide(dialogKey, guard)
  return guard
}
