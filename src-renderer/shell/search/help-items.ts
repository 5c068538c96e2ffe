import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSessionStore } from '../../services/session-store'
import type { Screen } from '../screens'
import { isScreenFor, screens } from '../screens'
import type { SearchPlace } from './places'

/** The words that the search explains, and the screen that shows each, with the query that opens the right view. */
const shownOn = {
  put: 'live?view=inside&own=write',
  get: 'live?view=inside&own=read',
  createTable: 'live?own=create',
  dropTable: 'live?own=drop',
  region: 'regions',
  partition: 'data',
  peer: 'regions',
  regionState: 'regions',
  coordinator: 'live',
  storeService: 'live?view=inside',
  storage: 'live?view=inside',
  engine: 'live?view=inside',
  raftKvEngine: 'live?view=inside',
  rocksEngine: 'live?view=inside',
  memEngine: 'live?view=inside',
  rawEngine: 'live?view=inside',
  raftNodeManager: 'live?view=inside',
  stateMachine: 'live?view=inside',
  storeMetaManager: 'live?view=inside',
  regionRecord: 'live?view=inside',
  recordEpoch: 'live?view=inside',
  snapshot: 'regions?view=log',
  log: 'regions?view=log',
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
} as const satisfies Record<string, Screen['name'] | `${Screen['name']}?${string}`>

/** Each explains a word in a sentence or two, and opens the screen that shows it. */
export function useHelpItems() {
  const { t } = useI18n()
  const session = useSessionStore()
  return computed<readonly SearchPlace[]>(() =>
    Object.entries(shownOn).flatMap(([word, place]) => {
      const [name = ''] = place.split('?')
      if (!screens.some((screen) => screen.name === name && isScreenFor(screen, session.view))) return []
      const explanation = t(`glossary.${word}.text`)
      return {
        id: `help-${word}`,
        label: t(`glossary.${word}.name`),
        detail: t('search.explained', { explanation, screen: t(`screen.${name}`) }),
        isExplanation: true,
        address: `/${place}`,
      }
    }),
  )
}
