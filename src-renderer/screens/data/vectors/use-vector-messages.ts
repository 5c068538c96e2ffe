import { useI18n } from 'vue-i18n'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { isBinaryIndex, type VectorIndexDefinition } from '#database/model/vector-index'
import { translateText } from '#renderer/services/messages/translate-text'
import { formatCount } from '#renderer/ui/format'

/** Returns functions that describe the definition of a vector table, and errors in its forms. */
export function useVectorMessages() {
  const { t, locale } = useI18n()
  const countParameter = (count: number) => ({ count: formatCount(count, locale.value) })

  /** Formats the dimension, such as `3 numbers`. */
  const formatDimension = (index: VectorIndexDefinition) =>
    t(isBinaryIndex(index) ? 'vectorData.bits' : 'vectorData.numbers', countParameter(index.dimension), index.dimension)

  /** Names the type of an index. The less common types keep DingoDB's names. */
  const formatIndexType = (index: VectorIndexDefinition) =>
    index.type === 'hnsw' || index.type === 'flat'
      ? t(`vectorData.type.${index.type}.name`)
      : index.type.toUpperCase().replaceAll('-', '_')

  function numbersHint(index: VectorIndexDefinition): string {
    if (!isBinaryIndex(index)) return t('vectorData.form.numbersHint', countParameter(index.dimension), index.dimension)
    return t('vectorData.form.bytesHint', countParameter(index.dimension / 8), index.dimension / 8)
  }

  /** Returns the result of `parse`, or the message of the error that it throws. */
  function tryParse<Value>(parse: () => Value): { readonly value?: Value; readonly problem?: string } {
    try {
      return { value: parse() }
    } catch (thrown) {
      return { problem: translateText(t, SandboxError.from(thrown).fullText) }
    }
  }

  /** Returns the message of an error, without its heading and advice. */
  const errorMessageOf = (error: SerializedSandboxError) => translateText(t, error.text ?? error.message)

  return { formatDimension, formatIndexType, numbersHint, tryParse, errorMessageOf }
}
