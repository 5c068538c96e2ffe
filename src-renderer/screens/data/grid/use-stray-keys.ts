import { computed, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableChoice } from '../data-route'
import { usePendingChanges, type PendingChange } from '../pending-changes'

const SEPARATORS: Readonly<Record<string, string>> = { Enter: '\n', ArrowDown: '\n', Tab: '\t', ArrowRight: '\t' }

/**
 * Keeps what the user types while the cursor's row is not listed, as an unsaved change. All later keys follow it until
 * `end`, because they were meant for the rows after that one. The text has the form that a paste takes.
 */
export function useStrayKeys(table: () => TableChoice | undefined) {
  const { t } = useI18n()
  const pending = usePendingChanges()
  const change = shallowRef<PendingChange>()
  const isActive = computed(() => change.value !== undefined && change.value.isDiscarded !== true)

  function add(typed: string): void {
    const kept = isActive.value && change.value ? change.value : pending.add(table(), [])
    kept.failure = { title: () => t('data.grid.stray'), strayText: (kept.failure?.strayText ?? '') + typed }
    change.value = kept
  }

  /** Adds the text of a key that types no character. */
  const addKey = (key: string) => add(isActive.value ? (SEPARATORS[key] ?? '') : '')

  return { isActive, add, addKey, end: () => void (change.value = undefined) }
}
