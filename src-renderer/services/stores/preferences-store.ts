import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import type { ColumnWidth, LanguagePreference, ThemePreference } from '#app/session/common/preference-choices'
import type { Preferences } from '#app/session/preferences'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { toApiError, useApiClient } from '../connection/api-client'

/** A copy of the server's preferences. */
export const usePreferencesStore = defineStore('preferences', () => {
  const client = useApiClient()
  const theme = ref<ThemePreference>('system')
  const language = ref<LanguagePreference>('system')
  const finishedLessons = shallowRef<readonly string[]>([])
  const seenStatements = shallowRef<readonly number[]>([])
  const columnWidths = shallowRef<readonly ColumnWidth[]>([])
  const error = shallowRef<SerializedSandboxError>()

  function receive(preferences: Preferences): void {
    theme.value = preferences.theme
    language.value = preferences.language
    finishedLessons.value = preferences.finishedLessons
    seenStatements.value = preferences.seenStatements ?? seenStatements.value
    columnWidths.value = preferences.columnWidths ?? columnWidths.value
  }

  /** Changes preferences and saves them. The change applies to this page even if saving fails. */
  async function change(choices: Partial<Preferences>): Promise<void> {
    receive({ theme: theme.value, language: language.value, finishedLessons: finishedLessons.value, ...choices })
    try {
      await client.preferences.change.mutate(choices)
      error.value = undefined
    } catch (thrown) {
      error.value = toApiError(thrown)
    }
  }

  return { theme, language, finishedLessons, seenStatements, columnWidths, error, receive, change }
})
