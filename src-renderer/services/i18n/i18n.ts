import { markRaw } from 'vue'
import { createI18n } from 'vue-i18n'
import { missingFileError } from '#app/browser/common/missing-file'
import type { LanguagePreference } from '#app/session/common/preference-choices'
import { en } from '#renderer/locales/en'
import type { Messages } from '#renderer/locales/messages'
import { ReportedError } from '../connection/api-client'
import { compileMessage } from '../messages/translate-text'

export type Language = 'en' | 'zh-CN'

/** Creates the translator with the English texts. Other languages are loaded later. */
export function createTranslator() {
  return createI18n<[Messages], Language, false>({
    legacy: false,
    locale: 'en',
    fallbackLocale: 'en',
    messageCompiler: compileMessage,
    // Constant texts need no reactivity, which is slow.
    messages: { en: markRaw(en) } as Record<Language, Messages>,
  })
}

/**
 * Loads a language's messages unless they are loaded already.
 * @throws ReportedError if the browser cannot load them.
 */
export async function loadLanguage({ global }: ReturnType<typeof createTranslator>, language: Language): Promise<void> {
  if (global.availableLocales.includes(language)) return
  const { zhCN } = await import('#renderer/locales/zh-cn').catch(() => {
    throw new ReportedError(missingFileError().serialize())
  })
  global.setLocaleMessage(language, markRaw(zhCN))
}

/** Resolves a language preference. `system` picks the first supported browser language, or else English. */
export function resolveLanguage(preference: LanguagePreference, browserLanguages: readonly string[]): Language {
  if (preference !== 'system') return preference
  for (const language of browserLanguages) {
    if (/^zh\b/i.test(language)) return 'zh-CN'
    if (/^en\b/i.test(language)) return 'en'
  }
  return 'en'
}
