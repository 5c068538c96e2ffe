import { SandboxError } from '#base/errors/sandbox-error'
import type { LabSearch } from '#tools/lab/lab-view'
import { RunSearch, type SearchOptions } from './lab-search'

export interface CurrentSearchOptions extends Pick<SearchOptions, 'startThread' | 'threads'> {
  /** Receives each new state of the search, and the error if it has failed. */
  readonly onChange: (view: LabSearch | undefined, error?: SandboxError) => void
}

type SearchStart = Pick<SearchOptions, 'bug' | 'firstSeed' | 'given'>

/** Manages the Lab's one search at a time, and pauses its shrinking while the user cannot see the result. */
export class CurrentSearch {
  readonly #options: CurrentSearchOptions
  #search: RunSearch | undefined
  #earlierSearchesEnded: Promise<unknown> = Promise.resolve()
  #isLabVisible = true
  /** Whether the threads were stopped because the Lab is hidden. Users still see the search as unfinished. */
  #isPaused = false
  /** The number of actions in the run that the user asked to shrink. Pausing does not change it. */
  #originalActionCount: number | undefined

  constructor(options: CurrentSearchOptions) {
    this.#options = options
  }

  get search(): RunSearch | undefined {
    return this.#search
  }

  /** Starts a new search, and resolves when the earlier one has ended. The second argument is the run that is already open. */
  start(searchStart: SearchStart, openedRun?: string): Promise<void> {
    this.#originalActionCount = searchStart.given?.actions
    return this.#replaceSearch(searchStart, openedRun)
  }

  async #replaceSearch(searchStart: SearchStart, openedRun: string | undefined): Promise<void> {
    this.#stopAndForget()
    const { startThread, threads, onChange } = this.#options
    const search: RunSearch = new RunSearch({
      ...searchStart,
      startThread,
      threads,
      fewerThan: this.#originalActionCount,
      onProgress: () => {
        if (this.#search !== search) return
        onChange(this.#isPaused ? { ...search.view, isDone: false } : search.view)
        this.#pauseIfHidden()
      },
    })
    this.#search = search
    search.run().catch((thrown: unknown) => {
      if (this.#search !== search) return
      this.#search = undefined
      onChange(undefined, SandboxError.from(thrown))
    })
    search.markOpened(openedRun)
    await this.#earlierSearchesEnded
  }

  /** Pauses shrinking when the Lab is hidden, and resumes it from the shortest run so far when the Lab is shown. */
  async setShown(isShown: boolean): Promise<void> {
    this.#isLabVisible = isShown
    this.#pauseIfHidden()
    const search = this.#search
    const { bug, broken: check, actions } = search?.view ?? {}
    const text = search?.shortest
    if (isShown && this.#isPaused && text !== undefined && check !== undefined && actions !== undefined) {
      await this.#replaceSearch({ bug, firstSeed: 0, given: { text, check, actions } }, search?.opened)
    }
    await this.#earlierSearchesEnded
  }

  /** Stops the search. A found run that the user has not opened stays available until the next call. */
  async stop(): Promise<void> {
    const search = this.#search
    const isOver = search?.view.isDone === true && !this.#isPaused
    if (search?.shortest === undefined || isOver || search.view.opened === 'shortest') return this.discard()
    this.#isPaused = false
    await search.stop()
    if (this.#search === search) this.#options.onChange(search.view)
  }

  /**
   * Stops shrinking because the user has opened another run, and keeps its result available. A search that has found
   * nothing yet continues.
   */
  async leaveFinding(): Promise<void> {
    const search = this.#search
    search?.markOpened(undefined)
    if (search?.view.actions !== undefined && (this.#isPaused || !search.view.isDone)) await this.stop()
  }

  /** Removes the search at once, and resolves when its threads have ended. */
  async discard(): Promise<void> {
    if (this.#search !== undefined) {
      this.#stopAndForget()
      this.#options.onChange(undefined)
    }
    await this.#earlierSearchesEnded
  }

  #stopAndForget(): void {
    this.#earlierSearchesEnded = Promise.allSettled([this.#earlierSearchesEnded, this.#search?.stop()])
    this.#search = undefined
    this.#isPaused = false
  }

  #pauseIfHidden(): void {
    const search = this.#search
    if (
      this.#isLabVisible ||
      this.#isPaused ||
      search?.view.actions === undefined ||
      search.view.isDone ||
      search.isStopped
    )
      return
    this.#isPaused = true
    this.#earlierSearchesEnded = Promise.allSettled([this.#earlierSearchesEnded, search.stop()])
  }
}
