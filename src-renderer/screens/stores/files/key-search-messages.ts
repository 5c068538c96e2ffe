import { computed, toValue, type MaybeRefOrGetter } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatDateTime, formatList } from '#renderer/ui/format'
import type { KeyPlace } from '#tools/inspection/engines/engine'
import type { SearchStep } from './search-path'
import { numberOfFile } from './tree-layout'
import { useStatFormatters } from './use-stat-formatters'

/**
 * Provides the sentences that describe a key lookup.
 * @param otherStoreNames The stores that have the key's region if this node does not; otherwise empty.
 */
export function useKeySearchMessages(
  node: MaybeRefOrGetter<string>,
  place: MaybeRefOrGetter<KeyPlace | undefined>,
  steps: MaybeRefOrGetter<readonly SearchStep[]>,
  otherStoreNames: MaybeRefOrGetter<readonly string[]>,
) {
  const { t, locale } = useI18n()
  const { bytes } = useStatFormatters()

  const nameOf = ({ file }: SearchStep) =>
    file === undefined ? t('storage.memory') : t('storage.file', { number: numberOfFile(file) })

  const headline = computed(() => {
    const keyPlace = toValue(place)
    if (keyPlace?.isDeletion === true) return t('storage.deleted', { node: toValue(node) })
    if (keyPlace?.value === undefined && toValue(otherStoreNames).length > 0) {
      return t('storage.notHere', { node: toValue(node), stores: formatList(toValue(otherStoreNames), locale.value) })
    }
    if (keyPlace?.value === undefined) return t('storage.notFound', { node: toValue(node) })
    const step = toValue(steps).find(({ outcome }) => outcome === 'found')
    if (step === undefined) return t('storage.found', { node: toValue(node) })
    return step.file === undefined
      ? t('storage.foundInMemory')
      : t('storage.foundInFile', { number: numberOfFile(step.file) })
  })

  function describeStep({ file, outcome }: SearchStep): string {
    if (outcome === 'absent') return t(file === undefined ? 'storage.step.notInMemory' : 'storage.step.notInFile')
    if (outcome !== 'found') return t(`storage.step.${outcome}`)
    const { isDeletion, valueBytes, versionAtMs } = toValue(place) ?? {}
    const time = versionAtMs === undefined ? undefined : formatDateTime(versionAtMs, locale.value)
    if (isDeletion === true) return t('storage.step.deleted', { time: time ?? '' })
    const size = bytes(valueBytes)
    return time === undefined ? t('storage.step.found', { size }) : t('storage.step.foundWritten', { size, time })
  }

  return { headline, nameOf, describeStep }
}
