import { useI18n } from 'vue-i18n'
import type { RegionKeys } from '../../src-main/inspection/region-keys'

/** Returns a function that names the keys of a region: `before g`, and in sentences `keys before g`. */
export function useRegionKeysText() {
  const { t } = useI18n()
  return (keys: NonNullable<RegionKeys>, form: 'short' | 'sentence'): string => {
    if ('hashPart' in keys) return t(`regionKeys.${form}.hash`, { part: keys.hashPart, parts: keys.hashParts })
    const { from, to } = keys
    if (keys.areIds === true) {
      if (to === '') return from === '' ? t('indexState.ids.all') : t('indexState.ids.from', { from })
      if (from === '') return t('indexState.ids.before', { to })
      return t('indexState.ids.between', { from, last: String(BigInt(to) - 1n) })
    }
    if (from === '') return to === '' ? t(`regionKeys.${form}.all`) : t(`regionKeys.${form}.before`, { to })
    return to === '' ? t(`regionKeys.${form}.from`, { from }) : t(`regionKeys.${form}.between`, { from, to })
  }
}
