import { computed, onScopeDispose, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableChoice } from '../data-route'
import { usePendingChanges, type PendingChange } from '../pending-changes'

const SEPARATORS: Readonly<Record<string, string>> = { Enter: '\n', ArrowDown: '\n', Tab: '\t', ArrowRight: '\t' }
/** The other keys that end a value. They skip no cell of a paste, so they count only after a value. */
const VALUE_ENDS: Readonly<Record<string, string>> = { ArrowUp: '\n', Escape: '\n', e: '\n', ArrowLeft: '\t' }

/**
 * Keeps what the user types while the cursor's row is not listed, as an unsaved change. All later keys follow it until
 * `end`, because they were meant for the rows after that one. The text has the form that a paste takes.
 */
export function useStrayKeys(table: () => TableChoice | undefined) {
  const { t } = useI18n()
  const pending = usePendingChanges()
  const change = shallowRef<PendingChange>()
  const isActive = computed(() => change.value !== undefined && change.value.isDiscarded !== true)
  let lastKey: string | undefined

  function add(typed: string): void {
    lastKey = undefined
    const kept = isActive.value && change.value ? change.value : pending.add(table(), [])
    pending.renew(kept)
    const strayText = (kept.failure?.strayText ?? '') + typed
    kept.failure = { title: () => t('data.grid.stray'), strayText, takesKeys: true }
    change.value = kept
  }

  /** Adds the text of a key that types no character. */
  function addKey(key: string): void {
    const isInValue = /[^\t\n]$/.test(change.value?.failure?.strayText ?? '')
    add(isActive.value ? (SEPARATORS[key] ?? (isInValue ? VALUE_ENDS[key] : undefined) ?? '') : '')
    lastKey = key
  }

  function end(): void {
    const kept = change.value
    if (kept?.failure !== undefined) kept.failure = { ...kept.failure, takesKeys: false }
    change.value = undefined
  }
  onScopeDispose(end)

  return {
    isActive,
    add,
    addKey,
    followsEscape: () => lastKey === 'Escape',
    end,
  }
}
