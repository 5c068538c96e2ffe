import { useI18n, type ComposerTranslation } from 'vue-i18n'
import type { HistoryEvent } from '#app/session/cluster-history'
import { maxOf } from '#base/collections'
import type { Messages } from '#renderer/locales/messages'
import { formatDurationMs, formatList } from '#renderer/ui/format'
import { useOverviewStore } from '../stores/overview-store'
import { useClusterI18n } from './cluster-i18n'
import { errorMessageOf } from './describe-error'
import { nodeLabel } from './node-label'

const MAX_LISTED_NODES = 3

/** Returns a function that describes a history event, such as "You killed S1". */
export function useHistoryMessages(): (event: HistoryEvent) => string {
  const { t, locale } = useI18n()
  const cluster = useClusterI18n()
  const overview = useOverviewStore()
  const labelOf = (nodeId: number) => nodeLabel(nodeId, overview.overview) ?? String(nodeId)
  // Only the text of a warning has ids as its parameters. The other messages get labels.
  return (event) => describeHistoryEvent(event.kind === 'warning' ? cluster.t : t, locale.value, event, labelOf)
}

/** Describes a history event in one sentence. `labelOf` returns a node's short name, such as `S1`. */
export function describeHistoryEvent(
  t: ComposerTranslation<{ en: Messages }>,
  locale: string,
  { by, kind, nodeId, links, regions, warning }: HistoryEvent,
  labelOf: (nodeId: number) => string,
): string {
  const node = nodeId === undefined ? '' : labelOf(nodeId)
  switch (kind) {
    case 'links-cut':
    case 'links-slowed':
    case 'links-repaired': {
      const delay = formatDurationMs(
        maxOf(
          links.map(({ delayMs }) => delayMs),
          0,
        ),
        locale,
      )
      const linkEnds = findCommonNode(links)
      if (linkEnds === undefined) return t(`history.${kind}.several`, { delay })
      const otherNames = linkEnds.others.map(labelOf)
      const others = otherNames.length > MAX_LISTED_NODES ? t('history.others') : formatList(otherNames, locale)
      return t(`history.${kind}.one`, { node: labelOf(linkEnds.node), others, delay })
    }
    case 'election-started':
    case 'leader-elected':
    case 'leader-lost': {
      const [region] = regions
      if (regions.length !== 1 || region === undefined)
        return t(`history.${kind}.several`, { node, count: regions.length })
      return t(`history.${kind}.one`, { node, term: region.term })
    }
    case 'warning':
      return warning === undefined ? '' : errorMessageOf(t, warning)
    case 'disk-slowed':
    case 'disk-repaired':
      return t(`history.${kind}`, { node })
    default:
      return t(`history.${kind}.${by}`, { node })
  }
}

/** Returns the node that all links share and their other ends, or undefined if they share none. */
function findCommonNode(links: HistoryEvent['links']) {
  const nodes = [...new Set(links.flatMap(({ from, to }) => [from, to]))]
  const isOnEveryLink = (node: number) => links.every(({ from, to }) => from === node || to === node)
  // For a single link, either end qualifies.
  const node = nodes.find(isOnEveryLink)
  return node === undefined ? undefined : { node, others: nodes.filter((each) => each !== node).sort((a, b) => a - b) }
}
