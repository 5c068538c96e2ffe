import { afterEach, expect, it } from 'vitest'
import { createApp } from 'vue'
import { designStatements } from '#app/browser/common/design-statements'
import type { Preferences } from '#app/session/preferences'
import { usePreferencesStore } from '#renderer/services/stores/preferences-store'
import { useTourStore } from '#renderer/services/stores/tour-store'
import { FakeApi, someInfo } from '../support/fake-api'

afterEach(() => localStorage.clear())

function openPage(saved: Partial<Preferences> | undefined, api = new FakeApi()) {
  const app = createApp({ render: () => null }).use(api.plugin())
  app.runWithContext(usePreferencesStore).receive({ ...someInfo.preferences, ...saved })
  return app.runWithContext(useTourStore)
}

it('keeps the progress of the tour when the page comes from another port, whose storage is empty', () => {
  const api = new FakeApi()
  openPage({}, api).markSeen(designStatements[1]!)
  localStorage.clear()
  expect(openPage(api.changes[0]).seenNumbers).toEqual([2])
})

it('keeps the progress that the first release has stored in the page', () => {
  localStorage.setItem('tour-seen', '[1,2]')
  expect(openPage({ seenStatements: [2, 3] }).seenNumbers).toEqual([1, 2, 3])
})
