import { ref } from 'vue'

/**
 * A mark in the browser's storage that is set while the page runs saved input, such as the user's code. If the input crashes
 * the page, the next visit finds the mark, and must not run the input again by itself.
 */
export class CrashMark {
  /** Whether an earlier page has left the mark, and this page has not run the input since. */
  readonly hasCrashed = ref(false)
  readonly #key: string
  readonly #storageName: 'localStorage' | 'sessionStorage'
  #holderCount = 0

  /** Reads the mark with this name. Use `sessionStorage` for input that only a reload of this tab repeats. */
  constructor(name: string, storage: 'localStorage' | 'sessionStorage' = 'localStorage') {
    this.#key = `dingo-sandbox running ${name}`
    this.#storageName = storage
    this.#withStorage((webStorage) => (this.hasCrashed.value = webStorage.getItem(this.#key) !== null))
  }

  /** Sets the mark and returns a function that releases it. The mark stays until every caller has released it once. */
  set(): () => void {
    this.hasCrashed.value = false
    this.#holderCount += 1
    this.#withStorage((webStorage) => webStorage.setItem(this.#key, 'yes'))
    return () => {
      this.#holderCount -= 1
      if (this.#holderCount === 0) this.#withStorage((webStorage) => webStorage.removeItem(this.#key))
    }
  }

  /** Removes the mark of an earlier page, because the input is no longer the one that crashed it. */
  forget(): void {
    if (this.hasCrashed.value) this.set()()
  }

  #withStorage(use: (webStorage: Storage) => unknown): void {
    try {
      use(window[this.#storageName])
    } catch {
      // The browser blocks its storage, or it is full. Then it does not save the input either.
    }
  }
}
