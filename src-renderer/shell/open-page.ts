import { createPinia } from 'pinia'
import { watch } from 'vue'
import { createWebHashHistory } from 'vue-router'
import { languagePreferences, themePreferences } from '#app/session/common/preference-choices'
import { runAction } from '../services/commands/run-command'
import { createApiClient, apiClientKey } from '../services/connection/api-client'
import { useConnectionStore } from '../services/connection/connection-store'
import type { ProgramConnection } from '../services/connection/program'
import { reportFailure } from '../services/connection/report-failure'
import { createTranslator, loadLanguage, resolveLanguage, type Language } from '../services/i18n/i18n'
import { usePreferencesStore } from '../services/stores/preferences-store'
import { useSessionStore } from '../services/stores/session-store'
import App from './App.vue'
import { createApp } from './create-app'
import { createPageRouter, startHashKey } from './page-router'
import { routes } from './screens'
import { ThemeSwitch } from './theme'

/** Creates and mounts the app. Call it after the sign-in code has left the URL, because the router reads the URL. */
export async function openPage(program: ProgramConnection): Promise<void> {
  const root = document.documentElement
  const app = createApp(App)
  app.use(createPinia())
  // The router gives an empty address a route while the texts of a language load.
  app.provide(startHashKey, window.location.hash)
  // Use hash routes, because the server would look for a file at any other path.
  app.use(createPageRouter(createWebHashHistory(), routes))
  const client = createApiClient(program.fetch, () => app.runWithContext(useSessionStore).changeableCluster)
  app.provide(apiClientKey, client)
  app.config.errorHandler = (thrown) => reportFailure(client, thrown)

  // The server wrote the preferences into the page (src-main/app/api/assets.ts).
  const preferences = app.runWithContext(usePreferencesStore)
  preferences.receive({
    theme: themePreferences.find((candidate) => candidate === root.dataset['theme']) ?? 'system',
    language: languagePreferences.find((candidate) => candidate === root.dataset['language']) ?? 'system',
    finishedLessons: [],
  })

  const themeSwitch = new ThemeSwitch(root, matchMedia('(prefers-color-scheme: dark)'), preferences.theme)
  watch(
    () => preferences.theme,
    (theme) => themeSwitch.setPreference(theme),
  )

  const translator = createTranslator()
  app.use(translator)
  // Tests of the built page add their plugins here.
  window.dispatchEvent(new CustomEvent('app-created', { detail: { app, translator } }))
  const preferredLanguage = () => resolveLanguage(preferences.language, window.navigator.languages)
  const applyLanguage = async (language: Language) => {
    const isLoaded = await runAction(translator.global.t('settings.language'), () => loadLanguage(translator, language))
    // The user may have chosen another language meanwhile.
    if (!isLoaded || language !== preferredLanguage()) return
    translator.global.locale.value = language
    root.lang = language
  }
  watch(preferredLanguage, applyLanguage)
  await applyLanguage(preferredLanguage())

  const connection = app.runWithContext(useConnectionStore)
  void program.whenFree(() => (connection.state = 'crowded')).then(connection.connect)
  app.mount(document.querySelector('#app') as Element)
}
