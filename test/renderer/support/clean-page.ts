import { disableAutoUnmount, enableAutoUnmount } from '@vue/test-utils'
import { getActivePinia, setActivePinia } from 'pinia'
import { afterAll, afterEach, vi } from 'vitest'
import { hoverTarget } from '#renderer/services/hover-card'
import { notice } from '#renderer/services/notice'
import { disposeTestPinia } from './test-pinia'

// Runs before each test file. Many files share a page and its modules, so each test must leave them as they were.
document.documentElement.dataset['served'] = ''
disableAutoUnmount()
afterEach(() => {
  for (const shown of [hoverTarget, notice]) shown.value = undefined
  const pinia = getActivePinia()
  if (pinia !== undefined) disposeTestPinia(pinia)
  setActivePinia(undefined)
})
// Hooks run in reverse order, so components end before the stores that they use.
enableAutoUnmount(afterEach)
afterAll(async () => {
  // A screen may still be loading a part, which would fail once the page is gone.
  await vi.dynamicImportSettled()
  document.body.replaceChildren()
  localStorage.clear()
  sessionStorage.clear()
})
