import { until, useDocumentVisibility, useElementVisibility } from '@vueuse/core'
import { createPinia } from 'pinia'
import { computed, watch } from 'vue'
import { createMemoryHistory, createRouter } from 'vue-router'
import { themePreferences } from '#app/session/common/preference-choices'
import { apiClientKey, createApiClient } from '#renderer/services/connection/api-client'
import { startTemporary } from '#renderer/services/connection/program-in-tab'
import { createTranslator, loadLanguage, resolveLanguage } from '#renderer/services/i18n/i18n'
import { screenInViewKey } from '#renderer/services/screen-in-view'
import { createApp } from '../create-app'
import { ThemeSwitch } from '../theme'
import { embedRoutes } from './embed-routes'
import EmbedApp from './EmbedApp.vue'

/** Opens the page for an iframe: `?embed&theme=dark&lang=zh#/lab?example=…`. It does nothing until it is visible. */
export async function openEmbed(): Promise<void> {
  const root = document.documentElement
  const options = new URLSearchParams(window.location.search)
  const theme = themePreferences.find((candidate) => candidate === options.get('theme')) ?? 'system'
  new ThemeSwitch(root, matchMedia('(prefers-color-scheme: dark)'), 'system').setPreference(theme)
  root.dataset['embed'] = ''
  // The embedding page has given the frame another address.
  window.addEventListener('hashchange', () => window.location.reload())

  const isOnScreen = useElementVisibility(root)
  const visibility = useDocumentVisibility()
  const isInView = computed(() => isOnScreen.value && visibility.value === 'visible')
  await until(isInView).toBe(true)

  const app = createApp(EmbedApp)
  app.use(createPinia())
  app.provide(screenInViewKey, isInView)
  let program: ReturnType<typeof startTemporary> | undefined
  app.provide(
    apiClientKey,
    createApiClient((address, init) => {
      program ??= startTemporary()
      program.rest(!isInView.value)
      return program.fetch(address, init)
    }),
  )
  watch(isInView, (isVisible) => program?.rest(!isVisible))

  const translator = createTranslator()
  app.use(translator)
  const preferredLanguage = resolveLanguage('system', [options.get('lang') ?? '', ...window.navigator.languages])
  root.lang = translator.global.locale.value = await loadLanguage(translator, preferredLanguage).then(
    () => preferredLanguage,
    () => 'en' as const,
  )

  // Keep the history in memory, because a frame would share the history of its parent page.
  const router = createRouter({ history: createMemoryHistory(), routes: embedRoutes })
  await router.replace(window.location.hash.slice(1))
  app.use(router)
  app.mount(document.querySelector('#app') as Element)
}
