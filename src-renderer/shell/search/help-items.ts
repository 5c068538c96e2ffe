import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSessionStore } from '../../services/session-store'
import type { Screen } from '../screens'
import { isScreenFor, screens } from '../screens'
import type { SearchPlace } from './places'

/** The words that the search explains, and the screen that shows each. */
const shownOn = {
  snapshot: 'regions',
  log: 'regions',
  term: 'live',
  election: 'live',
  heartbeat: 'live',
  majority: 'live',
  commit: 'live',
  replica: 'regions',
  learner: 'regions',
  epoch: 'regions',
  split: 'regions',
  merge: 'regions',
  transaction: 'data',
  vector: 'data',
  vectorIndex: 'data',
  memtable: 'storage',
  wal: 'storage',
  compaction: 'storage',
  tombstone: 'storage',
  latency: 'metrics',
} as const satisfies Record<string, Screen['name']>

/** Each explains a word in a sentence or two, and opens the screen that shows it. */
export function useHelpItems() {
  const { t } = useI18n()
  const session = useSessionStore()
  return computed<readonly SearchPlace[]>(() =>
    Object.entries(shownOn).flatMap(([word, name]) => {
      if (!screens.some((screen) => screen.name === name && isScreenFor(screen, session.view))) return []
      const explanation = t(`glossary.${word}.text`)
      return {
        id: `help-${word}`,
        label: t(`glossary.${word}.name`),
        detail: t('search.explained', { explanation, screen: t(`screen.${name}`) }),
        isExplanation: true,
        address: `/${name}`,
      }
    }),
  )
}
