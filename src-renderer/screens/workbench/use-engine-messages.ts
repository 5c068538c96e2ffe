import { useI18n } from 'vue-i18n'
import type { TextValue } from '#locales/text'
import { rulesZhCN } from '#renderer/locales/workbench/rules-zh-cn'
import { translateText } from '#renderer/services/messages/translate-text'

/** Returns a function that translates test reports, including rule titles. The engine's own output is left as is. */
export function useEngineMessages(): (message: TextValue) => string {
  const { t, locale } = useI18n()
  return (message) => {
    // `nothing` is how docs/reference/file-formats.md writes a result without rows.
    if (message === 'nothing') return t('engines.nothing')
    const text = translateText(t, message)
    const rule = text.trimStart()
    return locale.value === 'zh-CN' ? text.replace(rule, () => rulesZhCN[rule] ?? rule) : text
  }
}
