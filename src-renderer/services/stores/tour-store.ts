import { useLocalStorage, useSessionStorage } from '@vueuse/core'
import { defineStore } from 'pinia'
import { computed, ref, shallowRef } from 'vue'
import { designStatements, type DesignStatement } from '#app/browser/common/design-statements'
import { usePreferencesStore } from './preferences-store'

/** The address of the list of all statements. */
export const TOUR_ADDRESS = '/learn?view=design'

/** The user's position in the tour of the design document. `shell/tour` follows it, and opens the places. */
export const useTourStore = defineStore('tour', () => {
  const number = useSessionStorage('tour-statement', 0)
  const preferences = usePreferencesStore()
  /** The progress that version 1.0 has kept in the page's storage, which a browser has for each port. */
  const seenInPage = useLocalStorage<number[]>('tour-seen', [], { writeDefaults: false })
  const seenNumbers = computed(() => [...new Set([...seenInPage.value, ...preferences.seenStatements])])
  /** Counts the user's moves, so that the same statement can be shown again. */
  const moveCount = ref(0)
  /** The statement whose code is open. */
  const codeStatement = shallowRef<DesignStatement>()

  /** Moves to a statement. A number without a statement ends the tour. */
  function show(newNumber: number): void {
    codeStatement.value = undefined
    number.value = newNumber
    moveCount.value += 1
  }

  function markSeen(statement: DesignStatement): void {
    if (!preferences.seenStatements.includes(statement.number))
      void preferences.change({ seenStatements: [...new Set([...seenNumbers.value, statement.number])] })
  }

  function showCode(statement: DesignStatement): void {
    codeStatement.value = statement
    if (statement.place === undefined) markSeen(statement)
  }

  return {
    /** The current statement, or undefined outside the tour. */
    statement: computed(() => designStatements[number.value - 1]),
    seenNumbers,
    moveCount,
    codeStatement,
    show,
    showCode,
    markSeen,
    end: () => show(0),
  }
})
